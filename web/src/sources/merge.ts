// Merges the RPC results of a lab's nodes into one view of the whole network.
import { agreedDepths, paymentsBeforeStart, silentTip, unrecordedTip } from '../model/timeline'
import type { Convergence, TimelineUpdate, TxDepths } from './rpcTypes'
import { RpcError } from './source'

/** One node's response to gettimeline, with the node's identity and status. */
export interface NodeTimeline {
  id: string // peer ID
  name: string
  timeline?: TimelineUpdate // undefined if the node did not respond
  ahead: number // how far the timeline's times are ahead of the browser's clock, in ms
  silent: boolean // true if the node is stopped or has timed out
  isGuest?: boolean // a guest's responses are all whole, but list only its new tips
}

interface LastTip {
  at: number // time of the node's latest tip change, in ms
  tip: number // as in TipChange
  last: number // the last tip that was a block's number
  heard: number // time of the node's latest response, in ms
}

/** The tip that a node's peers have last heard from it. */
type HeardTip = Pick<TimelineUpdate['nodes'][0], 'tip' | 'height'>

const clockTolerance = 500 // smaller clock differences (in ms) are ignored
const maxArrivals = 2000 // number of blocks and payments whose arrival times are kept
const maxKnownIds = 40_000 // number of block and payment IDs kept for deduplication

/** Merges the nodes' incremental timeline updates into one stream of updates. */
export class TimelineMerger {
  private started = false
  private count = 0
  private numbers = new Map<string, number>() // maps a block ID to its number in the merged timeline
  private txs = new Set<string>()
  private lastTips = new Map<string, LastTip>() // by peer ID
  private heardTips = new Map<string, HeardTip>() // by peer ID
  private local = new Map<string, Map<number, number>>() // per node: maps its block numbers to the merged ones
  // Maps a block or payment ID to its arrival time (ms) at each node.
  private arrivalTimes = new Map<string, Map<string, number>>()
  // Maps a block or payment ID to the earliest start (ms) of a node that has had it from before.
  private existedBy = new Map<string, number>()
  // Maps a payment's ID to the time (ms) since which each node has listed it. Unlike an arrival, that may be an estimate.
  private listedSince = new Map<string, Map<string, number>>()

  /** Reports whether other nodes list a payment, but the node with a peer ID did not at a time. */
  lacksPayment(peer: string, id: string, at: number): boolean {
    const times = this.listedSince.get(id)
    return !!times && (times.get(peer) ?? Infinity) > at
  }

  private noteListed({ id: peer, timeline, ahead }: NodeTimeline): void {
    for (const { txid, seen } of [...paymentsBeforeStart(timeline), ...(timeline?.txs ?? [])]) {
      const times = this.listedSince.get(txid) ?? new Map<string, number>()
      this.listedSince.set(txid, times.set(peer, earliest(times.get(peer), seen - ahead)))
    }
  }

  /** Returns the time at which each node received a block or payment, by peer ID. */
  arrivals(id: string): Map<string, number> {
    return this.arrivalTimes.get(id) ?? new Map<string, number>()
  }

  /** Records which blocks and payments a node has loaded from disk. Their arrival times there are unknown. */
  private noteLoaded({ timeline, ahead }: NodeTimeline): void {
    if (!timeline?.whole) return
    const start = (timeline.moves.find(([, node]) => node === 0)?.[0] ?? timeline.now) - ahead
    const blocks = timeline.blocks.filter((b) => !b.seen).map((b) => b.hash)
    for (const id of [...blocks, ...paymentsBeforeStart(timeline).map((p) => p.txid)])
      this.existedBy.set(id, earliest(this.existedBy.get(id), start))
  }

  /**
   * Records an arrival, and returns its time by the browser's clock. It returns 0 if that is unknown, or says nothing
   * about the age of the block or payment, because the node has only caught up, such as after a wipe.
   */
  private noteArrival(id: string, { id: node, ahead }: NodeTimeline, seen: number): number {
    const at = seen - ahead
    if (!seen || at > (this.existedBy.get(id) ?? Infinity)) return 0
    const times = this.arrivalTimes.get(id) ?? new Map<string, number>()
    if (!times.has(node)) times.set(node, at)
    this.arrivalTimes.set(id, times)
    return at
  }

  merge(parts: NodeTimeline[], now: number): TimelineUpdate {
    const t: TimelineUpdate = {
      cursor: 'all',
      whole: !this.started,
      now,
      first: this.count,
      nodes: [],
      blocks: [],
      moves: [],
      txs: [],
      labels: {},
      lineages: parts.flatMap((p) => p.timeline?.lineages ?? []),
    }
    this.started = true
    for (const part of parts) {
      this.noteLoaded(part)
      this.noteListed(part)
    }
    this.blocks(t, parts)
    this.payments(t, parts)
    parts.forEach((p, i) => {
      const agent = p.timeline?.nodes[0].agent
      t.nodes.push({
        id: p.id,
        agent: agent?.includes('(') ? agent : `cairn(${p.name})`,
        connected: !p.silent,
        counted: true,
        ping: 0,
        own: true,
        ...this.heardTip(p, parts),
      })
      Object.assign(t.labels!, p.timeline?.labels)
      this.moves(t, p, i)
    })
    trim(this.numbers)
    trim(this.arrivalTimes, maxArrivals)
    trim(this.existedBy)
    trim(this.listedSince)
    trim(this.txs)
    return t
  }

  /**
   * Returns the highest tip that any node has heard from one that has never answered the page. It is kept, because the
   * nodes that have heard it may stop too.
   */
  private heardTip({ id }: NodeTimeline, parts: NodeTimeline[]): HeardTip {
    if (this.local.has(id)) return {}
    const reports = parts.flatMap((p) => p.timeline?.nodes.filter((n) => n.id === id && n.tip) ?? [])
    const known = [...reports, this.heardTips.get(id) ?? {}]
    const [{ tip, height }] = known.sort((a, b) => (b.height ?? 0) - (a.height ?? 0))
    this.heardTips.set(id, { tip, height })
    return { tip, height }
  }

  /** Adds each new block once, with its earliest arrival time, parents before children. */
  private blocks(t: TimelineUpdate, parts: NodeTimeline[]): void {
    const found = new Map<string, TimelineUpdate['blocks'][0]>()
    for (const part of parts) {
      for (const b of part.timeline?.blocks ?? []) {
        const at = this.noteArrival(b.hash, part, b.seen)
        if (this.numbers.has(b.hash)) continue
        found.set(b.hash, { ...b, seen: earliest(found.get(b.hash)?.seen, at) })
      }
    }
    // Replace the header's timestamp, which is when mining began, with the first arrival, which is when it ended.
    t.blocks = [...found.values()]
      .map((b) => (b.seen ? { ...b, time: b.seen / 1000 } : b))
      .sort((a, b) => a.height - b.height)
    for (const b of t.blocks) this.numbers.set(b.hash, this.count++)
    for (const { id, timeline } of parts) {
      if (!timeline) continue
      const local = timeline.whole ? new Map<number, number>() : (this.local.get(id) ?? new Map<number, number>())
      timeline.blocks.forEach((b, i) => local.set(timeline.first + i, this.numbers.get(b.hash)!))
      this.local.set(id, trim(local))
    }
  }

  private payments(t: TimelineUpdate, parts: NodeTimeline[]): void {
    const found = new Map<string, number>()
    for (const part of parts) {
      for (const { txid, seen } of part.timeline?.txs ?? []) {
        const at = this.noteArrival(txid, part, seen)
        if (at && !this.txs.has(txid)) found.set(txid, earliest(found.get(txid), at))
      }
    }
    // The time of a payment from before a node's start is an estimate, so an arrival takes precedence.
    const earlier = parts.flatMap(({ timeline, ahead }) =>
      paymentsBeforeStart(timeline).map(({ txid, seen }) => ({ txid, seen: seen - ahead })),
    )
    for (const { txid, seen } of earlier) if (!this.txs.has(txid) && !found.has(txid)) found.set(txid, seen)
    t.txs = [...found].map(([txid, seen]) => ({ txid, seen })).sort((a, b) => a.seen - b.seen)
    for (const { txid } of t.txs) this.txs.add(txid)
  }

  /** Adds the tip changes that a node reports about itself. It skips those that a restarted node reports again. */
  private moves(t: TimelineUpdate, p: NodeTimeline, index: number): void {
    const s = this.lastTips.get(p.id) ?? { at: 0, tip: silentTip, last: silentTip, heard: 0 }
    const move = (time: number, tip: number) => {
      if (tip === s.tip) return
      const at = Math.max(time, s.at) // a slow response changes the estimate of the node's clock
      t.moves.push([at, index, tip])
      Object.assign(s, { at, tip, last: tip < 0 ? s.last : tip })
    }
    const own = p.timeline?.moves.filter(([, node]) => node === 0) ?? []
    const repeated = p.timeline?.whole ? s.at : -Infinity
    // The node has restarted between two updates, and has forgotten what it did after the first.
    const hasRestarted = p.timeline?.whole && !p.isGuest
    if (hasRestarted && s.tip >= 0 && (own.at(0)?.[0] ?? 0) - p.ahead > s.heard) move(s.heard, unrecordedTip)
    own.forEach(([at, , tip], i) => {
      if (at - p.ahead > repeated || i === own.length - 1)
        move(at - p.ahead, this.local.get(p.id)?.get(tip) ?? unrecordedTip)
    })
    if (p.timeline) s.heard = t.now
    if (p.silent) move(t.now, silentTip)
    else if (p.timeline && s.tip < 0) move(t.now, s.last) // the node is back, with its previous tip
    this.lastTips.set(p.id, s)
  }
}

/**
 * Returns how far the lab's clock is ahead of the browser's, in ms. Its nodes have read it at some time between `asked`
 * and `answered`, so a slow response proves no difference. The closest reading counts, because that of a node whose
 * skew has just changed can be off.
 */
export function clockOffset(readings: number[], asked: number, answered: number): number {
  const middle = Math.round((asked + answered) / 2)
  const [offset = 0] = readings.map((reading) => reading - middle).sort((a, b) => Math.abs(a) - Math.abs(b))
  return Math.abs(offset) < answered - middle + clockTolerance ? 0 : offset
}

/** Returns the earlier of two times, ignoring 0 and undefined. */
const earliest = (a: number | undefined, b: number): number => (a && b ? Math.min(a, b) : a || b)

/** If a map or set has more than `most` entries, removes the oldest `most / 2`. */
function trim<T extends Map<unknown, unknown> | Set<unknown>>(list: T, most = maxKnownIds): T {
  if (list.size > most) for (const key of [...list.keys()].slice(0, most / 2)) list.delete(key)
  return list
}

/** Returns the pairs of connected nodes as indexes into `parts`. A connection counts if either end reports it. */
export function connections(parts: NodeTimeline[]): [number, number][] {
  const place = new Map(parts.map((p, i) => [p.id, i]))
  const pairs = new Map<string, [number, number]>()
  parts.forEach((p, i) => {
    for (const n of p.timeline?.nodes ?? []) {
      const j = place.get(n.id)
      if (!n.connected || j === undefined || j === i) continue
      const pair: [number, number] = [Math.min(i, j), Math.max(i, j)]
      pairs.set(pair.join(), pair)
    }
  })
  return [...pairs.values()]
}

/** Merges getdepths results, using any node that knows a tip. During a partition, no single node knows all tips. */
export function mergeDepths(answers: TxDepths[][]): TxDepths[] {
  const found = new Map<string, TxDepths>()
  for (const tx of answers.flat()) {
    const known = found.get(tx.txid)
    found.set(
      tx.txid,
      known
        ? {
            ...known,
            conflict: known.conflict ?? tx.conflict,
            blocks: [...new Set([...known.blocks, ...tx.blocks])],
            depths: known.depths.map((d, i) => d ?? tx.depths[i]),
          }
        : tx,
    )
  }
  return [...found.values()]
}

/**
 * Merges getconvergence results, using each node's own depth rather than its peers' view of it. `unaware` are the peer
 * IDs of the nodes that have never heard of the subject. The times are those of the node that has seen it first. No
 * node's verdict holds for the whole lab.
 */
export function mergeConvergence(answers: Convergence[], unaware: string[]): Convergence {
  const [first] = answers.toSorted((a, b) => (a.seen || Infinity) - (b.seen || Infinity))
  const answered = [first, ...answers.filter((a) => a !== first)].map((a) => ({ ...a.self, counted: true }))
  const others = first.peers
    .filter((p) => p.counted && !answered.some((a) => a.peer === p.peer))
    .map((p) => (unaware.includes(p.peer) ? { ...p, depth: null } : p))
  const all = [...answered, ...others]
  return {
    ...first,
    ...agreedDepths(all.map((o) => o.depth)),
    self: all[0],
    peers: all.slice(1),
    counted: all.length,
    reason: answers.find((a) => a.reason)?.reason,
    conflict: answers.find((a) => a.conflict)?.conflict,
    verdict: undefined,
  }
}

/** Returns the first result that is not an error, or the first error if all calls failed. */
export const firstSuccess = (answers: unknown[]): unknown => answers.find((a) => !(a instanceof RpcError)) ?? answers[0]
