// Derives reorganisations from the nodes' tip changes.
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

/** Returns the deepest of the reorganisations that are recent at a time. */
export const deepestReorg = (store: Store, at: number): Reorg | undefined =>
  findReorgs(store, at - reorgLifetime, at).sort((a, b) => b.undone - a.undone)[0]

/** Adds a reorganisation to the list, merging it with one that has the same old tip and fork point. */
function addReorg(list: Reorg[], peer: Peer, at: number, from: Block, to: Block): void {
  const root = forkPoint(from, to)
  if (!root || root === to) return // the new tip is an ancestor of the old one: an outdated report
  const same = list.find((c) => c.from === from && forkPoint(c.from, c.to) === root)
  if (same) same.peers.push(peer)
  else list.push({ at, peers: [peer], from, to, undone: from.height - root.height, applied: to.height - root.height })
}

/** Returns the heights at which the abandoned branch forks, begins and ends. */
export const heightsOf = ({ from, undone }: Reorg): number[] => [
  from.height - undone,
  from.height - undone + 1,
  from.height,
]

/** Reports whether a branch with no more blocks won because it contains a final block. */
export function wonByVote(store: Store, { peers, to, applied, undone }: Reorg): boolean {
  const final = store.timeline.finalityAt(peers[0], store.time())?.final
  return applied <= undone && !!final && final.height > to.height - applied
}

/** Returns the payments that were confirmed before a reorganisation and are conflicted now. */
export function conflictedBy(store: Store, c: Reorg): string[] {
  const { timeline } = store
  // Use the current tip, because the conflicting payment may have been confirmed in a later block.
  const to = timeline.tip(c.peers[0], store.time()) ?? c.to
  return userPayments(store)
    .map((p) => p.id)
    .filter((id) => (timeline.depth(id, c.from) ?? 0) > 0 && (timeline.depth(id, to) ?? 0) < 0)
}
