// Names the nodes that follow a block, for the tip of a lab's branch and for the blocks that contain a payment.
import { areRivals, contains } from '../model/ancestry'
import { listedTip } from '../model/lastDepth'
import type { Store } from '../model/store'
import type { Peer, Timeline } from '../model/timeline'
import type { RpcTip } from '../sources/goTypes'
import type { Tx } from '../sources/rpcTypes'
import { formatList } from './format'
import { names } from './status'

export type ReportedTip = RpcTip & { node?: string } // a lab adds the name of the reporting node

/**
 * Describes one block from the nodes' reports of it. These may be older or newer than the timeline, so the two are never
 * compared: the timeline's branches decide, and the reports count only for a block that is on none of them.
 */
export function describeBranchEnd(timeline: Timeline, reports: ReportedTip[]): string {
  const block = timeline.byID.get(reports[0].hash)
  const stateOf = (p: Peer) => timeline.stateAt(p, timeline.now())
  const followers = timeline.nodes().filter((p) => block && contains(stateOf(p).tip, block))
  const heard = followers.filter((p) => stateOf(p).known)
  if (heard.length > 0) return `followed by ${names(heard, Infinity)}`
  if (followers.length > 0) return `followed by ${names(followers, Infinity)} when last heard`
  const hasLeft = (p: Peer) => areRivals(stateOf(p).tip, block) && p.tipChanges.some((m) => m.tip === block?.number)
  const former = timeline.nodes().filter(hasLeft)
  if (former.length > 0) return `given up by ${names(former, Infinity)}`
  const reporters = reports.flatMap((r) => (r.status === 'active' && r.node) || [])
  if (reporters.length > 0) return `followed by ${formatList(reporters.sort())}`
  return reports.some((r) => r.status === 'invalid') ? 'breaks a rule' : 'followed by no node'
}

/**
 * Marks a block that contains a payment, if some node's branch at the selected time excludes it. Otherwise it returns ''.
 * The node's description of the payment decides if the timeline does not, such as for an old block.
 */
export function markPaymentBlock(store: Store, tx: Pick<Tx, 'blockhash' | 'confirmations'>, id: string): string {
  const { timeline } = store
  const block = timeline.byID.get(id)
  const followers = timeline.shownNodes().filter((p) => block && contains(listedTip(store, p), block))
  const hasRival = timeline.shownNodes().some((p) => areRivals(listedTip(store, p), block))
  if (followers.length === 0) {
    const isOffBestChain = tx.confirmations !== undefined && (tx.confirmations <= 0 || tx.blockhash !== id)
    return hasRival || isOffBestChain ? 'abandoned' : ''
  }
  return hasRival ? `only on the branch of ${names(followers)}` : ''
}
