// What the page says about a payment on each node. The lists, the chart and the payment's own page all read it here.
import { isLearntLater, listedDepth } from './lastDepth'
import type { Store } from './store'
import type { Depth, Peer } from './timeline'

/** A payment's state on one node, at the selected time. */
export interface PaymentState {
  depth: Depth // null if it is unknown, or if the payment is unheard of
  absence?: 'unheard' | 'replaced' // why the payment is not waiting on the node, although its chain allows it
  hearsay?: 'last heard' | 'learnt later' // where the depth comes from, if the node is silent
}

export function paymentState(store: Store, id: string, peer: Peer): PaymentState {
  const { timeline } = store
  const at = store.time()
  const node = timeline.stateAt(peer, at)
  const depth = listedDepth(store, id, peer)
  if (!node.known) return { depth, hearsay: isLearntLater(node) ? 'learnt later' : 'last heard' }
  // Depth 0 only means that the node's branch has neither the payment nor a rival.
  if (depth === null || (depth === 0 && isUnheardOf(store, id, peer)))
    return { depth: null, absence: peer.own ? 'unheard' : undefined }
  // If the rival is in a block of the page's own node, it says nothing about the mempools on other branches.
  const isReplaced = depth === 0 && timeline.isReplaced(id, at) && listedDepth(store, id, timeline.peers[0]) === 0
  return { depth, absence: isReplaced ? 'replaced' : undefined }
}

/** Reports whether a payment had yet to reach a node, or even the source, at the selected time. */
function isUnheardOf(store: Store, id: string, peer: Peer): boolean {
  const { source, timeline } = store
  return (timeline.seen.get(id) ?? 0) > store.time() || !!source.lacksPayment?.(peer.id, id, store.time())
}

/**
 * Returns the state that stands for a payment as a whole: the one in which it has come furthest. The last states of
 * silent nodes count only if no other node has the payment.
 */
export function leadingState(states: PaymentState[]): PaymentState | undefined {
  const known = states.filter((s) => s.depth != null)
  const current = known.filter((s) => !s.hearsay)
  const [furthest] = (current.length > 0 ? current : known).toSorted((a, b) => b.depth! - a.depth!)
  return furthest ?? states.find((s) => !s.absence) ?? states.at(0)
}
