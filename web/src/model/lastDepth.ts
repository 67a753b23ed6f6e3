// What the page knows about a node that has fallen silent. Verdicts and the lists of payments use the same tip.
import { formatDepth } from '../text/format'
import type { Store } from './store'
import type { Block, Depth, Payment, Peer } from './timeline'

/** Returns a node's tip at the selected time or, if it is silent, the last one that was heard. */
export function lastTip(store: Store, peer: Peer): Block | undefined {
  const { known, lastReported } = store.timeline.stateAt(peer, store.time())
  if (known || store.view.at !== 'live') return lastReported
  return store.timeline.byID.get(peer.stated?.tip ?? '') ?? lastReported
}

/** Reports whether the lists show a node's last depths, because it is real, and silent at present. */
export const showsLastDepth = (store: Store, peer: Peer): boolean =>
  store.isLiveAndReal() && !store.timeline.stateAt(peer, store.time()).known

/** Returns the tip from which the lists count a node's depths. */
export const listedTip = (store: Store, peer: Peer): Block | undefined =>
  showsLastDepth(store, peer) ? lastTip(store, peer) : store.timeline.tip(peer, store.time())

/** Returns a payment's depth on a node, as the lists show it. */
export const listedDepth = (store: Store, id: string, peer: Peer): Depth =>
  store.timeline.depthOn(id, peer, store.time(), listedTip(store, peer))

/** Reports whether some payment's depth on some node has more than three digits. */
export const hasLongDepths = (store: Store, payments: Payment[], peers: Peer[]): boolean =>
  payments.some(({ id }) => peers.some((p) => formatDepth(listedDepth(store, id, p)).length > 3))
