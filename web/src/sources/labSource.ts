// The Source for a lab of real nodes. The lab's server forwards calls to the nodes, and this class merges the results.
import { logConnection } from '../model/connectionLog'
import { isStopped, linkPairs, ownNodes, reachableSince, wipesAll } from '../model/topology'
import type { LabGuest, LabNetwork } from './goTypes'
import { guestTimeline, withGuests } from './guests'
import { encodeCall, request, resultOf, type Reply } from './jsonRpc'
import {
  clockOffset,
  connections,
  firstSuccess,
  mergeConvergence,
  mergeDepths,
  TimelineMerger,
  type NodeTimeline,
} from './merge'
import { conversionFor, convertAnswer } from './nodeClock'
import type { Status, TimelineUpdate } from './rpcTypes'
import {
  hasFailed,
  RpcError,
  type ConnectionLogs,
  type FaultChange,
  type Hop,
  type Network,
  type NetworkNode,
  type RpcCall,
  type Source,
  type Survey,
} from './source'

const silenceTimeout = 5000 // a node counts as silent after this many ms without a response
const maxFaultChanges = 400
const maxTimelineTxs = 16_384 // the highest limit that gettimeline accepts
const pollInterval = 500 // in ms

const noAnswer = new RpcError('No node of the lab answers.', -1)

const successes = <T>(answers: unknown[]) => answers.filter((a) => !(a instanceof RpcError)) as T[]

/** Concatenates the nodes' result lists, and adds the reporting node's name to each row. */
const tagWithNode = (lists: unknown[], nodes: NetworkNode[]): unknown[] =>
  lists.flatMap((rows, i) =>
    rows instanceof RpcError ? [] : (rows as object[]).map((row) => ({ ...row, node: nodes[i].name })),
  )

/**
 * The methods that are sent to every node, each with the function that merges the results. Other methods, except
 * gettimeline, are sent only to the viewpoint node.
 */
const broadcastMerges: { [method: string]: (answers: unknown[], nodes: NetworkNode[]) => unknown } = {
  getreorgs: tagWithNode,
  getchaintips: tagWithNode,
  getrawmempool: (a) => Object.assign({}, ...successes(a).reverse()) as unknown,
  getdepths: (a) => mergeDepths(successes(a)),
  getconvergence: (a, nodes) => {
    const unaware = nodes.filter((_, i) => a[i] instanceof RpcError).map((n) => n.peer)
    return unaware.length === a.length ? a[0] : mergeConvergence(successes(a), unaware)
  },
  getblockchaininfo: firstSuccess,
  getstatus: firstSuccess, // every node's finality goes into the timeline
  getrawtransaction: firstSuccess,
  getblock: firstSuccess,
  getblockhash: firstSuccess,
  getblockheader: firstSuccess,
}

export class LabSource implements Source {
  viewpoint = ''
  network?: Network
  readonly real = {
    call: (peer: string, call: RpcCall) => this.callNode(peer, call),
    statuses: new Map<string, Status>(),
  }
  private merger = new TimelineMerger()
  private cursors = new Map<string, string>()
  private unanswered = new Map<string, number>() // since when a node has missed all updates, in ms by name
  private onChange = () => {}
  private start = 0 // as in LabNetwork
  private past: FaultChange[] = []
  private connections: ConnectionLogs = new Map()
  private lastMerge = 0 // when the nodes were last polled, in ms
  private guests: LabGuest[] = []
  private lastGuestTip = 0 // when the lab saw the newest tip of a guest that has been merged, in ms

  async call(calls: RpcCall[]): Promise<unknown[]> {
    return (await this.surveyAll(calls)).map((s) => s.result)
  }

  async survey(call: RpcCall): Promise<Survey> {
    const [survey] = await this.surveyAll([call])
    if (survey.answered.length === 0) return { ...survey, result: noAnswer }
    return survey
  }

  private async surveyAll(calls: RpcCall[]): Promise<Survey[]> {
    const timeline = calls.find(([method]) => method === 'gettimeline')
    if (timeline && !timeline[1]) this.resetTimeline()
    if (!this.network || timeline) this.network = await this.fetchNetwork()
    const { faults, scenario } = this.network
    const nodes = ownNodes(this.network)
    const rank = (n: NetworkNode) => (this.isSilent(n.name) ? 2 : n.peer === this.viewpoint ? 0 : 1)
    const up = nodes.filter((n) => !isStopped(faults, n.name)).sort((a, b) => rank(a) - rank(b))
    const isForAll = ([method]: RpcCall) => method === 'gettimeline' || method in broadcastMerges
    const asked = this.now()
    const answers = await this.send(
      up.map((n, i) => [n.name, calls.map((c) => (i === 0 || isForAll(c) ? this.forNode(n.name, c) : undefined))]),
    )
    if (answers.size === 0 && scenario?.ended) throw noAnswer // the page keeps the run's last state
    const answersTo = (method: string) =>
      new Map([...answers].map(([name, a]) => [name, a[calls.findIndex((c) => c[0] === method)]]))
    return calls.map((call, i) => {
      const [method] = call
      const answerOf = (n: NetworkNode) => answers.get(n.name)?.[i]
      const replied = up.filter((n) => answerOf(n) !== undefined)
      const result =
        method === 'gettimeline'
          ? this.merge(answersTo(method), answersTo('getstatus'), asked)
          : (broadcastMerges[method] ?? firstSuccess)(replied.map(answerOf), replied)
      const answered = replied.filter((n) => !hasFailed(answerOf(n))).map((n) => n.name)
      const missing = isForAll(call) ? nodes.map((n) => n.name).filter((name) => !answered.includes(name)) : []
      return { result: result === undefined ? noAnswer : result, answered, missing }
    })
  }

  /** Makes the next update a whole one. */
  private resetTimeline(): void {
    this.merger = new TimelineMerger()
    this.cursors.clear()
    this.lastGuestTip = 0
  }

  private isSilent(name: string): boolean {
    return this.unanswered.has(name) && this.now() - this.unanswered.get(name)! > silenceTimeout
  }

  private async callNode(peer: string, call: RpcCall): Promise<unknown> {
    const name = this.network?.nodes.find((n) => n.peer === peer)?.name ?? ''
    return (await this.send([[name, [call]]])).get(name)?.[0]
  }

  /** Fetches the network's state, and appends new fault changes to the stored history. */
  private async fetchNetwork(): Promise<Network> {
    const since = this.past.at(-1)?.at ?? 0
    const text = await request(`network?since=${since}&tips_since=${this.lastGuestTip}`)
    const network = JSON.parse(text) as Network & Pick<LabNetwork, 'start' | 'guests' | 'hashrate'>
    if (network.scenario?.report) location.reload() // the run has ended, and the same URL now serves its report
    if (network.start !== this.start) {
      // A continued lab has the same address, but none of the earlier faults.
      this.start = network.start
      this.past = []
      this.connections = new Map()
      this.resetTimeline()
    }
    if (network.past?.some((change) => wipesAll(network, change))) this.resetTimeline()
    if (network.past?.length) this.past = [...this.past, ...network.past].slice(-maxFaultChanges)
    const before = this.guests.map((g) => g.name).join()
    this.guests = network.guests ?? []
    const samePlaces = before === this.guests.map((g) => g.name).join()
    const connected = samePlaces ? this.network?.connected : undefined
    return {
      ...withGuests(network, this.guests, network.hashrate),
      past: this.past,
      connected,
      connections: this.connections,
    }
  }

  /**
   * Estimates how a block or payment propagated. Nodes record only the time of arrival, so the sender is assumed to be
   * the neighbour that could send it first: it had it, and no fault kept it from the receiver any more.
   */
  hops(id: string): Hop[] {
    const { network } = this
    if (!network) return []
    const times = this.merger.arrivals(id)
    const directions = linkPairs(network).flatMap((ends) => [ends, ends.toReversed()])
    const possible = directions.flatMap((ends): Hop[] => {
      const [from, to] = ends.map((i) => network.nodes[i])
      const [had = Infinity, arrives = 0] = [times.get(from.peer), times.get(to.peer)]
      const since = had < arrives ? reachableSince(network, from.name, to.name, arrives) : undefined
      return since === undefined ? [] : [{ from: from.peer, to: to.peer, sent: Math.max(had, since), arrives }]
    })
    const latestFirst = possible.sort((a, b) => b.sent - a.sent)
    return [...new Map(latestFirst.map((hop) => [hop.to, hop])).values()]
  }

  arrivals(id: string): Map<string, number> {
    return this.merger.arrivals(id)
  }

  /** A guest reports only its tips, but it gets the lab's payments from its peer alone. */
  lacksPayment(peer: string, id: string, at: number): boolean {
    const { nodes } = this.network!
    const node = nodes.find((n) => n.peer === peer)
    const reporter = node?.via ? nodes.find((n) => n.name === node.via) : node
    return !!reporter && this.merger.lacksPayment(reporter.peer, id, at)
  }

  /**
   * Replaces the cursor of a gettimeline call with the given node's own cursor. The first call has a limit instead,
   * because only then does the node add the payments from before its start.
   */
  private forNode(name: string, call: RpcCall): RpcCall {
    if (call[0] !== 'gettimeline') return call
    const cursor = this.cursors.get(name)
    return cursor ? ['gettimeline', cursor] : ['gettimeline', '', maxTimelineTxs]
  }

  /** Merges the answers that have just arrived. Their calls were sent at the time `asked`. */
  private merge(answers: Map<string, unknown>, statuses: Map<string, unknown>, asked: number): TimelineUpdate {
    const now = this.now()
    const { nodes, faults } = this.network!
    const readings = successes<TimelineUpdate>([...answers.values()]).map((timeline) => timeline.now)
    const ahead = clockOffset(readings, asked, now)
    const parts = nodes.map(({ name, peer }): NodeTimeline => {
      const guest = this.guests.find((g) => g.name === name)
      if (guest) return guestTimeline(guest, nodes.find((n) => n.name === guest.via && answers.has(n.name))?.peer, now)
      const answer = answers.get(name)
      const timeline = answer instanceof RpcError ? undefined : (answer as TimelineUpdate | undefined)
      if (timeline) {
        this.cursors.set(name, timeline.cursor)
        this.unanswered.delete(name)
      } else if (!this.unanswered.has(name)) this.unanswered.set(name, now)
      const silent = isStopped(faults, name) || this.isSilent(name)
      return { id: peer, name, timeline, silent, ahead }
    })
    this.lastGuestTip = Math.max(this.lastGuestTip, ...this.guests.map((g) => g.tips.at(-1)!.seen))
    this.updateConnections(parts, now)
    this.real.statuses.clear()
    for (const { name, peer } of nodes) {
      const status = statuses.get(name)
      if (status && !(status instanceof RpcError)) this.real.statuses.set(peer, status as Status)
    }
    const finality = nodes.flatMap(({ peer }, i): NonNullable<TimelineUpdate['finality']> => {
      const status = this.real.statuses.get(peer)?.finality
      return status ? [[now, i, status]] : []
    })
    return { ...this.merger.merge(parts, now), finality }
  }

  /** If neither end of a link has answered or is stopped, the link keeps its state, and its history gets a gap. */
  private updateConnections(parts: NodeTimeline[], now: number): void {
    const network = this.network!
    const reported = connections(parts)
    const [present, before] = [reported, network.connected ?? linkPairs(network)].map(
      (pairs) => new Set(pairs.map(String)),
    )
    const isKnown = (p: NodeTimeline) => (!!p.timeline && !p.isGuest) || isStopped(network.faults, p.name)
    const connected = []
    for (const ends of linkPairs({ ...network, connected: [...reported, ...(network.connected ?? [])] })) {
      const [a, b] = ends.map((i) => parts[i])
      const state = isKnown(a) || isKnown(b) ? present.has(String(ends)) : undefined
      logConnection(this.connections, a.name, b.name, { after: this.lastMerge, at: now, connected: state })
      if (state ?? before.has(String(ends))) connected.push(ends)
    }
    this.network = { ...network, connected }
    this.lastMerge = now
  }

  /**
   * Sends a batch of calls to each node, and returns the results by node name, with their times by the lab's clock.
   * Undefined calls are skipped, and nodes that do not respond are omitted.
   */
  private async send(batches: [string, (RpcCall | undefined)[]][]): Promise<Map<string, unknown[]>> {
    const body = batches.map(([name, calls]) => [name, calls.flatMap((c) => (c ? encodeCall(c) : []))])
    const answer = await request('ask', JSON.stringify(Object.fromEntries(body)))
    const responses = JSON.parse(answer) as { [name: string]: Reply[] }
    return new Map(
      batches
        .filter(([name]) => Array.isArray(responses[name]))
        .map(([name, calls]) => {
          const replies = responses[name].values()
          const convert = conversionFor(this.past, name)
          return [name, calls.map((c) => c && convertAnswer(c[0], resultOf(replies.next().value), convert))]
        }),
    )
  }

  /** It first waits for a sign of life, because a suspended lab would apply the event whenever it continues. */
  async applyEvent(event: string): Promise<void> {
    await request(`network?since=${this.now()}&tips_since=${this.now()}`)
    await request('do', event)
    this.onChange()
  }

  /** The lab gives out the names, because several tabs may pay at once. */
  async reservePaymentName(): Promise<string> {
    return JSON.parse(await request('payment-name', '')) as string
  }

  /** Polls instead of using events, because one event stream per node would exhaust the browser's connection limit. */
  subscribe(onChange: () => void): () => void {
    this.onChange = onChange
    const timer = window.setInterval(onChange, pollInterval)
    return () => window.clearInterval(timer)
  }

  now(): number {
    return Date.now()
  }
}
