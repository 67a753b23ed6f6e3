// Selects what a node says about its own troubles.
import type { Store } from '../model/store'
import type { Stall } from '../sources/rpcTypes'

/**
 * Returns the main reason why nothing happens now, if there is one. A lab's page has none: it knows the faults, and the
 * remedies for a single node do not apply to them.
 */
export function currentStall({ source, view, timeline }: Store): Stall | undefined {
  return source.network || view.at !== 'live' || timeline.lost ? undefined : timeline.status?.stall
}

/** Returns the node's warnings, without those that the shown stall covers. */
export function otherWarnings(store: Store): string[] {
  const { status } = store.timeline
  if (!status || store.view.at !== 'live') return []
  const covered = (currentStall(store) && status.covered_warnings) ?? []
  return status.warnings.filter((_, i) => !covered.includes(i))
}
