// The fork tree over time: stones, the branches they lie on, and which node stands where.
import { Component } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { depthName } from './colour'
import { useStore } from './hooks'
import { layOut, type Picture, type Stone } from './layout'
import { usePan } from './pan'
import { words } from './payments'
import type { Block, Peer } from './record'
import type { Parted } from './scene'
import { withheld } from './story'
import type { Store } from './view'
import { clock, group, short } from './words'

const most = 420 // stones drawn one by one; more are a line
const lane = 46 // units between the best chain and the first branch
const next = 30 // units between one branch and the next; from the fourth branch on, they share the room of three

interface Props {
  width: number // pixels
  unit: number // pixels of a unit of length: projectors show all of it larger
  parted?: Parted[] // when the network was cut
  coins?: string[] // payments whose blocks are marked
}

export function Tree({ width: pixels, unit, parted = [], coins = [] }: Props) {
  const store = useStore()
  const svg = useRef<SVGSVGElement>(null)
  const [focused, focus] = useState(-1) // the number of a block
  usePan(svg, store, pixels)
  const width = pixels / unit
  const { record, view } = store
  const at = store.moment()
  const left = store.left()
  const scale = width / view.width
  const origin = useOrigin(left, scale)
  const x = (t: number) => (t - origin) * scale
  // Time goes on by moving the whole; what is in it is made anew only when that changes.
  const part = Math.floor(left / view.width)
  const viewpoint = store.viewpoint()
  const below = useRef(0) // units below the best chain: the tree does not shrink, so that the network above it stays in place
  const drawn = useMemo((): Drawn => {
    const step = record.spacing * 1000 * scale
    const size = Math.max(2, Math.min(7.5, step * 0.36))
    const picture = layOut(record, {
      from: (part - 0.1) * view.width,
      to: (part + 2) * view.width,
      at,
      viewpoint,
      x,
      apart: Math.min(size * 2.1, step * 0.7),
    })
    const others = (next * Math.min(2, picture.lanes - 1)) / Math.max(1, picture.lanes - 1) // units between two branches
    const room = (below.current = Math.max(below.current, lane + next * Math.max(0, Math.min(2, picture.lanes - 1))))
    return {
      ...picture,
      size,
      tall: 62 + room,
      y: (l) => (picture.lanes ? 34 : 54) + (l && lane + (l - 1) * others),
      place: new Map(picture.stones.map((s) => [s.block.number, s])),
      narrow: width < 520,
    }
  }, [record.version, part, view.width, width, record.drawn(at), origin, viewpoint])
  const { stones, lanes, tall, place } = drawn
  const shift = (left - origin) * scale
  return (
    <svg
      ref={svg}
      class="tree"
      width={pixels}
      height={tall * unit}
      viewBox={`0 0 ${width} ${tall}`}
      role="group"
      onKeyDown={(e) => walk(e, store, place)}
      onFocusIn={(e) => focus(blockOf(e.target))}
      onFocusOut={(e) => focus(blockOf(e.relatedTarget))}
      aria-label={`Fork tree of ${stones.length} blocks, ${lanes} branches beside the best chain. Arrows go from block to block.`}
    >
      {parted.map((p) => {
        const [from, to] = [Math.max(-1, (p.from - left) * scale), Math.min(((p.until ?? at) - left) * scale, width)]
        return to > from && <rect key={p.from} class="was-cut" x={from} width={to - from} y={2} height={tall - 2} />
      })}
      <g transform={`translate(${-shift}, 0)`}>
        <Still
          drawn={drawn}
          focused={focused}
          picked={store.picked}
          held={store.picked ? record.about(store.picked).blocks : []}
          secret={withheld(store)}
        />
        {coins.map((id) => (
          <Coin key={id} store={store} id={id} drawn={drawn} />
        ))}
        <Standing store={store} drawn={drawn} edge={shift + width} />
      </g>
      {view.at !== 'live' && <line class="now" x1={(at - left) * scale} x2={(at - left) * scale} y1={0} y2={tall} />}
    </svg>
  )
}

/** The block that contains a payment, on each branch that a node follows; if there is none, the last one that was given up. */
function Coin({ store, id, drawn: { place, y, size } }: { store: Store; id: string; drawn: Drawn }) {
  const { record } = store
  const blocks = record
    .about(id)
    .blocks.flatMap((b) => place.get(record.byID.get(b)?.number ?? -1) ?? [])
    .filter((s) => !s.future)
  const followed = blocks.filter((s) => s.live)
  const { from, to, memo } = words(record, id)
  return (
    <>
      {(followed.length ? followed : blocks.slice(-1)).map((s) => {
        const top = y(s.lane) - size - 10
        return (
          <g key={s.block.number} class="coin" aria-hidden="true">
            <path d={`M${s.x} ${top - 5}l5 5l-5 5l-5 -5z`} />
            <text x={s.x + 9} y={top + 4}>
              {memo || `${from} → ${to}`}
              {!s.live && ', undone'}
            </text>
          </g>
        )
      })}
    </>
  )
}

/** A time that stays where it is while things are drawn beside it. */
function useOrigin(left: number, scale: number): number {
  const kept = useRef({ at: left, scale })
  if (kept.current.scale !== scale || Math.abs(left - kept.current.at) * scale > 100_000)
    kept.current = { at: left, scale }
  return kept.current.at
}

interface Drawn extends Picture {
  place: Map<number, Stone>
  y: (lane: number) => number
  size: number
  tall: number
  narrow: boolean // names are short
}

interface Stones {
  drawn: Drawn
  focused: number // the block that the Tab key leaves the tree from; else it comes to the tip
  picked: string
  held: string[] // blocks that hold the picked payment
  secret: Set<number> // blocks that a Byzantine node withholds
}

/** The stones are drawn anew only when they change. (A kept vnode would do the same, and keep its page in memory for ever.) */
class Still extends Component<Stones> {
  override shouldComponentUpdate(next: Stones): boolean {
    const { drawn, focused } = this.props
    return (
      next.drawn !== drawn ||
      next.focused !== focused ||
      next.picked !== this.props.picked ||
      next.held.length !== this.props.held.length ||
      next.secret.size !== this.props.secret.size
    )
  }

  override render() {
    const { stones, place, y, size } = this.props.drawn
    const many = stones.length > most
    const labelled = labels(stones)
    const held = new Set(this.props.held)
    const { secret } = this.props
    const main = stones.filter((s) => s.main)
    const tip = main.find((s) => s.deep === 1)
    const stop = place.get(this.props.focused) ?? tip ?? stones[0]
    return (
      <>
        {many && main.length > 0 && <path class="link main" d={`M${main[0].x} ${y(0)}H${main[main.length - 1].x}`} />}
        {stones.map((s) => {
          const from = s.block.parent && place.get(s.block.parent.number)
          return (
            from &&
            !(many && s.main && from.main) && (
              <Link key={'l' + s.block.number} from={from} to={s} y={y} secret={secret.has(s.block.number)} />
            )
          )
        })}
        {stones.map((s) =>
          many && s.main && s !== tip && !held.has(s.block.id) ? null : (
            <a
              key={s.block.number}
              href={'#/block/' + s.block.id}
              class="stone"
              data-block={s.block.number}
              tabindex={s === stop ? 0 : -1}
              aria-label={title(s)}
            >
              <g style={{ transform: `translate(${s.x.toFixed(1)}px, ${y(s.lane)}px)` }}>
                <Pebble s={s} size={size} held={held.has(s.block.id)} secret={secret.has(s.block.number)} />
              </g>
            </a>
          ),
        )}
        {[...labelled].map((s) => (
          <text
            key={'h' + s.block.number}
            class={`height${s === tip || (s.live && s.deep === 1) ? ' tip' : ''}`}
            x={s.x}
            y={y(s.lane) + size * 1.25 + 4}
          >
            {group(s.block.height)}
          </text>
        ))}
      </>
    )
  }
}

const title = (s: Stone): string =>
  `Block ${s.block.height}, ${short(s.block.id)}${s.main ? (s.deep ? `, depth ${s.deep}` : ', later') : s.live ? `, depth ${s.deep} on another branch` : ', given up'}`

function Link({ from, to, y, secret }: { from: Stone; to: Stone; y: (lane: number) => number; secret: boolean }) {
  const [x0, x1, y0, y1] = [from.x, to.x, y(from.lane), y(to.lane)]
  const bend = Math.min(x1 - x0, 22) // it leaves its parent straight down or up: the next stone may be near
  const d = y0 === y1 ? `M${x0} ${y0}H${x1}` : `M${x0} ${y0}C${x0} ${y1} ${x0} ${y1} ${x0 + bend} ${y1}H${x1}`
  return (
    <path class={`link ${to.live ? 'main' : 'side'}${to.future ? ' future' : ''}${secret ? ' secret' : ''}`} d={d} />
  )
}

/** Heights are written where there is room: those of tips first, then round ones. */
function labels(stones: Stone[]): Set<Stone> {
  const ends = new Map(stones.filter((s) => !s.future).map((s) => [s.lane, s]))
  const chosen = new Set(ends.values())
  for (const round of [1000, 100, 10, 5, 1]) {
    for (const s of stones) {
      if (s.block.height % round === 0 && ![...chosen].some((c) => c.lane === s.lane && Math.abs(c.x - s.x) < 40))
        chosen.add(s)
    }
    if (chosen.size > 16) break
  }
  return chosen
}

/** No two stones of a cairn are alike: the id gives each its shape. */
function Pebble({ s, size, held, secret }: { s: Stone; size: number; held: boolean; secret: boolean }) {
  const shape = parseInt(s.block.id.slice(-4, -2), 16) / 255
  const turn = parseInt(s.block.id.slice(-2), 16) / 255
  const large = s.deep === 1 ? 1.25 : 1
  const look = [
    'pebble',
    s.live ? 'd' + depthName(s.deep) : 'stale',
    s.deep === 1 && 'tip',
    s.future && 'future',
    held && 'held',
    secret && 'secret',
  ]
  return (
    <ellipse
      class={look.filter(Boolean).join(' ')}
      rx={size * large * (0.9 + 0.15 * shape)}
      ry={size * large * (0.95 - 0.2 * shape)}
      transform={`rotate(${(turn - 0.5) * 26})`}
    >
      <title>{`block ${s.block.height} · ${short(s.block.id)} · ${clock(s.block.at)}`}</title>
    </ellipse>
  )
}

/** The number of the block that an element belongs to, −1 if to none. */
const blockOf = (e: EventTarget | null): number =>
  Number((e as Element | null)?.closest('[data-block]')?.getAttribute('data-block') ?? -1)

/** The arrows go from block to block: back, on, and to the branch beside. */
function walk(e: KeyboardEvent, store: Store, place: Map<number, Stone>): void {
  const at = place.get(blockOf(e.target))
  if (!at || !e.key.startsWith('Arrow')) return
  e.preventDefault()
  e.stopPropagation()
  const stones = [...place.values()]
  const near = (list: Stone[]) => list.sort((a, b) => Math.abs(a.x - at.x) - Math.abs(b.x - at.x))[0]
  const ways: { [key: string]: () => Stone | undefined } = {
    ArrowLeft: () => at.block.parent && place.get(at.block.parent.number),
    ArrowRight: () => stones.filter((s) => s.block.parent === at.block).sort((a, b) => a.lane - b.lane)[0],
    ArrowUp: () => near(stones.filter((s) => s.lane < at.lane)),
    ArrowDown: () => near(stones.filter((s) => s.lane > at.lane)),
  }
  const to = ways[e.key]()
  if (!to) return
  if (to.block.at < store.left()) store.visit(to.block.at + store.view.width / 2)
  const svg = e.currentTarget as Element
  requestAnimationFrame(() =>
    requestAnimationFrame(() =>
      svg.querySelector<SVGAElement>(`[data-block="${to.block.number}"]`)?.focus({ preventScroll: true }),
    ),
  )
}

/** Nodes that stand on one block. */
interface Group {
  block: Block
  peers: Peer[]
  unheard: Set<Peer> // of these, those that stood there when they were last heard of
}

/** Which node follows which tip at the moment looked at, or said so last. */
function groupsOf(store: Store): Group[] {
  const groups = new Map<Block, Group>()
  for (const p of store.record.counted()) {
    const { heard, tip, last } = store.record.stand(p, store.moment())
    const block = tip ?? last
    if (!block) continue
    const g = groups.get(block) ?? { block, peers: [], unheard: new Set<Peer>() }
    g.peers.push(p)
    if (!heard) g.unheard.add(p)
    groups.set(block, g)
  }
  return [...groups.values()]
}

const crowd = 6 // names side by side; more are a number
const high = 19 // units of a name's badge

/** A name as there is room for it: on a phone its number or first letter. */
const fitting = (name: string, narrow: boolean): string =>
  narrow ? (/\d+$/.exec(name)?.[0] ?? name[0]) : name.length > 9 ? name.slice(0, 8) + '…' : name

const badge = (name: string, narrow: boolean): number => 13 + fitting(name, narrow).length * 7.2

const wide = (peers: Peer[], narrow: boolean): number =>
  peers.length > crowd ? 72 : peers.reduce((sum, p) => sum + badge(p.name, narrow) + 2, 0)

/** The room that names need to the right of the newest block. */
export const roomFor = (peers: Peer[], width: number): number => Math.max(wide(peers, width < 520), 72) + 26

/** Names stand behind the last block of a branch, and above any other, apart from each other. */
function Standing({
  store,
  drawn: { place, y, size, stones, narrow },
  edge,
}: {
  store: Store
  drawn: Drawn
  edge: number
}) {
  const ends = new Map(stones.filter((s) => !s.future).map((s) => [s.lane, s]))
  const placed: { x: number; y: number; g: Group }[] = []
  const groups = groupsOf(store).flatMap((g) => {
    const s = place.get(g.block.number)
    return s ? [{ g, s }] : []
  })
  for (const { g, s } of groups.sort((a, b) => b.s.x - a.s.x)) {
    const last = ends.get(s.lane) === s && s.x + size * 1.3 + 9 + wide(g.peers, narrow) <= edge
    const spot = {
      g,
      x: Math.min(last ? s.x + size * 1.3 + 7 : s.x - wide(g.peers, narrow) / 2, edge - wide(g.peers, narrow) - 2),
      y: last ? y(s.lane) : y(s.lane) - size - high / 2 - 5,
    }
    while (
      placed.some(
        (p) =>
          Math.abs(p.y - spot.y) < high &&
          p.x < spot.x + wide(g.peers, narrow) &&
          spot.x < p.x + wide(p.g.peers, narrow),
      )
    )
      spot.y -= high + 1
    spot.y = Math.max(high / 2, spot.y)
    placed.push(spot)
  }
  return (
    <>
      {placed.map(({ g, x, y }) => (
        <Badges key={g.block.number} group={g} x={x} y={y} store={store} narrow={narrow} />
      ))}
    </>
  )
}

function Badges({
  group: g,
  x,
  y,
  store,
  narrow,
}: {
  group: Group
  x: number
  y: number
  store: Store
  narrow: boolean
}) {
  const all = store.record.counted()
  if (g.peers.length > crowd) {
    return (
      <g class="standing" transform={`translate(${x}, ${y})`}>
        <rect class="crowd" y={-high / 2} width={70} height={high} rx={high / 2} />
        <text x={35}>{g.peers.length} nodes</text>
      </g>
    )
  }
  let along = 0
  return (
    <g class="standing" transform={`translate(${x}, ${y})`}>
      {g.peers.map((p) => {
        const [from, size] = [along, badge(p.name, narrow)]
        along += size + 2
        return (
          <g key={p.id} class={g.unheard.has(p) ? 'unheard' : ''}>
            <rect
              class={`badge n${all.indexOf(p) % 8}`}
              x={from}
              y={-high / 2}
              width={size}
              height={high}
              rx={high / 2}
            />
            <text x={from + size / 2}>{fitting(p.name, narrow)}</text>
            <title>{g.unheard.has(p) ? `${p.name}, not heard of` : p.name}</title>
          </g>
        )
      })}
    </g>
  )
}
