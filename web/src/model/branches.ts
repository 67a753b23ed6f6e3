// Turns the blocks of a moment into the branches that the tree draws.
import { t, tn } from '../text/catalogue'
import { formatList, formatName } from '../text/format'
import { areRivals, below, contains } from './ancestry'
import { leavesOf, type Beliefs, type Face } from './beliefs'
import { withholdsBlocks, type ChainBlock, type NodeMoment } from './moment'

export interface Stone {
  height: number
  look: 'common' | 'rival' | 'secret' | 'lost' | 'broken' | 'open'
  id?: string
  final?: boolean
  note?: string
}

export interface Branch {
  stones: Stone[] // lowest first; blocks that the page lacks are left out
  parent?: number // index of the branch that it forks from; by default the first, which is the top line
  label?: string // shown after the last stone
  face?: Face // shown before the label
}

export interface BranchOptions {
  notes?: { [payment: string]: string } // a text for the blocks that contain a payment
  open?: string // adds the block that is being mined, with this label
  heights?: number // how many heights to return, up to the tip of the common branch
}

/** Returns the common branch, then the others that nodes follow, then the abandoned ones, newest first. */
export function branchesOf(beliefs: Beliefs, { notes = {}, open, heights = 100 }: BranchOptions = {}): Branch[] {
  const { moment, lead } = beliefs
  if (!lead) return []
  const lowest = lead.height - heights
  const hiding = moment.nodes.filter((n) => withholdsBlocks(n.behaviour))
  // A block above the end of a followed branch is not abandoned: no node has reported it as its tip yet.
  const followed = [lead, ...leavesOf(tipsOf(moment.nodes))]
  const parents = new Set(moment.blocks.map(below))
  const isLostTip = (b: ChainBlock) => b.height > lowest && !parents.has(b) && !followed.some((tip) => contains(b, tip))
  const ends: [Stone['look'], ChainBlock[]][] = [
    ['common', [lead]],
    ['rival', tipsOf(moment.nodes.filter((n) => !hiding.includes(n)))],
    ['secret', tipsOf(hiding)],
    ['lost', moment.blocks.filter(isLostTip).reverse()],
  ]
  const finals = new Set(moment.nodes.map((n) => n.finality?.final.hash))
  const noted = new Map(Object.entries(notes).flatMap(([id, text]) => moment.blocksWith(id).map((b) => [b, text])))
  const branches: Branch[] = []
  const placed = new Map<ChainBlock | undefined, number>()
  for (const [look, tips] of ends) {
    for (const tip of tips) {
      const path: ChainBlock[] = []
      let block: ChainBlock | undefined = tip
      for (; block && block.height > lowest && !placed.has(block); block = below(block)) path.push(block)
      // Without a known fork, blocks that no node follows may be an early part of the common branch.
      if (path.length === 0 || (look === 'lost' && !path.at(-1)!.parent && !areRivals(tip, lead))) continue
      const stones: Stone[] = []
      let final = false
      for (const b of path) {
        final ||= finals.has(b.id)
        stones.push({ id: b.id, height: b.height, look, final, note: noted.get(b), ...brokenLook(b) })
        placed.set(b, branches.length)
      }
      const parent = placed.get(block)
      if (stones.at(-1)!.final && parent !== undefined)
        for (const s of branches[parent].stones) s.final ||= s.height <= block!.height
      branches.push({ stones: stones.reverse(), parent, ...labelOf(moment.nodes, tip, look, stones.length) })
    }
  }
  if (open !== undefined)
    branches[0] = { stones: [...branches[0].stones, { height: lead.height + 1, look: 'open' }], label: open }
  return branches
}

/** Returns the stones from one height to another, for a branch without a moment. `notes` contains texts by height. */
export const stonesOf = (from: number, to: number, look: Stone['look'], notes: { [height: number]: string } = {}) =>
  Array.from({ length: to - from + 1 }, (_, i): Stone => ({ height: from + i, look, note: notes[from + i] }))

/** Marks an invalid block. The first one of a branch is labelled with the name of its rule. */
const brokenLook = ({ invalid, parent }: ChainBlock): Partial<Stone> =>
  invalid ? { look: 'broken', note: parent?.invalid ? undefined : invalid.split(':')[0] } : {}

const tipsOf = (nodes: NodeMoment[]): ChainBlock[] =>
  nodes.flatMap((n) => n.tip ?? []).sort((a, b) => b.height - a.height)

const maxLabel = 16 // in characters; longer lists of names are replaced by their number

/** Names or counts the nodes whose tip ends a branch. */
function labelOf(nodes: NodeMoment[], tip: ChainBlock, look: Stone['look'], length: number): Partial<Branch> {
  if (look === 'lost') return length > 1 ? { label: t('abandoned') } : {}
  const all = nodes.filter((n) => n.tip === tip)
  const heard = all.filter((n) => !n.stopped)
  const honest = heard.filter((n) => !n.behaviour)
  const shown = [honest, heard, all].find((list) => list.length > 0) ?? []
  const names = formatList(shown.map((n) => formatName(n.name)))
  const count =
    shown === honest && nodes.some((n) => n.behaviour)
      ? tn('{n} honest node', '{n} honest nodes', shown.length)
      : tn('{n} node', '{n} nodes', shown.length)
  const who = names.length <= maxLabel && shown.length <= 2 ? names : count
  if (shown === all) return { label: t('{nodes}, silent', { nodes: who }), face: 'silent' }
  if (look === 'secret') return { label: t('{nodes}, in secret', { nodes: who }), face: 'traitor' }
  return { label: who, face: look === 'common' ? 'common' : 'rival' }
}
