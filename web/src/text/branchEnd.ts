// Says what has become of the end of a branch in a lab.
import { areRivals, contains } from '../model/ancestry'
import type { Peer, Timeline } from '../model/timeline'
import type { RpcTip } from '../sources/goTypes'
import { formatList } from './format'

export type ReportedTip = RpcTip & { node?: string } // a lab adds the name of the reporting node

/**
 * Describes one block from the nodes' reports of it. These may be older or newer than the timeline, so the two are never
 * compared: the timeline's branches decide, and the reports count only for a block that is on none of them.
 */
export function describeBranchEnd(timeline: Timeline, reports: ReportedTip[]): string {
  const block = timeline.byID.get(reports[0].hash)
  const stateOf = (p: Peer) => timeline.stateAt(p, timeline.now())
  const names = (peers: Peer[]) => formatList(peers.map((p) => p.name))
  const followers = timeline.nodes().filter((p) => block && contains(stateOf(p).tip, block))
  const heard = followers.filter((p) => stateOf(p).known)
  if (heard.length > 0) return `followed by ${names(heard)}`
  if (followers.length > 0) return `followed by ${names(followers)} when last heard`
  const hasLeft = (p: Peer) => areRivals(stateOf(p).tip, block) && p.tipChanges.some((m) => m.tip === block?.number)
  const former = timeline.nodes().filter(hasLeft)
  if (former.length > 0) return `given up by ${names(former)}`
  const reporters = reports.flatMap((r) => (r.status === 'active' && r.node) || [])
  if (reporters.length > 0) return `followed by ${formatList(reporters.sort())}`
  return reports.some((r) => r.status === 'invalid') ? 'breaks a rule' : 'followed by no node'
}
