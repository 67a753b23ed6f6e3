// What the chapters about mining and forging share.
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { t } from '../../text/catalogue'
import { Frame } from '../Frame'
import { Sentence } from '../parts'
import { useChapter, useLesson } from '../useChapter'

/** The amount that the student pays ben at first, in CRN. */
export const firstAmount = 5

const slice = 20 // ms for which the simulator may block the page

/** Shows its children once the simulator has mined the blocks that lead to the chapter's saved state. */
export function AfterMining({ children }: { children: ComponentChildren }) {
  const { engine } = useLesson()
  const { chapter, student, work } = useChapter<object>()
  const [request] = useState(() => JSON.stringify({ seed: student, amount: firstAmount, ...work.data }))
  const [ready, setReady] = useState(false)
  useEffect(() => {
    engine.callJson(chapter.name, request, 1) // in the background
    let timer = setTimeout(function resume() {
      for (const end = performance.now() + slice; performance.now() < end;)
        if (engine.callJson('resume') === 0) return setReady(true)
      timer = setTimeout(resume)
    })
    return () => clearTimeout(timer)
  }, [engine, chapter, request])
  if (ready) return children
  return (
    <Frame
      headline={t('The nodes are mining the earlier blocks.')}
      detail={t('This takes a moment.')}
      clock={{ speed: Infinity }}
    >
      <Sentence />
    </Frame>
  )
}

/** Shows the beginning of a hash. */
export function ShortHash({ hash }: { hash: string }) {
  const zeros = hash.startsWith('000') ? '000' : ''
  return (
    <span class="short-hash">
      <b>{zeros}</b>
      {hash.slice(zeros.length, 9)}…
    </span>
  )
}

/** A field for an amount from 1 to 99. Without `change`, it is read-only. */
export function AmountField({ amount, change }: { amount: number; change?: (amount: number) => void }) {
  const [empty, setEmpty] = useState(false) // while the student replaces the number
  const onInput = ({ currentTarget: field }: { currentTarget: HTMLInputElement }) => {
    const typed = Number(field.value.replace(/\D/g, ''))
    field.value = typed ? String(typed) : ''
    setEmpty(!typed)
    if (typed && typed !== amount) change?.(typed)
  }
  return (
    <input
      class="amount-field"
      aria-label={t('amount')}
      inputmode="numeric"
      maxlength={2}
      readonly={!change}
      value={empty ? '' : amount}
      onInput={onInput}
      onBlur={() => setEmpty(false)}
    />
  )
}
