// Derives the moment and the nodes' beliefs from the store, at its selected time.
import type { Faults } from '../sources/source'
import { forkPoint } from './ancestry'
import { beliefsOf, isRival, type Beliefs, type Order } from './beliefs'
import type { Moment, NodeMoment } from './moment'
import { latestDoubleSpend, paymentText, userPayments } from './payments'
import type { Store, View } from './store'
import { lastBefore, type Block, type Peer } from './timeline'
import { faultsAt, linksOf, noFaults, sidesOf, type Link } from './topology'

const keptMoves = 32
const turnedFor = 3000 // in ms of real time

export function momentOf(store: Store, at = store.view.at): Moment {
  const { timeline, source } = store
  const { network } = source
  const now = at === 'live' ? timeline.now() : at
  const faults = (network && faultsAt(network, at)) ?? noFaults
  const peers = timeline.shownNodes()
  const nameOf = (id: string) => peers.find((p) => p.id === id)?.name ?? id
  const listed = network?.nodes.map((n) => ({ name: n.name, peer: peers.find((p) => p.id === n.peer) }))
  return {
    now,
    blocks: [...timeline.blocks.values()].filter((b) => b.at <= now),
    nodes: (listed ?? peers.map((peer) => ({ name: peer.name, peer }))).map(({ name, peer }) => ({
      name,
      behaviour: faults.behaviours[name],
      skew: faults.skew_ms[name],
      ...(peer ? stateOf(store, peer, now) : { moves: [] }),
      ...(faults.down.includes(name) && { stopped: 'stopped' }),
      ...(faults.paused.includes(name) && { stopped: 'paused' }),
    })),
    links: linksAt(store, faults, at, now),
    hops: (id) => source.hops?.(id).map((h) => ({ ...h, from: nameOf(h.from), to: nameOf(h.to) })) ?? [],
    blocksWith: (id) => timeline.placement(id).blocks.flatMap((b) => timeline.byID.get(b) ?? []),
  }
}

function linksAt(store: Store, faults: Faults, at: View['at'], now: number): Link[] {
  const { source, timeline } = store
  if (source.run || store.isBeforeRecord()) return []
  return source.network ? linksOf(source.network, faults, at) : ownLinks(store, timeline.shownNodes(), now)
}

/**
 * Returns the links of a single node. It knows only its own, and counts that to a silent peer as cut. A distant node has
 * a link only if there is just one peer through which it can be heard.
 */
function ownLinks({ timeline }: Store, peers: Peer[], now: number): Link[] {
  const self = timeline.peers[0]
  const direct = peers.filter((p) => p !== self && !p.distant)
  const relay = direct.length === 1 ? direct[0] : undefined
  return peers.flatMap((p, i): Link[] => {
    const from = p.distant ? relay : self
    const { known } = timeline.stateAt(p, now)
    if (p === self || !from || (p.distant && !known)) return []
    const other = peers.indexOf(from)
    return [{ ends: [Math.min(other, i), Math.max(other, i)], state: known ? 'whole' : 'cut' }]
  })
}

function stateOf({ timeline }: Store, peer: Peer, now: number): Omit<NodeMoment, 'name'> {
  const { known, tip, lastReported } = timeline.stateAt(peer, now)
  const end = lastBefore(peer.tipChanges, now) + 1
  const moves = peer.tipChanges.slice(Math.max(0, end - keptMoves), end).flatMap(({ at, tip }) => {
    const block = timeline.blocks.get(tip)
    return block ? [{ at, tip: block }] : []
  })
  return {
    tip: tip ?? lastReported,
    moves,
    stopped: known ? undefined : timeline.isUnrecorded(peer, now) ? 'unrecorded' : 'silent',
    finality: timeline.finalityAt(peer, now),
  }
}

/** Returns what the nodes believe: their branches, or, on one branch, the rival payments that they hold. */
export function currentBeliefs(store: Store, at = store.view.at): Beliefs {
  const { source, timeline, view } = store
  const moment = momentOf(store, at)
  const speed = (view.at === 'live' ? source.time?.speed : view.playing) || 1
  const options = { common: witnesses(store, moment), turnedFor: Math.min(turnedFor * speed, timeline.spacing * 2000) }
  const byBranch = beliefsOf(moment, options)
  const forked = byBranch.sides.length > 1 || byBranch.nodes.some((n) => isRival(n.face))
  const pair = !forked && source.hops && latestDoubleSpend(store, userPayments(store))
  // Once a block contains one of the payments, the branches say it all.
  if (!pair || pair.some((id) => moment.blocksWith(id).some((b) => timeline.byID.get(b.id)!.at <= moment.now)))
    return byBranch
  const orders = pair.map((id): Order => {
    const { memo, to } = paymentText(timeline, id)
    return { id, name: memo || `→ ${to}` }
  })
  const byOrder = beliefsOf(moment, { ...options, orders: [orders[0], orders[1]] })
  return byOrder.nodes.some((n) => n.face === 'rival') ? byOrder : byBranch
}

/**
 * Returns the nodes whose branch is drawn as the common one. That is the viewpoint node, unless the links are known and
 * the fork is recent: then it is the honest nodes on the viewpoint's side of the cut that caused the fork. If no cut
 * did, the result is undefined, which stands for all honest nodes.
 */
function witnesses(store: Store, moment: Moment): string[] | undefined {
  const { timeline, source, view } = store
  const viewpoint = store.viewpoint()?.name ?? ''
  const tips = moment.nodes.flatMap((n) => (!n.stopped && !n.behaviour && timeline.byID.get(n.tip?.id ?? '')) || [])
  const root = tips.reduce<Block | undefined>(forkPoint, tips[0])
  if (view.from || !source.network || !root || tips.some((tip) => tip.height - root.height >= keptMoves))
    return [viewpoint]
  const past = source.network.past?.filter((c) => c.at <= moment.now) ?? []
  const cut = past.findLast((c, i) => (past[i + 1]?.at ?? Infinity) > root.at && c.faults.links.some((l) => l.cut))
  if (!cut) return undefined
  const sides = sidesOf(source.network, cut.faults).map((side) => side.map((i) => moment.nodes[i]))
  const own = sides.length > 1 ? sides.find((side) => side.some((n) => n.name === viewpoint)) : undefined
  return own?.filter((n) => !n.behaviour).map((n) => n.name) ?? [viewpoint]
}
