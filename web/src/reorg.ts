// Which nodes gave up blocks for a heavier branch, as their tips tell.
import { made } from './payments'
import { ancestor, fork, type Block, type Peer } from './record'
import type { Store } from './view'

export interface Change {
  at: number
  peers: Peer[]
  from: Block // the tip before
  to: Block
  undone: number // blocks
  applied: number
}

/** What the nodes gave up between two times, the latest first. */
export function changes(store: Store, from: number, to: number): Change[] {
  const list: Change[] = []
  for (const peer of store.record.counted()) {
    let before: Block | undefined
    for (const { at, tip, heard } of store.record.stands(peer, from, to)) {
      if (!tip || !heard) continue
      if (before && ancestor(tip, before.height) !== before) add(list, peer, at, before, tip)
      before = tip
    }
  }
  return list.sort((a, b) => b.at - a.at)
}

/** Nodes that left one branch for another are told of together. */
function add(list: Change[], peer: Peer, at: number, from: Block, to: Block): void {
  const root = fork(from, to)
  if (!root || root === to) return // a tip that was said too late
  const same = list.find((c) => c.from === from && fork(c.from, c.to) === root)
  if (same) same.peers.push(peer)
  else list.push({ at, peers: [peer], from, to, undone: from.height - root.height, applied: to.height - root.height })
}

/** The payments that lost their block by a change, and are ruled out now. */
export function ruledOut(store: Store, c: Change): string[] {
  const { record } = store
  const to = record.tip(c.peers[0], store.moment()) ?? c.to // what took its coin may have come a block later
  return made(store)
    .map((p) => p.id)
    .filter((id) => (record.depth(id, c.from) ?? 0) > 0 && (record.depth(id, to) ?? 0) < 0)
}
