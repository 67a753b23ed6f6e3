// What the page may claim about a payment. No node can be asked about past times, recordings or simulations, so this
// repeats the rule of package internal/verdict for its usual goal. Both must pass the cases in that package's testdata.
import type { Finality } from '../sources/rpcTypes'
import type { Store } from './store'
import { ancestor, finalDepth, type Block, type Peer } from './timeline'

export const usualDepth = 6

export interface Facts {
  /** For each node, the viewpoint first: the payment's depth, minus the depth of its rival, or null if unknown. */
  depths: (number | null)[]
  distant?: (number | null)[] // the same for the nodes that do not count, but can raise a doubt
  final?: boolean // the block that confirms or excludes the payment is final on the viewpoint
  losing?: boolean // a branch without that block has more work, or the votes
  void?: boolean // final blocks cannot be trusted
}

export interface Verdict {
  outcome: 'final' | 'confirmed' | 'not yet' | 'ruled out'
  hasRisk: boolean // the payment is confirmed, and there is no reason to doubt the risk at its depth
}

export function verdictOf(facts: Facts): Verdict {
  const side = Math.sign(facts.depths[0] ?? 0)
  if (side === 0) return { outcome: 'not yet', hasRisk: false }
  if (facts.final && !facts.void) return { outcome: side > 0 ? 'final' : 'ruled out', hasRisk: side > 0 }
  const contested = facts.losing || facts.distant?.some((d) => (d ?? 0) * side < 1)
  const least = contested ? 0 : Math.min(...facts.depths.map((d) => (d ?? 0) * side))
  const decided = side > 0 ? 'confirmed' : 'ruled out'
  return { outcome: least >= usualDepth ? decided : 'not yet', hasRisk: side > 0 && least > 0 && !facts.void }
}

/** Reports whether a node has proof that final blocks cannot be trusted. */
export function isVoid({ rival, convicted = [], validators }: Finality): boolean {
  const quorum = Math.floor((2 * validators.length) / 3) + 1
  return !!rival || convicted.length >= Math.max(1, 2 * quorum - validators.length)
}

/** Returns the verdict on a payment at the selected time. */
export function paymentVerdict(store: Store, id: string): Verdict {
  const { timeline } = store
  const [at, own] = [store.time(), store.viewpoint()]
  if (!own) return verdictOf({ depths: [] })
  /** Returns the payment's depth below a tip, or minus that of its rival. */
  const depthAt = (tip: Block | undefined): number | null => {
    const depth = timeline.depth(id, tip)
    if (depth === undefined) return timeline.depth(id, tip?.parent) ?? null // the depth at the tip is loading
    if (depth !== -1) return depth ?? null
    return -Math.max(1, ...timeline.conflicts(id).map((rival) => timeline.depth(rival, tip) ?? 0))
  }
  const depthOn = (p: Peer): number | null => {
    const { known, tip } = timeline.stateAt(p, at)
    return known && !timeline.lost ? depthAt(tip) : null
  }
  const depths = [own, ...timeline.nodes().filter((p) => p !== own)].map(depthOn)
  const [tip, deciding] = [timeline.tip(own, at), Math.abs(depths[0] ?? 0)]
  const block = tip && ancestor(tip, tip.height - deciding + 1)
  const votes = timeline.finalityAt(own, at)?.votes
  const voted = votes && timeline.byID.get(votes.hash)
  const outvoted = !!block && !!voted && ancestor(voted, block.height) !== ancestor(block, voted.height)
  return verdictOf({
    depths,
    distant: timeline.peers.filter((p) => p.distant).map(depthOn),
    final: timeline.markFinal(deciding, own, at) === finalDepth,
    losing: outvoted || (store.view.at === 'live' && timeline.status?.syncing && !store.source.network),
    void: timeline.nodes().some((p) => [timeline.finalityAt(p, at) ?? []].flat().some(isVoid)),
  })
}
