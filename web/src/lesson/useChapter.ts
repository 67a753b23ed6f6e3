// Gives components the lesson, and the chapter that they are part of.
import { createContext } from 'preact'
import { useContext, useLayoutEffect, useState } from 'preact/hooks'
import type { Progress } from '../model/work'
import type { Chapter } from '../sim/chapterRun'
import type { Lesson } from '../sim/start'
import type { LessonProblem } from '../sources/goTypes'

export const LessonContext = createContext<Lesson | undefined>(undefined)
export const ChapterContext = createContext<Chapter | undefined>(undefined)

/** Returns the lesson, and re-renders the component when the student's work changes. */
export function useLesson(): Lesson {
  const lesson = useContext(LessonContext)!
  const [, redraw] = useState(0)
  useLayoutEffect(() => lesson.workbook.subscribe(() => redraw((n) => n + 1)), [lesson])
  return lesson
}

/** Returns the chapter with the student's progress in it. `save` changes the progress, and saves it at once. */
export function useChapter<Data>() {
  const { workbook, engine } = useLesson()
  const chapter = useContext(ChapterContext)!
  return {
    chapter,
    student: workbook.work.student,
    work: workbook.progress<Data>(chapter.name),
    save: (change: Partial<Progress<Data>>) => workbook.saveProgress(chapter.name, change),
    simulator: { call: engine.callJson.bind(engine) },
  }
}

/** Returns the case of the student's closing question, and the index of the right choice. */
export const problemOf = ({ engine, workbook }: Lesson, { name }: Chapter): LessonProblem =>
  engine.callJson('closingProblem', JSON.stringify({ chapter: name, student: workbook.work.student }))

/** Marks the chapter as finished once `finished` is true. */
export function useFinish(finished: boolean): void {
  const { work, save } = useChapter()
  useLayoutEffect(() => {
    if (finished && !work.done) save({ done: true })
  })
}

export const chapterLink = ({ name }: Chapter): string => `#/lesson/${name}`
