// The card that saves all work in one file, and restores it from that file.
import { useRef, useState } from 'preact/hooks'
import { CopyField, copyText } from '../components/CopyField'
import { saveFile } from '../components/saveFile'
import { useFocusRecovery } from '../hooks/common'
import { handInName, handInText } from '../sim/handIn'
import { t } from '../text/catalogue'
import { ReplaceWork } from './ReplaceWork'
import { scoreOf, statusOf, summaryOf } from './summary'
import { Tick } from './Tick'
import { useLesson } from './useChapter'

export function HandIn() {
  const lesson = useLesson()
  const { workbook } = lesson
  const { work } = workbook
  const card = useRef<HTMLElement>(null)
  useFocusRecovery(card)
  const [message, setMessage] = useState('')
  const [fallback, setFallback] = useState<{ label: string; text: string }>() // for copying by hand
  const withText = (use: (text: string) => Promise<void> | void) => () => {
    setFallback(undefined)
    if (work.name.trim()) return void handInText(work, summaryOf(lesson)).then(use)
    setMessage(t('Write your name first.'))
    card.current!.querySelector('input')!.focus()
  }
  const download = withText((text) => {
    const certain = saveFile(new File([text], handInName(work), { type: 'text/plain' }))
    setMessage(certain ? t('Saved. Give the file to your teacher.') : '')
    if (!certain) setFallback({ label: t('If no download starts, copy this text'), text })
  })
  const copy = withText(async (text) => {
    if (await copyText(text)) setMessage(t('Copied. Paste it where your teacher asks.'))
    else setFallback({ label: t('Copy this text'), text })
  })
  const report = (message: string) => {
    setMessage(message)
    setFallback(undefined) // it contains the earlier work
  }
  const rename = (name: string) => {
    report('')
    workbook.change(() => ({ name }))
  }
  return (
    <section ref={card} class="lesson-card hand-in" aria-label={t('Hand in')}>
      <h2>{t('One file for your teacher')}</h2>
      <label class="student-name">
        {t('Your name')}
        <input value={work.name} maxLength={100} autocomplete="name" onInput={(e) => rename(e.currentTarget.value)} />
      </label>
      {fallback ? <CopyField {...fallback} /> : <Marks />}
      <p class="lesson-note" role="status">
        {message ? <b>{message}</b> : t('Closing questions are marked, and bets are not. Unfinished work is included.')}
      </p>
      <button class="hand-in-button" onClick={download}>
        {t('Hand in everything')}
      </button>
      <p class="lesson-note file-name">
        <span>{t('Saves {file}', { file: handInName(work) })}</span>{' '}
        <button class="link-like" onClick={copy}>
          {t('Copy as text')}
        </button>
      </p>
      <ReplaceWork replaced={(fromFile) => report(fromFile ? t('The work from the file is restored.') : '')} />
    </section>
  )
}

/** The result of each closing question. */
function Marks() {
  const lesson = useLesson()
  const statuses = lesson.chapters.map((c) => statusOf(lesson, c))
  return (
    <div class="marks">
      <b>{scoreOf(lesson)}</b>
      <ol aria-hidden="true">
        {statuses.map((status, i) => (
          <li key={i}>
            <Tick status={status} />
            {i + 1}
          </li>
        ))}
      </ol>
    </div>
  )
}
