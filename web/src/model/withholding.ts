// Finds the blocks that Byzantine nodes withhold.
import type { Store } from './store'
import { ancestor, type Block, type Peer } from './timeline'
import { faultsAt } from './topology'

/** Returns the blocks of a node's chain that no other node's chain contains, oldest first. */
export function withheldBy(store: Store, node: Peer): Block[] {
  const { timeline } = store
  const at = store.time()
  const own = timeline.tip(node, at)
  const others = timeline
    .nodes()
    .filter((p) => p !== node)
    .flatMap((p) => timeline.tip(p, at) ?? [])
  const blocks: Block[] = []
  for (let b = own; b && !others.some((o) => ancestor(o, b!.height) === b) && blocks.length < 50; b = b.parent)
    blocks.unshift(b)
  return others.length ? blocks : []
}

/** Returns the numbers of all blocks that Byzantine nodes withhold at the selected time. */
export function withheldBlocks(store: Store): Set<number> {
  const { network } = store.source
  const behaviours = (network && faultsAt(network, store.view.at)?.behaviours) ?? {}
  const hiding = store.timeline.nodes().filter((p) => withholdsBlocks(behaviours[p.name] ?? ''))
  return new Set(hiding.flatMap((p) => withheldBy(store, p).map((b) => b.number)))
}

/** Reports whether a Byzantine behaviour involves withholding blocks. */
export const withholdsBlocks = (behaviour: string): boolean =>
  /^(selfish|following|double-spending|withholding)/.test(behaviour)
