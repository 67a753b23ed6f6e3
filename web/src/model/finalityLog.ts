// The history of what one node has reported about finality. Nodes report only their present state, so the page keeps
// each change that it sees.
import type { Finality } from '../sources/rpcTypes'
import type { Change } from '../sources/source'

/** The changes, oldest first. */
export type FinalityLog = (Change & { status: Finality })[]

const maxEntries = 2000

const shown = (s: Finality): string =>
  [s.final.hash, s.votes?.voters, s.stall, s.rival?.hash, s.convicted?.length].join(' ')

/**
 * Appends a node's state to its log, unless it is older than the last entry or would look the same. `polled` is the time
 * of the previous poll, if the exact time of the change is unknown.
 */
export function logFinality(log: FinalityLog, at: number, status: Finality, polled = at): void {
  const last = log.at(-1)
  if (last && (at < last.at || shown(last.status) === shown(status))) return
  const after = last ? polled : -Infinity
  if (log.push({ after, at, status }) > maxEntries) log.splice(0, maxEntries / 4)
}
