// Asks real nodes for balances and losses, and keeps the answers in the store.
import type { RpcLosses, RpcWalletBalances } from '../sources/goTypes'
import type { Status } from '../sources/rpcTypes'
import { RpcError, type RealNodes } from '../sources/source'
import { forkPoint } from './ancestry'
import type { Feed, LossRequest } from './money'
import {
  isNotable,
  lossQuestion,
  recentReorgs,
  reorgToTell,
  rootHeight,
  tellerOf,
  validLossRequest,
  type Reorg,
} from './reorg'
import type { Store } from './store'
import type { Block, Peer } from './timeline'
import { isGuest, sidesOf } from './topology'

const maxSides = 4 // number of nodes that are asked, as in the terminal
const busyMempool = 24 // from so many waiting payments on, a network counts as busy
const busyInterval = 5000 // on a busy network, how long the same tip keeps its balances, in ms
const retryInterval = 3000 // time until a failed request is repeated, in ms
const keptInterval = 10_000 // how long the last balances stand in for an answer that keeps changing, in ms

/** Requests outdated balances and losses, and notifies the store of the answers. */
export async function updateMoney(store: Store): Promise<void> {
  const { money } = store
  const { real } = store.source
  if (!real) return
  money.groups = agreeingNodes(store).slice(0, maxSides)
  money.feeds = new Map(money.groups.map(([{ id }]) => [id, money.feeds.get(id) ?? { at: 0 }]))
  const recent = recentReorgs(store)
  const told = reorgToTell(store, recent)
  money.losses = new Map([...money.losses].filter(([tip]) => recent.some((r) => r.from.id === tip)))
  const since = forkHeight(store, told)
  const requests = [...money.feeds].map(([id, feed]) => refreshBalances(store, real, id, feed, since))
  if (told) requests.push(refreshLosses(store, real, told))
  const finish = async (hasAsked: Promise<boolean>) => {
    if (!(await hasAsked)) return
    store.notify()
    await updateMoney(store) // a block may have arrived meanwhile
  }
  await Promise.all(requests.map(finish))
}

/** Returns the height of the last block that all sides share or, after the heal, that they had shared. */
function forkHeight(store: Store, told?: Reorg): number | undefined {
  const { money, timeline } = store
  const tips = money.groups.map(([peer]) => timeline.tip(peer, timeline.now()))
  const root = tips.length > 1 ? tips.reduce(forkPoint)?.height : undefined
  return told && isNotable(store, told) ? Math.min(rootHeight(told), root ?? Infinity) : root
}

/**
 * Asks about a reorganisation, unless the last request is still valid. A node that names no losses may lack the
 * abandoned blocks, and is asked again later. Returns whether it has asked.
 */
async function refreshLosses(store: Store, real: RealNodes, reorg: Reorg): Promise<boolean> {
  const last = validLossRequest(store, reorg)
  const at = store.source.now()
  if (last && (last.answer || at - last.at < retryInterval)) return false
  const request: LossRequest = { ...lossQuestion(store, reorg), at }
  store.money.losses.set(reorg.from.id, request)
  const node = tellerOf(store, reorg)
  const answer = await answerOf<RpcLosses>(real.call(node.id, ['getlosses', reorg.from.id, request.payments]))
  if (answer?.text) request.answer = answer
  return true
}

/** Returns a text that changes whenever a node's balances may have. A new peer may be a new node of the user. */
const stampOf = (s: Status): string => [s.tip, s.mempool.count, s.mempool.changes, s.peers].join()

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
async function refreshBalances(
  store: Store,
  real: RealNodes,
  id: string,
  feed: Feed,
  since?: number,
): Promise<boolean> {
  const status = statusOf(store, id)!
  const now = store.source.now()
  if (feed.pending || (feed.since === since && holds(feed, status, now))) return false
  feed.pending = true
  const params = since === undefined ? [] : [since]
  recordAnswer(feed, await answerOf<RpcWalletBalances>(real.call(id, ['getwalletbalances', ...params])), now)
  Object.assign(feed, { at: now, pending: false, status, since })
  return true
}

/** Keeps the last balances for a while if payments have disturbed the node's reading, so that they do not flicker. */
function recordAnswer(feed: Feed, answer: RpcWalletBalances | undefined, now: number): void {
  const keepsChanging = answer?.wallets.some((w) => w.unknown === 'keeps changing')
  feed.changingSince = keepsChanging ? (feed.changingSince ?? now) : undefined
  const isBrief = feed.changingSince !== undefined && now - feed.changingSince < keptInterval
  if (!isBrief || !feed.answer) feed.answer = answer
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
