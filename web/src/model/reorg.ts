// Derives reorganisations from the nodes' tip changes.
import type { RpcLosses } from '../sources/goTypes'
import { userPayments } from './payments'
import type { Store } from './store'
import { ancestor, forkPoint, type Block, type Peer } from './timeline'

export interface Reorg {
  at: number
  peers: Peer[]
  from: Block // the old tip
  to: Block
  undone: number // number of disconnected blocks
  applied: number
}

/** Returns the reorganisations between two times, newest first. */
export function findReorgs(store: Store, from: number, to: number): Reorg[] {
  const list: Reorg[] = []
  for (const peer of store.timeline.nodes()) {
    let before: Block | undefined
    for (const { at, tip, known } of store.timeline.statesBetween(peer, from, to)) {
      if (!tip || !known) continue
      if (before && ancestor(tip, before.height) !== before) addReorg(list, peer, at, before, tip)
      before = tip
    }
  }
  return list.sort((a, b) => b.at - a.at)
}

export const reorgLifetime = 45_000 // how long a reorganisation stays in the heading, in ms

/** Returns the reorganisations that are recent at the selected time, newest first. */
export const recentReorgs = (store: Store): Reorg[] => findReorgs(store, store.time() - reorgLifetime, store.time())

export const rootHeight = ({ from, undone }: Reorg): number => from.height - undone

/** Reports whether a reorganisation ends a fork that began after an earlier one. */
export const supersedes = (later: Reorg, earlier: Reorg): boolean =>
  later.at > earlier.at && rootHeight(later) >= earlier.to.height

/**
 * Returns the deepest notable reorganisation that no later one supersedes, or else the latest routine one. The terminal
 * has the same rule; both must pass cmd/internal/tui/testdata/headlines.json.
 */
export function reorgToTell(store: Store, recent: Reorg[]): Reorg | undefined {
  const notable = recent.filter((r) => isNotable(store, r))
  const current = notable.filter((r) => !notable.some((later) => supersedes(later, r)))
  return current.sort((a, b) => b.undone - a.undone).at(0) ?? recent.at(0)
}

/** Reports whether a reorganisation has undone several blocks, or a payment. Any other is routine. */
export const isNotable = (store: Store, reorg: Reorg): boolean =>
  reorg.undone > 1 || lostPayments(store, reorg).length > 0

/** Returns the losses in a reorganisation, if a node has reported any. */
export const lossesIn = (store: Store, reorg: Reorg): RpcLosses | undefined =>
  store.money.losses.get(reorg.from.id)?.answer

/** Returns the payments that a reorganisation has excluded, unless their payees are known to have lost nothing. */
export const lostPayments = (store: Store, reorg: Reorg): string[] =>
  conflictedBy(store, reorg).filter((id) => lossesIn(store, reorg)?.payments.includes(id) ?? true)

/** Adds a reorganisation to the list, merging it with one that has the same old tip and fork point. */
function addReorg(list: Reorg[], peer: Peer, at: number, from: Block, to: Block): void {
  const root = forkPoint(from, to)
  if (!root || root === to) return // the new tip is an ancestor of the old one: an outdated report
  const same = list.find((c) => c.from === from && forkPoint(c.from, c.to) === root)
  if (same) same.peers.push(peer)
  else list.push({ at, peers: [peer], from, to, undone: from.height - root.height, applied: to.height - root.height })
}

/** Returns the heights at which the abandoned branch forks, begins and ends. */
export const heightsOf = (r: Reorg): number[] => [rootHeight(r), rootHeight(r) + 1, r.from.height]

/** Reports whether a branch with no more blocks won because it contains a final block. */
export function wonByVote(store: Store, { peers, to, applied, undone }: Reorg): boolean {
  const final = store.timeline.finalityAt(peers[0], store.time())?.final
  return applied <= undone && !!final && final.height > to.height - applied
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
