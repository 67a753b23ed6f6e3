// Drives a simulated network: lets virtual time pass, and carries out the page's orders in between.
import { compile, Engine, free, pack, type Moment, type Program } from './engine'
import type { Check } from './run'
import type { Exercise } from './source'

export interface About {
  title: string
  names: string[]
  addresses: string[]
  zero: number // ms since 1970 of the scenario's time 0
  until: number // ms since then
  spacing: number // seconds
  confirmed: number
  plan: Act[]
  scenario: string // its text
  misbehaviours: { name: string; victim: boolean; does: string; needs: string }[] | null
  exercise?: Exercise
}

/** lab/sim/news.go says what each field means. */
export interface News {
  now: number
  blocks: { hash: string; prev: string; height: number; time: number; seen: number; finder: number }[]
  moves: [number, number, number][]
  txs: { txid: string; seen: number; memo_text?: string; size: number; fee: number; vin: Coin[]; vout: Coin[] }[]
  holds: [string, string][]
  done: Act[]
  nodes: NodeNews[]
  links: {
    ends: [number, number]
    on: boolean
    ways?: { from: number; cut?: boolean; slow_ms?: number; lost_percent?: number }[]
  }[]
}

export interface Coin {
  txid?: string
  n: number
  value: number
  owner: number
}
export interface Act {
  at: number
  text: string
}
export interface NodeNews {
  up: boolean
  paused?: boolean
  behaviour?: string
  skew_ms?: number
  power: number
  tip: number
  height: number
  waiting: number
  peers: number
  reorgs: number
  deepest: number
}

/** How much of each list the page was told. */
export type Told = { [list in 'blocks' | 'moves' | 'txs' | 'holds' | 'done']: number }

/** What the worker says without being asked. */
export type Said =
  | { kind: 'begun'; about: About }
  | { kind: 'news'; news: News; at: number; reached: number } // at: ms since the scenario's time 0; reached: speed
  | { kind: 'judged'; checks: Check[] }
  | { kind: 'back'; told: Told } // what came after these never happened
  | { kind: 'answer'; id: number; value?: unknown; error?: string }

/** Orders of the page; each is answered. Times are ms since the scenario's time 0. */
export interface Orders {
  begin: { program?: Program; scenario: string; seed: number; acts: Act[]; until: number }
  run: { speed: number }
  act: { event: string }
  back: { at: number }
  ask: {
    name: 'trips' | 'view' | 'file' | 'check' | 'acts' | 'builtins' | 'exercises' | 'mark'
    text?: string
    node?: number
  }
}

export type Order = { [kind in keyof Orders]: { kind: kind; id: number } & Orders[kind] }[keyof Orders]

const turn = 40 // ms of work between two looks at the orders
const rest = 16 // ms until the next turn if nothing is left to do
const every = 60 // ms between two reports
const step = 250 // ms of virtual time at once
const apart = 60 // ms of work between two moments to return to, for each MB that is copied
const room = 24 * 2 ** 20 // bytes for the compressed copies at these moments
const nothing: Told = { blocks: 0, moves: 0, txs: 0, holds: 0, done: 0 }

export class Driver {
  private engine?: Engine
  private module?: WebAssembly.Module
  private orders: Promise<unknown> = Promise.resolve()
  private waiting = 0 // orders
  private speed = 0
  private at = 0
  private until = 0
  private last = 0 // when the last turn began
  private reported = 0
  private judged = 0
  private cost = 0 // of the last verdict
  private stale = false // something happened since
  private worked = 0 // since the last moment
  private reached = 0 // times faster than real time
  private told: Told = { ...nothing }
  private moments: { at: number; told: Told; moment: Moment }[] = []
  private packing = false // the last one
  private scenario = ''
  private seed = 0

  constructor(
    private readonly say: (said: Said) => void,
    private readonly clock: () => number = () => performance.now(),
  ) {}

  /** Carries out an order after those before it. The result is its answer. */
  obey(order: Order): Promise<unknown> {
    this.waiting++
    const done = this.orders
      .then(() => this.carryOut(order))
      .finally(() => {
        this.waiting--
      })
    this.orders = done.catch(() => {})
    return done
  }

  private async carryOut(order: Order): Promise<unknown> {
    if (!this.engine && order.kind !== 'begin') throw new Error('the simulator did not start')
    switch (order.kind) {
      case 'begin':
        return this.begin(order)
      case 'run':
        this.speed = order.speed
        this.last = this.clock()
        return
      case 'act':
        this.engine!.ask('act', order.event)
        return this.report()
      case 'back':
        return this.back(order.at)
      case 'ask':
        return this.ask(order)
    }
  }

  private ask({ name, text, node }: Orders['ask']): unknown {
    const answer = node === undefined ? this.engine!.ask(name, text) : this.engine!.ask(name, text, node)
    if (name === 'file') {
      // time may have passed
      this.at = Math.max(this.at, (answer as { now: number }).now)
      this.report()
    }
    return answer
  }

  private async begin({ program, scenario, seed, acts, until }: Orders['begin']): Promise<void> {
    if (program) this.module = await compile(program)
    const about = await this.start(scenario, seed)
    Object.assign(this, { until: about.until, moments: [], speed: 0 })
    this.say({ kind: 'begun', about })
    this.repeat(acts, until)
  }

  private async start(scenario: string, seed: number): Promise<About> {
    const engine = await Engine.start(this.module!)
    const about = engine.ask<About>('begin', scenario, BigInt(seed)) // a mistake in the scenario leaves the old run
    Object.assign(this, { engine, scenario, seed, at: 0, told: { ...nothing } })
    return about
  }

  /** Lets time pass up to a moment, with the events that happened by hand. */
  private repeat(acts: Act[], until: number): void {
    for (const act of acts) {
      this.pass(act.at)
      try {
        this.engine!.ask('act', act.text)
      } catch {
        /* a node refused it the first time too */
      }
    }
    this.pass(until)
    this.report()
    this.judge()
  }

  /** The simulator knows whole ms; in slow motion a turn takes less. */
  private pass(to: number): void {
    while (this.at < to) {
      const next = Math.min(to, this.at + 10_000)
      this.engine!.ask('pass', undefined, BigInt(Math.floor(next)))
      this.at = next
      this.stale = true
      if (this.clock() - this.reported > every) this.report()
    }
  }

  /** Lets time pass for one turn. It returns after how many ms the next one is due. */
  work(): number {
    const began = this.clock()
    const [from, goal] = [this.at, Math.min(this.until, this.at + Math.min(began - this.last, 100) * this.speed)]
    if (this.waiting || !this.engine || !this.speed || from >= this.until) {
      this.last = began
      this.reached = 0
      if (this.stale && !this.waiting) this.judge()
      return rest
    }
    while (this.at < goal && this.clock() - began < turn) this.pass(Math.min(goal, this.at + step))
    const now = this.clock()
    this.reached = 0.9 * this.reached + (0.1 * (this.at - from)) / Math.max(1, began - this.last)
    this.last = began
    this.worked += now - began
    if (!this.packing && this.worked > (apart * this.engine.size()) / 2 ** 20) this.keep()
    if (now - this.judged > Math.max(1000, 15 * this.cost)) this.judge()
    return this.at < goal ? 0 : rest
  }

  private report(): void {
    const news = this.engine!.ask<News>('news')
    for (const list of Object.keys(this.told) as (keyof Told)[]) this.told[list] += news[list].length
    this.say({ kind: 'news', news, at: this.at, reached: this.reached })
    this.reported = this.clock()
  }

  private judge(): void {
    this.stale = false
    const began = this.clock()
    const checks = this.engine!.ask<Check[]>('claims')
    this.judged = this.clock()
    this.cost = this.judged - began
    this.say({ kind: 'judged', checks })
  }

  /**
   * Remembers this moment. Without room for it, another one is forgotten: the one with the shortest time between its
   * neighbours, relative to its age. So the latest moments are the closest together.
   */
  private keep(): void {
    this.report() // a moment holds how much was reported
    const { moments, at } = this
    while (moments.reduce((sum, { moment }) => moment.packed.reduce((sum, part) => sum + part.length, sum), 0) > room) {
      const gaps = moments.map((m, i) => ((moments[i + 1]?.at ?? at) - (moments[i - 1]?.at ?? 0)) / (at - m.at + 1))
      free(moments.splice(gaps.indexOf(Math.min(...gaps)), 1)[0].moment.packed)
    }
    const moment = this.engine!.save()
    moments.push({ at, told: { ...this.told }, moment })
    this.worked = 0
    this.packing = true
    void pack(moment).then(() => {
      this.packing = false
    })
  }

  /** Returns to a time: to the last moment before it, or else to the beginning, and on from there. */
  private async back(to: number): Promise<void> {
    const acts = this.engine!.ask<Act[]>('acts')
    while (this.moments.length && this.moments.at(-1)!.at > to) this.moments.pop()
    const last = this.moments.at(-1)
    if (last) {
      await this.engine!.load(last.moment)
      Object.assign(this, { at: last.at, told: { ...last.told } })
    } else {
      await this.start(this.scenario, this.seed)
    }
    this.say({ kind: 'back', told: this.told })
    this.repeat(
      acts.slice(this.engine!.ask<Act[]>('acts').length).filter((a) => a.at <= to),
      to,
    )
    this.last = this.clock()
  }
}
