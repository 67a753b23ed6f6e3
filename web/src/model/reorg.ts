// Derives reorganisations from the nodes' tip changes.
import type { RpcLosses } from '../sources/goTypes'
import type { Finality } from '../sources/rpcTypes'
import { ancestor, contains, forkPoint } from './ancestry'
import type { LossQuestion, LossRequest } from './money'
import { userPayments } from './payments'
import type { Store } from './store'
import { lastBefore, type Block, type Peer } from './timeline'
import { faultsAt, latestDisruption } from './topology'

/** A reorganisation of nodes that gave up the same blocks. `at`, `to` and `applied` describe the earliest step. */
export interface Reorg {
  at: number
  peers: Peer[]
  from: Block // the old tip
  to: Block
  undone: number // number of disconnected blocks
  applied: number
}

/** Returns the reorganisations between two times, newest first, except those of an attacker. */
export function findReorgs(store: Store, from: number, to: number): Reorg[] {
  const list: Reorg[] = []
  for (const peer of store.timeline.nodes()) {
    let before: Block | undefined
    for (const { at, tip, known } of store.timeline.statesBetween(peer, from, to)) {
      if (!tip || !known) continue
      if (before && ancestor(tip, before.height) !== before && !isAttacker(store, peer, at))
        addReorg(list, peer, at, before, tip)
      before = tip
    }
  }
  return list.sort((a, b) => b.at - a.at)
}

/** A double-spending node leaves the public chain and returns to it on purpose, which undoes nothing for the others. */
const isAttacker = ({ source: { network } }: Store, { name }: Peer, at: number): boolean =>
  !!network && faultsAt(network, at)?.behaviours[name] === 'double-spending'

export const reorgLifetime = 45_000 // how long a reorganisation stays in the heading, in ms
const maxAskedPayments = 64 // the limit of getlosses

/**
 * Returns the reorganisations that are recent at the selected time, newest first. A cut, a wipe or a new Byzantine
 * node is the more recent news, so it ends the stories of all earlier ones.
 */
export function recentReorgs(store: Store): Reorg[] {
  const { network } = store.source
  const [from, to] = [store.time() - reorgLifetime, store.time()]
  const news = network ? latestDisruption(network, from, to) : latestCutOfNode(store)
  return findReorgs(store, Math.max(from, news), to)
}

/**
 * Returns when the latest silence began that has turned out to be a cut, or -Infinity. A peer that is still silent may
 * have stopped, unless the node has switched its own network off.
 */
function latestCutOfNode(store: Store): number {
  const beginnings = store.timeline.shownNodes().flatMap(({ tipChanges }) => {
    const last = lastBefore(tipChanges, store.time())
    const isCut = (i: number) => i < last || (i === last && store.isSwitchedOff())
    return tipChanges.findLast(({ tip }, i) => tip === -1 && isCut(i))?.at ?? []
  })
  return Math.max(...beginnings)
}

export const rootHeight = ({ from, undone }: Reorg): number => from.height - undone

/** Reports whether a reorganisation ends a fork that began after an earlier one. */
const supersedes = (later: Reorg, earlier: Reorg): boolean =>
  later.at > earlier.at && rootHeight(later) >= earlier.to.height

/**
 * Chooses among the notable reorganisations that no later one supersedes: it prefers those that have lost a payment,
 * and then the deepest. If all are routine, it returns the latest. The result has both branches as they met. The
 * terminal has the same rules; both must pass cmd/internal/tui/testdata/headlines.json.
 */
export function reorgToTell(store: Store, recent: Reorg[]): Reorg | undefined {
  const notable = recent.filter((r) => isNotable(store, r))
  const current = notable
    .filter((r) => !notable.some((later) => supersedes(later, r)))
    .sort((a, b) => b.undone - a.undone)
  const told = current.find((r) => lostPayments(store, r).length > 0) ?? current.at(0) ?? recent.at(0)
  return told && withWholeBranches(store, told)
}

/**
 * Replaces a node's own step with both branches as they were when they met. A node switches as soon as a batch of
 * blocks has more work, so its step may cover only a part of the winning branch.
 */
function withWholeBranches(store: Store, reorg: Reorg): Reorg {
  const { timeline } = store
  const arrivals = reorg.peers.flatMap((peer) => arrivalOnWinner(store, peer, reorg) ?? [])
  const met = arrivals.sort((a, b) => a.at - b.at).at(0)
  if (!met) return reorg
  const to = timeline
    .nodes()
    .flatMap((peer) => winningPart(store, peer, met) ?? [])
    .reduce((top, tip) => (tip.height > top.height ? tip : top), met.tip)
  const root = forkPoint(reorg.from, to)?.height ?? rootHeight(reorg)
  return { ...reorg, to, undone: reorg.from.height - root, applied: to.height - root }
}

/** When and at which block a reorganised node reached the chain whose tip it has at present. */
interface Arrival {
  at: number
  tip: Block
  present: Block
}

/**
 * If three branches meet, a node may first pass through one that loses too. Returns undefined if the node has returned
 * to the branch that it had left.
 */
function arrivalOnWinner(store: Store, peer: Peer, reorg: Reorg): Arrival | undefined {
  const { timeline } = store
  const present = timeline.stateAt(peer, store.time()).lastReported
  if (!present || contains(present, reorg.from)) return undefined
  const isOnWinner = (tip: Block) => leadsTo(tip, present) && !contains(reorg.from, forkPoint(tip, present)!)
  for (const { at, tip, known } of timeline.statesBetween(peer, reorg.at, store.time()))
    if (known && tip && isOnWinner(tip)) return { at, tip, present }
  return undefined
}

/**
 * Returns the last block of the winning branch that a node had at the time of an arrival. Blocks beyond the present tip
 * count if the node still answers, because a sync is about to fetch them.
 */
function winningPart(store: Store, peer: Peer, { at, present }: Arrival): Block | undefined {
  const tip = store.timeline.stateAt(peer, at).lastReported
  if (!tip || !store.timeline.stateAt(peer, store.time()).known) return forkPoint(tip, present)
  return contains(tip, present) || leadsTo(tip, present) ? tip : forkPoint(tip, present)
}

/** Reports whether a block is on the chain of a later tip, or has only lost a routine tie against it. */
const leadsTo = (block: Block, tip: Block): boolean => !!block.parent && contains(tip, block.parent)

/** Reports whether a reorganisation has undone several blocks, or a payment. Any other is routine. */
export const isNotable = (store: Store, reorg: Reorg): boolean =>
  reorg.undone > 1 || lostPayments(store, reorg).length > 0

/** Returns the node that is asked about a reorganisation's losses. */
export const tellerOf = (store: Store, reorg: Reorg): Peer => reorg.peers.find((p) => p.own) ?? store.timeline.peers[0]

/** Returns what the losses in a reorganisation depend on at present. */
export function lossQuestion(store: Store, reorg: Reorg): LossQuestion {
  const { timeline } = store
  const payments = conflictedBy(store, reorg).slice(0, maxAskedPayments)
  const tip = timeline.tip(tellerOf(store, reorg), timeline.now())
  const rivals = payments.flatMap((id) => timeline.conflicts(id)).filter((id) => (timeline.depth(id, tip) ?? 0) > 0)
  return { payments, rivals: rivals.length }
}

/**
 * Returns the last request for a reorganisation's losses, unless it is outdated: a further payment has been excluded, or
 * a further rival confirmed. That happens when the node moves on from a branch that has lost too.
 */
export function validLossRequest(store: Store, reorg: Reorg): LossRequest | undefined {
  const last = store.money.losses.get(reorg.from.id)
  if (!last) return undefined
  const { payments, rivals } = lossQuestion(store, reorg)
  return rivals <= last.rivals && payments.every((id) => last.payments.includes(id)) ? last : undefined
}

/** Returns the losses in a reorganisation, if a node has reported any. */
export const lossesIn = (store: Store, reorg: Reorg): RpcLosses | undefined => validLossRequest(store, reorg)?.answer

/** Returns the payments that a reorganisation has excluded, unless their payees are known to have lost nothing. */
export function lostPayments(store: Store, reorg: Reorg): string[] {
  const losses = lossesIn(store, reorg)
  return conflictedBy(store, reorg).filter((id) => losses?.payments.includes(id) ?? true)
}

/** Adds a reorganisation to the list, merging it with one that has the same old tip and fork point. */
function addReorg(list: Reorg[], peer: Peer, at: number, from: Block, to: Block): void {
  const root = forkPoint(from, to)
  if (!root || root === to) return // the new tip is an ancestor of the old one: an outdated report
  const same = list.find((c) => c.from === from && forkPoint(c.from, c.to) === root)
  const step = { at, to, applied: to.height - root.height }
  if (!same) list.push({ ...step, peers: [peer], from, undone: from.height - root.height })
  else if (at < same.at) Object.assign(same, step)
  same?.peers.push(peer)
}

/** Reports whether two reorganisations have abandoned the same branch, perhaps at different tips. */
export const leaveSameBranch = (a: Reorg, b: Reorg): boolean => (forkPoint(a.from, b.from)?.height ?? 0) > rootHeight(a)

/** Returns the heights at which the abandoned branch forks, begins and ends. */
export const heightsOf = (r: Reorg): number[] => [rootHeight(r), rootHeight(r) + 1, r.from.height]

const finalityDelay = 1000 // how much later than a reorganisation the page may hear of the final block, in ms

/**
 * Reports whether a branch with no more blocks won because one of them was final by then. Returns undefined if one is
 * final, but the page cannot tell since when, because it was hidden or not yet open. The terminal has the same rule; both
 * must pass cmd/internal/tui/testdata/winners.json.
 */
export function wonByVote({ timeline }: Store, { at, from, to, applied, undone }: Reorg): boolean | undefined {
  if (applied > undone) return false
  const root = from.height - undone
  const isOnWinner = ({ final }: Finality) => {
    const block = final.height > root ? timeline.byID.get(final.hash) : undefined
    return !!block && (forkPoint(block, to)?.height ?? 0) > root
  }
  const changes = timeline.nodes().flatMap((p) => p.finality.find(({ status }) => isOnWinner(status)) ?? [])
  const first = changes.sort((a, b) => a.at - b.at).at(0)
  if (!first) return false
  if (first.at <= at + finalityDelay) return true
  return first.after < at ? undefined : false
}

/** Returns the payments of the abandoned blocks that are conflicted now. */
export function conflictedBy(store: Store, c: Reorg): string[] {
  const { timeline } = store
  // Use the current tip, because the conflicting payment may have been confirmed in a later block.
  const to = timeline.tip(c.peers[0], store.time()) ?? c.to
  const wasUndone = (depth: number) => depth > 0 && depth <= c.undone
  return userPayments(store)
    .map((p) => p.id)
    .filter((id) => wasUndone(timeline.depth(id, c.from) ?? 0) && (timeline.depth(id, to) ?? 0) < 0)
}
