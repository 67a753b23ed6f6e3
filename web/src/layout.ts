// Where the blocks of the fork tree lie: which lane, and how far along the time.
import { ancestor, type Block, type Peer, type Record } from './record'

export interface Stone {
  block: Block
  lane: number // 0 is the chain of the node that is looked from
  main: boolean
  live: boolean // on a branch that some node follows
  deep: number // under the highest tip of its branch; 0 where no node follows it
  future: boolean
  x: number // pixels from the origin
}

export interface Picture {
  stones: Stone[]
  lanes: number
}

/** What is drawn: the blocks between two times, as one node saw them at a moment. */
export interface Frame {
  from: number
  to: number
  at: number
  viewpoint?: Peer
  x: (at: number) => number
  apart: number // pixels from a block to the next of its branch, at the least
}

/** Lays out the blocks. A branch that left another never comes back to it. */
export function layOut(record: Record, f: Frame): Picture {
  const main = chain(record, f)
  const others = followed(record, f, main)
  const lane = new Map<number, number>()
  const ends: number[] = [Infinity] // when the last block of each lane came
  const grown = new Set<number>()
  const stones = record.between(f.from, f.to).map((block): Stone => {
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
      live: onMain || others.has(block.number),
      deep: main.get(block.number) ?? others.get(block.number) ?? 0,
      future: block.at > f.at,
      x: f.x(block.at),
    }
  })
  spread(stones, f)
  return { stones, lanes: ends.length - 1 }
}

/** The chain of the node that is looked from, each block with its depth; 0 for what it built on that later. */
function chain(record: Record, { from, to, at, viewpoint }: Frame): Map<number, number> {
  const main = new Map<number, number>()
  const stand = viewpoint && record.stand(viewpoint, at)
  const tip = stand?.tip ?? stand?.last
  if (!viewpoint) return main
  let end = tip
  for (const s of record.stands(viewpoint, at, to)) {
    if (!s.tip) continue
    if (end && ancestor(s.tip, end.height) !== end) break // it went over to another branch
    end = s.tip
  }
  for (let b: Block | undefined = end; b && b.at >= from - 60_000; b = b.parent)
    main.set(b.number, tip ? Math.max(0, tip.height - b.height + 1) : 0)
  return main
}

/** The branches that other nodes follow, each block with its depth. */
function followed(record: Record, { from, at }: Frame, main: Map<number, number>): Map<number, number> {
  const deep = new Map<number, number>()
  const tips = record.counted().flatMap((p) => record.stand(p, at).tip ?? [])
  for (const tip of tips.sort((a, b) => b.height - a.height)) {
    for (
      let b: Block | undefined = tip;
      b && b.at >= from - 60_000 && !main.has(b.number) && !deep.has(b.number);
      b = b.parent
    )
      deep.set(b.number, tip.height - b.height + 1)
  }
  return deep
}

/** Blocks that came at once are drawn side by side: earlier ones before the moment looked at, later ones behind it. */
function spread(stones: Stone[], { apart, x, at }: Frame): void {
  const place = new Map(stones.map((s) => [s.block.number, s]))
  const parent = (s: Stone) => s.block.parent && place.get(s.block.parent.number)
  for (const s of stones.toReversed()) {
    const before = parent(s)
    if (before && !before.future) before.x = Math.min(before.x, (s.future ? x(at) + apart : s.x) - apart)
  }
  for (const s of stones) {
    const before = parent(s)
    if (before && s.future) s.x = Math.max(s.x, before.x + apart)
  }
}
