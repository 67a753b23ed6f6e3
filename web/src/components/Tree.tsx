// The tree of blocks: a column per height and a lane per branch, so that a longer branch looks longer.
import { Component } from 'preact'
import { useState } from 'preact/hooks'
import { pageScale, useNarrow, useWidth } from '../hooks/common'
import type { Branch, Stone } from '../model/branches'
import { columnOf, layOutTree, type Columns, type PlacedBranch, type TreeLayout } from '../model/treeLayout'
import { t, tn } from '../text/catalogue'
import { formatNumber, shortId } from '../text/format'
import { depthClass } from './colour'
import { FaceShape } from './Face'

interface Props {
  branches: Branch[]
  since?: number // as in TreeRoom
  keep?: number[] // as in TreeRoom
  links?: boolean // true if the stones link to their blocks' pages
}

export function Tree({ branches, since, keep, links }: Props) {
  const [box, pixels] = useWidth<HTMLDivElement>()
  const narrow = useNarrow()
  const width = pixels / pageScale()
  const layout = layOutTree(branches, { width: width - margin(narrow), step: narrow ? 46 : 72, since, keep })
  const drawn = { layout, links, width, narrow }
  return (
    <div class="tree-box" ref={box}>
      {pixels > 0 && <Drawing json={JSON.stringify(drawn)} {...drawn} />}
    </div>
  )
}

interface DrawingProps {
  layout: TreeLayout
  links?: boolean
  width: number // in SVG units
  narrow: boolean
  json: string // the other properties
}

/** Skips the many renders in which time passes but no block changes. */
class Drawing extends Component<DrawingProps> {
  override shouldComponentUpdate({ json }: DrawingProps): boolean {
    return json !== this.props.json
  }

  override render() {
    return <Svg {...this.props} />
  }
}

/** The coordinates of a tree, in SVG units. */
interface Grid {
  x: (height: number) => number
  y: (lane: number) => number
  step: number
  gap: number // between two lanes
  columns: Columns
  forks: number[] // heights from which a line leads down
  size: number // of a stone; 1 is the largest
  width: number
  narrow: boolean
}

function gridOf({ branches, columns, step, lanes }: TreeLayout, width: number, height: number, narrow: boolean): Grid {
  const margins = narrow ? 36 : 70 // a wide tree has notes above its first lane and below its last
  const gap = Math.min(narrow ? 40 : 46, (height - margins) / Math.max(1, lanes - 1))
  const top = (height - gap * (lanes - 1)) / 2 + 1
  return {
    x: (h) => margin(narrow) + columnOf(columns, h) * step,
    y: (lane) => top + lane * gap,
    size: Math.max(0.12, Math.min(narrow ? 0.9 : 1, step / 42, gap / 32)),
    forks: branches.flatMap((b) => (b.parentLane === undefined ? [] : b.stones[0].height - 1)),
    columns,
    gap,
    step,
    width,
    narrow,
  }
}

const margin = (narrow: boolean): number => (narrow ? 24 : 34)

function Svg({ layout, links, width, narrow }: DrawingProps) {
  const [focused, focus] = useState('')
  const height = narrow ? 92 : 135
  const grid = gridOf(layout, width, height, narrow)
  const stones = layout.branches.flatMap((b) => b.stones)
  const tabStop = stones.find((s) => s.id === focused) ?? layout.branches[0]?.stones.at(-1)
  const finalLanes = layout.branches.filter((b) => b.stones[0].final)
  return (
    <svg
      class={grid.size < 0.45 ? 'tree dense' : 'tree'}
      viewBox={`0 0 ${width} ${height}`}
      role={links ? 'group' : 'img'}
      aria-label={describe(layout) + (links ? ` ${t('Arrows go from block to block.')}` : '')}
      onKeyDown={(e) => onArrowKey(e, layout)}
      onFocusIn={(e) => focus(blockOf(e.target))}
      onFocusOut={(e) => focus(blockOf(e.relatedTarget))}
    >
      <pattern id="hatch" width="8" height="8" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
        <rect class="hatch-ground" width="8" height="8" />
        <rect class="hatch-line" width="3" height="8" />
      </pattern>
      {layout.branches.map((b, i) => (
        <Line key={i} branch={b} grid={grid} />
      ))}
      {finalLanes.map((b) => (
        <FinalBand key={b.lane} branch={b} others={finalLanes} grid={grid} />
      ))}
      {layout.branches.map((b, i) => (
        <g key={i}>
          <Stones branch={b} grid={grid} tabStop={links ? tabStop : undefined} />
          <Gaps branch={b} grid={grid} />
          <Labels branch={b} grid={grid} />
        </g>
      ))}
    </svg>
  )
}

function describe({ branches }: TreeLayout): string {
  const sentences = branches.flatMap(({ stones, length, label, lane }) => {
    const final = stones.findLast((s) => s.final)
    if (lane && !label) return []
    const { height } = stones.at(-1)!
    const end = lane
      ? tn('A branch of {n} block ends at block {height}', 'A branch of {n} blocks ends at block {height}', length, {
          height,
        })
      : t('The chain ends at block {height}', { height })
    const facts = final ? `${end}, ${t('final up to block {height}', { height: final.height })}` : end
    return label ? `${facts}: ${label}.` : `${facts}.`
  })
  return sentences.join(' ') || t('No block yet.')
}

interface BranchProps {
  branch: PlacedBranch
  grid: Grid
}

/** Draws the line through a branch's stones. It leaves the parent vertically, so that it crosses no other stone. */
function Line({ branch: { stones, lane, parentLane }, grid: { x, y, step } }: BranchProps) {
  const [first, last] = [stones[0], stones.at(-1)!]
  const end = last.look === 'open' ? last.height - 1 : last.height
  const bend = Math.min(18, step)
  const start =
    parentLane === undefined
      ? `M${x(first.height) - (first.height && !first.final ? 28 : 0)} ${y(lane)}`
      : `M${x(first.height - 1)} ${y(parentLane)}V${y(lane) - bend}q0 ${bend} ${bend} ${bend}`
  return (
    <>
      <path class="line" data-line={first.look} d={`${start}H${x(end)}`} />
      {end < last.height && <path class="line" data-line="lost" d={`M${x(end)} ${y(lane)}h${step}`} />}
    </>
  )
}

const bandRadius = (size: number): number => Math.max(7, 20 * size)

/** Draws the dark band behind a branch's final blocks. */
function FinalBand({ branch: { stones, lane }, others, grid }: BranchProps & { others: PlacedBranch[] }) {
  const { x, y, size, narrow } = grid
  const lastFinal = (list: Stone[]) => list.findLast((s) => s.final)!.height
  const [first, last] = [stones[0].height, lastFinal(stones)]
  const across = Math.max(5, (narrow ? 24 : 27) * size)
  const up = bandRadius(size)
  const conflicts = lane > 0 && others.some((b) => b.lane < lane && lastFinal(b.stones) >= first)
  const continued = !lane && others.some((b) => b.lane > 0 && b.stones[0].height > last)
  const text = conflicts ? t('final too') : t('final up to block {height}', { height: last })
  return (
    <g class={lane ? 'band other' : 'band'}>
      <rect
        x={x(first) - across}
        y={y(lane) - up}
        width={x(last) - x(first) + 2 * across}
        height={2 * up}
        rx={lane ? up / 3 : up}
      />
      {!narrow && !continued && (
        <text x={Math.max(x(last) + across - 4, text.length * 8.2)} y={y(lane) + (lane ? up + 11 : -up - 12)}>
          {text}
        </text>
      )}
    </g>
  )
}

/** Marks the stretches of a branch that are left out, each with its number of blocks. */
function Gaps({ branch: { stones, lane }, grid: { x, y, columns, gap, size, narrow } }: BranchProps) {
  const crossed = columns.gaps.filter(({ from, to }) => stones[0].height < from && to < stones.at(-1)!.height)
  return (
    <>
      {crossed.map(({ from, to }) => {
        const isInBand = stones.some((s) => s.final && s.height > to)
        const below = isInBand ? bandRadius(size) + 10 : 21
        const fits = !narrow && gap >= below + 11
        return (
          <g key={from} class="left-out" transform={`translate(${x(from)} ${y(lane)})`}>
            <rect x={-11} y={-4} width={22} height={8} />
            <path d="M-6 0h.01M0 0h.01M6 0h.01" />
            {fits && <text y={below}>{tn('{n} block', '{n} blocks', to - from + 1)}</text>}
          </g>
        )
      })}
    </>
  )
}

const minNumbered = 0.7 // smaller stones have no room for their heights

function Stones({ branch: { stones, lane }, grid, tabStop }: BranchProps & { tabStop?: Stone }) {
  const tip = stones.findLast((s) => s.look !== 'open')
  // Where the top line is too dense for single stones, the line itself stands for them.
  const shown = lane === 0 && grid.step < 4 ? stones.filter((s) => s === tip || s.note) : stones
  return (
    <>
      {shown.map((stone) => {
        const depth = (tip?.height ?? 0) - stone.height + 1
        const shape = <StoneShape key={stone.height} stone={stone} depth={depth} lane={lane} grid={grid} />
        if (!tabStop || !stone.id) return shape
        const title = describeStone(stone, depth, lane)
        return (
          <a
            key={stone.id}
            href={'#/block/' + stone.id}
            data-block={stone.id}
            tabindex={stone === tabStop ? 0 : -1}
            aria-label={title}
          >
            <title>{title}</title>
            {shape}
          </a>
        )
      })}
    </>
  )
}

function describeStone({ height, id, look, final }: Stone, depth: number, lane: number): string {
  const place = lane ? t('depth {depth} on another branch', { depth }) : t('depth {depth}', { depth })
  const facts = [
    t('Block {height}', { height }),
    shortId(id!),
    look === 'broken' ? 'invalid' : look === 'lost' ? t('given up') : place,
  ]
  return [...facts, ...(final ? [t('final')] : [])].join(', ')
}

function StoneShape({ stone, depth, lane, grid }: { stone: Stone; depth: number; lane: number; grid: Grid }) {
  const { look, height, final } = stone
  const [x, y, a, b] = [grid.x(height), grid.y(lane), 18 * grid.size, Math.max(3, 13 * grid.size)]
  const text = look === 'broken' ? '✕' : formatNumber(height)
  const inside = grid.size >= minNumbered && text.length <= 5
  const every = [1, 5, 10, 50, 100, 500].find((n) => n * grid.step > 64) ?? 1000
  const milestone = height % every === 0 && depth * grid.step > 64 && !grid.forks.includes(height)
  const below = !lane && (depth === 1 || milestone)
  const round = look === 'common' || look === 'open'
  return (
    <g data-stone={look !== 'common' ? look : final ? 'final' : `d${depthClass(depth)}`}>
      {round ? (
        <ellipse cx={x} cy={y} rx={a} ry={b} />
      ) : (
        <rect x={x - a * 0.94} y={y - b * 0.92} width={a * 1.88} height={b * 1.84} rx={3 * grid.size} />
      )}
      {(inside || below) && (
        <text
          class={`height${inside ? '' : ' outside'}${!lane && depth === 1 ? ' tip' : ''}`}
          x={x}
          y={inside ? y + 0.5 : y + Math.min(b + 14, grid.gap / 2)}
          font-size={inside ? Math.min(13, (a * 3) / text.length) : 11.5}
        >
          {text}
        </text>
      )}
    </g>
  )
}

/** Draws the label at the end of a branch, and those of its notes that fit. */
function Labels({ branch: { stones, lane, label, face }, grid: { x, y, size, width, narrow } }: BranchProps) {
  const last = stones.at(-1)!
  const left = x(last.height) + 18 * size + (last.final ? 16 : 10)
  const final = stones.findLast((s) => s.final)
  const side = lane ? 1 : -1
  let free = final ? Math.max(x(final.height) + 30, 190) : 0 // the band's text comes first
  const notes = stones.flatMap(({ height, note }) => {
    const length = (note?.length ?? 0) * 7.2 + 22
    const at = Math.min(x(height) - 6, width - length)
    if (narrow || !note || at < free) return []
    free = at + length
    return (
      <text key={height} class={lane ? 'note other' : 'note'} x={at} y={y(lane) + side * (13 * size + 13)}>
        ◆ {note}
      </text>
    )
  })
  return (
    <>
      {notes}
      {face && <FaceShape face={face} x={left + 8} y={y(lane)} r={7.5} />}
      <text class={face ? 'label' : 'label faint'} x={left + (face ? 22 : 0)} y={y(lane)}>
        {label}
      </text>
    </>
  )
}

/** Returns the ID of the block that an element belongs to, or ''. */
const blockOf = (e: EventTarget | null): string =>
  (e as Element | null)?.closest('[data-block]')?.getAttribute('data-block') ?? ''

/** Moves the focus to the parent (left), the child (right), or the nearest block in another lane (up, down). */
function onArrowKey(e: KeyboardEvent, { branches }: TreeLayout): void {
  const stones = branches.flatMap(({ stones, lane, parentLane }) => stones.map((s) => ({ ...s, lane, parentLane })))
  const at = stones.find((s) => s.id === blockOf(e.target))
  if (!at || !e.key.startsWith('Arrow')) return
  e.preventDefault()
  e.stopPropagation()
  const nearest = (lane: number) =>
    stones
      .filter((s) => s.lane === lane)
      .sort((a, b) => Math.abs(a.height - at.height) - Math.abs(b.height - at.height))
  const own = branches.find((b) => b.stones.some((s) => s.id === at.id))!.stones
  const isLower = (s: Stone) => s.height < at.height
  const to = {
    ArrowLeft: own.findLast(isLower) ?? stones.filter((s) => s.lane === at.parentLane).findLast(isLower),
    ArrowRight: own.find((s) => s.height > at.height),
    ArrowUp: nearest(at.lane - 1)[0],
    ArrowDown: nearest(at.lane + 1)[0],
  }[e.key]
  const svg = e.currentTarget as Element
  svg.querySelector<SVGAElement>(`[data-block="${to?.id}"]`)?.focus({ preventScroll: true })
}
