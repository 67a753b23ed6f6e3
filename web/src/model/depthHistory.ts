// A payment's depth on all nodes over time, in the form that the chart draws.
import { areRivals } from './ancestry'
import type { Store } from './store'
import { lastBefore, type Depth, type Peer } from './timeline'
import { partitionPeriods, type PartitionPeriod } from './topology'

/** Depths above this one share the chart's top row. */
export const topDepth = 10

// Only this many block intervals after the payment and before the selected time are examined, which bounds the work.
const examinedBlocks = 450
const maxIdleBlocks = 5 // a longer time without a change is drawn as long as this many block intervals
const instant = 1 / 1024 // in ms; separates changes within one ms, so that a brief peak is drawn
const minBlocks = 9 // the time axis is at least this many block intervals long

/** The nodes on which the payment has one depth. */
export interface Level {
  depth: number // from -1 to topDepth
  peers: Peer[]
  rival: boolean // true if all of them follow a branch that has forked from the viewpoint's
  inferred: boolean // true if all of them were silent, and their tips became known later
}

/** A period in which no depth changes. A node whose depth is unknown is in none of the levels. */
export interface Period {
  at: number // start, in ms
  x: number // start on the time axis, from 0 to 1
  shortened: boolean
  levels: Level[]
}

export interface DepthHistory {
  periods: Period[]
  end: number // position of the selected time on the axis
  cuts: PartitionPeriod[]
  /** Returns the position of a time on the axis. */
  place: (at: number) => number
}

interface Step {
  at: number
  depth: number | null
  silent: boolean
}

/** A node that is asked directly knows every payment in its chain, so one that it has not heard of has depth 0. */
export const depthOrZero = (depth: Depth, peer: Peer, known: boolean): Depth =>
  depth === null && peer.own && known ? 0 : depth

export function depthHistory(store: Store, id: string): DepthHistory {
  const { timeline, source } = store
  const end = store.time()
  const begin = Math.min(end, Math.max(firstTrace(store, id), timeline.startTime))
  const peers = timeline.shownNodes()
  const steps = peers.map((p) => stepsOf(store, id, p, begin, end))
  const cuts = (source.network ? partitionPeriods(source.network) : silences(steps)).filter(
    ({ from, until = end }) => from < end && until > begin,
  )
  const times = [...new Set([begin, ...steps.flat().map((s) => s.at)])].sort((a, b) => a - b)
  const viewpoint = store.viewpoint()
  const periods = times.map((at, i): Period => {
    const current = steps.map((list) => list[lastBefore(list, at)])
    const last = (times[i + 1] ?? end + 1) - 1 // a fork may begin within the period
    const ours = viewpoint && timeline.tip(viewpoint, last)
    return {
      at,
      x: 0,
      shortened: false,
      levels: levelsOf(peers, current, (p) => areRivals(timeline.tip(p, last), ours)),
    }
  })
  return { periods, cuts, ...placePeriods(periods, end, timeline.spacing * 1000) }
}

/** Returns when the story of a payment begins. A node that was cut off hears of it later than its rival or block. */
function firstTrace({ timeline }: Store, id: string): number {
  const seen = [id, ...timeline.conflicts(id)].flatMap((tx) => timeline.seen.get(tx) ?? [])
  const mined = timeline.placement(id).blocks.flatMap((b) => timeline.byID.get(b)?.at ?? [])
  const [first, block] = [Math.min(...seen), Math.min(...mined)]
  return block <= first ? block - timeline.spacing * 1000 : first
}

/** Returns the changes of the payment's depth on one node, and of whether that node is silent. */
function stepsOf(store: Store, id: string, peer: Peer, begin: number, end: number): Step[] {
  const { timeline } = store
  const span = examinedBlocks * timeline.spacing * 1000
  const windows = end - begin > 2 * span ? [begin, end - span] : [begin]
  const steps: Step[] = []
  for (const from of windows) {
    if (from > begin) steps.push({ at: begin + span, depth: null, silent: false })
    const to = windows.length > 1 ? from + span : end
    for (const { at, tip, known, lastReported } of timeline.statesBetween(peer, from, to + 1)) {
      const reported = depthOrZero(timeline.depth(id, tip), peer, known)
      if (reported === undefined) continue // still loading
      const depth = reported === null ? null : Math.min(reported, topDepth)
      const [last, silent] = [steps.at(-1), !known && !!lastReported]
      if (last?.depth === depth && last.silent === silent) continue
      steps.push({ at: Math.max(at, (last?.at ?? -Infinity) + instant), depth, silent })
    }
  }
  return steps
}

function levelsOf(peers: Peer[], steps: (Step | undefined)[], isRival: (peer: Peer) => boolean): Level[] {
  const levels = new Map<number, Level>()
  steps.forEach((step, i) => {
    if (step?.depth == null) return
    const { depth, silent } = step
    const level = levels.get(depth) ?? { depth, peers: [], rival: true, inferred: true }
    level.peers.push(peers[i])
    level.rival &&= isRival(peers[i])
    level.inferred &&= silent
    levels.set(depth, level)
  })
  return [...levels.values()]
}

/** Returns the periods in which some node was silent. A single node cannot see a cut in any other way. */
function silences(steps: Step[][]): PartitionPeriod[] {
  const list: PartitionPeriod[] = []
  for (const { at } of steps.flat().sort((a, b) => a.at - b.at)) {
    const silent = steps.some((own) => own[lastBefore(own, at)]?.silent)
    const open = list.find((p) => p.until === undefined)
    if (silent && !open) list.push({ from: at })
    if (!silent && open) open.until = at
  }
  return list
}

/** Places the periods on the time axis. It shortens long ones, so that the changes stay visible after hours. */
function placePeriods(periods: Period[], end: number, spacing: number): Pick<DepthHistory, 'end' | 'place'> {
  const durations = periods.map((p, i) => Math.max(0, (periods[i + 1]?.at ?? end) - p.at))
  const lengths = durations.map((d) => Math.min(d, maxIdleBlocks * spacing))
  const used = lengths.reduce((sum, n) => sum + n, 0)
  const whole = Math.max(used, minBlocks * spacing)
  let x = 0
  periods.forEach((p, i) => {
    Object.assign(p, { x, shortened: durations[i] > 2 * lengths[i] })
    x += lengths[i] / whole
  })
  const place = (at: number) => {
    const i = Math.max(0, lastBefore(periods, at))
    const part = Math.max(0, Math.min(1, (at - periods[i].at) / (durations[i] || 1)))
    return periods[i].x + (part * lengths[i]) / whole
  }
  return { end: used / whole, place }
}
