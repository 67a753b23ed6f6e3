// What the node remembers, and what follows from it. Depth is a function of a payment and a tip: the
// past is drawn from who followed which tip when.
import { faceOf, labelChange, type Face, type Tx } from './payment'
import { Refusal, type Call, type Source } from './source'

export interface Block {
  number: number
  id: string
  prev: string
  height: number
  seen: number // ms; when the node heard of it, 0 before its start
  at: number // ms; where it is drawn
  parent?: Block
}

export interface Peer {
  id: string
  name: string
  agent: string
  connected: boolean
  counted: boolean
  ping: number // seconds
  own: boolean // the source is told by the node itself: its word is always fresh
  moves: Move[] // oldest first
}

interface Move {
  at: number // ms
  tip: number // a block's number; −1: the connection was lost, or nothing was heard for long
}

/** Where a node stood at a time. */
export interface Stand {
  heard: boolean // its word was fresh then
  lost?: boolean // the connection was lost, or nothing came for long; else it only stays behind
  tip?: Block // what it followed; without a fresh word, what its branch showed later
  last?: Block // what it last said that it followed
  since: number // ms; when it said so, or when it fell silent
}

export interface Payment {
  id: string
  seen: number
}

/** null: unknown; undefined: not asked yet. */
export type Depth = number | null | undefined

export interface Timeline {
  cursor: string
  whole: boolean
  now: number
  first: number
  nodes: { id: string; agent?: string; connected: boolean; counted: boolean; ping: number; own?: boolean }[] // own: by default only the first
  blocks: { hash: string; prev: string; height: number; time: number; seen: number }[]
  moves: [number, number, number][]
  txs: { txid: string; seen: number }[]
  labels?: { [address: string]: string }
}

export interface TxDepths {
  txid: string
  seen: number
  blocks: string[]
  depths: (number | null)[]
  conflict?: string
}

export interface Status {
  network: string
  version: string
  height: number
  peers: number
  syncing: boolean
  headers: number
  mempool: { count: number; bytes: number }
  mining: { on: boolean; hashrate: number }
  reorgs: { count: number; deepest: number; last?: number }
  warnings: string[]
}

export interface Mining {
  difficulty: number
  networkhashps: number
}

const liveDelay = 3000 // ms between a header's time and hearing of it, beside the spacing; more was not heard live
const keptBlocks = 20_000
const keptPayments = 16_384
const keptFaces = 400 // of payments that came before the page was opened
const keptFinders = 2000 // blocks
const behind = 3 // blocks; so far a node may be behind before its last word is doubted
const crowd = 50 // payments at once; so many are looked into only where they are shown
const keptDepths = 160 // payments whose depths are kept; those that are drawn are asked for all the time
const apart = 60 // ms between the drawn times of a block and its parent, at the least

const collator = new Intl.Collator(undefined, { numeric: true })

/** Names in an agent stand in brackets, as in BIP14: cairn/1.0(node1). */
function nameOf(id: string, agent: string | undefined, self: boolean): string {
  const given = agent?.match(/\(([^)]{1,24})\)/)?.[1]
  if (given) return given
  return self ? 'this node' : id.startsWith('/') ? id : '…' + id.slice(-5)
}

export class Record {
  blocks = new Map<number, Block>()
  byID = new Map<string, Block>()
  peers: Peer[] = [] // this node first
  payments: Payment[] = [] // oldest first
  seen = new Map<string, number>()
  labels = new Map<string, string>() // names of addresses
  status?: Status
  mining?: Mining
  spacing = 2 // seconds
  ahead = 0 // ms of the node's clock before ours
  began = 0 // ms
  version = 0 // grows with every change

  private cursor = ''
  private depths = new Map<string, Map<number, number | null>>()
  private asked = new Map<string, Set<number>>()
  private waiting: Block[] = []
  private known = new Map<string, TxDepths>()
  private faces = new Map<string, Face | undefined>()
  private facesAsked = new Set<string>()
  private spenders = new Map<string, string[]>() // payments by the coins that they spend
  private later = new WeakMap<Move, { version: number; way: Block[] }>()
  private finders = new Map<string, string | undefined>() // names of the nodes that found blocks, by id of the block
  private findersAsked = new Set<string>()
  private order?: { version: number; peers: Peer[] } // what counted returns while the version is the same
  private answered = 0 // when the source did last
  lost = false // it does not answer

  constructor(readonly source: Source) {}

  /** The time by the node's clock; it stands while the source does not answer. */
  now(): number {
    return (this.lost && this.answered ? this.answered : this.source.now()) + this.ahead
  }

  /** Pulls what is new. */
  async pull(): Promise<void> {
    const calls: Call[] = [['gettimeline', this.cursor], ['getstatus'], ['getmininginfo']]
    if (!this.cursor) calls.push(['getblockchaininfo'])
    const answers = await this.source.ask(calls).catch((e: unknown) => {
      this.lost = true
      throw e
    })
    for (const answer of answers) if (answer instanceof Refusal) throw answer
    const [t, status, mining, info] = answers
    this.lost = false
    this.answered = this.source.now()
    this.status = status as Status
    this.mining = mining as Mining
    if (info) this.spacing = (info as { spacing: number }).spacing || 2
    this.take(t as Timeline)
  }

  take(t: Timeline): void {
    if (t.whole) this.forget()
    this.cursor = t.cursor
    this.ahead = t.now - this.source.now()
    t.blocks.forEach((b, i) => this.grow(t.first + i, b))
    const index = t.nodes.map((n, i) => this.peer(n, i === 0))
    for (const p of this.peers) if (!index.includes(p)) p.counted = p.connected = false
    for (const [at, node, tip] of t.moves) index[node].moves.push({ at, tip })
    for (const { txid, seen } of t.txs) {
      this.payments.push({ id: txid, seen })
      this.seen.set(txid, seen)
    }
    for (const [address, name] of Object.entries({ ...t.labels, ...this.source.network?.labels }))
      this.labels.set(address, name)
    if (this.labels.size > 0 && (t.whole || t.txs.length < crowd))
      for (const { txid } of t.txs.slice(-keptFaces)) this.face(txid) // each tells whose the next one's coin is
    if (!this.began) this.began = Math.min(t.now, ...this.peers.flatMap((p) => p.moves.slice(0, 1).map((m) => m.at)))
    this.prune()
    this.version++
  }

  /** Forgets the oldest payments. */
  private drop(n: number): void {
    for (const p of this.payments.splice(0, n)) {
      this.seen.delete(p.id)
      this.depths.delete(p.id)
      this.known.delete(p.id)
      for (const coin of this.faces.get(p.id)?.coins ?? []) this.spenders.delete(coin)
      this.faces.delete(p.id)
    }
  }

  /** A page that is open for days keeps what the node keeps, no more. */
  private prune(): void {
    if (this.payments.length > keptPayments) this.drop(keptPayments / 4)
    if (this.blocks.size < keptBlocks) return
    const old = [...this.blocks.keys()].slice(0, keptBlocks / 4)
    const until = this.blocks.get(old[old.length - 1])!.at
    for (const number of old) {
      this.byID.delete(this.blocks.get(number)!.id)
      this.blocks.delete(number)
      for (const known of this.depths.values()) known.delete(number)
    }
    for (const b of this.blocks.values()) if (b.parent && !this.blocks.has(b.parent.number)) b.parent = undefined
    for (const p of this.peers) p.moves = p.moves.slice(Math.max(0, lastBefore(p.moves, until)))
    this.drop(this.payments.findIndex((p) => p.seen > until))
    this.began = Math.max(this.began, until)
  }

  private forget(): void {
    this.blocks.clear()
    this.byID.clear()
    this.peers = []
    this.payments = []
    this.waiting = []
    this.seen.clear()
    this.depths.clear()
    this.known.clear()
    this.asked.clear()
    this.faces.clear()
    this.facesAsked.clear()
    this.finders.clear()
    this.findersAsked.clear()
    this.spenders.clear()
    this.labels.clear()
    this.began = 0
  }

  private peer(n: Timeline['nodes'][0], self: boolean): Peer {
    let p = this.peers.find((p) => p.id === n.id)
    if (!p) {
      p = { id: n.id, name: '', agent: '', connected: false, counted: false, ping: 0, own: false, moves: [] }
      this.peers.push(p)
    }
    Object.assign(p, { connected: n.connected, counted: n.counted, ping: n.ping, own: n.own ?? self })
    if (n.agent || !p.name) Object.assign(p, { agent: n.agent ?? '', name: nameOf(n.id, n.agent, self) })
    return p
  }

  private grow(number: number, b: Timeline['blocks'][0]): void {
    const block: Block = { number, id: b.hash, prev: b.prev, height: b.height, seen: b.seen, at: b.time * 1000 }
    if (b.seen && b.seen - block.at < liveDelay + this.spacing * 1000) block.at = b.seen
    this.blocks.set(number, block)
    this.byID.set(block.id, block)
    this.waiting.push(block)
    this.waiting = this.waiting.filter((w) => !this.adopt(w)) // a parent may come later than its child
  }

  private adopt(b: Block): boolean {
    b.parent = this.byID.get(b.prev)
    if (b.parent) b.at = Math.max(b.at, b.parent.at + apart)
    return !!b.parent || b.height === 0 || this.waiting.length > 2000
  }

  /** The blocks that are drawn between two times, in order. */
  between(from: number, to: number): Block[] {
    const list: Block[] = []
    for (const b of this.blocks.values()) if (b.at >= from && b.at <= to) list.push(b)
    return list.sort((a, b) => a.at - b.at)
  }

  /** How many blocks are drawn up to a time. */
  drawn(at: number): number {
    let n = 0
    for (const b of this.blocks.values()) if (b.at <= at) n++
    return n
  }

  /** The nodes that "all" means, this one first, then by name. Every part of the page asks for them, each time it is drawn. */
  counted(): Peer[] {
    if (this.order?.version !== this.version) this.order = { version: this.version, peers: this.ordered() }
    return this.order.peers
  }

  private ordered(): Peer[] {
    const [self, ...others] = this.peers
    if (!self) return []
    const byName = (a: Peer, b: Peer) => collator.compare(a.name, b.name)
    const list = others.filter((p) => p.counted).sort(byName)
    return self.name === 'this node' ? [self, ...list] : [self, ...list].sort(byName)
  }

  /** The tip that a node followed at a time, as far as is known now. */
  tip(p: Peer, at: number): Block | undefined {
    return this.stand(p, at).tip
  }

  /** Where a node stood at a time. */
  stand(p: Peer, at: number): Stand {
    let i = lastBefore(p.moves, at)
    if (i < 0) return { heard: false, since: 0 }
    const said = this.blocks.get(p.moves[i].tip)
    if (said && at < this.staleFrom(p, i)) return { heard: true, tip: said, last: said, since: p.moves[i].at }
    const since = p.moves[i].at
    while (i > 0 && !this.blocks.has(p.moves[i].tip)) i--
    const last = this.blocks.get(p.moves[i].tip)
    const way = this.way(p, i + 1, last)
    return {
      heard: false,
      lost: !said,
      tip: way.length ? (way[lastBefore(way, at)] ?? last) : p.own ? last : undefined,
      last,
      since,
    }
  }

  /** When the last word of a node is doubted: we are some blocks ahead, and it said nothing for as long as they take. */
  private staleFrom(p: Peer, i: number): number {
    const tip = this.blocks.get(p.moves[i].tip)
    if (!tip || p.own) return Infinity
    const { moves } = this.peers[0]
    const next = p.moves[i + 1]?.at ?? Infinity
    for (let k = Math.max(0, lastBefore(moves, p.moves[i].at)); k < moves.length && moves[k].at < next; k++) {
      const ahead = (this.blocks.get(moves[k].tip)?.height ?? 0) - tip.height
      if (ahead >= behind) return Math.max(moves[k].at, p.moves[i].at + behind * this.spacing * 1000)
    }
    return Infinity
  }

  /** When a node's tip, or what is known of it, changed between two times; the first entry is where it stood at the beginning. */
  stands(p: Peer, from: number, to: number): (Stand & { at: number })[] {
    const list = [{ at: from, ...this.stand(p, from) }]
    const times: number[] = []
    for (let i = Math.max(0, lastBefore(p.moves, from)); i < p.moves.length && p.moves[i].at < to; i++) {
      const stale = this.staleFrom(p, i)
      times.push(p.moves[i].at, stale)
      if (stale < Infinity || !this.blocks.has(p.moves[i].tip))
        for (const b of this.way(p, i + 1, this.stand(p, p.moves[i].at).last)) times.push(b.at)
    }
    for (const at of times.sort((a, b) => a - b))
      if (at > from && at < to && at > list[list.length - 1].at) list.push({ at, ...this.stand(p, at) })
    return list
  }

  /**
   * What a node built or followed while nothing was heard of it, oldest first: its branch tells when it is back.
   * Blocks of our own branch tell nothing, for it may have taken them over just before it spoke.
   */
  private way(p: Peer, next: number, last: Block | undefined): Block[] {
    const move = p.moves[next]
    if (!move || p.own) return []
    const kept = this.later.get(move)
    if (kept?.version === this.version) return kept.way
    const back = p.moves.slice(next).find((m) => this.blocks.has(m.tip))
    const tip = back && this.blocks.get(back.tip)
    const root = tip && fork(tip, this.tip(this.peers[0], back!.at - 1))
    const way: Block[] = []
    for (let b = tip; b && root && b !== root && b !== last; b = b.parent) way.unshift(b)
    this.later.set(move, { version: this.version, way })
    return way
  }

  /** The depth of a payment under a tip. */
  depth(tx: string, tip: Block | undefined): Depth {
    const depth = this.ownDepth(tx, tip)
    if (depth || !tip) return depth
    // The nodes on this branch may not know the payment, or not have answered yet. The branch may hold the one that took its coin.
    return this.rivals(tx).some((rival) => (this.ownDepth(rival, tip) ?? 0) > 0) ? -1 : depth
  }

  /** The depth of a payment as the nodes report it. */
  private ownDepth(tx: string, tip: Block | undefined): Depth {
    if (!tip) return null
    const known = this.depths.get(tx) ?? new Map<number, number | null>()
    this.depths.delete(tx) // the last in order are those that were looked at last
    this.depths.set(tx, known)
    const own = known.get(tip.number)
    if (own !== undefined) return own
    if (known.size === 0) {
      this.want(tx, tip)
      return undefined
    }
    // What a branch holds or rules out, it holds or rules out for whatever builds on it. Only where that
    // is not decided yet the node is asked.
    let below = tip.parent
    const way = [tip]
    const asked = this.asked.get(tx)
    const born = (this.seen.get(tx) ?? 0) - 60_000 // what was there before the payment cannot tell
    while (below && below.at > born && !asked?.has(below.number)) {
      const d = known.get(below.number)
      if (d === undefined) {
        way.push(below)
        below = below.parent
        continue
      }
      if (d === null || d === 0) break
      let deep = d
      for (const b of way.reverse()) known.set(b.number, (deep = deep > 0 ? deep + 1 : deep))
      return deep
    }
    this.want(tx, tip)
    return undefined
  }

  /** The other payment that rules one out, if any does, and the blocks that hold it. */
  about(tx: string): { conflict?: string; blocks: string[] } {
    return this.known.get(tx) ?? { blocks: [] }
  }

  /** What a payment says; undefined until that is known. */
  face(tx: string): Face | undefined {
    if (!this.faces.has(tx)) this.facesAsked.add(tx)
    return this.faces.get(tx)
  }

  /** The name of the node that found a block, as far as its coinbase tells; undefined until that is known. */
  finder(b: Block): string | undefined {
    if (!this.finders.has(b.id) && b.height > 0) this.findersAsked.add(b.id)
    return this.finders.get(b.id) ?? this.firstWith(b.id)
  }

  /** The node that sent a block and received it from nobody. */
  private firstWith(id: string): string | undefined {
    const trips = this.source.trips?.(id) ?? []
    const first = trips.find((t) => !trips.some((o) => o.to === t.from))?.from
    return this.peers.find((p) => p.id === first)?.name
  }

  private learnFinder(id: string, answer: unknown): void {
    const { finder, tx } = answer instanceof Refusal ? {} : (answer as { finder?: string; tx?: Tx[] })
    const paid = tx?.find((t) => t.vin[0]?.coinbase !== undefined)?.vout[0]?.scriptPubKey.address
    this.finders.set(id, this.peers.find((p) => p.id === finder)?.name ?? this.labels.get(paid ?? ''))
    for (const old of [...this.finders.keys()].slice(0, Math.max(0, this.finders.size - keptFinders)))
      this.finders.delete(old)
  }

  private meet(tx: string, face: Face): void {
    this.faces.set(tx, face)
    labelChange(face, this.labels)
    for (const coin of face.coins) this.spenders.set(coin, [...(this.spenders.get(coin) ?? []), tx])
  }

  /** Other payments that spend a coin of this one: at most one of them can be confirmed. */
  rivals(tx: string): string[] {
    const all = [
      this.about(tx).conflict ?? [],
      (this.face(tx)?.coins ?? []).map((c) => this.spenders.get(c) ?? []),
    ].flat(2)
    return [...new Set(all)].filter((id) => id !== tx)
  }

  private want(tx: string, tip: Block): void {
    let tips = this.asked.get(tx)
    if (!tips) this.asked.set(tx, (tips = new Set()))
    tips.add(tip.number)
  }

  /** Asks for the depths and transactions that were wanted; true if there were any. */
  async fetch(): Promise<boolean> {
    const wanted = [...this.asked].filter(([, tips]) => tips.size > 0).slice(0, 48)
    const faces = [...this.facesAsked].slice(0, 48)
    const found = [...this.findersAsked].slice(0, 24)
    if (wanted.length + faces.length + found.length === 0) return false
    const queries = wanted.map(([tx, tips]) => {
      // The lowest first: what they tell may answer for the others.
      const list = [...tips].map((n) => this.blocks.get(n)).filter((b): b is Block => !!b)
      return { tx, list: list.sort((a, b) => a.height - b.height).slice(0, 256) }
    })
    this.asked.clear()
    for (const id of faces) {
      this.facesAsked.delete(id)
      this.faces.set(id, undefined)
    }
    for (const id of found) {
      this.findersAsked.delete(id)
      this.finders.set(id, undefined)
    }
    const depths = queries.map((q): Call => ['getdepths', [q.tx], q.list.map((b) => b.id)])
    const answers = await this.source.ask([
      ...depths,
      ...faces.map((id): Call => ['getrawtransaction', id, 1]),
      ...found.map((id): Call => ['getblock', id, 2]),
    ])
    queries.forEach((q, i) => this.learn(q.tx, q.list, answers[i]))
    faces.forEach((id, i) => {
      const body = answers[queries.length + i]
      if (body instanceof Refusal)
        setTimeout(() => this.faces.delete(id), 4000) // it may come yet
      else this.meet(id, faceOf(body as Tx))
    })
    found.forEach((id, i) => this.learnFinder(id, answers[queries.length + faces.length + i]))
    for (const tx of [...this.depths.keys()].slice(0, Math.max(0, this.depths.size - keptDepths)))
      this.depths.delete(tx)
    this.version++
    return true
  }

  private learn(tx: string, tips: Block[], answer: unknown): void {
    if (answer instanceof Refusal) return
    const found = (answer as TxDepths[])[0]
    const known = this.depths.get(tx) ?? new Map<number, number | null>()
    tips.forEach((b, i) => known.set(b.number, found?.depths[i] ?? null))
    this.depths.set(tx, known)
    if (found) this.known.set(tx, found)
    if (tips.some((_, i) => found?.depths[i] == null)) setTimeout(() => this.doubt(tx), 4000)
  }

  /** What was unknown may be known now: a body came. */
  private doubt(tx: string): void {
    const known = this.depths.get(tx)
    if (known) for (const [tip, depth] of known) if (depth === null) known.delete(tip)
  }
}

/** The index of the last entry at or before a time, −1 if there is none. */
export function lastBefore(list: { at: number }[], at: number): number {
  let low = 0
  let high = list.length
  while (low < high) {
    const mid = (low + high) >> 1
    if (list[mid].at <= at) low = mid + 1
    else high = mid
  }
  return low - 1
}

/** The block at a height under a tip. */
export function ancestor(tip: Block | undefined, height: number): Block | undefined {
  while (tip && tip.height > height) tip = tip.parent
  return tip
}

/** Where two branches part. */
export function fork(a: Block | undefined, b: Block | undefined): Block | undefined {
  while (a && b && a !== b) {
    if (a.height >= b.height) a = a.parent
    else b = b.parent
  }
  return a && b ? a : undefined
}

/** Depth that all, and more than half, of the nodes have at least; null while one is unknown. */
export function agreed(depths: Depth[]): { all: number | null; quorum: number | null } {
  const rank = depths.map((d) => (d == null ? -2 : d)).sort((a, b) => b - a)
  const shown = (d: number | undefined) => (d === undefined || d === -2 ? null : d)
  return { all: shown(rank[rank.length - 1]), quorum: shown(rank[rank.length >> 1]) }
}
