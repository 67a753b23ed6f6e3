// Selects the screen of the lesson, and adds the lesson's controls to the top bar.
import { useErrorBoundary, useLayoutEffect } from 'preact/hooks'
import { useStore } from '../hooks/common'
import type { Chapter } from '../sim/chapterRun'
import { say, t } from '../text/catalogue'
import { screens } from './chapters'
import { Headline } from './Frame'
import { Overview } from './Overview'
import { ChapterContext, chapterLink, useLesson } from './useChapter'
import { useSingleClicks } from './useSingleClicks'
import { Welcome } from './Welcome'

export const isLessonRoute = (page: string): boolean => page === 'welcome' || page === 'lesson'

function useNamedChapter(name?: string): Chapter | undefined {
  const { chapters, six } = useLesson()
  return [...chapters, six].find((c) => c.name === name && name in screens)
}

export function LessonPage({ page, name }: { page: string; name?: string }) {
  const { time } = useStore().source
  // The network of Play waits while it is hidden.
  useLayoutEffect(() => {
    void time!.hold(true)
    return () => void time!.hold(false)
  }, [time])
  useSingleClicks()
  const chapter = useNamedChapter(name)
  const { student } = useLesson().workbook.work // changes if another tab starts afresh
  if (page === 'welcome') return <Welcome />
  return chapter ? <ChapterScreen key={`${name} ${student}`} chapter={chapter} /> : <Overview />
}

/** Shows a chapter. If that fails, for example because its saved data was edited, the student can start it again. */
function ChapterScreen({ chapter }: { chapter: Chapter }) {
  const { workbook } = useLesson()
  const [error, retry] = useErrorBoundary() as [Error | undefined, () => void]
  const parts = screens[chapter.name]
  const Screen = parts[workbook.progress(chapter.name).part ?? 'story'] ?? parts.story
  // Another part replaces the whole screen, with the button that had the focus. It is announced like another page.
  useLayoutEffect(() => {
    if (document.activeElement === document.body) document.getElementById('content')?.focus({ preventScroll: true })
  }, [Screen])
  const restart = () => {
    workbook.saveProgress(chapter.name, { step: 0, data: undefined, done: false, part: undefined, dial: undefined })
    retry()
  }
  if (!error)
    return (
      <ChapterContext.Provider value={chapter}>
        <Screen />
      </ChapterContext.Provider>
    )
  // The message of a TypeError names only the program's variables.
  const reason =
    error instanceof TypeError
      ? t('Its saved work may be damaged.')
      : t('The reason is: {reason}', { reason: error.message })
  return (
    <div class="lesson">
      <Headline mood="alarm" headline={t('This chapter cannot continue.')} detail={reason} />
      <p>
        <button onClick={restart}>{t('Start the chapter again')}</button>
      </p>
    </div>
  )
}

/** The numbers of the chapters, and the way to the overview. It is empty outside a chapter. */
export function ChapterBar({ name }: { name?: string }) {
  const { chapters, workbook } = useLesson()
  const current = useNamedChapter(name)
  if (!current) return null
  const number = chapters.indexOf(current) + 1
  return (
    <>
      <ol class="lesson-steps desk" aria-label={t('Chapters')}>
        {chapters.map((c, i) => {
          const done = workbook.progress(c.name).closing !== undefined && c !== current
          const values = { number: i + 1, title: say(c.title) }
          return (
            <li key={c.name}>
              <a
                href={chapterLink(c)}
                class={done ? 'done' : ''}
                title={values.title}
                aria-label={done ? t('{number} {title}, finished', values) : `${i + 1} ${values.title}`}
                aria-current={c === current ? 'step' : undefined}
              >
                {done ? '✓' : i + 1}
              </a>
            </li>
          )
        })}
      </ol>
      <a class="lesson-button" href="#/lesson">
        <span class="desk">{t('Hand in everything')}</span>
        <span class="on-phone">
          {number ? t('Chapter {number} of {total}', { number, total: chapters.length }) : t('Lesson')}
        </span>
      </a>
    </>
  )
}
