// The layout of the fork tree: assigns each block a lane and an x position.
import { ancestor, type Block, type Peer, type Timeline } from './timeline'

export interface PlacedBlock {
  block: Block
  lane: number // lane 0 is the viewpoint node's chain
  main: boolean
  followed: boolean // true if the block is on some node's active chain
  depth: number // confirmation depth below the highest tip of its branch; 0 if not followed
  future: boolean
  x: number // relative to the tree's origin
}

export interface TreeLayout {
  blocks: PlacedBlock[]
  lanes: number
}

/** The time range to lay out, the selected time, and the node from whose viewpoint the tree is drawn. */
export interface Viewport {
  from: number
  to: number
  at: number
  viewpoint?: Peer
  x: (at: number) => number
  minGap: number // minimum distance between a block and its child on the x axis
}

/** Lays out the visible blocks. A branch never returns to the lane that it forked from. */
export function layOutTree(timeline: Timeline, f: Viewport): TreeLayout {
  const main = mainChain(timeline, f)
  const others = followedBranches(timeline, f, main)
  const lane = new Map<number, number>()
  const ends: number[] = [Infinity] // time of the last block in each lane
  const grown = new Set<number>()
  const blocks = timeline.blocksBetween(f.from, f.to).map((block): PlacedBlock => {
    const onMain = main.has(block.number)
    let l = 0
    if (!onMain) {
      const p = block.parent
      const on = p ? lane.get(p.number) : undefined
      if (p && on && !grown.has(p.number)) l = on
      else for (l = 1; ends[l] !== undefined && ends[l] > (p?.at ?? block.at) - 1;) l++
      if (p) grown.add(p.number)
      ends[l] = block.at
    }
    lane.set(block.number, l)
    return {
      block,
      lane: l,
      main: onMain,
      followed: onMain || others.has(block.number),
      depth: main.get(block.number) ?? others.get(block.number) ?? 0,
      future: block.at > f.at,
      x: f.x(block.at),
    }
  })
  spread(blocks, f)
  return { blocks, lanes: ends.length - 1 }
}

/** Maps the blocks of the viewpoint node's chain to their depths. Blocks after the selected time have depth 0. */
function mainChain(timeline: Timeline, { from, to, at, viewpoint }: Viewport): Map<number, number> {
  const main = new Map<number, number>()
  const stand = viewpoint && timeline.stateAt(viewpoint, at)
  const tip = stand?.tip ?? stand?.lastReported
  if (!viewpoint) return main
  let end = tip
  for (const s of timeline.statesBetween(viewpoint, at, to)) {
    if (!s.tip) continue
    if (end && ancestor(s.tip, end.height) !== end) break // the node reorganised to another branch
    end = s.tip
  }
  for (let b: Block | undefined = end; b && b.at >= from - 60_000; b = b.parent)
    main.set(b.number, tip ? Math.max(0, tip.height - b.height + 1) : 0)
  return main
}

/** Maps the blocks of the branches that other nodes follow to their depths. */
function followedBranches(timeline: Timeline, { from, at }: Viewport, main: Map<number, number>): Map<number, number> {
  const depth = new Map<number, number>()
  const tips = timeline.nodes().flatMap((p) => timeline.stateAt(p, at).tip ?? [])
  for (const tip of tips.sort((a, b) => b.height - a.height)) {
    for (
      let b: Block | undefined = tip;
      b && b.at >= from - 60_000 && !main.has(b.number) && !depth.has(b.number);
      b = b.parent
    )
      depth.set(b.number, tip.height - b.height + 1)
  }
  return depth
}

/** Moves overlapping blocks apart: past blocks to the left, and blocks after the selected time to the right. */
function spread(blocks: PlacedBlock[], { minGap, x, at }: Viewport): void {
  const place = new Map(blocks.map((s) => [s.block.number, s]))
  const parent = (s: PlacedBlock) => s.block.parent && place.get(s.block.parent.number)
  for (const s of blocks.toReversed()) {
    const before = parent(s)
    if (before && !before.future) before.x = Math.min(before.x, (s.future ? x(at) + minGap : s.x) - minGap)
  }
  for (const s of blocks) {
    const before = parent(s)
    if (before && s.future) s.x = Math.max(s.x, before.x + minGap)
  }
}
