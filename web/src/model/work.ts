// A student's work on the lesson. Package lab/class/lesson documents the fields.
import type { LessonCase, LessonProgress, LessonWork } from '../sources/goTypes'
import type { Solution } from '../sources/source'
import { load, store } from './storage'

export const workFormat = 1

const closingRequired = 1 // as lesson.ClosingRequired

export interface Progress<Data = unknown> extends LessonProgress {
  data?: Data
  part?: 'dial' | 'closing' // the part after the result that is on the screen; only the page uses this and `dial`
  dial?: Dial
}

/** A variation of a chapter. */
export type Case = LessonCase

export interface Dial {
  setting: Case
  presses: number // how many tallies the student has begun; selects the luck of the latest
  shown: boolean // whether the latest tally is for this setting
  wins: { [setting: string]: number } // in the latest tally of each setting
}

export interface Work extends Omit<LessonWork, 'chapters' | 'exercises'> {
  chapters: { [name: string]: Progress | undefined }
  exercises: { [name: string]: Solution | undefined }
}

/** The key includes the format, so that an older page never overwrites the work of a newer one. */
const key = `cairn lesson ${workFormat}`

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null
const isCount = (value: unknown): boolean => Number.isInteger(value) && (value as number) >= 0

/** Reports whether a value has the shape of Work. It does not check the data of the chapters. */
export function isWork(value: unknown): value is Work {
  if (!isObject(value)) return false
  const { format, name, student, chapters, exercises } = value as Work
  const isProgress = (p?: Progress) =>
    isObject(p) && [p.step, p.bet ?? 0, p.firstBet ?? 0, p.closing ?? 0].every(isCount)
  return (
    format === workFormat &&
    typeof name === 'string' &&
    isCount(student) &&
    isObject(chapters) &&
    Object.values(chapters).every(isProgress) &&
    isObject(exercises) &&
    Object.values(exercises).every((s) => typeof s?.scenario === 'string')
  )
}

export const isBegun = ({ chapters, exercises }: Work): boolean => Object.keys({ ...chapters, ...exercises }).length > 0

/** Reports whether a chapter counts as finished when the work is marked. */
export function isFinished({ chapters, revision = 0 }: Work, chapter: string): boolean {
  const { done = false, closing } = chapters[chapter] ?? {}
  return done && (closing !== undefined || revision < closingRequired)
}

/** Returns a text that is equal for two solutions with the same attempt, actions and answer. */
export const entriesOf = ({ scenario, acts, answer }: Solution): string =>
  JSON.stringify([scenario, acts ?? [], answer])

/** Reports whether the present state of an extra exercise is to be saved instead of an earlier one. */
export function supersedes(now: Solution, saved: Solution | undefined): boolean {
  if (saved?.solved && !now.solved) return false
  if (now.seal) return now.seal !== saved?.seal
  if (now.scenario === saved?.scenario) return entriesOf(now) !== entriesOf(saved)
  return !!now.acts?.length || Object.values(now.answer).some(Boolean) // to open an attempt is no work yet
}

/** Keeps the work, and saves it after every change. */
export class Workbook {
  work: Work
  lasting = true // false if the browser keeps the work only until the tab is closed
  private listeners = new Set<() => void>()

  constructor(private readonly version: string) {
    this.work = this.saved() ?? this.blank()
    this.replace(this.work)
  }

  private saved(): Work | undefined {
    const work = load('localStorage', key)
    return isWork(work) ? work : undefined
  }

  private blank(): Work {
    const [student] = crypto.getRandomValues(new Uint32Array(1))
    const { version } = this
    return { format: workFormat, revision: closingRequired, version, name: '', student, chapters: {}, exercises: {} }
  }

  subscribe(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  /** Replaces all work, or starts afresh. Work that is not begun gets the present rules for marking. */
  replace(work = this.blank()): void {
    this.work = isBegun(work) ? work : { ...work, revision: closingRequired }
    this.lasting = store('localStorage', key, this.work)
    this.notify()
  }

  /** Adopts the work that another tab has saved. */
  reload(): void {
    this.work = this.saved() ?? this.work
    this.notify()
  }

  private notify(): void {
    for (const listener of this.listeners) listener()
  }

  /** Changes the saved work, which may be newer than `work` if the lesson is open in another tab too. */
  change(edit: (work: Work) => Partial<Work>): void {
    const work = this.saved() ?? this.work
    this.replace({ ...work, ...edit(work), version: this.version })
  }

  progress<Data>(chapter: string): Progress<Data> {
    return (this.work.chapters[chapter] ?? { step: 0 }) as Progress<Data>
  }

  /** Changes the progress of a chapter. A bet becomes the first bet with the next action that is not a bet. */
  saveProgress(chapter: string, change: Partial<Progress>): void {
    this.change(({ chapters }) => {
      const before = chapters[chapter] ?? { step: 0 }
      const goesOn = !('bet' in change) && (change.step ?? Infinity) >= before.step
      const firstBet = before.firstBet ?? (goesOn ? before.bet : undefined)
      return { chapters: { ...chapters, [chapter]: { ...before, ...change, firstBet } } }
    })
  }

  saveSolution(exercise: string, solution: Solution): void {
    this.change(({ exercises }) => ({ exercises: { ...exercises, [exercise]: solution } }))
  }
}
