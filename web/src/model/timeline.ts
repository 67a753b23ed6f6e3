// The page's copy of the network's history: blocks, payments, and every change of each node's tip. A payment's depth
// depends only on the tip, so the tip changes are enough to reconstruct the state at any past time.
import type { RpcBlockName } from '../sources/goTypes'
import type {
  Finality,
  FinalityChange,
  MiningInfo,
  Status,
  TimelineUpdate,
  Traffic,
  Tx,
  TxDepths,
} from '../sources/rpcTypes'
import { hasFailed, RpcError, type RpcCall, type Source } from '../sources/source'
import { ancestor, below, forkPoint, landmarks, link } from './ancestry'
import { logFinality, type FinalityLog } from './finalityLog'
import { certaintyAt, certaintyOf, type Certainty } from './knowledge'
import { byName, displayName } from './nodeName'
import { NodeVerdicts } from './nodeVerdicts'
import { PaymentQuota } from './paymentQuota'
import { isWipedAfter } from './topology'
import { learnLabels, nameNumber, summarizeTx, type TxSummary } from './transaction'

export interface Block {
  number: number // below -1 if the source has only named the block
  id: string
  prev: string
  height: number
  seen: number // when the node received the block, in ms; 0 if that was before the node started
  at: number // position on the time axis, in ms
  parent?: Block
  older?: Block // see Linked
  work?: number // expected number of hashes that this block took; only reports know it
  invalid?: string // the rule that the block or an ancestor breaks; only reports contain invalid blocks
}

export interface Peer {
  id: string
  name: string
  agent: string
  connected: boolean
  counted: boolean
  distant?: boolean // true if only peers relay its tip; it does not count, but can make a risk unknown
  // from its last claim and card
  stated?: { tip?: string; height?: number; hashrate?: number; pace?: number; min_pace?: number; work_height?: number }
  ping: number // round-trip time in seconds
  own: boolean // true if the source gets this node's tip from the node itself
  tipChanges: TipChange[] // oldest first
  finality: FinalityLog
}

interface TipChange {
  at: number // in ms since 1970
  tip: number // block number of the new tip, or else silentTip or unrecordedTip
}

export const silentTip = -1 // the node has disconnected or timed out
export const unrecordedTip = -Infinity // the node has forgotten its tips from here to the next change

/** What is known about a node's tip at a given time. */
export interface NodeState {
  known: boolean // true if the node's last report was current at that time
  tip?: Block // the reported tip; if not `known`, the tip inferred from later reports
  lastReported?: Block // the last tip that the node had reported
  since: number // time of the last report, or of the disconnection, in ms
}

export interface Payment {
  id: string
  seen: number
  notable?: boolean // true if the source has marked it as the user's own, or as part of a double spend
}

/** Confirmation depth: 0 if unconfirmed, -1 if conflicted, null if the source does not know, undefined if loading. */
export type Depth = number | null | undefined

/** The depth of a payment or block that is final. */
export const finalDepth = Infinity

// A block that arrives later than this (ms) plus one block interval after its timestamp is drawn at its timestamp.
const maxLiveDelay = 3000
const maxBlocks = 20_000
const maxPayments = 16_384
const maxWithDistant = 8 // size of a network up to which the depths on distant nodes are shown, as in the terminal
const maxFinders = 2000
const maxCachedDepths = 160 // number of payments in the LRU cache of depths
const maxNewRows = 4 // number of the newest payments whose depths are requested together with their summaries
const retryDelay = 4000 // time after which a request without a useful answer is repeated, in ms
const minBlockGap = 60 // distance between a block and its parent on the time axis if their times are closer, in ms

export class Timeline {
  blocks = new Map<number, Block>()
  byID = new Map<string, Block>()
  peers: Peer[] = [] // the source's own node is first
  payments: Payment[] = [] // oldest first
  seen = new Map<string, number>()
  labels = new Map<string, string>() // display names by address
  status?: Status
  mining?: MiningInfo
  traffic?: Traffic // counts all payments, also those that the source has left out
  spacing = 2 // target block interval in seconds
  ahead = 0 // how far the node's clock is ahead of the source's, in ms
  startTime = 0 // earliest time in the timeline, in ms
  loadedAt?: number // time of the update that brought the whole history, in ms
  version = 0 // incremented on every change, for cache invalidation
  updates = 0 // number of updates that have succeeded
  outages = 0 // how often the source has stopped responding
  failure?: Error // why the last update has failed

  readonly verdicts: NodeVerdicts

  private cursor = ''
  private hasSpacing = false // false until the source has stated `spacing` for its present run
  private quota = new PaymentQuota()
  private depths = new Map<string, Map<number, number | null>>()
  private pendingDepths = new Map<string, Set<number>>()
  private orphans: Block[] = []
  private aliases = new Map<number, Block>() // blocks that the source has sent again, by their new numbers
  private lowestNumber = -1
  private known = new Map<string, TxDepths>()
  private summaries = new Map<string, TxSummary | undefined>()
  private pendingSummaries = new Set<string>()
  private spenders = new Map<string, string[]>() // maps an outpoint to the IDs of the payments that spend it
  private replacements = new Map<string, string>() // maps a payment's ID to that of the rival to which it has lost
  private inferredBranches = new WeakMap<TipChange, { version: number; branch: Block[] }>()
  private finders = new Map<string, string | undefined>() // maps a block ID to the name of its miner
  private pendingFinders = new Set<string>()
  private sortedNodes?: { version: number; peers: Peer[] } // cached result of nodes()
  private lastResponse = 0 // when the source last responded, in ms

  constructor(readonly source: Source) {
    this.verdicts = new NodeVerdicts(source)
  }

  /** True while the source does not respond. */
  get lost(): boolean {
    return !!this.failure
  }

  /** Returns how certain everything is that the timeline says about the present. */
  certainty(): Certainty {
    return certaintyOf(this.loadedAt !== undefined, !this.lost)
  }

  /** Returns the current time by the node's clock. It is frozen while the source does not respond. */
  now(): number {
    return (this.lost && this.lastResponse ? this.lastResponse : this.source.now()) + this.ahead
  }

  /** Fetches and applies the changes since the last update. */
  async update(): Promise<void> {
    const limit = this.source.limitsPayments ? [this.quota.available(this.source.now())] : []
    const calls: RpcCall[] = [['gettimeline', this.cursor, ...limit], ['getstatus'], ['getmininginfo']]
    if (!this.hasSpacing) calls.push(['getblockchaininfo'])
    try {
      const [t, status, mining, info] = await this.source.call(calls)
      if (t instanceof RpcError) throw t
      // A lab has a timeline even if none of its nodes answers the other calls.
      if (!(status instanceof RpcError)) this.status = status as Status
      this.mining = mining instanceof RpcError ? undefined : (mining as MiningInfo)
      if (info && !(info instanceof RpcError)) {
        this.spacing = (info as { spacing: number }).spacing || 2
        this.hasSpacing = true
      }
      this.apply(t as TimelineUpdate)
    } catch (e) {
      if (!this.lost) this.outages++
      this.failure = e as Error
      throw e
    }
    this.failure = undefined
    this.lastResponse = this.source.now()
    this.updates++
  }

  apply(update: TimelineUpdate): void {
    if (update.whole) this.reset()
    this.loadedAt ??= update.now
    this.cursor = update.cursor
    this.ahead = update.now - this.source.now()
    update.blocks.forEach((b, i) => this.addBlock(update.first + i, b))
    for (const { blocks } of update.lineages ?? []) this.addLineage(blocks)
    const index = update.nodes.map((n, i) => this.updatePeer(n, i === 0))
    for (const p of this.peers) if (!index.includes(p)) p.counted = p.connected = p.distant = false
    for (const [at, node, tip] of update.moves)
      index[node].tipChanges.push({ at, tip: this.aliases.get(tip)?.number ?? tip })
    update.nodes.forEach((n, i) => this.addStatedTip(index[i], n, update.now))
    this.verdicts.observe(update, this.status)
    const own = this.status?.finality
    const polled = this.source.real && this.lastResponse + this.ahead
    const finality: FinalityChange[] = update.finality ?? (own ? [[update.now, 0, own]] : [])
    for (const [at, node, status] of finality) logFinality(index[node].finality, at, status, polled)
    this.addPayments(update)
    for (const [address, name] of Object.entries({ ...update.labels, ...this.source.network?.labels }))
      this.labels.set(address, name)
    this.startTime ||= this.earliestTime(update.now)
    this.prune()
    this.version++
  }

  /** A single node remembers its tip changes for longer than their blocks. The timeline begins where it has both. */
  private earliestTime(now: number): number {
    const own = this.source.network || this.source.run ? [] : (this.peers.at(0)?.tipChanges ?? [])
    const forgotten = own.findLastIndex((m) => m.tip === silentTip)
    if (forgotten >= 0) return own.at(forgotten + 1)?.at ?? now
    return Math.min(now, ...this.peers.flatMap((p) => p.tipChanges.slice(0, 1).map((m) => m.at)))
  }

  /** Adds a peer's last tip if its changes do not tell it, such as one from before the node's start. */
  private addStatedTip(p: Peer, { tip, height = 0, heard }: TimelineUpdate['nodes'][0], now: number): void {
    const last = p.tipChanges.at(-1)
    if (!tip || (last && this.blocks.has(last.tip))) return
    const { number } = this.namedBlock({ hash: tip, height })
    if (heard && last) last.tip = number
    else if (heard) p.tipChanges.push({ at: now, tip: number })
  }

  private addLineage(names: RpcBlockName[]): void {
    const blocks = names.map((name) => this.namedBlock(name))
    blocks.forEach((block, i) => link(block, blocks.at(i + 1)))
  }

  /** Returns a block. If the timeline lacks it, it is added with only its ID and height. */
  private namedBlock({ hash, height }: RpcBlockName): Block {
    if (!this.byID.has(hash)) this.addBlock(--this.lowestNumber, { hash, height, prev: '', time: 0, seen: 0 })
    return this.byID.get(hash)!
  }

  private addPayments(update: TimelineUpdate): void {
    const { txs, conflicts = [], traffic, whole, now } = update
    const rivals = new Set(conflicts.flatMap(({ txid, by }) => [txid, by]))
    // A rival that the source has left out is older than the payments that it has sent.
    const leftOut = [...rivals].filter((id) => !txs.some((tx) => tx.txid === id))
    const arrivals: typeof txs = [
      ...paymentsBeforeStart(update),
      ...leftOut.map((txid) => ({ txid, seen: txs.at(0)?.seen ?? now })),
      ...txs,
    ]
    for (const { txid, seen, own } of arrivals) {
      if (this.seen.has(txid)) continue
      this.payments.push({ id: txid, seen, notable: own })
      this.seen.set(txid, seen)
    }
    if (arrivals.length > 0) this.sortPayments() // a lab's node may answer late
    for (const { txid, by } of conflicts) {
      this.replacements.set(txid, by)
      this.replacements.delete(by)
    }
    if (rivals.size > 0) for (const p of this.payments) p.notable ||= rivals.has(p.id)
    if (!whole) this.quota.spend(txs.length)
    this.traffic = traffic
  }

  /** After a restart, all payments of a block have its time. Names such as "P1" then tell their order. */
  private sortPayments(): void {
    const numberOf = (p: Payment) => nameNumber(this.summaries.get(p.id)?.memo ?? '')
    this.payments.sort((a, b) => a.seen - b.seen || numberOf(a) - numberOf(b))
  }

  /** Removes the `n` oldest payments. */
  private dropPayments(n: number): void {
    for (const p of this.payments.splice(0, n)) {
      this.seen.delete(p.id)
      this.depths.delete(p.id)
      this.known.delete(p.id)
      this.replacements.delete(p.id)
      for (const coin of this.summaries.get(p.id)?.coins ?? []) this.spenders.delete(coin)
      this.summaries.delete(p.id)
    }
  }

  /** Drops the oldest blocks and payments, so that memory stays bounded if the page is open for days. */
  private prune(): void {
    if (this.payments.length > maxPayments) this.dropPayments(maxPayments / 4)
    if (this.blocks.size < maxBlocks) return
    const old = [...this.blocks.values()].slice(0, maxBlocks / 4)
    const until = old.findLast((b) => b.at > 0)?.at ?? 0
    const tips = this.shownNodes().flatMap((p) => this.stateAt(p, Infinity).lastReported ?? [])
    const kept = new Set(tips.flatMap((tip) => landmarks(tip, tips[0])))
    this.dropBlocks(new Set(old.filter((b) => !kept.has(b))))
    for (const p of this.peers) p.tipChanges = p.tipChanges.slice(Math.max(0, lastBefore(p.tipChanges, until)))
    this.dropPayments(this.payments.findIndex((p) => p.seen > until))
    this.startTime = Math.max(this.startTime, until)
  }

  private dropBlocks(dropped: Set<Block | undefined>): void {
    for (const b of this.blocks.values()) {
      if (dropped.has(b)) {
        this.byID.delete(b.id)
        this.blocks.delete(b.number)
        for (const known of this.depths.values()) known.delete(b.number)
        continue
      }
      b.older = below(b)
      while (dropped.has(b.older)) b.older = below(b.older!)
      if (dropped.has(b.parent)) b.parent = undefined
    }
    this.orphans = this.orphans.filter((b) => !dropped.has(b))
    for (const [number, b] of this.aliases) if (dropped.has(b)) this.aliases.delete(number)
  }

  private reset(): void {
    this.aliases.clear()
    this.blocks.clear()
    this.byID.clear()
    this.peers = []
    this.payments = []
    this.orphans = []
    this.seen.clear()
    this.depths.clear()
    this.known.clear()
    this.pendingDepths.clear()
    this.summaries.clear()
    this.pendingSummaries.clear()
    this.finders.clear()
    this.pendingFinders.clear()
    this.spenders.clear()
    this.replacements.clear()
    this.labels.clear()
    this.startTime = 0
    this.loadedAt = undefined
    this.hasSpacing = false
  }

  private updatePeer(n: TimelineUpdate['nodes'][0], self: boolean): Peer {
    let p = this.peers.find((p) => p.id === n.id)
    if (!p) {
      p = {
        id: n.id,
        name: '',
        agent: '',
        connected: false,
        counted: false,
        ping: 0,
        own: false,
        tipChanges: [],
        finality: [],
      }
      this.peers.push(p)
    }
    Object.assign(p, {
      connected: n.connected,
      counted: n.counted,
      distant: n.distant,
      stated: n,
      ping: n.ping,
      own: n.own ?? self,
    })
    if (p.name && (!n.agent || n.agent === p.agent)) return p
    // Peers choose their names freely, but the drawings identify a node by its name.
    const name = displayName(n.id, n.agent ?? '', self)
    const taken = this.peers.some((o) => o !== p && o.name === name && o.counted)
    Object.assign(p, { agent: n.agent ?? '', name: taken ? `${name} …${n.id.slice(-5)}` : name })
    return p
  }

  private addBlock(number: number, b: TimelineUpdate['blocks'][0]): void {
    const known = this.byID.get(b.hash)
    if (known) this.aliases.set(number, known)
    if (known?.prev) return
    const header = { prev: b.prev, height: b.height, seen: b.seen, at: b.time * 1000 }
    const block: Block = Object.assign(known ?? { number, id: b.hash }, header)
    if (b.seen && b.seen - block.at < maxLiveDelay + this.spacing * 1000) block.at = b.seen
    block.work = this.source.run?.works?.[number]
    block.invalid = this.source.run?.invalid?.[b.hash]
    this.blocks.set(block.number, block)
    this.byID.set(block.id, block)
    this.orphans.push(block)
    this.orphans = this.orphans.filter((w) => !this.linkToParent(w)) // a block may arrive before its parent
  }

  private linkToParent(b: Block): boolean {
    b.parent = this.byID.get(b.prev)
    link(b.parent, b.older)
    // The gaps of many quick blocks must not add up to a time after their arrival.
    if (b.parent) b.at = Math.max(b.at, b.parent.at, Math.min(b.parent.at + minBlockGap, b.seen || this.now()))
    return !!b.parent || !b.prev || b.height === 0 || this.orphans.length > 2000
  }

  /** Returns the blocks between two times, oldest first. */
  blocksBetween(from: number, to: number): Block[] {
    const list: Block[] = []
    for (const b of this.blocks.values()) if (b.at >= from && b.at <= to) list.push(b)
    return list.sort((a, b) => a.at - b.at)
  }

  /**
   * Returns the nodes that count towards agreement, sorted by name, with an unnamed local node first. The result is
   * cached, because most components call this on every render.
   */
  nodes(): Peer[] {
    if (this.sortedNodes?.version !== this.version)
      this.sortedNodes = { version: this.version, peers: this.sortNodes() }
    return this.sortedNodes.peers
  }

  /** Returns the nodes whose depths are shown: those that count and, in a small network, the distant ones. */
  shownNodes(): Peer[] {
    const distant = this.peers.filter((p) => p.distant)
    const fit = distant.length > 0 && this.nodes().length + distant.length <= maxWithDistant
    return fit ? [...this.nodes(), ...distant.sort(byName)] : this.nodes()
  }

  private sortNodes(): Peer[] {
    const [self, ...others] = this.peers
    if (!self) return []
    const list = others.filter((p) => p.counted).sort(byName)
    return self.name === 'this node' ? [self, ...list] : [self, ...list].sort(byName)
  }

  /** Returns a node's reported or inferred tip at a time. */
  tip(p: Peer, at: number): Block | undefined {
    return this.stateAt(p, at).tip
  }

  /** Returns the highest tip that any of the nodes has at a time. */
  highestTip(peers: Peer[], at: number): Block | undefined {
    return peers.flatMap((p) => this.tip(p, at) ?? []).sort((a, b) => b.height - a.height)[0]
  }

  /** Reports whether a node is asked directly, and answers at a time. Only then can it deny knowing a payment. */
  answers(p: Peer, at: number): boolean {
    return p.own && this.stateAt(p, at).known
  }

  /**
   * Reports whether a node's tip at a time is missing from the history, so that the node must not be called silent. A
   * real node remembers only the tips since its start, which are all if it has started at the genesis without a wipe.
   */
  isUnrecorded(p: Peer, at: number): boolean {
    if (at < this.startTime) return true
    const change = p.tipChanges[lastBefore(p.tipChanges, at)]
    if (change) return change.tip === unrecordedTip
    const { network, real } = this.source
    const beginsAtGenesis = this.blocks.get(p.tipChanges.at(0)?.tip ?? silentTip)?.height === 0
    const hasAllTips = beginsAtGenesis && !(network && isWipedAfter(network, p.name, at))
    return !!real && p.own && at < (this.loadedAt ?? 0) && !hasAllTips
  }

  /** Returns the lowest height of the blocks that the source has sent. Older payments are missing from the timeline. */
  firstHeight(): number {
    let lowest = Infinity
    for (const b of this.blocks.values()) if (b.prev) lowest = Math.min(lowest, b.height)
    return lowest === Infinity ? 0 : lowest
  }

  /** Returns what is known about a node's tip at a time. */
  stateAt(p: Peer, at: number): NodeState {
    let i = lastBefore(p.tipChanges, at)
    if (i < 0) return { known: false, since: 0 }
    const reported = this.blocks.get(p.tipChanges[i].tip)
    if (reported) return { known: true, tip: reported, lastReported: reported, since: p.tipChanges[i].at }
    const since = p.tipChanges[i].at
    if (p.tipChanges[i].tip === unrecordedTip) return { known: false, since }
    while (i > 0 && !this.blocks.has(p.tipChanges[i].tip)) i--
    const last = this.blocks.get(p.tipChanges[i].tip)
    const branch = this.inferredBranch(p, i + 1, last)
    return {
      known: false,
      tip: branch.length ? (branch[lastBefore(branch, at)] ?? last) : p.own ? last : undefined,
      lastReported: last,
      since,
    }
  }

  /** Returns a node's state at `from`, followed by each change of its state before `to`. */
  statesBetween(p: Peer, from: number, to: number): (NodeState & { at: number })[] {
    const list = [{ at: from, ...this.stateAt(p, from) }]
    const brief: typeof list = [] // tips that the node gave up within the same ms
    const times: number[] = []
    for (let i = Math.max(0, lastBefore(p.tipChanges, from)); i < p.tipChanges.length && p.tipChanges[i].at < to; i++) {
      const [{ at }, tip] = [p.tipChanges[i], this.blocks.get(p.tipChanges[i].tip)]
      times.push(at)
      if (tip && at > from && at === p.tipChanges[i + 1]?.at)
        brief.push({ at, known: true, tip, lastReported: tip, since: at })
      if (!tip) for (const b of this.inferredBranch(p, i + 1, this.stateAt(p, at).lastReported)) times.push(b.at)
    }
    for (const at of times.sort((a, b) => a - b))
      if (at > from && at < to && at > list[list.length - 1].at) list.push({ at, ...this.stateAt(p, at) })
    return [...brief, ...list].sort((a, b) => a.at - b.at)
  }

  /**
   * Infers the blocks that a peer followed while it was silent, oldest first, from the tip that it reported afterwards.
   * Blocks of the local node's branch are excluded, because the peer may have received them only after reconnecting.
   */
  private inferredBranch(p: Peer, next: number, last: Block | undefined): Block[] {
    const move = p.tipChanges[next]
    if (!move || p.own) return []
    const kept = this.inferredBranches.get(move)
    if (kept?.version === this.version) return kept.branch
    const back = p.tipChanges.slice(next).find((m) => this.blocks.has(m.tip))
    const tip = back && this.blocks.get(back.tip)
    const root = tip && forkPoint(tip, this.tip(this.peers[0], back!.at - 1))
    const branch: Block[] = []
    for (let b = tip; b?.at && root && b !== root && b !== last; b = b.parent) branch.unshift(b)
    this.inferredBranches.set(move, { version: this.version, branch })
    return branch
  }

  hasValidators(): boolean {
    return this.peers.some((p) => p.finality.length > 0)
  }

  /** Returns what a node had last reported about finality at a time, if the network has validators. */
  finalityAt(p: Peer, at: number): Finality | undefined {
    return p.finality[lastBefore(p.finality, at)]?.status
  }

  /** Reports whether a node's state of finality at a time is missing from the history. */
  isFinalityUnrecorded(p: Peer, at: number): boolean {
    return p.finality.length > 0 && certaintyAt(p.finality, at) !== 'known'
  }

  /** Reports whether the block that has the given depth on a node may be final there, without a record of it. */
  mayBeFinal(depth: Depth, p: Peer, at: number): boolean {
    const tip = this.tip(p, at)
    const next = p.finality.at(lastBefore(p.finality, at) + 1)?.status
    if (!tip || !next || !depth || depth < 0 || !this.isFinalityUnrecorded(p, at)) return false
    return depth > tip.height - next.final.height && this.markFinal(depth, p, at) !== finalDepth
  }

  /** Returns `finalDepth` if the block that has the given depth on a node is final there, and otherwise the depth. */
  markFinal(depth: Depth, p: Peer, at: number, tip = this.tip(p, at)): Depth {
    const final = this.byID.get(this.finalityAt(p, at)?.final.hash ?? '')
    const deepEnough = final && tip && depth && depth > tip.height - final.height
    return deepEnough && ancestor(tip, final.height) === final ? finalDepth : depth
  }

  /** Returns a payment's depth on a node. While the depth at the node's tip is loading, it uses the tip's parent. */
  depthOn(tx: string, p: Peer, at: number, tip = this.tip(p, at)): Depth {
    const depth = this.depth(tx, tip)
    return this.markFinal(depth === undefined ? this.depth(tx, tip?.parent) : depth, p, at, tip)
  }

  /** Returns a payment's depth on the branch that ends at `tip`. */
  depth(tx: string, tip: Block | undefined): Depth {
    const depth = this.reportedDepth(tx, tip)
    if (depth || !tip) return depth
    // The nodes on this branch may not know the payment. It is still conflicted if the branch has a conflicting one.
    return this.conflicts(tx).some((rival) => (this.reportedDepth(rival, tip) ?? 0) > 0) ? -1 : depth
  }

  /**
   * Returns a payment's depth as reported by the source. On a cache miss, it queues a request and returns undefined.
   */
  private reportedDepth(tx: string, tip: Block | undefined): Depth {
    if (!tip) return null
    const known = this.depths.get(tx) ?? new Map<number, number | null>()
    this.depths.delete(tx) // reinserting moves the entry to the end of the LRU order
    this.depths.set(tx, known)
    const own = known.get(tip.number)
    if (own !== undefined) return own
    if (known.size === 0) {
      this.requestDepth(tx, tip)
      return undefined
    }
    // A payment that is confirmed or conflicted at a block stays so in all descendants. Try to derive the depth from a
    // cached ancestor before requesting it.
    let lower = tip.parent
    const inferredBranch = [tip]
    const pendingDepths = this.pendingDepths.get(tx)
    const earliest = (this.seen.get(tx) ?? 0) - 60_000 // blocks older than the payment cannot contain it
    while (lower && lower.at > earliest && !pendingDepths?.has(lower.number)) {
      const d = known.get(lower.number)
      if (d === undefined) {
        inferredBranch.push(lower)
        lower = lower.parent
        continue
      }
      if (d === null || d === 0) break
      let deep = d
      for (const b of inferredBranch.reverse()) known.set(b.number, (deep = deep > 0 ? deep + 1 : deep))
      return deep
    }
    this.requestDepth(tx, tip)
    return undefined
  }

  /** Returns the IDs of the blocks that contain a payment, and of a conflicting payment if the source knows one. */
  placement(tx: string): { conflict?: string; blocks: string[] } {
    return this.known.get(tx) ?? { blocks: [] }
  }

  /** Returns a payment's summary. If it is not cached, it queues a request and returns undefined. */
  summary(tx: string): TxSummary | undefined {
    if (!this.summaries.has(tx)) this.pendingSummaries.add(tx)
    return this.summaries.get(tx)
  }

  /** Returns the name of a block's miner, or '' if unknown. On a cache miss, it queues a request and returns undefined. */
  finder(b: Block): string | undefined {
    if (!this.finders.has(b.id) && b.height > 0) this.pendingFinders.add(b.id)
    return this.finders.get(b.id) ?? (this.source.time && this.origin(b.id)) // only a simulation's hops are exact
  }

  /** Returns the name of the node that relayed a block without having received it, which must be its miner. */
  private origin(id: string): string | undefined {
    const hops = this.source.hops?.(id) ?? []
    const first = hops.find((t) => !hops.some((o) => o.to === t.from))?.from
    return this.peers.find((p) => p.id === first)?.name
  }

  /** Stores the miner of a block. A node sends only the IDs of the transactions, so this requests the coinbase. */
  private async storeFinder(id: string, answer: unknown): Promise<void> {
    const { finder, tx = [] } = answer instanceof RpcError ? {} : (answer as { finder?: string; tx?: (Tx | string)[] })
    const bodies =
      typeof tx[0] === 'string'
        ? await this.source.call([['getrawtransaction', tx[0], 1, id]]).catch(() => undefined)
        : tx
    if (!bodies || [answer, ...bodies].some(hasFailed)) {
      setTimeout(() => this.finders.delete(id), retryDelay)
      return
    }
    const coinbase = (bodies as Partial<Tx>[]).find((t) => t.vin?.[0]?.coinbase !== undefined)
    const reward = coinbase?.vout?.[0]
    const address = reward?.scriptPubKey.address ?? ''
    const paid = reward?.label ?? coinbase?.node_names?.[address] ?? this.labels.get(address)
    this.finders.set(id, this.peers.find((p) => p.id === finder)?.name ?? paid ?? (this.source.time ? undefined : ''))
    for (const old of [...this.finders.keys()].slice(0, Math.max(0, this.finders.size - maxFinders)))
      this.finders.delete(old)
  }

  private storeSummary(tx: string, body: Tx): void {
    const summary = summarizeTx(body)
    this.summaries.set(tx, summary)
    learnLabels(body, this.labels)
    for (const coin of summary.coins) this.spenders.set(coin, [...(this.spenders.get(coin) ?? []), tx])
  }

  /** Returns the IDs of the other payments that spend a coin of this payment, or of one of its ancestors. */
  conflicts(tx: string): string[] {
    const all = [
      this.placement(tx).conflict ?? [],
      (this.summary(tx)?.coins ?? []).map((c) => this.spenders.get(c) ?? []),
    ].flat(2)
    return [...new Set(all)].filter((id) => id !== tx)
  }

  /** Returns the conflicts of a payment, except those that are known to spend none of its own coins. */
  rivals(tx: string): string[] {
    const own = this.summary(tx)?.coins
    return this.conflicts(tx).filter((id) => {
      const others = this.summaries.get(id)?.coins
      return !own || !others || own.some((coin) => others.includes(coin))
    })
  }

  /** Reports whether a rival had taken a payment's place by a time. Only a single node reports that. */
  isReplaced(tx: string, at: number): boolean {
    return (this.seen.get(this.replacements.get(tx) ?? '') ?? Infinity) <= at
  }

  private requestDepth(tx: string, tip: Block): void {
    let tips = this.pendingDepths.get(tx)
    if (!tips) this.pendingDepths.set(tx, (tips = new Set()))
    tips.add(tip.number)
  }

  /** Sends the queued requests. Returns false if nothing has changed. */
  async fetchPending(): Promise<boolean> {
    return (await Promise.all([this.fetchDetails(), this.verdicts.fetchPending()])).includes(true)
  }

  /** Sends the queued requests for depths, summaries and miners in one batch. Returns false if none were queued. */
  private async fetchDetails(): Promise<boolean> {
    const summaries = [...this.pendingSummaries].slice(0, 48)
    // On a busy network, a row would be replaced before a second request has brought its depths.
    for (const id of summaries.slice(0, maxNewRows)) for (const p of this.nodes()) this.depthOn(id, p, this.now())
    const wanted = [...this.pendingDepths].filter(([, tips]) => tips.size > 0).slice(0, 48)
    const found = [...this.pendingFinders].slice(0, 24)
    if (wanted.length + summaries.length + found.length === 0) return false
    const queries = wanted.map(([tx, tips]) => {
      // Request the lowest blocks first, because the depths at their descendants can be derived from them.
      const list = [...tips].map((n) => this.blocks.get(n)).filter((b): b is Block => !!b)
      return { tx, list: list.sort((a, b) => a.height - b.height).slice(0, 256) }
    })
    this.pendingDepths.clear()
    this.pendingSummaries.clear() // the next render repeats the requests that are still needed
    for (const id of summaries) this.summaries.set(id, undefined)
    for (const id of found) {
      this.pendingFinders.delete(id)
      this.finders.set(id, undefined)
    }
    const depths = queries.map((q): RpcCall => ['getdepths', [q.tx], q.list.map((b) => b.id)])
    const answers = await this.source
      .call([
        ...depths,
        ...summaries.map((id): RpcCall => ['getrawtransaction', id, 1]),
        ...found.map((id): RpcCall => ['getblock', id, 1]),
      ])
      .catch((e: unknown) => {
        // A later render asks again.
        for (const id of summaries) this.summaries.delete(id)
        for (const id of found) this.finders.delete(id)
        throw e
      })
    queries.forEach((q, i) => this.storeDepths(q.tx, q.list, answers[i]))
    summaries.forEach((id, i) => {
      const body = answers[queries.length + i]
      if (body instanceof RpcError)
        setTimeout(() => this.summaries.delete(id), retryDelay) // retry later: the node may not have it yet
      else this.storeSummary(id, body as Tx)
    })
    if (summaries.length > 0) this.sortPayments()
    await Promise.all(found.map((id, i) => this.storeFinder(id, answers[queries.length + summaries.length + i])))
    for (const tx of [...this.depths.keys()].slice(0, Math.max(0, this.depths.size - maxCachedDepths)))
      this.depths.delete(tx)
    this.version++
    return true
  }

  private storeDepths(tx: string, tips: Block[], answer: unknown): void {
    if (answer instanceof RpcError) return
    const found = (answer as TxDepths[])[0]
    const known = this.depths.get(tx) ?? new Map<number, number | null>()
    tips.forEach((b, i) => known.set(b.number, found?.depths[i] ?? null))
    this.depths.set(tx, known)
    if (found) this.known.set(tx, found)
    if (tips.some((_, i) => found?.depths[i] == null)) setTimeout(() => this.dropUnknownDepths(tx), retryDelay)
  }

  /** Removes a payment's unknown depths from the cache, so that they are requested again. */
  private dropUnknownDepths(tx: string): void {
    const known = this.depths.get(tx)
    if (known) for (const [tip, depth] of known) if (depth === null) known.delete(tip)
  }
}

/** Returns the payments that a node lists from before its start, oldest first. Their times are estimates. */
export const paymentsBeforeStart = ({
  earlier = [],
  undone = [],
}: Partial<TimelineUpdate> = {}): TimelineUpdate['txs'] => [...earlier, ...undone].sort((a, b) => a.seen - b.seen)

/** Returns the index of the last entry at or before `at` in a sorted list, or -1. */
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

/** Returns the depth that all nodes have reached, and the depth that a majority has reached; null if unknown. */
export function agreedDepths(depths: Depth[]): { all: number | null; quorum: number | null } {
  const rank = depths.map((d) => (d == null ? -2 : d)).sort((a, b) => b - a)
  const shown = (d: number | undefined) => (d === undefined || d === -2 ? null : d)
  return { all: shown(rank[rank.length - 1]), quorum: shown(rank[rank.length >> 1]) }
}
