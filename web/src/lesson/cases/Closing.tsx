// The marked question that ends a chapter. The student answers once, and then sees the case run.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { useNarrow } from '../../hooks/common'
import { say, t } from '../../text/catalogue'
import { Frame } from '../Frame'
import { Action, Conclusion, Facts, NextChapter, Question, sayChoice } from '../parts'
import { problemOf, useChapter, useLesson } from '../useChapter'
import type { Clock } from '../useRun'
import { useExperiments } from './useExperiments'

export function useProblem() {
  const lesson = useLesson()
  const { chapter, work } = useChapter()
  const [problem] = useState(() => problemOf(lesson, chapter))
  return { variant: problem.case, answer: problem.answer, answered: work.closing !== undefined }
}

/** Returns the student's case, and its runs once the student has answered. */
export function useClosingRuns() {
  const { variant, answered } = useProblem()
  const { runs } = useChapter().chapter.closing
  const scores = useExperiments(variant, runs, answered ? 0 : undefined)
  const narrow = useNarrow() // an empty tally would push the question out of the window
  return { variant, scores, ended: scores.length === runs, tallied: answered || !narrow }
}

interface Props {
  brief: string // describes the case
  hint: string // what else the student must know
  seen: string | false // what the runs have shown; false until they have ended
  why: string
  stage: ComponentChildren
  tree?: ComponentChildren
  clock?: Clock
  children?: ComponentChildren
}

export function ClosingFrame({ brief, hint, seen, why, children, ...frame }: Props) {
  const { chapter, work, save } = useChapter()
  const { answer, answered } = useProblem()
  const [chosen, choose] = useState<number>()
  const { question, choices } = chapter.closing
  const right = work.closing === answer
  return (
    <Frame
      {...frame}
      headline={seen || brief}
      detail={seen ? brief : hint}
      concluded={!!seen}
      actions={
        answered ? (
          <NextChapter ready={!!seen} />
        ) : (
          <Action ready={chosen !== undefined} onClick={() => save({ closing: chosen })}>
            {t('Give this answer')}
          </Action>
        )
      }
    >
      {children}
      {answered ? (
        <>
          <b>{say(question)}</b>
          <Facts
            rows={[
              [t('Your answer'), sayChoice(chapter, choices[work.closing!] ?? '')],
              [t('Result'), seen && <b>{sayChoice(chapter, choices[answer])}</b>],
            ]}
          />
          {seen && (
            <p class={`verdict-line ${right ? 'good' : 'bad'}`}>
              <b>{right ? `✓ ${t('You are right.')}` : `✕ ${t('Not this time.')}`}</b>
            </p>
          )}
          {seen && <Conclusion text={why} />}
        </>
      ) : (
        <>
          <Question {...{ question, choices, chosen, choose }} />
          <p class="lesson-note">{t('This closing question is marked. You can answer it only once.')}</p>
        </>
      )}
    </Frame>
  )
}
