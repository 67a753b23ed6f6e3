// Runs the simulator inside the worker: advances virtual time in slices, and executes the page's commands in between.
import type { SimAbout, SimTimedEvent, SimUpdate } from '../sources/goTypes'
import type { Check } from '../sources/runReport'
import type { Exercise } from '../sources/source'
import { compressSnapshot, Engine, free, type Snapshot } from './engine'

export type ScenarioInfo = SimAbout & { exercise?: Exercise }

export type TimedEvent = SimTimedEvent

/** The number of entries of each list that have been sent to the page. */
export type SentCounts = { [list in 'blocks' | 'moves' | 'txs' | 'holds' | 'done' | 'connections' | 'told']: number }

/** A message from the worker to the page. */
export type WorkerMessage =
  | { kind: 'begun'; info: ScenarioInfo }
  | { kind: 'news'; update: SimUpdate; at: number; actualSpeed: number } // at: ms since the scenario's time 0
  | { kind: 'judged'; checks: Check[] }
  | { kind: 'back'; sent: SentCounts } // after a rewind: the page must drop all later entries
  | { kind: 'answer'; id: number; value?: unknown; error?: string }

/**
 * The commands that the page sends to the worker, with their arguments. Times are in ms since the scenario's time 0.
 */
export interface Commands {
  begin: { program?: WebAssembly.Module; scenario: string; seed: number; acts: TimedEvent[]; until: number }
  run: { speed: number }
  act: { event: string }
  back: { at: number }
  ask: {
    name: 'trips' | 'view' | 'file' | 'check' | 'acts' | 'builtins' | 'exercises' | 'opening' | 'mark'
    text?: string
    node?: number
  }
}

export type Command = { [kind in keyof Commands]: { kind: kind; id: number } & Commands[kind] }[keyof Commands]

const timeSlice = 40 // maximum real time in ms to simulate before checking for commands
const idleDelay = 16 // delay in ms before the next tick, if the simulation has caught up
const reportInterval = 60 // minimum real time between two updates to the page, in ms
const virtualStep = 250 // virtual time to simulate in one call, in ms
const snapshotIntervalPerMB = 60 // ms of computation between two snapshots, per MB of memory
const snapshotBudget = 24 * 2 ** 20 // maximum size of all compressed snapshots, in bytes
export const nothingSent: SentCounts = { blocks: 0, moves: 0, txs: 0, holds: 0, done: 0, connections: 0, told: 0 }

export class Driver {
  private engine?: Engine
  private module?: WebAssembly.Module
  private queue: Promise<unknown> = Promise.resolve()
  private queued = 0 // number of unfinished commands
  private speed = 0
  private at = 0
  private until = 0
  private last = 0 // start time of the previous tick
  private reported = 0
  private judged = 0
  private judgeCost = 0 // duration of the last evaluation of the expectations, in ms
  private stale = false // true if time has advanced since the last call of catchUp
  private workSinceSnapshot = 0 // in ms
  private actualSpeed = 0 // moving average of virtual time per real time
  private sent: SentCounts = { ...nothingSent }
  private snapshots: { at: number; sent: SentCounts; snapshot: Snapshot }[] = []
  private compressing = false // true while the latest snapshot is being compressed
  private scenario = ''
  private seed = 0

  constructor(
    private readonly post: (message: WorkerMessage) => void,
    private readonly clock: () => number = () => performance.now(),
  ) {}

  /** Executes a command once all earlier commands have finished, and returns its result. */
  enqueue(command: Command): Promise<unknown> {
    this.queued++
    const done = this.queue
      .then(() => this.execute(command))
      .finally(() => {
        this.queued--
      })
    this.queue = done.catch(() => {})
    return done
  }

  private async execute(command: Command): Promise<unknown> {
    if (!this.engine && command.kind !== 'begin') throw new Error('the simulator did not start')
    switch (command.kind) {
      case 'begin':
        return this.begin(command)
      case 'run':
        this.speed = command.speed
        this.last = this.clock()
        return
      case 'act':
        this.engine!.callJson('act', command.event)
        return this.report()
      case 'back':
        return this.rewind(command.at)
      case 'ask':
        return this.query(command)
    }
  }

  private query({ name, text, node }: Commands['ask']): unknown {
    const answer = node === undefined ? this.engine!.callJson(name, text) : this.engine!.callJson(name, text, node)
    if (name === 'file') {
      // Exporting the scenario may advance virtual time.
      this.at = Math.max(this.at, (answer as { now: number }).now)
      this.report()
    }
    return answer
  }

  private async begin({ program, scenario, seed, acts, until }: Commands['begin']): Promise<void> {
    this.module ??= program
    const info = await this.start(scenario, seed)
    Object.assign(this, { until: info.until, snapshots: [], speed: 0 })
    if (info.exercise) {
      this.reported = Infinity // show no progress, because the moments before the opening can give the answer away
      this.fastForward(acts, until)
    }
    this.post({ kind: 'begun', info })
    this.replay(info.exercise ? [] : acts, until)
  }

  private async start(scenario: string, seed: number): Promise<ScenarioInfo> {
    const engine = await Engine.start(this.module!)
    // This throws if the scenario is invalid, which leaves the previous run in place.
    const info = engine.callJson<ScenarioInfo>('begin', scenario, BigInt(seed))
    Object.assign(this, { engine, scenario, seed, at: 0, sent: { ...nothingSent } })
    return info
  }

  private replay(acts: TimedEvent[], until: number): void {
    this.fastForward(acts, until)
    this.catchUp()
  }

  /** Sends the page the present state and verdicts, which the periodic reports may lag behind. */
  private catchUp(): void {
    this.stale = false
    this.report()
    this.judge()
  }

  /** Simulates up to `until`, and applies the user's recorded events at their original times. */
  private fastForward(acts: TimedEvent[], until: number): void {
    for (const act of acts) {
      this.advance(act.at)
      try {
        this.engine!.callJson('act', act.text)
      } catch {
        /** The event was also rejected in the original run. */
      }
    }
    this.advance(until)
  }

  /** Advances virtual time to `to`. It keeps fractions of a ms, which the simulator lacks but slow motion needs. */
  private advance(to: number): void {
    while (this.at < to) {
      const next = Math.min(to, this.at + 10_000)
      this.engine!.callJson('pass', undefined, BigInt(Math.floor(next)))
      this.at = next
      this.stale = true
      if (this.clock() - this.reported > reportInterval) this.report()
    }
  }

  /** Simulates for at most one time slice. Returns the delay in ms until the next tick is due. */
  tick(): number {
    const began = this.clock()
    const [from, goal] = [this.at, Math.min(this.until, this.at + Math.min(began - this.last, 100) * this.speed)]
    if (this.queued || !this.engine || !this.speed || from >= this.until) {
      this.last = began
      this.actualSpeed = 0
      if (this.stale && !this.queued) this.catchUp()
      return idleDelay
    }
    while (this.at < goal && this.clock() - began < timeSlice) this.advance(Math.min(goal, this.at + virtualStep))
    const now = this.clock()
    this.actualSpeed = 0.9 * this.actualSpeed + (0.1 * (this.at - from)) / Math.max(1, began - this.last)
    this.last = began
    this.workSinceSnapshot += now - began
    if (!this.compressing && this.workSinceSnapshot > (snapshotIntervalPerMB * this.engine.size()) / 2 ** 20)
      this.takeSnapshot()
    if (now - this.judged > Math.max(1000, 15 * this.judgeCost)) this.judge()
    return this.at < goal ? 0 : idleDelay
  }

  private report(): void {
    const update = this.engine!.callJson<SimUpdate>('news')
    for (const list of Object.keys(this.sent) as (keyof SentCounts)[]) this.sent[list] += update[list].length
    this.post({ kind: 'news', update, at: this.at, actualSpeed: this.actualSpeed })
    this.reported = this.clock()
  }

  private judge(): void {
    const began = this.clock()
    const checks = this.engine!.callJson<Check[]>('claims')
    this.judged = this.clock()
    this.judgeCost = this.judged - began
    this.post({ kind: 'judged', checks })
  }

  /**
   * Takes a snapshot for rewinding. While the snapshots exceed their budget, it evicts the one whose neighbours are
   * closest together relative to its age, so that recent snapshots stay the densest.
   */
  private takeSnapshot(): void {
    this.report() // the snapshot stores the sent counts, so they must be up to date
    const { snapshots, at } = this
    while (
      snapshots.reduce((sum, { snapshot }) => snapshot.compressed.reduce((sum, part) => sum + part.length, sum), 0) >
      snapshotBudget
    ) {
      const gaps = snapshots.map(
        (m, i) => ((snapshots[i + 1]?.at ?? at) - (snapshots[i - 1]?.at ?? 0)) / (at - m.at + 1),
      )
      free(snapshots.splice(gaps.indexOf(Math.min(...gaps)), 1)[0].snapshot.compressed)
    }
    const snapshot = this.engine!.snapshot()
    snapshots.push({ at, sent: { ...this.sent }, snapshot })
    this.workSinceSnapshot = 0
    this.compressing = true
    void compressSnapshot(snapshot).then(() => {
      this.compressing = false
    })
  }

  /** Rewinds to a time: restores the last snapshot before it, or restarts the scenario, and replays from there. */
  private async rewind(to: number): Promise<void> {
    const acts = this.engine!.callJson<TimedEvent[]>('acts')
    while (this.snapshots.length && this.snapshots.at(-1)!.at > to) this.snapshots.pop()
    const last = this.snapshots.at(-1)
    if (last) {
      await this.engine!.restore(last.snapshot)
      Object.assign(this, { at: last.at, sent: { ...last.sent } })
    } else {
      await this.start(this.scenario, this.seed)
    }
    this.post({ kind: 'back', sent: this.sent })
    this.replay(
      acts.slice(this.engine!.callJson<TimedEvent[]>('acts').length).filter((a) => a.at <= to),
      to,
    )
    this.last = this.clock()
  }
}
