// The layout that the screens of the lesson share: headline, stage, card and tree.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { useFocusRecovery, useTitle } from '../hooks/common'
import { say, t } from '../text/catalogue'
import { chapterLink, useChapter, useLesson } from './useChapter'
import type { Clock, Run } from './useRun'

export interface HeadlineProps {
  headline: string
  detail: ComponentChildren
  mood?: 'calm' | 'two' | 'alarm'
}

/** Returns the headline of a moment at which the nodes follow two branches. */
export const divided = (headline: string, detail: string): HeadlineProps => ({ headline, detail, mood: 'two' })

/** Keeps each percent sign on the line of its number. */
const unbroken = (text: string) => text.replaceAll(' %', '\u00a0%')

export function Headline({ headline, detail, mood = 'calm' }: HeadlineProps) {
  return (
    <header class={`lesson-headline ${mood}`}>
      <h1>{unbroken(headline)}</h1>
      <p>{typeof detail === 'string' ? unbroken(detail) : detail}</p>
    </header>
  )
}

/** The strip at the bottom: whether time runs, and the tree of blocks. */
export function TimeStrip({ clock, children }: { clock?: Clock; children: ComponentChildren }) {
  return (
    <section class="lesson-time" aria-label={t('Blocks')}>
      <div class="lesson-clock">
        {clock?.speed && clock.toggle ? (
          <button onClick={clock.toggle}>{clock.paused ? t('Resume') : t('Pause')}</button>
        ) : (
          <i class={clock?.speed ? 'running' : 'waiting'} />
        )}
        <span>
          {!clock?.speed || clock.paused ? t('time waits') : clock.speed < 1 ? t('slow motion') : t('fast forward')}
        </span>
      </div>
      <div class="lesson-tree">{children}</div>
    </section>
  )
}

interface FrameProps extends HeadlineProps {
  run?: Run
  clock?: Clock // for a chapter without a run
  stage?: ComponentChildren
  tree?: ComponentChildren // without it, the stage and the card take its room
  actions?: ComponentChildren
  concluded?: boolean // the stage has nothing more to show, so the card's buttons are brought into view
  back?: () => void // by default, Back leads to the previous part, step or chapter
  children: ComponentChildren
}

export function Frame({
  run,
  clock = run?.clock,
  stage,
  tree,
  actions,
  concluded,
  back,
  children,
  ...said
}: FrameProps) {
  const { chapters } = useLesson()
  const { chapter, work, save } = useChapter()
  const number = chapters.indexOf(chapter) + 1 // 0 for an extra exercise
  const card = useRef<HTMLElement>(null)
  useFocusRecovery(card)
  const title = say(chapter.title)
  useTitle(title)
  // On a small screen, the button that begins a step is below the drawing that shows it.
  useLayoutEffect(() => scrollTo(0, 0), [run?.step, work.closing])
  useLayoutEffect(() => {
    if (concluded) card.current?.lastElementChild?.scrollIntoView({ block: 'nearest' })
  }, [concluded])
  const goBack = () => {
    if (work.part) save({ part: work.part === 'closing' && work.dial ? 'dial' : undefined })
    else if (run?.step) run.goTo(run.step - 1)
    else location.hash = number > 1 ? chapterLink(chapters[number - 2]) : number ? '#/welcome' : '#/lesson'
  }
  return (
    <div class={tree ? 'lesson' : 'lesson timeless'}>
      <Headline {...said} />
      <p class="hidden" role="status">
        {!clock?.speed && said.headline}
      </p>
      <div class="lesson-stage">{stage}</div>
      <section ref={card} class="lesson-card" aria-label={title}>
        <h2>
          {number > 0 && <span>{number}</span>} {title}
        </h2>
        {children}
        <footer>
          <button class="bare" onClick={back ?? goBack}>
            ‹ {t('Back')}
          </button>
          {actions}
        </footer>
      </section>
      {tree && <TimeStrip clock={clock}>{tree}</TimeStrip>}
    </div>
  )
}
