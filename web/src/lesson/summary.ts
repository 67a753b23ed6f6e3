// Describes a student's progress in words.
import { isFinished, type Work } from '../model/work'
import type { Chapter } from '../sim/chapterRun'
import type { Lesson } from '../sim/start'
import type { Solution } from '../sources/source'
import { say, t, tn } from '../text/catalogue'
import { problemOf } from './useChapter'

export const statusTexts = {
  untouched: t('not begun'),
  begun: t('begun'),
  open: t('question open'),
  right: t('answered right'),
  wrong: t('answered wrong'),
}

export type Status = keyof typeof statusTexts

export const exerciseTitles = { heal: t('Heal the network'), traitor: t('Find the Byzantine node') }

export function statusOf(lesson: Lesson, chapter: Chapter): Status {
  const progress = lesson.workbook.work.chapters[chapter.name]
  if (progress?.closing !== undefined) return progress.closing === problemOf(lesson, chapter).answer ? 'right' : 'wrong'
  return !progress ? 'untouched' : progress.done ? 'open' : 'begun'
}

export const countFinished = (chapters: Chapter[], work: Work): number =>
  chapters.filter((c) => isFinished(work, c.name)).length

/** Says in a line whose work it is, and how far it has got. */
export function describeWork(chapters: Chapter[], work: Work): string {
  const extras = Object.keys(work.exercises).length
  const parts = [
    work.name.trim() || t('no name'),
    t('{n} of {total} chapters', { n: countFinished(chapters, work), total: chapters.length }),
    extras > 0 && tn('{n} extra exercise', '{n} extra exercises', extras),
  ]
  return parts.filter(Boolean).join(' · ')
}

const resultOf = ({ solved }: Solution): string =>
  solved === undefined ? t('not checked') : solved ? t('solved') : t('not solved')

export function scoreOf(lesson: Lesson): string {
  const right = lesson.chapters.filter((c) => statusOf(lesson, c) === 'right').length
  return t('Closing questions: {right} of {total} right', { right, total: lesson.chapters.length })
}

/** Returns a line for each chapter and for each extra exercise that the student has begun. */
export function summaryOf(lesson: Lesson): string[] {
  const { exercises } = lesson.workbook.work
  return [
    ...lesson.chapters.map((c, i) => `${i + 1}. ${say(c.title)}: ${statusTexts[statusOf(lesson, c)]}`),
    scoreOf(lesson),
    ...Object.entries(exerciseTitles).flatMap(([name, title]) =>
      exercises[name] ? `${title}: ${resultOf(exercises[name])}` : [],
    ),
  ]
}
