// Selects the screen of the lesson, and adds the lesson's controls to the top bar.
import { useEffect, useErrorBoundary } from 'preact/hooks'
import { useStore } from '../hooks/common'
import type { Chapter } from '../sim/chapterRun'
import { screens } from './chapters'
import { Headline } from './Frame'
import { Overview } from './Overview'
import { ChapterContext, chapterLink, useLesson } from './useChapter'
import { Welcome } from './Welcome'

export const isLessonRoute = (page: string): boolean => page === 'welcome' || page === 'lesson'

function useNamedChapter(name?: string): Chapter | undefined {
  const { chapters, six } = useLesson()
  return [...chapters, six].find((c) => c.name === name && name in screens)
}

export function LessonPage({ page, name }: { page: string; name?: string }) {
  const { time } = useStore().source
  useEffect(() => {
    // The network of Play waits while it is hidden.
    const { speed } = time!
    void time!.setSpeed(0)
    return () => void time!.setSpeed(speed)
  }, [time])
  const chapter = useNamedChapter(name)
  const { student } = useLesson().workbook.work // changes if another tab starts afresh
  if (page === 'welcome') return <Welcome />
  return chapter ? <ChapterScreen key={`${name} ${student}`} chapter={chapter} /> : <Overview />
}

/** Shows a chapter. If that fails, for example because its saved data was edited, the student can start it again. */
function ChapterScreen({ chapter }: { chapter: Chapter }) {
  const { workbook } = useLesson()
  const [error, retry] = useErrorBoundary() as [Error | undefined, () => void]
  const Screen = screens[chapter.name]
  const restart = () => {
    workbook.saveProgress(chapter.name, { step: 0, data: undefined, done: false })
    retry()
  }
  if (!error)
    return (
      <ChapterContext.Provider value={chapter}>
        <Screen />
      </ChapterContext.Provider>
    )
  // The message of a TypeError names only the program's variables.
  const reason = error instanceof TypeError ? 'Its saved work may be damaged.' : `The reason is: ${error.message}`
  return (
    <div class="lesson">
      <Headline mood="alarm" headline="This chapter cannot continue." detail={reason} />
      <p>
        <button onClick={restart}>Start the chapter again</button>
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
      <ol class="lesson-steps desk" aria-label="Chapters">
        {chapters.map((c, i) => {
          const done = workbook.progress(c.name).done && c !== current
          return (
            <li key={c.name}>
              <a
                href={chapterLink(c)}
                class={done ? 'done' : ''}
                title={c.title}
                aria-label={`${i + 1} ${c.title}${done ? ', finished' : ''}`}
                aria-current={c === current ? 'step' : undefined}
              >
                {done ? '✓' : i + 1}
              </a>
            </li>
          )
        })}
      </ol>
      <a class="lesson-button" href="#/lesson">
        <span class="desk">Hand in everything</span>
        <span class="on-phone">{number ? `Chapter ${number} of ${chapters.length}` : 'Lesson'}</span>
      </a>
    </>
  )
}
