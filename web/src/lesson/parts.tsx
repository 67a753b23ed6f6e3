// The parts of a chapter's card.
import type { ComponentChildren } from 'preact'
import { TextWithTerms } from '../components/TextWithTerms'
import type { Progress } from '../model/work'
import { say, t } from '../text/catalogue'
import { chapterLink, useChapter, useLesson } from './useChapter'

export function Sentence() {
  return (
    <p>
      <TextWithTerms text={say(useChapter().chapter.sentence)} />
    </p>
  )
}

interface QuestionProps {
  question: string
  choices: string[]
  chosen?: number
  choose: (index: number) => void
}

/** Translates a choice. The same English words can need other translations in other chapters. */
export const sayChoice = (chapter: { name: string }, choice: string) => say(choice, `chapter ${chapter.name}`)

const shortChoice = 8 // in characters; choices of this length fit side by side

/** A question with its choices. Both come from the simulator, in English. */
export function Question({ question, choices, chosen, choose }: QuestionProps) {
  const { chapter } = useChapter()
  const labels = choices.map((choice) => sayChoice(chapter, choice))
  return (
    <fieldset class={`lesson-bet ${labels.every((label) => label.length <= shortChoice) ? 'short' : ''}`}>
      <legend>{say(question)}</legend>
      {labels.map((label, i) => (
        <label key={i}>
          <input type="radio" name="choice" checked={chosen === i} onChange={() => choose(i)} />
          {label}
        </label>
      ))}
    </fieldset>
  )
}

export function Bet() {
  const { chapter, work, save } = useChapter()
  return (
    <>
      <Question
        question={chapter.question}
        choices={chapter.choices ?? []}
        chosen={work.bet}
        choose={(bet) => save({ bet })}
      />
      <p class="lesson-note">{t('Time waits for you. Bets are not marked.')}</p>
    </>
  )
}

/** A box of named values. It omits those that are empty. */
export function Facts({ rows }: { rows: [name: string, value: ComponentChildren][] }) {
  const filled = rows.filter(([, value]) => value)
  if (filled.length === 0) return null
  return (
    <dl class="lesson-outcome">
      {filled.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

/** The student's bet, and the result once it is known. `wording` describes the choice with an index. */
export function Outcome({ result, wording }: { result?: string; wording?: (index: number) => string }) {
  const { chapter, work } = useChapter()
  const choice = (i = -1) => chapter.choices?.[i] && (wording?.(i) ?? sayChoice(chapter, chapter.choices[i]))
  return (
    <Facts
      rows={[
        [t('First bet'), work.firstBet !== work.bet && choice(work.firstBet)],
        [t('Your bet'), choice(work.bet)],
        [t('Result'), result && <b>{result}</b>],
      ]}
    />
  )
}

export const Conclusion = ({ text }: { text: string }) => (
  <p class="lesson-learnt">
    <TextWithTerms text={text} />
  </p>
)

/** Shows the chapter's conclusion, and the note on how its run was chosen. `more` continues the conclusion. */
export function Learnt({ more = '' }) {
  const { learnt, staged } = useChapter().chapter
  return (
    <>
      <Conclusion text={`${say(learnt)} ${more}`.trim()} />
      {staged && <p class="lesson-note">{say(staged)}</p>}
    </>
  )
}

export type Row = [left: ComponentChildren, right: ComponentChildren]

/** A ruled list with two columns. */
export function Rows({ rows }: { rows: Row[] }) {
  return (
    <ul class="lesson-rows">
      {rows.map(([left, right], i) => (
        <li key={i}>
          <span>{left}</span> <span>{right}</span>
        </li>
      ))}
    </ul>
  )
}

interface ActionProps {
  onClick: () => void
  ready?: boolean
  plain?: boolean
  children: ComponentChildren
}

/** A button of the card. Unlike a disabled button, it keeps the keyboard's focus while it is not ready. */
export function Action({ onClick, ready = true, plain, children }: ActionProps) {
  return (
    <button class={plain ? '' : 'strong'} aria-disabled={!ready} onClick={() => ready && onClick()}>
      {children}
    </button>
  )
}

type OnwardProps = Pick<ActionProps, 'ready' | 'plain'>

/** Leads to a later part of the chapter. */
export function Onward({ to, ...props }: OnwardProps & { to: Progress['part'] }) {
  const { save } = useChapter()
  return (
    <Action {...props} onClick={() => save({ part: to })}>
      {to === 'dial' ? t('Your turn') : t('Closing question')}
    </Action>
  )
}

/** Leads to the next chapter, or to the overview after the last one. */
export function NextChapter(props: OnwardProps) {
  const { chapters } = useLesson()
  const index = chapters.indexOf(useChapter().chapter)
  const next = index < 0 ? undefined : chapters[index + 1]
  return (
    <Action {...props} onClick={() => (location.hash = next ? chapterLink(next) : '#/lesson')}>
      {next ? t('Next chapter') : t('Finish')}
    </Action>
  )
}
