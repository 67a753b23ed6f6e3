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

/** Returns the node's warnings, without those that the stall repeats, as OtherWarnings of package query does. */
export function otherWarnings(store: Store): string[] {
  const stall = currentStall(store)
  const isCovered = (warning: string) =>
    stall?.text.includes(warning) || stall?.peers?.some((id) => warning.includes(id))
  return store.view.at === 'live' ? (store.timeline.status?.warnings ?? []).filter((w) => !isCovered(w)) : []
}
