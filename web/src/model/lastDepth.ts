// What the page knows about a node that has fallen silent. Verdicts and the lists of payments use the same tip.
import { formatDepth } from '../text/format'
import type { Store } from './store'
import type { Block, Depth, NodeState, Payment, Peer } from './timeline'

/** Returns a node's tip at the selected time or, if it is silent, the last one that was heard. */
export function lastTip(store: Store, peer: Peer): Block | undefined {
  const { known, lastReported } = store.timeline.stateAt(peer, store.time())
  if (known || store.view.at !== 'live') return lastReported
  return store.timeline.byID.get(peer.stated?.tip ?? '') ?? lastReported
}

/** Reports whether a silent node's tip comes from the reports that it made afterwards. */
export const isLearntLater = ({ known, tip, lastReported }: NodeState): boolean =>
  !known && !!tip && tip !== lastReported

/** Returns the tip from which the lists count a node's depths. */
export function listedTip(store: Store, peer: Peer): Block | undefined {
  const state = store.timeline.stateAt(peer, store.time())
  return isLearntLater(state) ? state.tip : lastTip(store, peer)
}

/** Returns a payment's depth on a node, as the lists show it. */
export const listedDepth = (store: Store, id: string, peer: Peer): Depth =>
  store.timeline.depthOn(id, peer, store.time(), listedTip(store, peer))

/** Reports whether some payment's depth on some node has more than three digits. */
export const hasLongDepths = (store: Store, payments: Payment[], peers: Peer[]): boolean =>
  payments.some(({ id }) => peers.some((p) => formatDepth(listedDepth(store, id, p)).length > 3))
