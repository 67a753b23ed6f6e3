// One timeline from those of all nodes of a lab. Each node tells of itself and of the blocks and payments that it knows.
import type { Convergence } from './pages'
import { agreed, type Timeline, type TxDepths } from './record'
import { Refusal } from './source'

/** What one node of a lab told. */
export interface Part {
  id: string // among its peers
  name: string
  timeline?: Timeline // none if it did not answer
  ahead: number // ms of its clock before ours
  silent: boolean // it does not run, or has not answered for long
}

interface Stood {
  at: number // ms; its latest move
  tip: number // −1 while it is silent
  last: number // before it fell silent
}

const keptTrips = 2000 // blocks and payments whose arrival times are kept
const kept = 40_000 // blocks and payments that are known again when a second node tells of them

/** Merges what nodes tell, one answer after the other. */
export class Merger {
  private told = false
  private count = 0
  private numbers = new Map<string, number>() // of blocks, by id
  private txs = new Set<string>()
  private stood = new Map<string, Stood>() // by node
  private local = new Map<string, Map<number, number>>() // a node's own numbers of blocks, and ours
  private got = new Map<string, Map<string, number>>() // when each node received a block or payment, ms, by its id

  /** When the nodes received a block or payment, by node. */
  arrivals(id: string): Map<string, number> {
    return this.got.get(id) ?? new Map<string, number>()
  }

  private arrived(id: string, { id: node, ahead }: Part, seen: number): void {
    if (!seen) return // it was there before the node started
    const times = this.got.get(id) ?? new Map<string, number>()
    if (!times.has(node)) times.set(node, seen - ahead)
    this.got.set(id, times)
  }

  take(parts: Part[], now: number): Timeline {
    const t: Timeline = {
      cursor: 'all',
      whole: !this.told,
      now,
      first: this.count,
      nodes: [],
      blocks: [],
      moves: [],
      txs: [],
      labels: {},
    }
    this.told = true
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
      })
      Object.assign(t.labels!, p.timeline?.labels)
      this.moves(t, p, i)
    })
    trim(this.numbers)
    trim(this.got, keptTrips)
    trim(this.txs)
    return t
  }

  /** Every block once, with the time when the first node heard of it; parents first. */
  private blocks(t: Timeline, parts: Part[]): void {
    const found = new Map<string, Timeline['blocks'][0]>()
    for (const part of parts) {
      const { timeline, ahead } = part
      for (const b of timeline?.blocks ?? []) {
        this.arrived(b.hash, part, b.seen)
        if (this.numbers.has(b.hash)) continue
        found.set(b.hash, { ...b, seen: first(found.get(b.hash)?.seen, b.seen && b.seen - ahead) })
      }
    }
    // A header contains the time at which its miner began to search. The miner's node receives the block when it is found.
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

  private payments(t: Timeline, parts: Part[]): void {
    const found = new Map<string, number>()
    for (const part of parts) {
      for (const { txid, seen } of part.timeline?.txs ?? []) {
        this.arrived(txid, part, seen)
        if (!this.txs.has(txid)) found.set(txid, first(found.get(txid), seen - part.ahead))
      }
    }
    t.txs = [...found].map(([txid, seen]) => ({ txid, seen })).sort((a, b) => a.seen - b.seen)
    for (const { txid } of t.txs) this.txs.add(txid)
  }

  /** A node's own moves; what the others say of it is older. One that started again tells some of them twice. */
  private moves(t: Timeline, p: Part, index: number): void {
    const s = this.stood.get(p.id) ?? { at: 0, tip: -1, last: -1 }
    const move = (at: number, tip: number) => {
      if (at <= s.at || tip === s.tip) return
      t.moves.push([at, index, tip])
      Object.assign(s, { at, tip, last: tip < 0 ? s.last : tip })
    }
    for (const [at, node, tip] of p.timeline?.moves ?? [])
      if (node === 0) move(at - p.ahead, this.local.get(p.id)?.get(tip) ?? -1)
    if (p.silent) move(t.now, -1)
    else if (p.timeline && s.tip < 0) move(t.now, s.last) // it was silent, and stands where it stood
    this.stood.set(p.id, s)
  }
}

/** The earlier of two times; 0 and undefined are none. */
const first = (a: number | undefined, b: number): number => (a && b ? Math.min(a, b) : a || b)

/** Drops the oldest half of what is too long. */
function trim<T extends Map<unknown, unknown> | Set<unknown>>(list: T, most = kept): T {
  if (list.size > most) for (const key of [...list.keys()].slice(0, most / 2)) list.delete(key)
  return list
}

/** Which nodes are connected, by their places, as either of the two says. */
export function connections(parts: Part[]): [number, number][] {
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

/** One timeline from whole ones. */
export const merge = (parts: Part[], now: number): Timeline => new Merger().take(parts, now)

/** Depths under each tip, from whichever node knows it: none knows the branches of the others while they are cut off. */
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

/** What each node says of itself, instead of what one believes of the others. */
export function mergeConvergence(answers: Convergence[]): Convergence {
  const [one, ...others] = answers
  const all = answers.map((a) => ({ ...a.self, counted: true }))
  return {
    ...one,
    ...agreed(all.map((o) => o.depth)),
    self: all[0],
    peers: all.slice(1),
    counted: all.length,
    reason: one.reason ?? others.find((o) => o.reason)?.reason,
    conflict: one.conflict ?? others.find((o) => o.conflict)?.conflict,
  }
}

/** The first answer that is none of "I do not know that". */
export const known = (answers: unknown[]): unknown => answers.find((a) => !(a instanceof Refusal)) ?? answers[0]
