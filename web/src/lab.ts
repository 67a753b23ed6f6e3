// A whole lab as a source: every node is asked, by way of the process that keeps the lab up.
import { connections, known, mergeConvergence, mergeDepths, Merger, type Part } from './merge'
import type { Convergence } from './pages'
import type { Timeline, TxDepths } from './record'
import { pairs, faultOf } from './scene'
import { Locked, Refusal, type Call, type Change, type Network, type Source, type Trip } from './source'

const headers = { 'Content-Type': 'application/json', 'X-Cairn-Page': '1' }
const patience = 5000 // ms without an answer, after which a node counts as silent
const close = 500 // ms; clocks that differ by less are taken for the same
const keptChanges = 400 // of the faults
const each = 500 // ms between two looks

/** Marks each row of a list with the node that tells it. */
const named = (lists: unknown[], names: string[]): unknown[] =>
  lists.flatMap((rows, i) =>
    rows instanceof Refusal ? [] : (rows as object[]).map((row) => ({ ...row, node: names[i] })),
  )

/** What every node is asked, and how their answers become one; the rest is asked of the node that is looked from. */
const everybody: { [method: string]: (answers: unknown[], names: string[]) => unknown } = {
  getreorgs: named,
  getchaintips: named,
  getrawmempool: (a) => Object.assign({}, ...a.filter((x) => !(x instanceof Refusal)).reverse()) as unknown,
  getdepths: (a) => mergeDepths(a.filter((x) => !(x instanceof Refusal)) as TxDepths[][]),
  getconvergence: (a) =>
    known(a) instanceof Refusal ? a[0] : mergeConvergence(a.filter((x) => !(x instanceof Refusal)) as Convergence[]),
  getrawtransaction: known,
  getblock: known,
  getblockheader: known,
}

/** Whom it is no use to ask. */
const stopped = ({ down, paused }: Network['faults'], name: string): boolean =>
  down.includes(name) || paused.includes(name)

export class Lab implements Source {
  from = ''
  network?: Network
  private merger = new Merger()
  private cursors = new Map<string, string>()
  private heard = new Map<string, number>() // when each node answered last
  private wake = () => {}
  private last = 0
  private past: Change[] = []

  async ask(calls: Call[]): Promise<unknown[]> {
    const timeline = calls.find(([method]) => method === 'gettimeline')
    if (!this.network || timeline) this.network = await this.look()
    if (timeline && !timeline[1]) [this.merger, this.cursors] = [new Merger(), new Map()]
    const { nodes, faults } = this.network
    const up = nodes
      .filter((n) => !stopped(faults, n.name))
      .sort((a, b) => Number(b.peer === this.from) - Number(a.peer === this.from))
    const answers = await this.send(
      up.map((n, i) => [
        n.name,
        calls.map((c) => (i === 0 || c[0] === 'gettimeline' || everybody[c[0]] ? this.forNode(n.name, c) : undefined)),
      ]),
    )
    if (answers.size === 0) throw new Error('no node of the lab answers')
    return calls.map(([method], i) => {
      const told = [...answers].filter(([, a]) => a[i] !== undefined)
      if (method === 'gettimeline') return this.merge(new Map([...answers].map(([name, a]) => [name, a[i]])))
      return (everybody[method] ?? known)(
        told.map(([, a]) => a[i]),
        told.map(([name]) => name),
      )
    })
  }

  /** The network as it is now, with all changes since the page was opened and before. */
  private async look(): Promise<Network> {
    const since = this.past.at(-1)?.at ?? 0
    const network = (await (await this.fetch(`network?since=${since}`)).json()) as Network
    if (network.scenario?.report) location.reload() // the server now returns the report of the run instead of the page
    if (network.past?.length) this.past = [...this.past, ...network.past].slice(-keptChanges)
    return { ...network, past: this.past, connected: this.network?.connected }
  }

  /** Nodes record when they received a block, not from which peer: the first linked one that had it is taken for that. */
  trips(id: string): Trip[] {
    if (!this.network) return []
    const { nodes, faults } = this.network
    const times = this.merger.arrivals(id)
    const linked = pairs(this.network).map((l) => l.map((i) => nodes[i]))
    return [...times].flatMap(([to, arrives]) => {
      const peers = linked.flatMap(([a, b]) => (a.peer === to ? [b] : b.peer === to ? [a] : []))
      const name = nodes.find((n) => n.peer === to)?.name ?? ''
      const senders = peers.filter(
        (p) => (times.get(p.peer) ?? Infinity) < arrives && !faultOf(faults, p.name, name).cut,
      )
      const [first] = senders.sort((a, b) => times.get(a.peer)! - times.get(b.peer)!)
      return first ? [{ from: first.peer, to, sent: times.get(first.peer)!, arrives }] : []
    })
  }

  arrivals(id: string): Map<string, number> {
    return this.merger.arrivals(id)
  }

  /** Each node has a cursor of its own. */
  private forNode(name: string, call: Call): Call {
    return call[0] === 'gettimeline' ? ['gettimeline', this.cursors.get(name) ?? ''] : call
  }

  private merge(answers: Map<string, unknown>): Timeline {
    const now = this.now()
    const { nodes, faults } = this.network!
    const parts = nodes.map(({ name, peer }): Part => {
      const answer = answers.get(name)
      const timeline = answer instanceof Refusal ? undefined : (answer as Timeline | undefined)
      if (timeline) {
        this.cursors.set(name, timeline.cursor)
        this.heard.set(name, now)
      }
      const ahead = timeline ? timeline.now - now : 0
      const silent = stopped(faults, name) || now - (this.heard.get(name) ?? now) > patience
      return { id: peer, name, timeline, silent, ahead: Math.abs(ahead) < close ? 0 : ahead }
    })
    this.network = { ...this.network!, connected: connections(parts) }
    return this.merger.take(parts, now)
  }

  /** Sends each node its calls, and gives the answers of those that answer; a call may be left out. */
  private async send(questions: [string, (Call | undefined)[]][]): Promise<Map<string, unknown[]>> {
    const body = questions.map(([name, calls]) => [
      name,
      calls.flatMap((c) => (c ? [{ jsonrpc: '2.0', id: ++this.last, method: c[0], params: c.slice(1) }] : [])),
    ])
    const said = (await (await this.fetch('ask', JSON.stringify(Object.fromEntries(body)))).json()) as {
      [name: string]: { result?: unknown; error?: { message: string; code: number } }[]
    }
    return new Map(
      questions
        .filter(([name]) => Array.isArray(said[name]))
        .map(([name, calls]) => {
          const replies = said[name].values()
          return [
            name,
            calls.map((c) => {
              const r = c && replies.next().value
              return r?.error ? new Refusal(r.error.message, r.error.code) : r?.result
            }),
          ]
        }),
    )
  }

  private async fetch(path: string, body?: string): Promise<Response> {
    const answer = await fetch(path, {
      method: body === undefined ? 'GET' : 'POST',
      credentials: 'same-origin',
      headers,
      body,
    })
    if (answer.status === 401) throw new Locked('the session is over')
    if (!answer.ok) throw new Error(await answer.text())
    return answer
  }

  async act(event: string): Promise<void> {
    await this.fetch('do', event)
    this.wake()
  }

  /** Looking is cheap, and one stream of events for each node would take all connections that a browser allows. */
  listen(wake: () => void): () => void {
    this.wake = wake
    const timer = window.setInterval(wake, each)
    return () => window.clearInterval(timer)
  }

  now(): number {
    return Date.now()
  }
}
