// What is looked at: a time, and how much of it. Everything that is drawn follows from the record and this.
import { fork, Record, type Block, type Peer } from './record'
import type { Source } from './source'

export type Live = 'live'

export interface View {
  at: number | Live // ms; live is always now
  width: number // ms that are drawn
  playing: number // times as fast as it was; 0 stands
  from: string // the node whose chain is the main line; '' is the source's own
}

export const speeds = [1, 5, 20, 60]

const steps = [5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 28_800].map((s) => s * 1000) // ms between two times on the axis

const past = 0.75 // the share of the drawn time that lies before the moment looked at, if that is not now

const perBlock = { desk: 18, report: 4 } // units of length, at first

export class Store {
  readonly record: Record
  view: View = { at: 'live', width: 90_000, playing: 0, from: '' }
  locked = false // the session is over
  picked = '' // a payment
  private before = 0.97 // the share of the drawn time that lies before now
  private zoomed = false
  told = 0 // when the page was last drawn, by performance.now()
  private watchers = new Set<() => void>()

  constructor(readonly source: Source) {
    this.record = new Record(source)
  }

  /** The node whose chain is the main line. */
  viewpoint(): Peer | undefined {
    const { peers } = this.record
    return peers.find((p) => p.id === this.view.from) ?? peers.find((p) => p.own && p.connected) ?? peers[0]
  }

  /** Looks from another node. */
  lookFrom(peer: string): void {
    this.view = { ...this.view, from: peer }
    this.source.from = peer
    this.tell()
  }

  /** The moment looked at, ms by the node's clock. */
  moment(): number {
    return this.view.at === 'live' ? this.record.now() : this.view.at
  }

  /** How many blocks each group of nodes has built since their branches parted. */
  branches(groups: Peer[][]): number[] {
    const at = this.moment()
    const tips = groups.map(
      (peers) =>
        peers.flatMap((p) => this.record.tip(p, at) ?? []).sort((a, b) => b.height - a.height)[0] as Block | undefined,
    )
    const root = tips.reduce((a, b) => fork(a, b), tips[0])
    return tips.map((t) => (t && root ? t.height - root.height : 0))
  }

  /** The time at the left edge. */
  left(): number {
    return this.moment() - this.view.width * (this.view.at === 'live' ? this.before : past)
  }

  /** The time between two marks of an axis, in ms. */
  step(pixels: number): number {
    return steps.find((s) => (s / this.view.width) * pixels > 90) ?? steps.at(-1)!
  }

  watch(f: () => void): () => void {
    this.watchers.add(f)
    return () => this.watchers.delete(f)
  }

  tell(): void {
    this.told = performance.now()
    for (const f of this.watchers) f()
  }

  /**
   * Chooses how much time fits into a width, unless a person chose: a young record gets more room. After now some
   * of it stays free for names.
   */
  fit(pixels: number, free: number): void {
    this.before = Math.max(0.5, 1 - free / Math.max(1, pixels))
    if (this.zoomed || this.view.at !== 'live' || pixels <= 0 || !this.record.status) return
    const whole = (pixels / perBlock.desk) * this.record.spacing * 1000
    const age = this.record.now() - this.record.began
    if (this.source.run)
      return this.show(Math.min((1.06 * age) / this.before, (pixels / perBlock.report) * this.record.spacing * 1000))
    this.show(whole * (age < 0.24 * whole ? 0.25 : age < 0.48 * whole ? 0.5 : 1))
  }

  private show(width: number): void {
    if (width !== this.view.width) this.view = { ...this.view, width }
  }

  /** Looks at a time; from now on time goes on again. */
  go(at: number): void {
    if (at >= this.record.now()) this.live()
    else this.visit(at)
  }

  /** Looks at just this time, however little ago it was. */
  visit(at: number): void {
    const now = this.record.now()
    this.view = { ...this.view, at: Math.max(Math.min(this.record.began || now, now), at) }
    this.tell()
  }

  live(): void {
    this.view = { ...this.view, at: 'live', playing: 0 }
    this.tell()
  }

  /** Draws so many times as much of the past. */
  zoom(factor: number): void {
    this.zoomed = true
    const least = this.record.spacing * 5000
    const most = Math.max(60 * least, (this.record.now() - this.record.began) * 1.4)
    this.view = { ...this.view, width: Math.min(most, Math.max(least, this.view.width * factor)) }
    this.tell()
  }

  /** Keeps the picture of now, or lets time go on from what is looked at. */
  play(times: number): void {
    this.view = { ...this.view, at: this.moment(), playing: this.view.at === 'live' ? 0 : times }
    this.tell()
  }

  /** Makes events happen now. While the past is looked at, a simulation continues from there, and a lab shows its present. */
  async act(...events: string[]): Promise<void> {
    const { source, view } = this
    if (view.at !== 'live') {
      await source.time?.back(view.at)
      this.live()
    }
    for (const event of events) await source.act?.(event)
  }

  pick(tx: string): void {
    this.picked = this.picked === tx ? '' : tx
    this.tell()
  }
}
