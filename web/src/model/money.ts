// What real nodes say about money: the wallets' balances on each side of a fork, and who has lost what in a
// reorganisation. Simulations and recordings have neither.
import type { RpcLosses, RpcWalletBalance, RpcWalletBalances } from '../sources/goTypes'
import type { Status } from '../sources/rpcTypes'
import { RpcError, type RealNodes } from '../sources/source'
import { conflictedBy, deepestReorg, type Reorg } from './reorg'
import type { Store } from './store'
import { forkPoint, type Block, type Peer } from './timeline'
import { isGuest, sidesOf } from './topology'

/** What one node says about the wallets, for the nodes that agree with it. */
export interface Side extends RpcWalletBalances {
  asked: Peer
  peers: Peer[] // includes `asked`
}

const maxSides = 4 // number of nodes that are asked, as in the terminal
const busyMempool = 24 // from so many waiting payments on, a network counts as busy
const busyInterval = 5000 // on a busy network, how long the same tip keeps its balances, in ms
const retryInterval = 3000 // time until a failed request is repeated, in ms

/** The last request to one node. */
interface Feed {
  status?: Status // at the time of the request
  at: number
  pending?: boolean
  answer?: RpcWalletBalances // undefined after a failure
}

interface LossRequest {
  branch: string
  payments: string[]
  tip?: Block
  answer?: RpcLosses
}

/** Returns a text that changes whenever a node's balances may have. A new peer may be a new node of the user. */
const stampOf = (s: Status): string => [s.tip, s.mempool.count, s.mempool.changes, s.peers].join()

export class Money {
  private groups: Peer[][] = []
  private feeds = new Map<string, Feed>() // by peer ID
  private lost?: LossRequest

  /** Requests what has changed since the last call, and notifies the store of the answers. */
  async update(store: Store): Promise<void> {
    const { real } = store.source
    if (!real) return
    this.groups = agreeingNodes(store).slice(0, maxSides)
    this.feeds = new Map(this.groups.map(([{ id }]) => [id, this.feeds.get(id) ?? { at: 0 }]))
    const requests = [...this.feeds].map(([id, feed]) => refresh(store, real, id, feed))
    await Promise.all([...requests, this.refreshLosses(store, real)].map(async (r) => (await r) && store.notify()))
  }

  /** Returns a side for each node that has answered. Nodes that have said the same share one. */
  sides(): Side[] {
    const sides: Side[] = []
    for (const peers of this.groups) {
      const answer = this.feeds.get(peers[0].id)?.answer
      if (!answer) continue
      const same = sides.find(
        (s) => s.tip === answer.tip && JSON.stringify(s.wallets) === JSON.stringify(answer.wallets),
      )
      if (same) same.peers = [...same.peers, ...peers]
      else sides.push({ ...answer, asked: peers[0], peers })
    }
    return sides
  }

  /** Returns who has lost what in a reorganisation, if a node has said so. */
  lossesIn(reorg: Reorg): RpcLosses | undefined {
    return this.lost?.branch === reorg.from.id ? this.lost.answer : undefined
  }

  /**
   * Asks about the deepest recent reorganisation, and again if a further payment turns out to be excluded. A node that
   * lacks the abandoned blocks is asked again after its next block.
   */
  private async refreshLosses(store: Store, real: RealNodes): Promise<boolean> {
    const reorg = deepestReorg(store, store.time())
    if (!reorg) return false
    const { timeline } = store
    const node = reorg.peers.find((p) => p.own) ?? timeline.peers[0]
    const last = this.lost?.branch === reorg.from.id ? this.lost : undefined
    const [payments, tip] = [conflictedBy(store, reorg).slice(0, 64), timeline.tip(node, timeline.now())]
    if (last && payments.every((id) => last.payments.includes(id)) && (last.answer || last.tip === tip)) return false
    const request: LossRequest = { branch: reorg.from.id, payments, tip }
    this.lost = request
    const answer = await answerOf<RpcLosses>(real.call(node.id, ['getlosses', request.branch, payments]))
    if (answer?.text) request.answer = answer
    return true
  }
}

/** Returns undefined if the node refuses the call, or does not respond. */
const answerOf = <T>(call: Promise<unknown>): Promise<T | undefined> =>
  call.then(
    (answer) => (answer instanceof RpcError ? undefined : (answer as T | undefined)),
    () => undefined,
  )

/** Reports whether a node need not be asked again. The mempool of a busy network changes between all updates. */
function holds({ status: last, at, answer }: Feed, status: Status, now: number): boolean {
  if (!last) return false
  if (!answer) return now - at < retryInterval
  if (status.mempool.count > busyMempool && last.tip === status.tip && now - at < busyInterval) return true
  return stampOf(last) === stampOf(status)
}

/** Asks a node for its balances, unless its last answer still holds. Returns whether it has asked. */
async function refresh(store: Store, real: RealNodes, id: string, feed: Feed): Promise<boolean> {
  const status = statusOf(store, id)!
  const now = store.source.now()
  if (feed.pending || holds(feed, status, now)) return false
  feed.pending = true
  const answer = await answerOf<RpcWalletBalances>(real.call(id, ['getwalletbalances']))
  Object.assign(feed, { answer, at: now, pending: false, status })
  return true
}

const statusOf = ({ source, timeline }: Store, id: string): Status | undefined =>
  source.real?.statuses ? source.real.statuses.get(id) : timeline.status

/** Groups the nodes that the page can ask by their side of a cut, and by their branch. */
function agreeingNodes(store: Store): Peer[][] {
  const { network } = store.source
  const { timeline } = store
  if (!network) return [timeline.peers.slice(0, 1)]
  const tipOf = (p: Peer) => timeline.tip(p, timeline.now())
  return sidesOf(network, network.faults).flatMap((side) => {
    const groups: Peer[][] = []
    for (const { peer: id, name } of side.map((i) => network.nodes[i])) {
      const peer = timeline.peers.find((p) => p.id === id)
      if (!peer || isGuest(network, name) || !statusOf(store, id)) continue
      const group = groups.find(([first]) => isOneBranch(tipOf(first), tipOf(peer)))
      if (group) group.push(peer)
      else groups.push([peer])
    }
    return groups
  })
}

/** Ignores a tie between two blocks, which a lab's next block decides within seconds. */
function isOneBranch(a?: Block, b?: Block): boolean {
  const root = forkPoint(a, b)
  return !a || !b || !root || root === a || root === b || Math.max(a.height, b.height) === root.height + 1
}

/** A wallet with its balance on each side. */
export interface WalletRow {
  name: string
  sides: (RpcWalletBalance | undefined)[]
  gap: number // the greatest difference between its totals, in CRN
}

export function walletRows(sides: Side[]): WalletRow[] {
  return (sides.at(0)?.wallets ?? []).map(({ name }) => {
    const found = sides.map((s) => s.wallets.find((w) => w.name === name))
    const totals = found.flatMap((w) => w?.balance?.total ?? [])
    return { name, sides: found, gap: totals.length ? Math.max(...totals) - Math.min(...totals) : 0 }
  })
}
