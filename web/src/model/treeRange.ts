// Selects the heights that the store's tree must show.
import { forkPoint } from './ancestry'
import type { Beliefs } from './beliefs'
import type { Store } from './store'
import type { Block } from './timeline'
import type { TreeRoom } from './treeLayout'

export interface TreeRange extends Pick<TreeRoom, 'since' | 'keep'> {
  heights: number // as in BranchOptions
}

const minHeights = 100
const maxDenseHeights = 2000

const heightsFrom = (lowest: number, { lead }: Beliefs): number =>
  Math.max(minHeights, (lead?.height ?? 0) - lowest + 1)

/** Selects every block of the visible time range, for a report or a view that the user has zoomed. */
export function timeRange(store: Store, beliefs: Beliefs): TreeRange {
  const oldest = store.timeline.blocksBetween(store.leftEdge(), store.time()).slice(0, 1)
  const required = [...oldest, ...beliefs.moment.blocksWith(store.picked)]
  const since = Math.min(...required.map((b) => b.height - 1))
  return { since, heights: Math.min(maxDenseHeights, heightsFrom(since, beliefs)) }
}

/** Selects the heights that the heading names, those of the picked payment, and the fork of the nodes' branches. */
export function storyRange({ timeline, picked }: Store, beliefs: Beliefs, named: number[]): TreeRange {
  const { moment } = beliefs
  const keep = [...named, ...moment.blocksWith(picked).map((b) => b.height)]
  const tips = moment.nodes.flatMap((n) => (!n.stopped && timeline.byID.get(n.tip?.id ?? '')) || [])
  const shared = tips.reduce<Block | undefined>(forkPoint, tips[0])
  return { keep, heights: heightsFrom(Math.min(shared?.height ?? Infinity, ...keep), beliefs) }
}
