// Drives the run of a chapter. The lesson's networks are small, so they run on the main thread, and every call is
// synchronous. Package lab/class/lesson defines the steps.
import type { Case } from '../model/work'
import type { LessonChapter, SimUpdate, SimVoteTrip } from '../sources/goTypes'
import type { ScenarioInfo } from './driver'
import type { Engine } from './engine'
import { Scene, type SceneBlock } from './scene'

export type Chapter = Omit<LessonChapter, 'choices'> & { choices: string[] | null }

/** Selects the chapter's own run, or that of a case. */
export type RunRequest = { chapter: string } & ({ student: number; attempt: number } | { case: Case; seed: number })

interface Position {
  step: number
  waiting: boolean
  last: boolean
  now: number // in ms since the scenario's time 0
  votes: SimVoteTrip[] | null
}

export class ChapterRun {
  scene!: Scene
  step = 0
  waiting = true // true once the step has ended
  last = false // true if no step follows
  votes: SimVoteTrip[] = [] // those sent early in the current step
  private at = 0 // virtual time with fractions of a ms, which the simulator lacks but slow motion needs
  private starts: { at: number; tips: SceneBlock[] }[] = [] // by step

  /** Starts the chapter, and runs it to the end of `step`. An engine holds only one run at a time. */
  constructor(
    private readonly engine: Engine,
    private readonly of: RunRequest,
    step: number,
  ) {
    this.restart(step)
  }

  /** Starts again, and runs to the end of `step`. */
  restart(step: number): void {
    const info = this.engine.callJson<ScenarioInfo>('beginChapter', JSON.stringify(this.of))
    this.scene = new Scene(info, (id) => this.engine.callJson('trips', id))
    this.starts = []
    this.votes = []
    this.move('advanceStep', 0n)
    while (this.step < step && !this.last) {
      this.begin()
      this.finish()
    }
  }

  /** Begins the next step. */
  begin(): void {
    this.starts[this.step + 1] = { at: this.scene.now, tips: this.scene.nodes.map((n) => n.tip) }
    this.votes = []
    this.move('nextStep')
  }

  /** Lets at most `ms` of virtual time pass. It stops early when a node changes its tip, votes are sent, or the step ends. */
  advance(ms: number): void {
    const goal = this.at + ms
    this.move('advanceStep', BigInt(Math.floor(goal)))
    if (this.waiting || this.at < Math.floor(goal)) return
    this.scene.now += goal - this.at
    this.at = goal
  }

  /** Runs to the end of the step. */
  finish(): void {
    while (!this.waiting) this.advance(3_600_000)
  }

  /** Returns a node's tip at the beginning of a step, or its current tip if the step has not begun. */
  tipBefore(step: number, node: string): SceneBlock {
    return this.starts[step]?.tips[this.scene.info.names.indexOf(node)] ?? this.scene.node(node).tip
  }

  /** Returns the virtual time in ms since a step began, or 0 if it has not begun. */
  since(step: number): number {
    return this.scene.now - (this.starts[step]?.at ?? this.scene.now)
  }

  /** Returns the virtual time in ms since the step began or a node last changed its tip. */
  quietFor(): number {
    return this.scene.now - Math.max(this.scene.movedAt, this.starts[this.step]?.at ?? -Infinity)
  }

  private move(name: string, ...args: bigint[]): void {
    const { step, waiting, last, now, votes } = this.engine.callJson<Position>(name, undefined, ...args)
    Object.assign(this, { step, waiting, last, at: now })
    this.votes.push(...(votes ?? []))
    this.scene.apply(this.engine.callJson<SimUpdate>('news'))
  }
}
