// The fork tree: all blocks along a time axis, one lane per branch, with a badge at each node's tip.
import { Component } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { usePan } from '../hooks/usePan'
import { paymentText } from '../model/payments'
import type { Store } from '../model/store'
import type { Block, Peer } from '../model/timeline'
import type { PartitionPeriod } from '../model/topology'
import { layOutTree, type PlacedBlock, type TreeLayout } from '../model/treeLayout'
import { withheldBlocks } from '../model/withholding'
import { formatNumber, formatTime, shortId } from '../text/format'
import { depthClass } from './colour'

const maxDrawnBlocks = 420 // with more blocks in view, the main chain is drawn as a plain line
const firstLaneGap = 46 // distance from the main chain to the first branch, in SVG units
const laneGap = 30 // distance between branches; it shrinks if there are more than three

interface Props {
  width: number // in pixels
  unit: number // pixels per SVG unit; larger on large screens
  partitions?: PartitionPeriod[] // periods to shade because the network was partitioned
  markedPayments?: string[] // IDs of payments whose blocks get a marker
}

export function ForkTree({ width: pixels, unit, partitions = [], markedPayments = [] }: Props) {
  const store = useStore()
  const svg = useRef<SVGSVGElement>(null)
  const [focused, focus] = useState(-1) // number of the focused block, or -1
  usePan(svg, store, pixels)
  const width = pixels / unit
  const { timeline, view } = store
  const at = store.time()
  const left = store.leftEdge()
  const scale = width / view.width
  const origin = useOrigin(left, scale)
  const geometry = useGeometry(store, width, origin)
  const { blocks, lanes, tall, byNumber } = geometry
  const shift = (left - origin) * scale
  return (
    <svg
      ref={svg}
      class="tree"
      width={pixels}
      height={tall * unit}
      viewBox={`0 0 ${width} ${tall}`}
      role="group"
      onKeyDown={(e) => onArrowKey(e, store, byNumber)}
      onFocusIn={(e) => focus(blockOf(e.target))}
      onFocusOut={(e) => focus(blockOf(e.relatedTarget))}
      aria-label={`Fork tree of ${blocks.length} blocks, ${lanes} branches beside the best chain. Arrows go from block to block.`}
    >
      {partitions.map((p) => {
        const [from, to] = [Math.max(-1, (p.from - left) * scale), Math.min(((p.until ?? at) - left) * scale, width)]
        return to > from && <rect key={p.from} class="was-cut" x={from} width={to - from} y={2} height={tall - 2} />
      })}
      <g transform={`translate(${-shift}, 0)`}>
        <Blocks
          geometry={geometry}
          focused={focused}
          picked={store.picked}
          highlighted={store.picked ? timeline.placement(store.picked).blocks : []}
          withheld={withheldBlocks(store)}
        />
        {markedPayments.map((id) => (
          <PaymentMarker key={id} store={store} id={id} geometry={geometry} />
        ))}
        <NodeBadges store={store} geometry={geometry} edge={shift + width} />
      </g>
      {view.at !== 'live' && <line class="now" x1={(at - left) * scale} x2={(at - left) * scale} y1={0} y2={tall} />}
    </svg>
  )
}

interface PaymentMarkerProps {
  store: Store
  id: string
  geometry: TreeGeometry
}

/** Lays out the tree for a drawing that is `width` SVG units wide. */
function useGeometry(store: Store, width: number, origin: number): TreeGeometry {
  const { timeline, view } = store
  const at = store.time()
  const scale = width / view.width
  const x = (t: number) => (t - origin) * scale
  // Scrolling only translates the SVG group. The layout is recomputed when the view has moved by its whole width.
  const part = Math.floor(store.leftEdge() / view.width)
  const viewpoint = store.viewpoint()
  // Height below the main chain. It never shrinks, so that the diagram above the tree does not jump.
  const below = useRef(0)
  const pastBlocks = timeline.countUntil(at)
  return useMemo((): TreeGeometry => {
    const step = timeline.spacing * 1000 * scale
    const size = Math.max(2, Math.min(7.5, step * 0.36))
    const layout = layOutTree(timeline, {
      from: (part - 0.1) * view.width,
      to: (part + 2) * view.width,
      at,
      viewpoint,
      x,
      minGap: Math.min(size * 2.1, step * 0.7),
    })
    // Distance between neighbouring branches.
    const others = (laneGap * Math.min(2, layout.lanes - 1)) / Math.max(1, layout.lanes - 1)
    const room = (below.current = Math.max(
      below.current,
      firstLaneGap + laneGap * Math.max(0, Math.min(2, layout.lanes - 1)),
    ))
    return {
      ...layout,
      size,
      tall: 62 + room,
      y: (l) => (layout.lanes ? 34 : 54) + (l && firstLaneGap + (l - 1) * others),
      byNumber: new Map(layout.blocks.map((s) => [s.block.number, s])),
      narrow: width < 520,
    }
    // eslint-disable-next-line react-hooks/exhaustive-deps -- `at` changes every frame, but only `pastBlocks` matters
  }, [timeline.version, part, view.width, width, pastBlocks, origin, viewpoint])
}

/**
 * Marks the block that contains a payment on each followed branch. If the payment is only on abandoned branches, it
 * marks the latest of those blocks.
 */
function PaymentMarker({ store, id, geometry: { byNumber, y, size } }: PaymentMarkerProps) {
  const { timeline } = store
  const blocks = timeline
    .placement(id)
    .blocks.flatMap((b) => byNumber.get(timeline.byID.get(b)?.number ?? -1) ?? [])
    .filter((s) => !s.future)
  const followed = blocks.filter((s) => s.followed)
  const { from, to, memo } = paymentText(timeline, id)
  return (
    <>
      {(followed.length ? followed : blocks.slice(-1)).map((s) => {
        const top = y(s.lane) - size - 10
        return (
          <g key={s.block.number} class="coin" aria-hidden="true">
            <path d={`M${s.x} ${top - 5}l5 5l-5 5l-5 -5z`} />
            <text x={s.x + 9} y={top + 4}>
              {memo || `${from} → ${to}`}
              {!s.followed && ', undone'}
            </text>
          </g>
        )
      })}
    </>
  )
}

/** Returns the time at x = 0. It changes only on zoom or after a long scroll, so that block coordinates stay stable. */
function useOrigin(left: number, scale: number): number {
  const kept = useRef({ at: left, scale })
  if (kept.current.scale !== scale || Math.abs(left - kept.current.at) * scale > 100_000)
    kept.current = { at: left, scale }
  return kept.current.at
}

interface TreeGeometry extends TreeLayout {
  byNumber: Map<number, PlacedBlock>
  y: (lane: number) => number
  size: number
  tall: number
  narrow: boolean // true if node names are abbreviated
}

interface BlocksProps {
  geometry: TreeGeometry
  focused: number // number of the focused block; if there is none, the tip is the tab stop
  picked: string
  highlighted: string[] // IDs of the blocks that contain the picked payment
  withheld: Set<number> // numbers of the blocks that a Byzantine node withholds
}

/**
 * Renders the blocks, and skips re-rendering while its props are unchanged. Memoising the vnode instead would leak
 * memory, because the vnode retains the page that it was rendered in.
 */
class Blocks extends Component<BlocksProps> {
  override shouldComponentUpdate(next: BlocksProps): boolean {
    const { geometry, focused } = this.props
    return (
      next.geometry !== geometry ||
      next.focused !== focused ||
      next.picked !== this.props.picked ||
      next.highlighted.length !== this.props.highlighted.length ||
      next.withheld.size !== this.props.withheld.size
    )
  }

  override render() {
    const { blocks, byNumber, y, size } = this.props.geometry
    const many = blocks.length > maxDrawnBlocks
    const labelled = labels(blocks)
    const highlighted = new Set(this.props.highlighted)
    const { withheld } = this.props
    const main = blocks.filter((s) => s.main)
    const tip = main.find((s) => s.depth === 1)
    const stop = byNumber.get(this.props.focused) ?? tip ?? blocks[0]
    return (
      <>
        {many && main.length > 0 && <path class="link main" d={`M${main[0].x} ${y(0)}H${main[main.length - 1].x}`} />}
        {blocks.map((s) => {
          const from = s.block.parent && byNumber.get(s.block.parent.number)
          return (
            from &&
            !(many && s.main && from.main) && (
              <Link key={'l' + s.block.number} from={from} to={s} y={y} withheld={withheld.has(s.block.number)} />
            )
          )
        })}
        {blocks.map((s) =>
          many && s.main && s !== tip && !highlighted.has(s.block.id) ? null : (
            <a
              key={s.block.number}
              href={'#/block/' + s.block.id}
              class="stone"
              data-block={s.block.number}
              tabindex={s === stop ? 0 : -1}
              aria-label={title(s)}
            >
              <g style={{ transform: `translate(${s.x.toFixed(1)}px, ${y(s.lane)}px)` }}>
                <BlockShape
                  s={s}
                  size={size}
                  highlighted={highlighted.has(s.block.id)}
                  withheld={withheld.has(s.block.number)}
                />
              </g>
            </a>
          ),
        )}
        {[...labelled].map((s) => (
          <text
            key={'h' + s.block.number}
            class={`height${s === tip || (s.followed && s.depth === 1) ? ' tip' : ''}`}
            x={s.x}
            y={y(s.lane) + size * 1.25 + 4}
          >
            {formatNumber(s.block.height)}
          </text>
        ))}
      </>
    )
  }
}

const title = (s: PlacedBlock): string =>
  `Block ${s.block.height}, ${shortId(s.block.id)}${s.main ? (s.depth ? `, depth ${s.depth}` : ', later') : s.followed ? `, depth ${s.depth} on another branch` : ', given up'}`

interface LinkProps {
  from: PlacedBlock
  to: PlacedBlock
  y: (lane: number) => number
  withheld: boolean
}

function Link({ from, to, y, withheld }: LinkProps) {
  const [x0, x1, y0, y1] = [from.x, to.x, y(from.lane), y(to.lane)]
  // The curve leaves the parent vertically, so that it does not cross the next block in the parent's lane.
  const bend = Math.min(x1 - x0, 22)
  const d = y0 === y1 ? `M${x0} ${y0}H${x1}` : `M${x0} ${y0}C${x0} ${y1} ${x0} ${y1} ${x0 + bend} ${y1}H${x1}`
  return (
    <path
      class={`link ${to.followed ? 'main' : 'side'}${to.future ? ' future' : ''}${withheld ? ' secret' : ''}`}
      d={d}
    />
  )
}

/** Selects the blocks that get a height label: the last of each lane, then round heights where they fit. */
function labels(blocks: PlacedBlock[]): Set<PlacedBlock> {
  const ends = new Map(blocks.filter((s) => !s.future).map((s) => [s.lane, s]))
  const chosen = new Set(ends.values())
  for (const round of [1000, 100, 10, 5, 1]) {
    for (const s of blocks) {
      if (s.block.height % round === 0 && ![...chosen].some((c) => c.lane === s.lane && Math.abs(c.x - s.x) < 40))
        chosen.add(s)
    }
    if (chosen.size > 16) break
  }
  return chosen
}

interface BlockShapeProps {
  s: PlacedBlock
  size: number
  highlighted: boolean
  withheld: boolean
}

/** Draws a block as an ellipse. Its proportions and rotation vary slightly with the block's ID. */
function BlockShape({ s, size, highlighted, withheld }: BlockShapeProps) {
  const shape = parseInt(s.block.id.slice(-4, -2), 16) / 255
  const turn = parseInt(s.block.id.slice(-2), 16) / 255
  const large = s.depth === 1 ? 1.25 : 1
  const look = [
    'block-shape',
    s.followed ? 'd' + depthClass(s.depth) : 'stale',
    s.depth === 1 && 'tip',
    s.future && 'future',
    highlighted && 'held',
    withheld && 'secret',
  ]
  return (
    <ellipse
      class={look.filter(Boolean).join(' ')}
      rx={size * large * (0.9 + 0.15 * shape)}
      ry={size * large * (0.95 - 0.2 * shape)}
      transform={`rotate(${(turn - 0.5) * 26})`}
    >
      <title>{`block ${s.block.height} · ${shortId(s.block.id)} · ${formatTime(s.block.at)}`}</title>
    </ellipse>
  )
}

/** Returns the number of the block that an element belongs to, or -1. */
const blockOf = (e: EventTarget | null): number =>
  Number((e as Element | null)?.closest('[data-block]')?.getAttribute('data-block') ?? -1)

/** Moves the focus to the parent (left), a child (right), or the nearest block in another lane (up, down). */
function onArrowKey(e: KeyboardEvent, store: Store, byNumber: Map<number, PlacedBlock>): void {
  const at = byNumber.get(blockOf(e.target))
  if (!at || !e.key.startsWith('Arrow')) return
  e.preventDefault()
  e.stopPropagation()
  const blocks = [...byNumber.values()]
  const near = (list: PlacedBlock[]) => list.sort((a, b) => Math.abs(a.x - at.x) - Math.abs(b.x - at.x))[0]
  const ways: { [key: string]: () => PlacedBlock | undefined } = {
    ArrowLeft: () => at.block.parent && byNumber.get(at.block.parent.number),
    ArrowRight: () => blocks.filter((s) => s.block.parent === at.block).sort((a, b) => a.lane - b.lane)[0],
    ArrowUp: () => near(blocks.filter((s) => s.lane < at.lane)),
    ArrowDown: () => near(blocks.filter((s) => s.lane > at.lane)),
  }
  const to = ways[e.key]()
  if (!to) return
  if (to.block.at < store.leftEdge()) store.seekExact(to.block.at + store.view.width / 2)
  const svg = e.currentTarget as Element
  requestAnimationFrame(() =>
    requestAnimationFrame(() =>
      svg.querySelector<SVGAElement>(`[data-block="${to.block.number}"]`)?.focus({ preventScroll: true }),
    ),
  )
}

/** The nodes that share a tip. */
interface TipGroup {
  block: Block
  peers: Peer[]
  silent: Set<Peer> // the subset of `peers` that is not reporting
}

/** Groups the nodes by their tip at the selected time. Silent nodes are grouped by their last known tip. */
function groupsOf(store: Store): TipGroup[] {
  const groups = new Map<Block, TipGroup>()
  for (const p of store.timeline.nodes()) {
    const { known, tip, lastReported } = store.timeline.stateAt(p, store.time())
    const block = tip ?? lastReported
    if (!block) continue
    const g = groups.get(block) ?? { block, peers: [], silent: new Set<Peer>() }
    g.peers.push(p)
    if (!known) g.silent.add(p)
    groups.set(block, g)
  }
  return [...groups.values()]
}

const maxBadges = 6 // a larger group is shown as a count of nodes
const badgeHeight = 19 // in SVG units

/** Shortens a node's name for its badge. On narrow screens, only its number or first letter remains. */
const badgeLabel = (name: string, narrow: boolean): string =>
  narrow ? (/\d+$/.exec(name)?.[0] ?? name[0]) : name.length > 9 ? name.slice(0, 8) + '…' : name

const badgeWidth = (name: string, narrow: boolean): number => 13 + badgeLabel(name, narrow).length * 7.2

const badgesWidth = (peers: Peer[], narrow: boolean): number =>
  peers.length > maxBadges ? 72 : peers.reduce((sum, p) => sum + badgeWidth(p.name, narrow) + 2, 0)

/** Returns the width to reserve for badges to the right of the newest block. */
export const badgeSpace = (peers: Peer[], width: number): number => Math.max(badgesWidth(peers, width < 520), 72) + 26

interface NodeBadgesProps {
  store: Store
  geometry: TreeGeometry
  edge: number
}

/** Draws the nodes' badges: to the right of a tip that ends its lane, otherwise above the tip, without overlaps. */
function NodeBadges({ store, geometry: { byNumber, y, size, blocks, narrow }, edge }: NodeBadgesProps) {
  const ends = new Map(blocks.filter((s) => !s.future).map((s) => [s.lane, s]))
  const placed: { x: number; y: number; g: TipGroup }[] = []
  const groups = groupsOf(store).flatMap((g) => {
    const s = byNumber.get(g.block.number)
    return s ? [{ g, s }] : []
  })
  for (const { g, s } of groups.sort((a, b) => b.s.x - a.s.x)) {
    const last = ends.get(s.lane) === s && s.x + size * 1.3 + 9 + badgesWidth(g.peers, narrow) <= edge
    const node = {
      g,
      x: Math.min(
        last ? s.x + size * 1.3 + 7 : s.x - badgesWidth(g.peers, narrow) / 2,
        edge - badgesWidth(g.peers, narrow) - 2,
      ),
      y: last ? y(s.lane) : y(s.lane) - size - badgeHeight / 2 - 5,
    }
    while (
      placed.some(
        (p) =>
          Math.abs(p.y - node.y) < badgeHeight &&
          p.x < node.x + badgesWidth(g.peers, narrow) &&
          node.x < p.x + badgesWidth(p.g.peers, narrow),
      )
    )
      node.y -= badgeHeight + 1
    node.y = Math.max(badgeHeight / 2, node.y)
    placed.push(node)
  }
  return (
    <>
      {placed.map(({ g, x, y }) => (
        <Badges key={g.block.number} group={g} x={x} y={y} store={store} narrow={narrow} />
      ))}
    </>
  )
}

interface BadgesProps {
  group: TipGroup
  x: number
  y: number
  store: Store
  narrow: boolean
}

function Badges({ group: g, x, y, store, narrow }: BadgesProps) {
  const all = store.timeline.nodes()
  if (g.peers.length > maxBadges) {
    return (
      <g class="standing" transform={`translate(${x}, ${y})`}>
        <rect class="crowd" y={-badgeHeight / 2} width={70} height={badgeHeight} rx={badgeHeight / 2} />
        <text x={35}>{g.peers.length} nodes</text>
      </g>
    )
  }
  let along = 0
  return (
    <g class="standing" transform={`translate(${x}, ${y})`}>
      {g.peers.map((p) => {
        const [from, size] = [along, badgeWidth(p.name, narrow)]
        along += size + 2
        return (
          <g key={p.id} class={g.silent.has(p) ? 'unheard' : ''}>
            <rect
              class={`badge n${all.indexOf(p) % 8}`}
              x={from}
              y={-badgeHeight / 2}
              width={size}
              height={badgeHeight}
              rx={badgeHeight / 2}
            />
            <text x={from + size / 2}>{badgeLabel(p.name, narrow)}</text>
            <title>{g.silent.has(p) ? `${p.name}, not heard of` : p.name}</title>
          </g>
        )
      })}
    </g>
  )
}
