// The exercises of a simulated network. The running exercise is saved in the tab, so that it survives a reload. An extra
// exercise of the lesson is also saved in the student's work after every action, and ends when that work is replaced.
import { load, store } from '../model/storage'
import { entriesOf, supersedes, type Work, type Workbook } from '../model/work'
import type {
  Answer,
  Exercise,
  ExerciseProgress,
  ExerciseSource,
  MarkResult,
  RunningExercise,
  Solution,
  TimeControl,
} from '../sources/source'
import type { Commands, ScenarioInfo } from './driver'
import { linkTo, replaceLink, type SharedRun } from './runLink'

/** The parts of SimSource that the exercises use. */
interface Simulation {
  info?: ScenarioInfo
  version: string
  initialRun?: SharedRun
  time: TimeControl
  begin(run: SharedRun): Promise<void>
  currentRun(): Promise<SharedRun>
  query<T>(args: Commands['ask']): Promise<T>
}

/** The part of the student's work that an extra exercise continues. */
interface Basis {
  name: string // of the exercise
  state: string // the student's number and solution, as this tab has last read or saved them
}

const basisIn = ({ student, exercises }: Work, name: string): Basis => ({
  name,
  state: JSON.stringify([student, exercises[name]]),
})

/** Reports whether a fresh start, a file or another tab has replaced the basis. */
const isReplaced = ({ name, state }: Basis, work: Work): boolean => state !== basisIn(work, name).state

/** Returns an attempt as it is handed in. A result is omitted if it was wrong, and the student has gone on since. */
function solutionOf(run: SharedRun, { answer, mark }: ExerciseProgress): Solution {
  const { scenario, seed, acts, until, version } = run
  const latest = { scenario, seed, acts, until, version, answer }
  return mark && (mark.solved || entriesOf(mark.solution) === entriesOf(latest)) ? mark.solution : latest
}

interface SavedExercise {
  run: SharedRun
  speed: number
  progress?: ExerciseProgress
  basis?: Basis
}

export class SimExercises implements ExerciseSource {
  private workbook!: Workbook // set by `restore`
  private progress = new Map<string, ExerciseProgress>() // by the scenario text that names the attempt
  private savedRun?: SharedRun // the exercise's events and time as of the last save
  private basis?: Basis // undefined unless an extra exercise is running
  private runBeforeExercises?: SharedRun
  private queue: Promise<unknown> = Promise.resolve()

  constructor(private readonly sim: Simulation) {}

  current(): RunningExercise | undefined {
    const { exercise, scenario = '' } = this.sim.info ?? {}
    if (!exercise || this.isWorkReplaced()) return undefined
    if (!this.progress.has(scenario)) this.progress.set(scenario, { answer: {}, toolsUsed: 0 })
    const [, , attempt, ...student] = scenario.split(' ')
    const progress = this.progress.get(scenario)!
    return { exercise, student: student.join(' '), attempt: Number(attempt), progress, isExtra: !!this.basis }
  }

  private isWorkReplaced(): boolean {
    return !!this.basis && isReplaced(this.basis, this.workbook.work)
  }

  /** Runs a task after all earlier ones, so that no task sees one exercise's run with the basis of another. */
  private enqueue(task: () => Promise<void>): Promise<void> {
    const done = this.queue.then(task)
    this.queue = done.catch(() => {})
    return done
  }

  resume(name: string): Promise<void> {
    return this.enqueue(async () => {
      if (this.current() && this.basis?.name === name) return
      const { work } = this.workbook
      const run = work.exercises[name] ?? (await this.prepare(name, `#${work.student}`, 1))
      await this.open(name, run, basisIn(work, name))
      await this.showResult(run)
    })
  }

  tryAgain(): Promise<void> {
    const { exercise, student, attempt } = this.current()!
    const { name } = exercise
    return this.enqueue(async () => {
      if (this.current()) await this.open(name, await this.prepare(name, student, attempt + 1), this.basis)
    })
  }

  /** Returns the run with which an attempt opens. */
  private async prepare(name: string, student: string, attempt: number): Promise<SharedRun> {
    const scenario = `exercise ${name}@${(await this.exercise(name)).revision} ${attempt} ${student}`
    const until = await this.sim.query<number>({ name: 'opening', text: scenario })
    return { scenario, seed: 0, until }
  }

  private async exercise(name: string): Promise<Exercise> {
    return (await this.sim.query<Exercise[]>({ name: 'exercises' })).find((e) => e.name === name)!
  }

  private async open(name: string, run: SharedRun & Partial<Solution>, basis: Basis | undefined): Promise<void> {
    if (!this.sim.info?.exercise) this.runBeforeExercises = await this.sim.currentRun()
    const { asks, tools } = await this.exercise(name)
    // Exercises with questions or tools start paused, so that nothing happens while the student reads the task.
    this.sim.time.speed = asks?.length || tools?.length ? 0 : 1
    const previous = this.basis
    this.basis = basis
    this.progress.set(run.scenario, { answer: run.answer ?? {}, toolsUsed: 0 })
    this.write(run) // the page shows the exercise before `begin` returns
    try {
      await this.sim.begin(run)
    } catch (e) {
      this.basis = previous // its run continues
      throw e
    } finally {
      await this.writeCurrent()
    }
  }

  /** Shows a solution's answer in the running exercise, and its result if the student had it checked. */
  async showResult({ answer, solved }: Partial<Solution>): Promise<void> {
    const progress = this.current()?.progress
    if (!progress || !answer) return
    progress.answer = answer
    if (solved !== undefined) progress.mark = await this.mark(answer)
    this.saveProgress()
  }

  leave(): Promise<void> {
    this.write(undefined)
    this.sim.time.speed = 1
    return this.enqueue(() => this.close())
  }

  private async close(): Promise<void> {
    this.write(undefined)
    await this.sim.begin(this.runBeforeExercises ?? this.sim.initialRun!)
    this.basis = undefined
    if (!this.runBeforeExercises) await replaceLink(this.sim.initialRun!)
  }

  async mark(answer: Answer): Promise<MarkResult> {
    const run = { ...(await this.sim.currentRun()), answer }
    type Marked = Omit<MarkResult, 'link' | 'solution'> & { hash: string; seal: string }
    const { hash, seal, ...result } = await this.sim.query<Marked>({ name: 'mark', text: JSON.stringify(run) })
    const solution = { ...run, solved: result.solved, hash, seal }
    return { ...result, solution, link: await linkTo(solution) }
  }

  /** Saves the running exercise with its latest events and time, or clears the saved one if none is running. */
  save(): Promise<void> {
    return this.enqueue(() => this.writeCurrent())
  }

  private async writeCurrent(): Promise<void> {
    const run = await this.sim.currentRun()
    this.write(this.current() && run)
  }

  saveProgress(): void {
    this.write(this.savedRun)
  }

  /**
   * Connects the exercises to the student's work. It restores the progress of the exercise that was running before a
   * reload, and returns the run to replay.
   */
  restore(workbook: Workbook): SharedRun | undefined {
    this.workbook = workbook
    workbook.subscribe(() => void this.enqueue(async () => (this.isWorkReplaced() ? this.close() : undefined)))
    const saved = load<SavedExercise>('sessionStorage', this.key())
    if (!saved || (saved.basis && isReplaced(saved.basis, workbook.work))) return undefined
    if (saved.progress) this.progress.set(saved.run.scenario, saved.progress)
    this.basis = saved.basis
    this.sim.time.speed = saved.speed
    return (this.savedRun = saved.run)
  }

  private write(run: SharedRun | undefined): void {
    this.savedRun = run
    const progress = run && this.progress.get(run.scenario)
    if (progress && this.basis) this.saveInWork(this.basis.name, solutionOf(run, progress))
    const saved: SavedExercise | undefined = run && { run, speed: this.sim.time.speed, progress, basis: this.basis }
    store('sessionStorage', this.key(), saved ?? null)
  }

  private saveInWork(name: string, solution: Solution): void {
    if (!supersedes(solution, this.workbook.work.exercises[name])) return
    this.workbook.reload() // the event that reports another tab's change may still be on its way
    if (this.isWorkReplaced()) return
    this.workbook.saveSolution(name, solution)
    this.basis = basisIn(this.workbook.work, name)
  }

  /** Other pages, other links and other versions of the program must not resume this exercise. */
  private key(): string {
    return `exercise ${this.sim.version} ${location.pathname}${location.search}`
  }
}
