// The page's state: the timeline, and the part of it that the user has selected. All components render from it.
import type { Source } from '../sources/source'
import { Money } from './money'
import { Timeline, type Peer } from './timeline'

export type Live = 'live'

export interface View {
  at: number | Live // the selected time in ms since 1970, or 'live' to follow the present
  width: number // length of the visible time range, in ms
  playing: number // replay speed; 0 if paused
  from: string // peer ID of the viewpoint node; '' selects the default
}

export const replaySpeeds = [1, 5, 20, 60]

// Possible distances between two ticks of the time axis, in ms.
const tickIntervals = [5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 28_800].map((s) => s * 1000)

const pastShare = 0.75 // fraction of the visible range that is before the selected time, when not live
const livePastShare = 0.97 // the same, when live

const nameMark = /#\d+/g // see applyEvents

const perBlock = { desk: 18, report: 4 } // initial width per block, in SVG units

export class Store {
  readonly timeline: Timeline
  readonly money = new Money()
  view: View = { at: 'live', width: 90_000, playing: 0, from: '' }
  picked = '' // ID of the highlighted payment, or ''
  followed = { id: '', unsettledAt: -Infinity } // the followed payment, and when it was last seen unsettled, in ms
  zoomed = false // true once the user has chosen the visible range
  lastNotified = 0 // time of the last call to notify, by performance.now()
  restarts = 0 // number of runs that have ended in this tab, because another one began
  private bets = new Map<string, string>()
  private actions?: Promise<void> // the last call of applyEvents, until it ends
  private listeners = new Set<() => void>()

  constructor(readonly source: Source) {
    this.timeline = new Timeline(source)
    if (source.time) source.time.onRestart = () => this.restart()
  }

  /** Forgets the selections and bets, which belong to the previous run. */
  private restart(): void {
    this.restarts++
    this.picked = ''
    this.followed = { id: '', unsettledAt: -Infinity }
    this.bets.clear()
    this.setViewpoint('')
    this.goLive()
  }

  /** Returns the viewpoint node, whose chain is drawn as the main chain. */
  viewpoint(): Peer | undefined {
    const { peers } = this.timeline
    return peers.find((p) => p.id === this.view.from) ?? peers.find((p) => p.own && p.connected) ?? peers[0]
  }

  /** Returns the viewpoint node or, if it is silent at a time, the first node that answers then. */
  witness(at = this.time()): Peer | undefined {
    const { timeline } = this
    const viewpoint = this.viewpoint()
    if (viewpoint && timeline.stateAt(viewpoint, at).known) return viewpoint
    return timeline.peers.find((p) => timeline.answers(p, at)) ?? viewpoint
  }

  setViewpoint(peer: string): void {
    this.view = { ...this.view, from: peer }
    this.source.viewpoint = peer
    this.notify()
  }

  /** Returns the selected time in ms since 1970, by the node's clock. */
  time(): number {
    return this.view.at === 'live' ? this.timeline.now() : this.view.at
  }

  /** Reports whether the selected time is before the timeline's start, so that nothing is known about it. */
  isBeforeRecord(): boolean {
    return this.view.at !== 'live' && this.view.at < this.timeline.startTime
  }

  /** Reports whether the page shows the present of a node or lab, and not the past, a simulation or a report. */
  isLiveAndReal(): boolean {
    return this.view.at === 'live' && !!this.source.real
  }

  /** Reports whether the run has ended, so that its latest moment is not the present. */
  hasEnded(): boolean {
    return !!this.source.run || !!this.source.network?.scenario?.ended
  }

  /** Reports whether the source's own node has its network switched off. That is known only for the present. */
  isSwitchedOff(): boolean {
    return this.view.at === 'live' && this.timeline.status?.network_active === false
  }

  /** Returns the time at the left edge of the visible range. */
  leftEdge(): number {
    return this.time() - this.view.width * (this.view.at === 'live' ? livePastShare : pastShare)
  }

  /** Returns the distance in ms between two ticks on a time axis that is `pixels` wide. */
  tickInterval(pixels: number): number {
    return tickIntervals.find((s) => (s / this.view.width) * pixels > 90) ?? tickIntervals.at(-1)!
  }

  subscribe(f: () => void): () => void {
    this.listeners.add(f)
    return () => this.listeners.delete(f)
  }

  notify(): void {
    this.lastNotified = performance.now()
    for (const f of this.listeners) f()
  }

  /**
   * Chooses the visible range for a drawing that is `pixels` wide, unless the user has zoomed. A short timeline is
   * magnified.
   */
  fit(pixels: number): void {
    if (this.zoomed || this.view.at !== 'live' || pixels <= 0 || !this.timeline.status) return
    const whole = (pixels / perBlock.desk) * this.timeline.spacing * 1000
    const age = this.timeline.now() - this.timeline.startTime
    if (this.source.run)
      return this.setWidth(
        Math.min((1.06 * age) / livePastShare, (pixels / perBlock.report) * this.timeline.spacing * 1000),
      )
    this.setWidth(whole * (age < 0.24 * whole ? 0.25 : age < 0.48 * whole ? 0.5 : 1))
  }

  private setWidth(width: number): void {
    if (width !== this.view.width) this.view = { ...this.view, width }
  }

  /** Selects the nearest time in the timeline. Seeking to the present or beyond switches to live. */
  seek(at: number): void {
    const now = this.timeline.now()
    if (at >= now) this.goLive()
    else this.seekExact(Math.max(Math.min(this.timeline.startTime || now, now), at))
  }

  /** Selects a time without switching to live, even if it is the present, or before the timeline's start. */
  seekExact(at: number): void {
    this.view = { ...this.view, at }
    this.notify()
  }

  goLive(): void {
    this.view = { ...this.view, at: 'live', playing: 0 }
    this.notify()
  }

  /** Multiplies the length of the visible range by `factor`, within limits. */
  zoom(factor: number): void {
    this.zoomed = true
    const least = this.timeline.spacing * 5000
    const most = Math.max(60 * least, (this.timeline.now() - this.timeline.startTime) * 1.4)
    this.view = { ...this.view, width: Math.min(most, Math.max(least, this.view.width * factor)) }
    this.notify()
  }

  /** Replays from the selected time at the given speed. If the view is live, it freezes at the present instead. */
  play(times: number): void {
    this.view = { ...this.view, at: this.time(), playing: this.view.at === 'live' ? 0 : times }
    this.notify()
  }

  /** Returns the time at which events take effect, and which the controls must therefore show. A lab cannot rewind. */
  actionTime(): number | Live {
    return this.source.time ? this.view.at : 'live'
  }

  /**
   * Applies scenario events at the `actionTime`, and switches to live. In the events, "#1", "#2" and so on stand for
   * the names of new payments. A call waits for the earlier ones, so that their events do not mix, and fails with them.
   */
  async applyEvents(...events: string[]): Promise<void> {
    const done = this.actions?.then(() => this.applyNow(events)) ?? this.applyNow(events)
    this.actions = done
    try {
      await done
    } finally {
      if (this.actions === done) this.actions = undefined
    }
  }

  private async applyNow(events: string[]): Promise<void> {
    const { source, view } = this
    if (view.at !== 'live') {
      await source.time?.rewind(view.at)
      this.goLive()
    }
    const names = new Map<string, string | undefined>()
    for (const mark of new Set(events.join(' ').match(nameMark))) names.set(mark, await source.reservePaymentName?.())
    for (const event of events) await source.applyEvent?.(event.replace(nameMark, (mark) => names.get(mark)!))
  }

  /** Returns the payment of a double spend that the user has bet on, if any. */
  betOn(pair: [string, string]): string | undefined {
    return this.bets.get(pair.join())
  }

  placeBet(pair: [string, string], winner: string): void {
    this.bets.set(pair.join(), winner)
    this.notify()
  }

  pick(tx: string): void {
    this.picked = this.picked === tx ? '' : tx
    this.notify()
  }
}
