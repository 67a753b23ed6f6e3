// Describes branches by their validity and work, which only the report of a run knows for every block.
import { forkPoint } from '../model/ancestry'
import type { Store } from '../model/store'
import type { Block } from '../model/timeline'
import { formatList, formatNumber } from './format'
import type { ChainStatus } from './status'

/** Returns the oldest invalid block of the branch that ends at an invalid tip. */
function firstInvalid(tip: Block): Block {
  while (tip.parent?.invalid) tip = tip.parent
  return tip
}

/** Names the nodes that follow an invalid block, and its rule. Returns undefined if no node does. */
export function invalidStatus(store: Store): ChainStatus | undefined {
  const { timeline } = store
  const followers = timeline.nodes().flatMap((peer) => {
    const tip = timeline.tip(peer, store.time())
    return tip?.invalid ? [{ name: peer.name, block: firstInvalid(tip) }] : []
  })
  if (followers.length === 0) return undefined
  const [{ block }] = followers
  const names = followers.filter((f) => f.block === block).map((f) => f.name)
  return {
    text: `${formatList(names)} ${names.length === 1 ? 'follows' : 'follow'} the invalid block ${formatNumber(block.height)}.`,
    detail: `It breaks the rule ${block.invalid}.`,
    severity: 'split',
  }
}

/** Returns how much more work the chain of `a` has than that of `b`, or undefined if that is unknown. */
export function extraWork(a: Block, b: Block): number | undefined {
  const root = forkPoint(a, b)
  if (!root) return undefined
  const [ours, theirs] = [workAbove(root, a), workAbove(root, b)]
  return ours === undefined || theirs === undefined ? undefined : ours - theirs
}

function workAbove(root: Block, tip: Block): number | undefined {
  let work = 0
  for (let block: Block | undefined = tip; block !== root; block = block.parent) {
    if (block?.work === undefined) return undefined
    work += block.work
  }
  return work
}

/** Compares a node's tip with that of the viewpoint node. Heights are compared only on one valid chain. */
export function describePosition(tip: Block, ours: Block | undefined): string {
  if (tip.invalid) return 'invalid'
  if (!ours || ours.invalid || tip === ours) return ''
  const root = forkPoint(tip, ours)
  if (root === tip) return `${ours.height - tip.height} behind`
  if (root === ours) return `${tip.height - ours.height} ahead`
  const extra = extraWork(tip, ours)
  return !root ? '' : !extra ? 'other branch' : extra > 0 ? 'more work' : 'less work'
}

/** Says why a node has switched from one branch to another. A correct node does so only for more work. */
export function describeSwitch(from: Block, to: Block): string {
  if (to.invalid) return 'on an invalid branch'
  const extra = extraWork(to, from) ?? 1
  return extra > 0 ? 'with more work' : extra < 0 ? 'with less work' : 'with the same work'
}
