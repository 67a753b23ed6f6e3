// Answers getconvergence for the sources that know every node's tip.
import { agreedDepths } from '../model/timeline'
import type { Convergence, NodeDepth } from './rpcTypes'

/** Describes a node whose tip is known first-hand, and the depth of a payment or block there. */
export function nodeDepth(
  { id, agent, counted }: { id: string; agent?: string; counted: boolean },
  tip: { hash: string; height: number } | undefined,
  depth: number | null,
): NodeDepth {
  return { peer: id, agent, height: tip?.height ?? 0, tip: tip?.hash ?? null, depth, counted, age: 0 }
}

/** Summarises the depths of a payment, or of a block if `payment` is undefined. The first node is the one that answers. */
export function convergenceOf(nodes: NodeDepth[], payment: { seen: number } | undefined, now: number): Convergence {
  const [self, ...peers] = nodes
  return {
    kind: payment ? 'tx' : 'block',
    self,
    peers,
    counted: nodes.length,
    ...agreedDepths(nodes.map((n) => n.depth)),
    seen: payment?.seen,
    since_seen: payment && (now - payment.seen) / 1000,
  }
}
