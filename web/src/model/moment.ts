// A Moment is everything that the network diagram and the tree need to know about one point in time. It is plain data,
// so the store and the lesson can both provide one.
import type { Finality } from '../sources/rpcTypes'
import type { Hop } from '../sources/source'
import { contains } from './ancestry'
import type { Link } from './topology'

export interface ChainBlock {
  id: string
  height: number
  parent?: ChainBlock
  older?: ChainBlock // see Linked
  invalid?: string // the rule that the block or an ancestor breaks
}

export interface NodeMoment {
  name: string
  tip?: ChainBlock // for a stopped node, its last known tip
  moves: { at: number; tip: ChainBlock }[] // the latest changes of the tip, oldest first
  stopped?: 'stopped' | 'paused' | 'silent' | 'unrecorded'
  behaviour?: string // set if the node is Byzantine, such as "censoring ann"
  skew?: number // how far the node's clock is ahead, in ms
  finality?: Finality
}

export interface Moment {
  now: number // in ms, by the same clock as moves and hops
  blocks: ChainBlock[] // the blocks found so far, oldest first; old ones may be omitted
  nodes: NodeMoment[]
  links: Link[]
  /** Returns the messages that carried a block or payment, with the nodes' names as their ends. */
  hops(id: string): Hop[]
  /** Returns the blocks that contain a payment. */
  blocksWith(payment: string): ChainBlock[]
}

/** Returns the evidence against validators that any node holds. */
export const convictionsOf = ({ nodes }: Moment) => nodes.flatMap((n) => n.finality?.convicted ?? [])

/** Reports whether a Byzantine behaviour involves withholding blocks. */
export const withholdsBlocks = (behaviour = ''): boolean =>
  /^(selfish|following|double-spending|withholding)/.test(behaviour)

/** Returns the blocks of a node's chain that no other node's chain contains, oldest first. */
export function withheldBy(moment: Moment, name: string): ChainBlock[] {
  const others = moment.nodes.filter((n) => n.name !== name && n.tip)
  const blocks: ChainBlock[] = []
  let block = moment.nodes.find((n) => n.name === name)?.tip
  for (; block && !others.some((n) => contains(n.tip, block!)) && blocks.length < 50; block = block.parent)
    blocks.unshift(block)
  return others.length ? blocks : []
}
