// The history of the connections between nodes. A simulation records it itself. Real nodes report only their present
// peers, so a lab's page keeps each change that it sees.
import type { ConnectionChange, ConnectionLogs } from '../sources/source'
import { certaintyAt } from './knowledge'

const maxEntries = 400 // per link

const keyOf = (a: string, b: string): string => [a, b].sort().join(' ')

/** Appends the state of the link between two named nodes to its log, if it differs from the last one. */
export function logConnection(logs: ConnectionLogs, a: string, b: string, change: ConnectionChange): void {
  const log = logs.get(keyOf(a, b)) ?? []
  if (log.at(-1)?.connected === change.connected) return
  if (log.push(change) > maxEntries) log.splice(0, maxEntries / 4)
  logs.set(keyOf(a, b), log)
}

/** Reports whether two named nodes were connected at a time. Returns undefined if that is not recorded. */
export function wasConnected(logs: ConnectionLogs | undefined, a: string, b: string, at: number): boolean | undefined {
  const log = logs?.get(keyOf(a, b)) ?? []
  return certaintyAt(log, at) === 'known' ? log.findLast((c) => c.at <= at)!.connected : undefined
}
