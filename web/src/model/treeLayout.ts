// The layout of the tree: a column per height, and a lane per branch. One column can stand for a long stretch.
import type { Branch, Stone } from './branches'

export interface PlacedBranch extends Branch {
  length: number // number of its blocks, including those that are not visible
  lane: number // 0 is the top line
  parentLane?: number // undefined if the branch begins at or before the first column
}

export interface TreeLayout {
  branches: PlacedBranch[] // only the visible stones
  columns: Columns
  step: number // distance between two columns
  lanes: number
}

/** The heights from `first` on, without those in the gaps. Each gap takes a single column. */
export interface Columns {
  first: number
  gaps: { from: number; to: number }[] // lowest first
}

export interface TreeRoom {
  width: number // from the first column to the right edge
  step: number // the preferred distance between two columns
  since?: number // a height that must be visible
  keep?: number[] // heights that must be visible; if this is set, the stretches between them may be left out
}

const tightest = 0.75 // stretches are left out before the columns come closer than this fraction of the preferred step
const maxOverhang = 6 // in blocks
const maxContext = 30 // in blocks

const lastHeight = (b: Branch): number => b.stones.at(-1)!.height

/** Returns the approximate width of a branch's last stone and label, from the centre of the stone. */
const labelWidth = ({ label = '', face }: Branch): number => (face ? 52 : 30) + label.length * 8.2

const undecided = (s: Stone): boolean => s.look !== 'common' && s.look !== 'lost' && s.look !== 'open'

/** Returns the column of a height, or of the gap that contains it. */
export const columnOf = ({ first, gaps }: Columns, height: number): number =>
  gaps.reduce((column, { from, to }) => column - Math.max(0, Math.min(height, to) - from), height - first)

const isVisible = ({ first, gaps }: Columns, height: number): boolean =>
  height >= first && !gaps.some(({ from, to }) => from <= height && height <= to)

/** Lays out the newest heights. An undecided fork stays in view, and so do the heights that `room` names. */
export function layOutTree(given: Branch[], room: TreeRoom): TreeLayout {
  const all = room.keep ? withoutOverhangs(given, room.keep) : given
  const filled = all.filter((b) => b.stones.length > 0)
  if (filled.length === 0) return { branches: [], columns: { first: 0, gaps: [] }, step: room.step, lanes: 1 }
  const columns = chooseColumns(filled, room)
  const step = stepOf(filled, columns, room)
  const taken: [from: number, to: number][][] = []
  const lanes: number[] = [] // by index in `all`
  const branches = all.flatMap((b, i): PlacedBranch[] => {
    if (b.stones.length === 0 || !isVisible(columns, lastHeight(b))) return []
    const stones = b.stones.filter((s) => isVisible(columns, s.height))
    const parentLane = i > 0 ? (lanes[b.parent ?? 0] ?? 0) : undefined
    const from = columnOf(columns, stones[0].height) - 1
    const to = columnOf(columns, lastHeight(b)) + (b.label ? labelWidth(b) / step : 0)
    let lane = parentLane === undefined ? 0 : parentLane + 1
    while (taken[lane]?.some(([a, z]) => from <= z && a <= to)) lane++
    taken[lane] = [...(taken[lane] ?? []), [from, to]]
    lanes[i] = lane
    return [
      {
        ...b,
        stones,
        length: lastHeight(b) - b.stones[0].height + 1,
        lane,
        parentLane: from < 0 ? undefined : parentLane,
      },
    ]
  })
  return { branches, columns, step, lanes: taken.length }
}

/** Empties the abandoned branches that end far above all heights that matter, as they do after a fall in height. */
function withoutOverhangs(all: Branch[], keep: number[]): Branch[] {
  const ends = all.map((b) => b.stones.at(-1))
  const top = Math.max(...keep, ...ends.map((s) => (s && s.look !== 'lost' ? s.height : 0)))
  return all.map((b, i) => ((ends[i]?.height ?? 0) > top + maxOverhang ? { ...b, stones: [] } : b))
}

/** Returns the largest distance between two columns at which the visible branches and their labels fit. */
function stepOf(branches: Branch[], columns: Columns, room: TreeRoom): number {
  const visible = branches.filter((b) => isVisible(columns, lastHeight(b)))
  const steps = visible.map((b) => (room.width - labelWidth(b)) / Math.max(1, columnOf(columns, lastHeight(b))))
  return Math.max(0.1, Math.min(room.step, ...steps))
}

/** Shows all heights from the lowest required one if they fit, and else as many around each required one as fit. */
function chooseColumns(branches: Branch[], room: TreeRoom): Columns {
  const [main] = branches
  const open = branches.filter((b) => undecided(b.stones[0]))
  const ends = open.flatMap((b) => [b.stones[0].height - 1, b.stones[0].height, lastHeight(b)])
  const required = [...(room.keep ?? []), ...ends, lastHeight(main)].map((h) => Math.max(h, main.stones[0].height))
  const newest = Math.max(...branches.map((b) => lastHeight(b) - Math.floor((room.width - labelWidth(b)) / room.step)))
  const first = Math.max(main.stones[0].height, Math.min(newest, room.since ?? Infinity, ...required))
  const fits = (columns: Columns) => stepOf(branches, columns, room) >= tightest * room.step
  const whole = { first, gaps: [] }
  if (!room.keep || fits(whole)) return whole
  // The band of final blocks is labelled with its last visible one, so that must be the true end.
  const finals = branches.flatMap((b) => b.stones.findLast((s) => s.final)?.height ?? [])
  const kept = [...required, ...finals.filter((height) => height > Math.min(...required))]
  const present = new Set(branches.flatMap((b) => b.stones.map((s) => s.height)))
  let context = 0
  while (context < maxContext && fits(columnsAround(kept, context + 1, present))) context++
  return columnsAround(kept, context, present)
}

/**
 * Returns the columns from the lowest of some heights on, with gaps where none is within `context` blocks. That context
 * ends at the first height that is not `present`.
 */
function columnsAround(heights: number[], context: number, present: Set<number>): Columns {
  const sorted = heights.toSorted((a, b) => a - b)
  const beyond = (height: number, direction: number) => {
    let distance = 1
    while (distance <= context && present.has(height + direction * distance)) distance++
    return height + direction * distance
  }
  const between = sorted.slice(1).map((height, i) => ({ from: beyond(sorted[i], 1), to: beyond(height, -1) }))
  return { first: sorted[0], gaps: between.filter(({ from, to }) => to > from) }
}
