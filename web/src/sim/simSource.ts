// The Source for a simulated network. A worker runs the node code in virtual time. This class stores the worker's
// updates, and answers the page's RPC calls from them.
import { logConnection } from '../model/connectionLog'
import { blockDepth, paymentDepth, type Ledger } from '../model/depth'
import { logFinality, type FinalityLog } from '../model/finalityLog'
import { lastWipe } from '../model/topology'
import { convergenceOf, nodeDepth } from '../sources/convergence'
import type {
  RpcPeer,
  SimBlockUpdate,
  SimConnectionUpdate,
  SimEventUpdate,
  SimTrip,
  SimTxUpdate,
  SimUpdate,
  SimView,
} from '../sources/goTypes'
import type {
  BlockDetails,
  Convergence,
  FinalityChange,
  Mempool,
  MiningInfo,
  Status,
  TimelineUpdate,
  Tx,
  TxDepths,
} from '../sources/rpcTypes'
import type { Check } from '../sources/runReport'
import {
  denialCodes,
  RpcError,
  type ConnectionLogs,
  type Diagnostics,
  type Expectation,
  type Exports,
  type FaultChange,
  type Faults,
  type Hop,
  type LogEntry,
  type Network,
  type RpcCall,
  type ScenarioEditing,
  type Source,
  type TimeControl,
} from '../sources/source'
import {
  nothingSent,
  type Command,
  type Commands,
  type ScenarioInfo,
  type SentCounts,
  type TimedEvent,
  type WorkerMessage,
} from './driver'
import { SimExercises } from './exercises'
import { linkTo, replaceLink, type SharedRun } from './runLink'
import { hopsOf } from './scene'

interface Block extends SimBlockUpdate {
  index: number
  parent?: Block
  skip?: Block // skip-list pointer to an earlier ancestor, for fast ancestor lookups
}

interface Payment extends SimTxUpdate {
  blocks: Block[]
  arrivals: number[] // when it first entered each node's mempool, in ms; Infinity if it has not
  returns?: { node: number; at: number }[] // when it entered a mempool again
}

/** The RPC methods that a simulation answers. A result of undefined stands for "not found". */
type Handlers = {
  gettimeline(cursor: string): TimelineUpdate
  getstatus(): Status
  getmininginfo(): MiningInfo
  getblockchaininfo(): Pick<ScenarioInfo, 'spacing'>
  getdepths(ids: string[], tips: string[]): TxDepths[]
  getrawtransaction(id: string): Tx | undefined
  getblock(id: string): BlockDetails | undefined
  getblockhash(height: number): string | undefined
  getconvergence(id: string): Convergence | undefined
  getrawmempool(): Promise<Mempool>
  getpeerinfo(): Promise<Pick<RpcPeer, 'peer_id' | 'subver' | 'tip' | 'height' | 'age'>[]>
}

/** Minimum real time in ms between two requests for the hops of a block or payment that is still propagating. */
const hopRefreshInterval = 100

/** The part of Worker that SimSource uses, so that tests can replace it. */
type WorkerLike = Pick<Worker, 'postMessage' | 'onmessage' | 'onerror'>

export class SimSource implements Source {
  viewpoint = ''
  network?: Network
  info?: ScenarioInfo
  seed = 0
  version = ''
  initialRun?: SharedRun // the run that `cairn lab page` embedded in the page
  private beforeUpdate?: (now: number) => void // a restart or rewind waits for its first update, so that no call sees half of it
  private update?: SimUpdate // the latest update from the worker
  private blocks: Block[] = []
  private byHash = new Map<string, Block>()
  private moves: [number, number, number][] = []
  private payments = new Map<string, Payment>()
  private paymentList: Payment[] = [] // the values of `payments`, in the order of arrival
  private spenders = new Map<string, Payment[]>() // maps a payment's ID to the payments that spend its outputs
  private past: FaultChange[] = []
  private told: LogEntry[] = []
  private connectionChanges: SimConnectionUpdate[] = []
  private connections: ConnectionLogs = new Map() // the same changes, by link
  private finality: FinalityLog[] = [] // by node
  private checks: Check[] = []
  private epoch = 0 // incremented on every restart or rewind, which invalidates cursors
  private onChange = () => {}
  private at = 0 // virtual time of the latest update, in ms since 1970
  private receivedAt = 0 // real time at which `at` was set, by performance.now()
  private pace = 0 // virtual ms per real ms
  private held = false // see TimeControl.hold
  private pending = new Map<number, { resolve: (value: unknown) => void; reject: (e: Error) => void }>()
  private workerError?: Error
  private lastId = 0
  private lastReserved = 0 // number in the last reserved name of a payment; the worker learns of it only when it is used
  private hopCache = new Map<string, { hops: Hop[]; receivedAt: number }>()

  constructor(private readonly worker: WorkerLike) {
    worker.onmessage = ({ data }) => this.onMessage(data)
    worker.onerror = (e) =>
      this.onWorkerError(
        e.message || 'its worker script is missing or blocked. Download network.html, and open it in its own tab.',
      )
  }

  private async send<K extends keyof Commands>(kind: K, args: Commands[K]): Promise<unknown> {
    if (this.workerError) throw this.workerError
    const id = ++this.lastId
    this.worker.postMessage({ kind, id, ...args } as unknown as Command)
    return new Promise((resolve, reject) => this.pending.set(id, { resolve, reject }))
  }

  /** Calls one of the simulator's query functions. */
  query<T>(args: Commands['ask']): Promise<T> {
    return this.send('ask', args) as Promise<T>
  }

  /** Starts a scenario and replays the user's events. If the scenario is invalid, the previous run continues. */
  async begin({ scenario, seed, acts = [], until = 0 }: SharedRun, program?: WebAssembly.Module): Promise<void> {
    await this.send('begin', { scenario, seed, acts, until, program })
    this.seed = seed
    await this.applySpeed()
  }

  /** Rejects all pending and future commands, and shows the worker's error in the page's heading. */
  private onWorkerError(why: string): void {
    this.workerError = new Error(why)
    for (const { reject } of this.pending.values()) reject(this.workerError)
    if (this.network)
      this.network = { ...this.network, told: [{ at: this.at, text: `The simulation has stopped: ${why}`, nodes: [] }] }
    this.onChange()
  }

  private onMessage(message: WorkerMessage): void {
    switch (message.kind) {
      case 'begun':
        this.beforeUpdate = () => this.restart(message.info)
        return
      case 'back':
        this.beforeUpdate = (now) => this.truncate(message.sent, now)
        return
      case 'news':
        this.beforeUpdate?.(message.update.now)
        this.beforeUpdate = undefined
        this.applyUpdate(message.update)
        this.setClock(message.update.now - Math.floor(message.at) + message.at, message.actualSpeed)
        if (this.blocks.length) this.hops(this.blocks.at(-1)!.hash) // prefetch for "Watch it travel"
        break
      case 'judged':
        this.checks = message.checks
        if (this.network) this.network = { ...this.network, scenario: this.scenarioState() }
        break
      case 'answer': {
        const request = this.pending.get(message.id)
        this.pending.delete(message.id)
        if (message.error === undefined) request?.resolve(message.value)
        else request?.reject(new Error(message.error))
        return
      }
    }
    this.onChange()
  }

  private restart(info: ScenarioInfo): void {
    this.info = info
    this.truncate(nothingSent, 0)
    this.checks = []
    this.lastReserved = 0
    this.time.onRestart?.()
  }

  private setClock(at: number, reached: number): void {
    this.at = at
    this.receivedAt = performance.now()
    const speed = this.effectiveSpeed()
    this.pace = Math.min(speed, Math.max(reached, speed <= 1 ? speed : 0))
  }

  private effectiveSpeed(): number {
    return this.held ? 0 : this.time.speed
  }

  private async applySpeed(): Promise<void> {
    const speed = this.effectiveSpeed()
    this.setClock(this.now(), speed)
    await this.send('run', { speed })
    this.onChange()
  }

  /** Removes the entries that a rewind or restart has undone. The run continues at the time `now`. */
  private truncate(sent: SentCounts, now: number): void {
    for (const b of this.blocks.splice(sent.blocks)) this.byHash.delete(b.hash)
    this.moves.length = sent.moves
    this.finality = this.finality.map((log) => log.filter(({ at }) => at < now))
    for (const p of this.paymentList.splice(sent.txs)) {
      this.payments.delete(p.txid)
      for (const { txid } of p.vin)
        this.spenders.set(
          txid!,
          this.spenders.get(txid!)!.filter((other) => other !== p),
        )
    }
    for (const p of this.paymentList) {
      p.blocks = p.blocks.filter((b) => this.byHash.has(b.hash))
      p.arrivals = p.arrivals.map((at) => (at <= now ? at : Infinity))
      p.returns &&= p.returns.filter(({ at }) => at <= now)
    }
    this.past.length = sent.done
    this.told.length = sent.told
    const kept = this.connectionChanges.slice(0, sent.connections)
    this.connectionChanges = []
    this.connections = new Map()
    this.addConnections(kept)
    this.hopCache.clear()
    this.epoch++
  }

  private applyUpdate(update: SimUpdate): void {
    this.update = update
    for (const b of update.blocks) {
      const block: Block = { ...b, index: this.blocks.length, parent: this.byHash.get(b.prev) }
      if (block.parent) block.skip = ancestor(block.parent, skipHeight(block.height))
      this.blocks.push(block)
      this.byHash.set(block.hash, block)
    }
    this.moves.push(...update.moves)
    this.addFinality(update)
    this.addPayments(update)
    this.addConnections(update.connections)
    this.told.push(...update.told)
    for (const event of update.done)
      this.past.push({ at: event.at, text: event.text, effect: event.effect, faults: this.faults(event) })
    const { names, misbehaviours, addresses, exercise } = this.info!
    const isSecret = exercise?.asks?.includes('node') // the simulator then withholds the powers
    this.network = {
      nodes: names.map((n, i) => ({ name: n, peer: n, power: isSecret ? undefined : update.nodes[i].power })),
      links: update.links.map((l) => l.ends),
      connected: update.links.filter((l) => l.on).map(({ ends: [a, b] }) => (a < b ? [a, b] : [b, a])),
      connections: this.connections,
      faults: this.faults(update),
      past: this.past,
      behaviours: misbehaviours,
      told: this.told,
      scenario: this.scenarioState(),
      labels: Object.fromEntries(addresses.map((a, i) => [a, names[i]])),
    }
  }

  /** Logs the changes, and then the present state, whose votes may be newer. */
  private addFinality({ finality, nodes, now }: SimUpdate): void {
    for (const { at, node, status } of finality) logFinality((this.finality[node] ??= []), at, status)
    nodes.forEach((n, i) => n.finality && logFinality((this.finality[i] ??= []), now, n.finality))
  }

  private addPayments({ txs, holds, arrivals, nodes }: SimUpdate): void {
    for (const t of txs) {
      const p = { ...t, blocks: [], arrivals: nodes.map(() => Infinity) }
      this.payments.set(t.txid, p)
      this.paymentList.push(p)
      for (const coin of t.vin) {
        const source = this.payments.get(coin.txid!)
        if (source) coin.txid = source.txid // share the string to save memory
        this.spenders.set(coin.txid!, [...(this.spenders.get(coin.txid!) ?? []), p])
      }
    }
    for (const [tx, block] of holds) this.payments.get(tx)?.blocks.push(this.byHash.get(block)!)
    for (const [at, node, number] of arrivals) {
      const p = this.paymentList[number]
      if (at > p.arrivals[node]) (p.returns ??= []).push({ node, at })
      else p.arrivals[node] = at
    }
  }

  private addConnections(changes: SimConnectionUpdate[]): void {
    const { names } = this.info!
    for (const change of changes) {
      const { at, ends, on } = change
      this.connectionChanges.push(change)
      logConnection(this.connections, names[ends[0]], names[ends[1]], { after: at, at, connected: on })
    }
  }

  private faults({ nodes, links }: Pick<SimEventUpdate, 'nodes' | 'links'>): Faults {
    const { names } = this.info!
    const named = <T>(f: (n: SimEventUpdate['nodes'][0]) => T | undefined): { [node: string]: T } =>
      Object.fromEntries(nodes.flatMap((n, i) => (f(n) ? [[names[i], f(n)!]] : [])))
    return {
      links: links.flatMap(({ ends, ways = [] }) =>
        ways.map((w) => ({
          from: names[w.from],
          to: names[ends[0] === w.from ? ends[1] : ends[0]],
          cut: !!w.cut,
          slow_ms: w.slow_ms ?? 0,
          lost_percent: w.lost_percent ?? 0,
        })),
      ),
      down: names.filter((_, i) => !nodes[i].up),
      paused: names.filter((_, i) => nodes[i].paused),
      skew_ms: named((n) => n.skew_ms),
      behaviours: named((n) => n.behaviour),
    }
  }

  get confirmedDepth(): number | undefined {
    return this.info?.confirmed
  }

  private scenarioState(): Network['scenario'] {
    const { title, zero, until, plan } = this.info!
    const next = plan.find((e) => zero + e.at > this.at)
    return {
      title,
      zero,
      until: zero + until,
      ended: this.update!.now >= zero + until,
      next: next && { at: zero + next.at, text: next.text },
      claims: this.checks.map(toExpectation),
    }
  }

  subscribe(onChange: () => void, state: (connected: boolean) => void): () => void {
    this.onChange = onChange
    state(true)
    if (this.update) onChange()
    return () => {
      this.onChange = () => {}
    }
  }

  /** Returns the virtual time, extrapolated from the latest update. */
  now(): number {
    return this.at + Math.min(performance.now() - this.receivedAt, 250) * this.pace
  }

  async applyEvent(event: string): Promise<void> {
    await this.send('act', { event })
    if (this.info?.exercise) await this.exercises.save()
  }

  reservePaymentName(): Promise<string> {
    this.lastReserved = Math.max(this.lastReserved, this.update?.last_payment ?? 0) + 1
    return Promise.resolve(`P${this.lastReserved}`)
  }

  readonly time: TimeControl = {
    speed: 1,
    speeds: [0.02, 0.1, 1, 10, 60, 300],
    setSpeed: (speed) => {
      this.time.speed = speed
      return this.applySpeed()
    },
    hold: (held) => {
      this.held = held
      return this.applySpeed()
    },
    rewind: async (at) => {
      await this.send('back', { at: Math.max(0, at - this.info!.zero) })
    },
  }

  hops(id: string): Hop[] {
    const known = this.hopCache.get(id)
    const age = this.at - (this.byHash.get(id) ?? this.payments.get(id) ?? { seen: this.at }).seen
    const over =
      // The hops are final after a minute, except that a partition can hold up a payment for longer.
      known && age > 60_000 && known.hops.length >= (this.byHash.has(id) ? 1 : this.info!.names.length - 1)
    if (!over && (!known || performance.now() - known.receivedAt > hopRefreshInterval)) {
      this.hopCache.set(id, { hops: known?.hops ?? [], receivedAt: performance.now() })
      void this.query<SimTrip[]>({ name: 'trips', text: id }).then((trips) => {
        // The simulator forgets old trips.
        const hops = trips.length > 0 ? hopsOf(trips, this.info!.names) : (this.hopCache.get(id)?.hops ?? [])
        this.hopCache.set(id, { hops, receivedAt: performance.now() })
        if (!known) this.onChange()
      })
    }
    return known?.hops ?? []
  }

  lacksPayment(peer: string, id: string, at: number): boolean {
    const p = this.payments.get(id)
    if (!p) return false
    const node = this.info!.names.indexOf(peer)
    const wiped = lastWipe(this.network!, peer, at)
    const counts = (arrival: number) => arrival >= wiped && arrival <= at
    if (counts(p.arrivals[node]) || p.returns?.some((r) => r.node === node && counts(r.at))) return false
    // A node that has a rival receives the payment, but keeps it out of its mempool.
    return !this.hops(id).some((h) => h.to === peer && counts(h.arrives))
  }

  readonly share: Exports = {
    link: async (at) => {
      const run = await this.currentRun()
      const until = Math.max(0, Math.min(run.until!, Math.floor((at ?? Infinity) - this.info!.zero)))
      const answer = this.exercises.current()?.progress.answer
      return linkTo({ ...run, until, answer, acts: run.acts!.filter((a) => a.at <= until) })
    },
    scenario: async () => {
      const { text, hash } = await this.query<{ text: string; hash: string }>({ name: 'file' })
      const title =
        this.info!.title.toLowerCase()
          .replace(/[^a-z0-9]+/g, '-')
          .replace(/^-|-$/g, '') || 'my'
      return new File(
        [
          `${text}\n# cairn sim run ${title}.scenario --seeds ${this.seed}\n# has the history ${hash}\n${this.info!.exercise ? `# ${await linkTo(await this.currentRun())}\n` : ''}`,
        ],
        `${title}.scenario`,
        { type: 'text/plain' },
      )
    },
  }

  /** Returns the run up to the current virtual time. */
  async currentRun(): Promise<SharedRun> {
    const acts = await this.query<TimedEvent[]>({ name: 'acts' })
    return {
      scenario: this.info!.scenario,
      seed: this.seed,
      acts,
      until: Math.floor(this.at - this.info!.zero),
      version: this.version,
    }
  }

  readonly exercises: SimExercises = new SimExercises(this)

  readonly editing: ScenarioEditing = {
    text: () => this.info?.scenario ?? '',
    seed: () => this.seed,
    check: async (text) => withExactSeed(text, await this.query<Diagnostics>({ name: 'check', text })),
    start: async (scenario, seed) => {
      const { errors, seed: stated } = await this.editing.check(scenario)
      if (errors.length > 0) throw new Error(errors[0].text)
      const run = { scenario, seed: stated ?? seed }
      await this.begin(run)
      await replaceLink(run)
    },
    builtins: async () => await this.query<{ name: string; title: string; text: string }[]>({ name: 'builtins' }),
  }

  supports(method: string): boolean {
    return method in this.handlers
  }

  async call(calls: RpcCall[]): Promise<unknown[]> {
    const handlers: Partial<Record<string, (...params: never[]) => unknown>> = this.handlers
    return Promise.all(calls.map(([method, ...params]) => handlers[method]?.(...(params as never[])) ?? notFound))
  }

  private viewpointIndex(): number {
    return Math.max(0, this.info!.names.indexOf(this.viewpoint))
  }

  private readonly handlers: Handlers = {
    gettimeline: (cursor) => this.timelineSince(cursor),
    getstatus: () => {
      const n = this.update!.nodes[this.viewpointIndex()]
      return {
        network: 'simulated',
        version: '',
        height: n.height,
        tip: this.blocks[n.tip].hash,
        peers: n.peers,
        syncing: false,
        network_active: true,
        warnings: [],
        mempool: { count: n.waiting, bytes: 0 },
        mining: { on: n.up && n.power > 0, hashrate: 0 },
        reorgs: { count: n.reorgs, deepest: n.deepest },
      }
    },
    getmininginfo: () => ({ difficulty: 1, networkhashps: 2 ** 21 / this.info!.spacing }),
    getblockchaininfo: () => ({ spacing: this.info!.spacing }),
    getdepths: (ids, tips) =>
      ids
        .flatMap((id) => this.payments.get(id) ?? [])
        .map(({ txid, seen, blocks }) => ({
          txid,
          seen,
          blocks: blocks.map((b) => b.hash),
          depths: tips.map((t) => this.depth(txid, this.byHash.get(t))),
          conflict: this.conflicts(txid)[0],
        })),
    getrawtransaction: (id) => {
      const p = this.payments.get(id)
      return p && this.transaction(p)
    },
    getblock: (id) => {
      const b = this.byHash.get(id)
      return (
        b && {
          hash: b.hash,
          height: b.height,
          time: b.time,
          nTx: b.nTx,
          previousblockhash: b.parent?.hash,
          finder: this.info!.names[b.finder],
          tx: this.paymentList.filter((p) => p.blocks.includes(b)).map((p) => this.transaction(p)),
        }
      )
    },
    getblockhash: (height) => {
      const block = ancestor(this.tip(this.viewpointIndex()), height)
      return block?.height === height ? block.hash : undefined
    },
    getconvergence: (id) => this.convergence(id),
    getrawmempool: () => this.mempool(),
    getpeerinfo: async () => {
      const view = await this.query<SimView>({ name: 'view', node: this.viewpointIndex() })
      const { names } = this.info!
      return view.peers
        .filter((p) => p.on)
        .map((p) => ({
          peer_id: names[p.peer],
          subver: `cairn(${names[p.peer]})`,
          tip: p.tip,
          height: p.height,
          age: Math.max(0, this.at - p.heard) / 1000,
        }))
    },
  }

  /** Returns the payments that wait on any node, as a lab does. Each has the entry of the node that got it first. */
  private async mempool(): Promise<Mempool> {
    const nodes = this.update!.nodes.flatMap((n, i) => (n.waiting > 0 ? [i] : []))
    const views = await Promise.all(nodes.map((node) => this.query<SimView>({ name: 'view', node })))
    const latestFirst = views.flatMap((view) => view.waiting).sort((a, b) => b.since - a.since)
    return Object.fromEntries(
      latestFirst.flatMap((w) => {
        const p = this.payments.get(w.txid)
        return p
          ? [[w.txid, { vsize: p.size, fee: p.fee, time: w.since / 1000, ancestorcount: w.ancestors, own: w.own }]]
          : []
      }),
    )
  }

  private transaction(p: Payment): Tx {
    const { addresses } = this.info!
    return {
      txid: p.txid,
      size: p.size,
      fee: p.fee,
      memo_text: p.memo_text,
      vin: p.vin.map((c) => ({ txid: c.txid, vout: c.n, value: c.value, address: addresses[c.owner] })),
      vout: p.vout.map((c) => ({ value: c.value, n: c.n, scriptPubKey: { address: addresses[c.owner] } })),
      blocks: p.blocks.map((b) => b.hash),
    }
  }

  /** Implements gettimeline. The cursor contains the epoch, the number of entries already returned, and the time. */
  private timelineSince(cursor: string): TimelineUpdate {
    const [epoch, blocks, moves, txs, since] = cursor ? cursor.split(' ').map(Number) : []
    const whole = epoch !== this.epoch
    const { names } = this.info!
    return {
      cursor: [this.epoch, this.blocks.length, this.moves.length, this.paymentList.length, this.update!.now].join(' '),
      whole,
      now: this.now(),
      first: whole ? 0 : blocks,
      nodes: names.map((n, i) => ({
        id: n,
        agent: `cairn(${n})`,
        connected: this.update!.nodes[i].up,
        counted: true,
        ping: 0,
        own: true,
      })),
      blocks: this.blocks.slice(whole ? 0 : blocks),
      moves: this.moves.slice(whole ? 0 : moves),
      txs: this.paymentList.slice(whole ? 0 : txs).map(({ txid, seen }) => ({ txid, seen })),
      labels: this.network!.labels,
      finality: this.finality.flatMap((log, node) =>
        log.filter(({ at }) => whole || at >= since).map(({ at, status }): FinalityChange => [at, node, status]),
      ),
    }
  }

  private tip(node: number): Block | undefined {
    const n = this.update!.nodes[node]
    return n.up ? this.blocks[n.tip] : undefined
  }

  /** Returns the other payments that spend one of this payment's coins. */
  private conflicts(id: string): string[] {
    return (this.payments.get(id)?.vin ?? []).flatMap((coin) =>
      this.spenders
        .get(coin.txid!)!
        .filter((other) => other.txid !== id && other.vin.some((c) => c.txid === coin.txid && c.n === coin.n))
        .map((other) => other.txid),
    )
  }

  private readonly ledger: Ledger<Block> = {
    ancestor,
    blocksWith: (id) => this.payments.get(id)?.blocks ?? [],
    rivals: (id) => this.conflicts(id),
    rewards: () => [], // the payments of a scenario spend coins of the genesis block
    parents: (id) => this.payments.get(id)?.vin.map((coin) => coin.txid!) ?? [],
  }

  private depth(id: string, tip: Block | undefined): number | null {
    const block = this.byHash.get(id)
    if (tip && block) return blockDepth(this.ledger, block, tip)
    return tip && this.payments.has(id) ? paymentDepth(this.ledger, id, tip) : null
  }

  private convergence(id: string): Convergence | undefined {
    const p = this.payments.get(id)
    if (!p && !this.byHash.has(id)) return undefined
    const nodeDepths = this.info!.names.map((n, i) => {
      const tip = this.tip(i)
      return nodeDepth({ id: n, agent: `cairn(${n})`, counted: true }, tip, this.depth(id, tip))
    })
    const [self] = nodeDepths.splice(this.viewpointIndex(), 1)
    return convergenceOf([self, ...nodeDepths], p, this.at)
  }
}

const notFound = new RpcError('The simulated nodes do not know that.', denialCodes.notFound)

/** Adds an error if a scenario states a seed that a JavaScript number would round. */
function withExactSeed(text: string, diagnostics: Diagnostics): Diagnostics {
  if (Number.isSafeInteger(diagnostics.seed ?? 0)) return diagnostics
  const line = text.split('\n').findIndex((l) => /^\s*seed\s/.test(l)) + 1
  const error = `a page takes seeds up to ${Number.MAX_SAFE_INTEGER}: use a smaller one, or cairn sim run`
  return { errors: [{ line, text: error }], warnings: diagnostics.warnings }
}

function toExpectation({ when = '', condition = '', verdict, detail }: Check): Expectation {
  return { when, text: condition, verdict, detail }
}

/** Returns the height that a block's skip pointer leads to, as in Bitcoin Core's block index. */
function skipHeight(height: number): number {
  const low = (n: number): number => n & (n - 1)
  return height < 2 ? 0 : height & 1 ? low(low(height - 1)) + 1 : low(height)
}

function ancestor(b: Block | undefined, height: number): Block | undefined {
  while (b && b.height > height) b = b.skip && b.skip.height >= height ? b.skip : b.parent
  return b
}
