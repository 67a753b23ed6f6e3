// Converts the times that a lab's node reports to the lab's clock, from which `lab skew` makes them differ.
import { isDoneTo } from '../model/topology'
import type { RpcPoolEntry, RpcReorgRecord } from './goTypes'
import type { TimelineUpdate } from './rpcTypes'
import { RpcError, type FaultChange } from './source'

/** Returns the time by the lab's clock at which a node's clock showed `reading`. Both are in ms. */
export type Conversion = (reading: number) => number

/** A change of a node's skew. All fields are in ms. */
interface Step {
  at: number // by the lab's clock
  reading: number // of the node's clock, just before the change
  skew: number // from then on
}

// A node's clock jumps ahead, but never back. It runs at this rate until it is right, as Clock in package eventloop does.
const slowRate = 0.5

/** Returns the conversion for a node's present process. */
export function conversionFor(past: FaultChange[], name: string): Conversion {
  const steps = stepsOf(past, name)
  return (reading) => {
    const step = steps.findLast((s) => s.reading <= reading)
    if (!step) return reading
    const ifSlow = step.at + (reading - step.reading) / slowRate
    return Math.max(step.at, Math.min(reading - step.skew, ifSlow))
  }
}

/** A node starts with the right time, and then gets its skew. A paused node gets it once it continues. */
function stepsOf(past: FaultChange[], name: string): Step[] {
  const start = past.findLastIndex((c) => isDoneTo(c, 'start', name) || isDoneTo(c, 'wipe', name))
  const steps: Step[] = []
  for (const { at, faults } of past.slice(Math.max(0, start))) {
    const last = steps.at(-1)
    const skew = faults.skew_ms[name] ?? 0
    if (skew === (last?.skew ?? 0) || faults.paused.includes(name)) continue
    const reading = last ? Math.max(at + last.skew, last.reading + (at - last.at) * slowRate) : at
    steps.push({ at, reading, skew })
  }
  return steps
}

/** Returns a node's answer to a method, with the times that the page shows converted. */
export function convertAnswer(method: string, answer: unknown, convert: Conversion): unknown {
  if (answer instanceof RpcError) return answer
  switch (method) {
    case 'gettimeline':
      return convertTimeline(answer as TimelineUpdate, convert)
    case 'getreorgs':
      return (answer as RpcReorgRecord[]).map((r) => ({ ...r, at: convert(r.at) }))
    case 'getrawmempool':
      return Object.fromEntries(
        Object.entries(answer as { [id: string]: RpcPoolEntry }).map(([id, entry]) => [
          id,
          { ...entry, time: convert(entry.time * 1000) / 1000 },
        ]),
      )
  }
  return answer
}

/** The payments from before the node's start keep their times, which are estimates. */
function convertTimeline(timeline: TimelineUpdate, convert: Conversion): TimelineUpdate {
  const convertSeen = <T extends { seen: number }>(item: T): T => ({ ...item, seen: convert(item.seen) })
  return {
    ...timeline,
    now: convert(timeline.now),
    blocks: timeline.blocks.map(convertSeen),
    txs: timeline.txs.map(convertSeen),
    moves: timeline.moves.map(([at, node, tip]) => [convert(at), node, tip]),
  }
}
