// A simulated network as a source. A worker runs the code of real nodes in virtual time; this keeps what it
// reports, and answers the RPC calls of the page from that.
import { agreed, type Timeline } from './record'
import type { Check } from './run'
import {
  Refusal,
  type Answer,
  type Call,
  type Change,
  type Claim,
  type Edit,
  type Exercise,
  type Exercises,
  type Faults,
  type Mark,
  type Network,
  type Problem,
  type Share,
  type Source,
  type TimeControl,
  type Trip,
} from './source'
import type { About, Act, Coin, News, Order, Orders, Said, Told } from './driver'
import { bytes, through, type Program } from './engine'

interface Block {
  place: number
  hash: string
  prev: string
  height: number
  time: number // seconds
  seen: number // ms
  finder: number
  parent?: Block
  skip?: Block // an earlier ancestor, so that any one is a few steps away
}

interface Payment {
  txid: string
  seen: number
  memo_text?: string
  size: number
  fee: number
  vin: Coin[]
  vout: Coin[]
  blocks: Block[]
}

/** How often the trips of what is under way are asked for again, in ms of real time. */
const fresh = 100

/** A worker, or what stands in for one in tests. */
type Post = Pick<Worker, 'postMessage' | 'onmessage' | 'onerror'>

export class Sim implements Source {
  from = ''
  network?: Network
  about?: About
  seed = 0
  version = ''
  written?: Shared // the network for which the page was written
  private news?: News // the last one
  private blocks: Block[] = []
  private byHash = new Map<string, Block>()
  private moves: [number, number, number][] = []
  private payments = new Map<string, Payment>()
  private paid: Payment[] = [] // the same, in the order in which they were reported
  private spenders = new Map<string, Payment[]>() // by the payments whose coins they spend
  private past: Change[] = []
  private checks: Check[] = []
  private epoch = 0 // grows whenever something is forgotten
  private wake = () => {}
  private at = 0 // ms since 1970, by the virtual clock
  private got = 0 // when it was so late
  private pace = 0 // virtual ms in a ms
  private asked = new Map<number, { done: (value: unknown) => void; fail: (e: Error) => void }>()
  private last = 0
  private travelled = new Map<string, { trips: Trip[]; got: number }>()

  constructor(private readonly worker: Post) {
    worker.onmessage = ({ data }) => this.hear(data)
    worker.onerror = (e) => this.broken(e.message || 'this browser starts no worker for it')
  }

  private async order<K extends keyof Orders>(kind: K, order: Orders[K]): Promise<unknown> {
    const id = ++this.last
    this.worker.postMessage({ kind, id, ...order } as unknown as Order)
    return new Promise((done, fail) => this.asked.set(id, { done, fail }))
  }

  /** Starts a scenario, and repeats what was done by hand in it up to a time. A mistake in it leaves the old run. */
  async begin({ scenario, seed, acts = [], until = 0 }: Shared, program?: Program): Promise<void> {
    await this.order('begin', { scenario, seed, acts, until, program })
    this.seed = seed
    await this.time.run(this.time.speed)
  }

  /** The worker has failed: no order will be answered. */
  private broken(why: string): void {
    for (const { fail } of this.asked.values()) fail(new Error(why))
    if (this.network)
      this.network = { ...this.network, told: [{ at: this.at, text: `The simulation has stopped: ${why}`, nodes: [] }] }
    this.wake()
  }

  private hear(said: Said): void {
    switch (said.kind) {
      case 'begun':
        this.about = said.about
        this.forget({ blocks: 0, moves: 0, txs: 0, holds: 0, done: 0 })
        return
      case 'news':
        this.learn(said.news)
        this.clock(said.news.now - Math.floor(said.at) + said.at, said.reached)
        if (this.blocks.length) this.trips(this.blocks.at(-1)!.hash) // the page offers to watch it
        break
      case 'judged':
        this.checks = said.checks
        if (this.network) this.network = { ...this.network, scenario: this.plot() }
        break
      case 'back':
        this.forget(said.told)
        return
      case 'answer': {
        const order = this.asked.get(said.id)
        this.asked.delete(said.id)
        if (said.error === undefined) order?.done(said.value)
        else order?.fail(new Error(said.error))
        return
      }
    }
    this.wake()
  }

  private clock(at: number, reached: number): void {
    this.at = at
    this.got = performance.now()
    this.pace = Math.min(this.time.speed, Math.max(reached, this.time.speed <= 1 ? this.time.speed : 0))
  }

  /** Drops what came after a moment. */
  private forget(told: Told): void {
    for (const b of this.blocks.splice(told.blocks)) this.byHash.delete(b.hash)
    this.moves.length = told.moves
    for (const p of this.paid.splice(told.txs)) {
      this.payments.delete(p.txid)
      for (const { txid } of p.vin)
        this.spenders.set(
          txid!,
          this.spenders.get(txid!)!.filter((other) => other !== p),
        )
    }
    for (const p of this.paid) p.blocks = p.blocks.filter((b) => this.byHash.has(b.hash))
    this.past.length = told.done
    this.travelled.clear()
    this.epoch++
  }

  private learn(news: News): void {
    this.news = news
    for (const b of news.blocks) {
      const block: Block = { ...b, place: this.blocks.length, parent: this.byHash.get(b.prev) }
      if (block.parent) block.skip = ancestor(block.parent, skipHeight(block.height))
      this.blocks.push(block)
      this.byHash.set(block.hash, block)
    }
    this.moves.push(...news.moves)
    for (const t of news.txs) {
      const p = { ...t, blocks: [] }
      this.payments.set(t.txid, p)
      this.paid.push(p)
      for (const coin of t.vin) {
        const source = this.payments.get(coin.txid!)
        if (source) coin.txid = source.txid // one text in memory instead of two equal ones
        this.spenders.set(coin.txid!, [...(this.spenders.get(coin.txid!) ?? []), p])
      }
    }
    for (const [tx, block] of news.holds) this.payments.get(tx)?.blocks.push(this.byHash.get(block)!)
    const faults = this.faults(news)
    for (const { at, text } of news.done) this.past.push({ at, text, faults })
    const { names, misbehaviours, addresses } = this.about!
    this.network = {
      nodes: names.map((n, i) => ({ name: n, peer: n, power: news.nodes[i].power })),
      links: news.links.map((l) => l.ends),
      connected: news.links.filter((l) => l.on).map(({ ends: [a, b] }) => (a < b ? [a, b] : [b, a])),
      faults,
      past: this.past,
      behaviours: misbehaviours ?? undefined,
      scenario: this.plot(),
      labels: Object.fromEntries(addresses.map((a, i) => [a, names[i]])),
    }
  }

  private faults({ nodes, links }: News): Faults {
    const { names } = this.about!
    const named = <T>(f: (n: News['nodes'][0]) => T | undefined): { [node: string]: T } =>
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

  private plot(): Network['scenario'] {
    const { title, zero, until, plan } = this.about!
    const next = plan.find((e) => zero + e.at > this.at)
    return {
      title,
      zero,
      until: zero + until,
      next: next && { at: zero + next.at, text: next.text },
      claims: this.checks.map(claim),
    }
  }

  listen(wake: () => void, state: (connected: boolean) => void): () => void {
    this.wake = wake
    state(true)
    if (this.news) wake()
    return () => {
      this.wake = () => {}
    }
  }

  /** Between two reports the virtual clock goes on at its last pace. */
  now(): number {
    return this.at + Math.min(performance.now() - this.got, 250) * this.pace
  }

  async act(event: string): Promise<void> {
    await this.order('act', { event })
  }

  readonly time: TimeControl = {
    speed: 1,
    speeds: [0.02, 0.1, 1, 10, 60, 300],
    run: async (speed) => {
      this.time.speed = speed
      this.clock(this.now(), speed)
      await this.order('run', { speed })
      this.wake()
    },
    back: async (at) => {
      await this.order('back', { at: Math.max(0, at - this.about!.zero) })
    },
  }

  trips(id: string): Trip[] {
    const known = this.travelled.get(id)
    const since = this.at - (this.byHash.get(id) ?? this.payments.get(id) ?? { seen: this.at }).seen
    const over =
      known && since > 60_000 && known.trips.length >= (this.byHash.has(id) ? 1 : this.about!.names.length - 1) // a payment waits for the end of a cut
    if (!over && (!known || performance.now() - known.got > fresh)) {
      this.travelled.set(id, { trips: known?.trips ?? [], got: performance.now() })
      void this.order('ask', { name: 'trips', text: id }).then((list) => {
        const { names } = this.about!
        const trips = (list as { from: number; to: number; sent: number; arrives: number }[]).map((t) => ({
          ...t,
          from: names[t.from],
          to: names[t.to],
        }))
        this.travelled.set(id, { trips, got: performance.now() })
        if (!known) this.wake()
      })
    }
    return known?.trips ?? []
  }

  arrivals(id: string): Map<string, number> {
    const trips = this.trips(id)
    return new Map([
      ...trips.map((t): [string, number] => [t.from, t.sent]),
      ...trips.map((t): [string, number] => [t.to, t.arrives]),
    ])
  }

  readonly share: Share = {
    link: async () => {
      return addressOf(await this.soFar())
    },
    scenario: async () => {
      const { text, hash } = (await this.order('ask', { name: 'file' })) as { text: string; hash: string }
      const title =
        this.about!.title.toLowerCase()
          .replace(/[^a-z0-9]+/g, '-')
          .replace(/^-|-$/g, '') || 'my'
      return new File(
        [
          `${text}\n# cairn sim run ${title}.scenario --seeds ${this.seed}\n# has the history ${hash}\n${this.about!.exercise ? `# ${await addressOf(await this.soFar())}\n` : ''}`,
        ],
        `${title}.scenario`,
        { type: 'text/plain' },
      )
    },
  }

  /** What happened until now, for a link. */
  private async soFar(): Promise<Shared> {
    const acts = (await this.order('ask', { name: 'acts' })) as Act[]
    return { scenario: this.about!.scenario, seed: this.seed, acts, until: Math.floor(this.at - this.about!.zero) }
  }

  private before?: Shared // the network that was shown before the exercises

  readonly exercises: Exercises = {
    current: () => {
      const [, , attempt, ...student] = this.about?.scenario.split(' ') ?? []
      return (
        this.about?.exercise && { exercise: this.about.exercise, student: student.join(' '), attempt: Number(attempt) }
      )
    },
    list: async () => (await this.order('ask', { name: 'exercises' })) as Exercise[],
    start: async (name, student, attempt) => {
      const { start, tools } = (await this.exercises.list()).find((e) => e.name === name)!
      if (!this.about!.exercise) this.before = await this.soFar()
      this.time.speed = tools?.length ? 0 : 1 // an attack starts in the first moment, so time waits until the student has read the task
      await this.begin({ scenario: `exercise ${name} ${attempt} ${student}`, seed: 0, until: start })
    },
    leave: () => this.begin(this.before ?? this.written!),
    mark: async (answer: Answer) => {
      const run = { ...(await this.soFar()), answer }
      const result = (await this.order('ask', { name: 'mark', text: JSON.stringify(run) })) as Omit<Mark, 'link'> & {
        hash: string
      }
      return {
        ...result,
        link: await addressOf({ ...run, solved: result.solved, hash: result.hash, version: this.version }),
      }
    },
  }

  readonly edit: Edit = {
    text: () => this.about?.scenario ?? '',
    seed: () => this.seed,
    check: async (text) =>
      (await this.order('ask', { name: 'check', text })) as { errors: Problem[]; warnings: Problem[] },
    start: (scenario, seed) => this.begin({ scenario, seed }),
    builtins: async () =>
      (await this.order('ask', { name: 'builtins' })) as { name: string; title: string; text: string }[],
  }

  can(method: string): boolean {
    return method in this.answers
  }

  async ask(calls: Call[]): Promise<unknown[]> {
    return Promise.all(calls.map(([method, ...params]) => this.answers[method]?.(...(params as never[])) ?? unknown))
  }

  private viewed(): number {
    return Math.max(0, this.about!.names.indexOf(this.from))
  }

  private readonly answers: { [method: string]: (...params: never[]) => unknown } = {
    gettimeline: (cursor: string) => this.since(cursor),
    getstatus: () => {
      const [n, { names }] = [this.news!.nodes[this.viewed()], this.about!]
      return {
        network: 'simulated',
        version: '',
        height: n.height,
        headers: n.height,
        peers: n.peers,
        syncing: false,
        warnings: [],
        mempool: { count: n.waiting, bytes: 0 },
        mining: { on: n.up && n.power > 0, hashrate: 0 },
        reorgs: { count: n.reorgs, deepest: n.deepest },
        name: names[this.viewed()],
      }
    },
    getmininginfo: () => ({ difficulty: 1, networkhashps: 2 ** 21 / this.about!.spacing }),
    getblockchaininfo: () => ({ spacing: this.about!.spacing }),
    getdepths: (ids: string[], tips: string[]) =>
      ids.flatMap((id) => {
        const p = this.payments.get(id)
        return p
          ? [
              {
                txid: id,
                seen: p.seen,
                blocks: p.blocks.map((b) => b.hash),
                depths: tips.map((t) => this.depth(id, this.byHash.get(t))),
                conflict: this.rivals(p)[0]?.txid,
              },
            ]
          : []
      }),
    getrawtransaction: (id: string) => {
      const p = this.payments.get(id)
      return p && this.transaction(p)
    },
    getblock: (id: string) => {
      const b = this.byHash.get(id)
      return (
        b && {
          hash: b.hash,
          height: b.height,
          time: b.time,
          previousblockhash: b.parent?.hash,
          finder: this.about!.names[b.finder],
          tx: this.paid.filter((p) => p.blocks.includes(b)).map((p) => this.transaction(p)),
        }
      )
    },
    getblockhash: (height: number) => ancestor(this.tip(this.viewed()), height)?.hash,
    getconvergence: (id: string) => this.convergence(id),
    getrawmempool: async () => {
      const view = (await this.order('ask', { name: 'view', node: this.viewed() })) as {
        waiting: { txid: string; since: number; own: boolean; ancestors: number }[]
      }
      return Object.fromEntries(
        view.waiting.flatMap((w) => {
          const p = this.payments.get(w.txid)
          return p
            ? [[w.txid, { vsize: p.size, fee: p.fee, time: w.since / 1000, ancestorcount: w.ancestors, own: w.own }]]
            : []
        }),
      )
    },
    getpeerinfo: async () => {
      const view = (await this.order('ask', { name: 'view', node: this.viewed() })) as {
        peers: { peer: number; tip: string; height: number; heard: number; on: boolean }[]
      }
      const { names, zero } = this.about!
      return view.peers
        .filter((p) => p.on)
        .map((p) => ({
          peer_id: names[p.peer],
          addr: '',
          subver: `cairn(${names[p.peer]})`,
          inbound: p.peer > this.viewed(),
          conntime: zero / 1000,
          pingtime: 0,
          bytessent: 0,
          bytesrecv: 0,
          clock_offset: 0,
          tip: p.tip,
          height: p.height,
          age: Math.max(0, this.at - p.heard) / 1000,
        }))
    },
  }

  private transaction(p: Payment): object {
    const { addresses } = this.about!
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

  /** A cursor says how much was told. */
  private since(cursor: string): Timeline {
    const [epoch, blocks, moves, txs] = cursor ? cursor.split(' ').map(Number) : []
    const whole = epoch !== this.epoch
    const { names } = this.about!
    return {
      cursor: [this.epoch, this.blocks.length, this.moves.length, this.paid.length].join(' '),
      whole,
      now: this.now(),
      first: whole ? 0 : blocks,
      nodes: names.map((n, i) => ({
        id: n,
        agent: `cairn(${n})`,
        connected: this.news!.nodes[i].up,
        counted: true,
        ping: 0,
        own: true,
      })),
      blocks: this.blocks.slice(whole ? 0 : blocks),
      moves: this.moves.slice(whole ? 0 : moves),
      txs: this.paid.slice(whole ? 0 : txs).map(({ txid, seen }) => ({ txid, seen })),
      labels: this.network!.labels,
    }
  }

  private tip(node: number): Block | undefined {
    const n = this.news!.nodes[node]
    return n.up ? this.blocks[n.tip] : undefined
  }

  /** Payments that spend a coin of this one too. */
  private rivals(p: Payment): Payment[] {
    return p.vin.flatMap((coin) =>
      this.spenders
        .get(coin.txid!)!
        .filter((other) => other !== p && other.vin.some((c) => c.txid === coin.txid && c.n === coin.n)),
    )
  }

  /** The depth of a payment or block under a tip; −1 if the branch rules it out. */
  private depth(id: string, tip: Block | undefined): number | null {
    if (!tip) return null
    const [p, b] = [this.payments.get(id), this.byHash.get(id)]
    if (b) return holds(tip, b) ? tip.height - b.height + 1 : b.height <= tip.height ? -1 : 0
    if (!p) return null
    const own = p.blocks.find((x) => holds(tip, x))
    if (own) return tip.height - own.height + 1
    return this.ruledOut(p, tip) ? -1 : 0
  }

  private ruledOut(p: Payment, tip: Block): boolean {
    return (
      this.rivals(p).some((r) => r.blocks.some((b) => holds(tip, b))) ||
      p.vin.some((c) => {
        // a payment whose coin it spends
        const source = this.payments.get(c.txid!)
        return source !== undefined && !source.blocks.some((b) => holds(tip, b)) && this.ruledOut(source, tip)
      })
    )
  }

  private convergence(id: string): object | undefined {
    const p = this.payments.get(id)
    if (!p && !this.byHash.has(id)) return undefined
    const opinions = this.about!.names.map((n, i) => {
      const tip = this.tip(i)
      return {
        peer: n,
        agent: `cairn(${n})`,
        height: tip?.height ?? 0,
        tip: tip?.hash ?? null,
        depth: this.depth(id, tip),
        counted: true,
        age: 0,
      }
    })
    const [self] = opinions.splice(this.viewed(), 1)
    const all = [self, ...opinions]
    return {
      kind: p ? 'tx' : 'block',
      self,
      peers: opinions,
      counted: all.length,
      ...agreed(all.map((o) => o.depth)),
      seen: p?.seen,
      since_seen: p && (this.at - p.seen) / 1000,
    }
  }
}

const unknown = new Refusal('The simulated nodes do not know that.', -1)

/** Splits "expect within 40s of the heal: all agree". */
function claim({ name, verdict, detail }: Check): Claim {
  const [, when = '', text] = /^expect (?:(.*?): )?(.*)$/.exec(name)!
  return { when, text, verdict, detail }
}

/** How far back a block's skip leads, as in Bitcoin Core's index. */
function skipHeight(height: number): number {
  const low = (n: number): number => n & (n - 1)
  return height < 2 ? 0 : height & 1 ? low(low(height - 1)) + 1 : low(height)
}

function ancestor(b: Block | undefined, height: number): Block | undefined {
  while (b && b.height > height) b = b.skip && b.skip.height >= height ? b.skip : b.parent
  return b
}

const holds = (tip: Block, b: Block): boolean => ancestor(tip, b.height) === b

/** A run: a scenario, its seed, and what was done by hand up to a time (ms since the scenario's time 0). */
export interface Shared {
  scenario: string
  seed: number
  acts?: Act[]
  until?: number
}

/** The address of this page, with a run. */
async function addressOf(run: object): Promise<string> {
  const address = new URL(location.href)
  address.hash = ''
  address.search = '?run=' + (await pack(run))
  return address.href
}

/** Packs a run into the address of a page. */
export async function pack(run: object): Promise<string> {
  const packed = new Uint8Array(
    await new Response(through([JSON.stringify(run)], new CompressionStream('gzip'))).arrayBuffer(),
  )
  return btoa(String.fromCharCode(...packed))
    .replace(/\+/g, '-')
    .replace(/\//g, '_')
    .replace(/=+$/, '')
}

export async function unpack<T>(text: string): Promise<T> {
  return (await new Response(
    through([bytes(text.replace(/-/g, '+').replace(/_/g, '/'))], new DecompressionStream('gzip')),
  ).json()) as T
}

/** What `cairn lab page` writes into the page. */
interface Start extends Shared {
  version: string // of the program that wrote the page
  program?: string // address of the simulator; without it, the page holds it
}

/** The simulated network that the page was written for, if it was. Until it has begun, the page shows a recording. */
export async function simulated(): Promise<Sim | undefined> {
  const held = document.getElementById('simulation')?.textContent
  if (!held) return undefined
  const start = JSON.parse(held) as Start
  const link = new URLSearchParams(location.search).get('run')
  try {
    const sim = Object.assign(new Sim(worker()), { version: start.version, written: start })
    const [run, file] = await Promise.all([link ? unpack<Shared>(link) : start, program(start)])
    await sim.begin(run, file)
    Object.assign(window, { sim }) // for measurements and tests
    return sim
  } catch (e) {
    document.querySelector('[role=status]')!.textContent = `The simulator did not start: ${(e as Error).message}`
    throw e
  }
}

/** A page in one file holds the worker as well: browsers load no other file beside it. */
function worker(): Worker {
  const held = document.getElementById('worker')?.textContent
  if (!held) return new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  return new Worker(URL.createObjectURL(new Blob([held], { type: 'text/javascript' })))
}

async function program({ program }: Start): Promise<Program> {
  if (program) return (await fetch(program)).arrayBuffer()
  if (document.readyState === 'loading')
    await new Promise((done) => document.addEventListener('DOMContentLoaded', done)) // it comes last
  return document.getElementById('program')!.textContent!
}
