// The exercises of a simulated network. The running exercise is saved in the tab, so that it survives a reload.
import { load, store } from '../model/storage'
import type {
  Answer,
  Exercise,
  ExerciseProgress,
  ExerciseSource,
  MarkResult,
  Solution,
  TimeControl,
} from '../sources/source'
import type { Commands, ScenarioInfo } from './driver'
import { linkTo, type SharedRun } from './runLink'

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

interface SavedExercise {
  run: SharedRun
  speed: number
  progress?: ExerciseProgress
}

export class SimExercises implements ExerciseSource {
  private progress = new Map<string, ExerciseProgress>() // by the scenario text that names the attempt
  private savedRun?: SharedRun // the exercise's events and time as of the last save
  private runBeforeExercises?: SharedRun

  constructor(private readonly sim: Simulation) {}

  current() {
    const { exercise, scenario = '' } = this.sim.info ?? {}
    if (!exercise) return undefined
    if (!this.progress.has(scenario)) this.progress.set(scenario, { answer: {}, toolsUsed: 0 })
    const [, , attempt, ...student] = scenario.split(' ')
    return { exercise, student: student.join(' '), attempt: Number(attempt), progress: this.progress.get(scenario)! }
  }

  async start(name: string, student: string, attempt: number): Promise<void> {
    const list = await this.sim.query<Exercise[]>({ name: 'exercises' })
    const { revision, asks, tools } = list.find((e) => e.name === name)!
    const scenario = `exercise ${name}@${revision} ${attempt} ${student}`
    const until = await this.sim.query<number>({ name: 'opening', text: scenario })
    // Exercises with questions or tools start paused, so that nothing happens while the student reads the task.
    this.sim.time.speed = asks?.length || tools?.length ? 0 : 1
    await this.open({ scenario, seed: 0, until })
  }

  async resume(name: string, student: string, solution?: Solution): Promise<void> {
    const now = this.current()
    if (now?.exercise.name === name && now.student === student) return
    if (!solution) return this.start(name, student, 1)
    await this.open(solution)
    await this.showResult(solution)
  }

  private async open(run: SharedRun): Promise<void> {
    if (!this.current()) this.runBeforeExercises = await this.sim.currentRun()
    this.progress.delete(run.scenario)
    this.write(run) // the page shows the exercise before `begin` returns
    await this.sim.begin(run).finally(() => this.save())
  }

  /** Shows a solution's answer in the running exercise, and its result if the student had it checked. */
  async showResult({ answer, solved }: Partial<Solution>): Promise<void> {
    const progress = this.current()?.progress
    if (!progress || !answer) return
    progress.answer = answer
    if (solved !== undefined) progress.mark = await this.mark(answer)
  }

  async leave(): Promise<void> {
    this.write(undefined)
    this.sim.time.speed = 1
    await this.sim.begin(this.runBeforeExercises ?? this.sim.initialRun!).finally(() => this.save())
  }

  async mark(answer: Answer): Promise<MarkResult> {
    const run = { ...(await this.sim.currentRun()), answer }
    type Marked = Omit<MarkResult, 'link' | 'solution'> & { hash: string; seal: string }
    const { hash, seal, ...result } = await this.sim.query<Marked>({ name: 'mark', text: JSON.stringify(run) })
    const solution = { ...run, solved: result.solved, hash, seal }
    return { ...result, solution, link: await linkTo(solution) }
  }

  /** Saves the running exercise with its latest events and time, or clears the saved one if none is running. */
  async save(): Promise<void> {
    const run = await this.sim.currentRun()
    this.write(this.current() && run)
  }

  saveProgress(): void {
    this.write(this.savedRun)
  }

  /** Restores the progress of the exercise that was running before a reload, and returns the run to replay. */
  restore(): SharedRun | undefined {
    const saved = load<SavedExercise>('sessionStorage', this.key())
    if (!saved) return undefined
    if (saved.progress) this.progress.set(saved.run.scenario, saved.progress)
    this.sim.time.speed = saved.speed
    return (this.savedRun = saved.run)
  }

  private write(run: SharedRun | undefined): void {
    this.savedRun = run
    const saved: SavedExercise | undefined = run && {
      run,
      speed: this.sim.time.speed,
      progress: this.progress.get(run.scenario),
    }
    store('sessionStorage', this.key(), saved ?? null)
  }

  /** Other pages, other links and other versions of the program must not resume this exercise. */
  private key(): string {
    return `exercise ${this.sim.version} ${location.pathname}${location.search}`
  }
}
