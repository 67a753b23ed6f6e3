// The buttons that replace the work in the browser with that of a file, or with none.
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ErrorMessage } from '../components/ErrorMessage'
import { isBegun, type Work } from '../model/work'
import { readHandIn, textOf } from '../sim/handIn'
import { t } from '../text/catalogue'
import { describeWork } from './summary'
import { useLesson } from './useChapter'

/** Asks first if work would be lost. */
export function ReplaceWork({ replaced }: { replaced: (fromFile: boolean) => void }) {
  const { workbook } = useLesson()
  const picker = useRef<HTMLInputElement>(null)
  const [pending, setPending] = useState<{ work?: Work }>()
  const [error, setError] = useState('')
  const replace = (work?: Work) => {
    workbook.replace(work)
    setPending(undefined)
    replaced(!!work)
  }
  const ask = (work?: Work) => {
    setError('')
    if (isBegun(workbook.work)) setPending({ work })
    else replace(work)
  }
  const open = async (input: HTMLInputElement) => {
    const [file] = input.files!
    input.value = '' // so that choosing the same file again is a change
    if (!file) return
    setError('') // so that the same error is shown again
    ask(await readHandIn(await textOf(file)))
  }
  if (pending) return <Question {...pending} answer={(yes) => (yes ? replace(pending.work) : setPending(undefined))} />
  return (
    <>
      <div class="replace">
        <input
          ref={picker}
          type="file"
          hidden
          onChange={(e) => open(e.currentTarget).catch((e: Error) => setError(e.message))}
        />
        <button class="link-like" onClick={() => picker.current!.click()}>
          {t('Continue from a file')}
        </button>
        {(isBegun(workbook.work) || workbook.work.name) && (
          <button class="link-like" onClick={() => ask()}>
            {t('Not you? Start afresh')}
          </button>
        )}
      </div>
      <ErrorMessage text={error} />
    </>
  )
}

/** Names the work that would be lost, and the `work` of the file that would replace it. */
function Question({ work, answer }: { work?: Work; answer: (yes: boolean) => void }) {
  const { chapters, workbook } = useLesson()
  const box = useRef<HTMLDivElement>(null)
  // The question is taller than the buttons that it replaces, which may be at the bottom of the window.
  useLayoutEffect(() => void box.current!.scrollIntoView({ block: 'nearest' }), [])
  return (
    <div ref={box} class="replace" role="alert">
      <p>
        {t('In this browser: {work}', { work: describeWork(chapters, workbook.work) })}
        <br />
        {work && t('In the file: {work}', { work: describeWork(chapters, work) })}
      </p>
      <b>{work ? t('Replace the work in this browser?') : t('Delete the work in this browser?')}</b>
      <button class="strong" onClick={() => answer(false)}>
        {t('No')}
      </button>
      <button onClick={() => answer(true)}>{t('Yes')}</button>
    </div>
  )
}
