// The drawing of the network: the main control of the page. A click on a node or link opens its menu.
import { useRef, useState } from 'preact/hooks'
import { useStore } from './hooks'
import type { Block, Peer } from './record'
import { boxFor, distance, gap, hull, linksOf, places, sidesOf, type Box, type Link, type Point } from './scene'
import type { Faults, Network } from './source'
import { hides, secret } from './story'
import { Travel, type Journey } from './travel'
import type { Store } from './view'
import { count, group, span } from './words'

/** What a menu is open for, or a payment is made from: a node by its name, a link by two. */
export type Target = { node: string } | { link: [string, string] }

export interface Drawing {
  network: Network
  faults?: Faults // none: those of the moment looked at are not known
  narrow: boolean
  picked?: Target
  ringed?: string // the node that pays
  journey?: Journey
  done: () => void // the journey is over
  choose: (target: Target, by: Element) => void
}

export interface Spot extends Point {
  name: string
  peer?: Peer
  number: number
  tip?: Block
  stopped: '' | 'stopped' | 'paused'
  is: string // what is wrong with it while it runs
}

const finger = 22 // pixels from its middle in which a node can be touched

export function Diagram(d: Drawing) {
  const store = useStore()
  const svg = useRef<SVGSVGElement>(null)
  const [stop, setStop] = useState('') // the element that the Tab key reaches
  const { network, faults, narrow } = d
  const live = store.view.at === 'live'
  const box = boxFor(network.nodes.length, narrow)
  const spots = spotsOf(store, network, faults, box)
  const links = linksOf(network, faults ?? { links: [], down: [], paused: [], skew_ms: {}, behaviours: {} }, live)
  const sides = faults ? sidesOf(network, faults) : []
  const hulls = sides.map((side) => hull(side.map((i) => spots[i])))
  const room = Math.min(
    box.node * (box.stone ? 1.9 : 1.45),
    ...hulls.flatMap((a, i) => hulls.slice(0, i).map((b) => gap(a, b) * 0.45)),
  ) // around the nodes of a side
  const clear = room > box.node * 1.1 // the sides do not overlap, so each gets its ground
  const first = stop || spots[0]?.name
  const choose = (e: MouseEvent) => {
    const found = e.detail === 0 ? (e.target as Element).closest('[data-at]') : near(e, svg.current!, spots, links, box)
    if (found) d.choose(targetOf(found), found)
  }
  const keys = (e: KeyboardEvent) => {
    const at = (e.target as Element).closest<SVGElement>('[data-at]')
    const to = at && walk(e.key, at.dataset.at!, spots, links)
    if (at && ['Enter', ' '].includes(e.key)) d.choose(targetOf(at), at)
    else if (to) {
      setStop(to)
      svg.current?.querySelector<SVGElement>(`[data-at="${to}"]`)?.focus()
    } else return
    e.preventDefault()
    e.stopPropagation()
  }
  const cut = links.filter((l) => l.state === 'cut').length
  return (
    <svg
      ref={svg}
      class="net-drawing"
      viewBox={`0 0 ${box.wide} ${box.high}`}
      role="group"
      onClick={choose}
      onKeyDown={keys}
      aria-label={`${count(spots.length, 'node', 'nodes')}, ${cut ? `${count(cut, 'link', 'links')} cut` : 'no link cut'}. Left and right go from node to node, down to its links, Enter opens a menu.`}
    >
      <defs>
        <pattern id="hatch" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect class="hatch-ground" width="5" height="5" />
          <rect class="hatch-line" width="1.6" height="5" />
        </pattern>
      </defs>
      <g class="rifts" aria-hidden="true">
        {links.map(
          ({ ends: [a, b], state }) =>
            state === 'cut' && (
              <line key={[a, b].join()} x1={spots[a].x} y1={spots[a].y} x2={spots[b].x} y2={spots[b].y} />
            ),
        )}
      </g>
      {clear &&
        sides.length > 1 &&
        sides.length < spots.length &&
        hulls.map((h) => (
          <polygon
            key={h[0].x + h[0].y}
            class="side"
            points={h.map((p) => `${p.x},${p.y}`).join(' ')}
            style={{ strokeWidth: room * 2 }}
          />
        ))}
      {links.map((l) => (
        <Line key={l.ends.join()} link={l} spots={spots} box={box} picked={d.picked} stop={first} focus={setStop} />
      ))}
      {d.journey && <Travel journey={d.journey} spots={spots} box={box} done={d.done} />}
      {spots.map((s) => (
        <Node
          key={s.name}
          spot={s}
          box={box}
          stop={first}
          focus={setStop}
          ring={d.ringed === s.name || (d.picked && 'node' in d.picked && d.picked.node === s.name)}
        />
      ))}
      {clear && sides.length > 1 && sides.length <= 3 && <Built sides={sides} spots={spots} box={box} />}
    </svg>
  )
}

export function spotsOf(store: Store, network: Network, faults: Faults | undefined, box: Box): Spot[] {
  const at = places(network.nodes.length, box)
  const order = store.record.counted()
  return network.nodes.map(({ name, peer: id }, i) => {
    const peer = order.find((p) => p.id === id)
    const stand = peer && store.record.stand(peer, store.moment())
    const stopped = faults?.down.includes(name) ? 'stopped' : faults?.paused.includes(name) ? 'paused' : ''
    const ahead = faults?.skew_ms[name] ?? 0
    const is = [faults?.behaviours[name], ahead && `clock ${span(Math.abs(ahead))} ${ahead > 0 ? 'ahead' : 'behind'}`]
      .filter(Boolean)
      .join(', ')
    return { ...at[i], name, peer, number: peer ? order.indexOf(peer) : i, tip: stand?.tip ?? stand?.last, stopped, is }
  })
}

const targetOf = (e: Element): Target => {
  const [a, b] = e.getAttribute('data-at')!.split(' ')
  return b ? { link: [a, b] } : { node: a }
}

/** The element under a pointer. Nodes come first, and where several are near, the nearest counts. */
function near(e: MouseEvent, svg: SVGSVGElement, spots: Spot[], links: Link[], box: Box): Element | undefined {
  const matrix = svg.getScreenCTM()
  if (!matrix) return undefined
  const p = new DOMPoint(e.clientX, e.clientY).matrixTransform(matrix.inverse())
  const reach = finger / matrix.a
  const nodes = spots
    .map((s) => ({ at: s.name, far: Math.hypot(s.x - p.x, s.y - p.y) }))
    .filter((s) => s.far < Math.max(box.node + 6, reach))
  const lines = links
    .map(({ ends: [a, b] }) => ({ at: `${spots[a].name} ${spots[b].name}`, far: distance(p, spots[a], spots[b]) }))
    .filter((l) => l.far < reach / 1.6)
  const found = (nodes.length ? nodes : lines).sort((a, b) => a.far - b.far)[0]
  return found && (svg.querySelector(`[data-at="${found.at}"]`) ?? undefined)
}

/** Where a key leads: left and right to the next node, or link of the node; down to its links, and up again. */
function walk(key: string, at: string, spots: Spot[], links: Link[]): string | undefined {
  const names = spots.map((s) => s.name)
  const [node, other] = at.split(' ')
  const step = { ArrowLeft: -1, ArrowRight: 1 }[key]
  const next = (list: string[], now: string) => list[(list.indexOf(now) + step! + list.length) % list.length]
  const own = links
    .map((l) => l.ends.map((i) => names[i]))
    .filter((l) => l.includes(node))
    .map((l) => l.join(' '))
  if (step) return other ? next(own, at) : next(names, node)
  if (key === 'ArrowDown' && !other) return own[0]
  return key === 'ArrowUp' && other ? node : undefined
}

function Node({
  spot: s,
  box,
  stop,
  focus,
  ring,
}: {
  spot: Spot
  box: Box
  stop: string
  focus: (at: string) => void
  ring?: boolean
}) {
  const store = useStore()
  const from = store.view.from !== '' && store.viewpoint() === s.peer
  const hidden = s.peer && hides(s.is) ? secret(store, s.peer) : []
  const fresh = s.tip && store.moment() - s.tip.at < 4000
  const state = [s.stopped, s.is, from && 'the chain is viewed from here'].filter(Boolean).join(', ')
  const y = s.y + box.node * 1.1
  return (
    <>
      <g
        class={`node n${s.number % 8}${s.stopped && ' down'}`}
        role="button"
        tabindex={stop === s.name ? 0 : -1}
        data-at={s.name}
        onFocus={() => focus(s.name)}
        aria-label={`${s.name}${s.tip ? `, block ${s.tip.height}` : ''}${state && `, ${state}`}`}
      >
        {(ring || from) && <circle class={ring ? 'ring' : 'ring from'} cx={s.x} cy={s.y} r={box.node + 5} />}
        <circle class="disc" cx={s.x} cy={s.y} r={box.node} />
        <text
          class="name"
          x={s.x}
          y={s.y - (box.stone ? 2 : 0)}
          font-size={Math.min(Math.max(box.node * 0.5, 8), (box.node * 2.35) / s.name.length)}
        >
          {s.name}
        </text>
      </g>
      <g class="on" data-on={s.name} aria-hidden="true">
        {box.stone > 0 &&
          s.tip &&
          (hidden.length > 0 ? (
            <Secret blocks={hidden} x={s.x} y={y} box={box} />
          ) : (
            <>
              <ellipse class={`stone${fresh ? ' new' : ''}`} cx={s.x} cy={y} rx={box.node * 0.7} ry={box.stone / 2} />
              <text x={s.x} y={y + 0.5} font-size={box.node * 0.41}>
                {group(s.tip.height)}
              </text>
            </>
          ))}
        {(s.stopped || s.is) && hidden.length === 0 && (
          <text
            class="is"
            x={s.x}
            y={s.y + box.node + box.stone + box.node * 0.35}
            font-size={Math.max(box.node * 0.42, 8)}
          >
            {s.stopped || s.is}
          </text>
        )}
      </g>
    </>
  )
}

/** The blocks that a node withholds, as a stack under it. */
function Secret({ blocks, x, y, box }: { blocks: Block[]; x: number; y: number; box: Box }) {
  const shown = blocks.slice(-3).reverse() // the newest on top
  const left = x < box.wide / 2 ? 1 : -1 // the words stand towards the middle
  return (
    <g>
      {shown.map((b, i) => (
        <g key={b.id}>
          <ellipse
            class="stone secret"
            cx={x}
            cy={y + i * box.stone}
            rx={box.node * (0.72 + i * 0.06)}
            ry={box.stone / 2}
          />
          <text x={x} y={y + i * box.stone + 0.5} font-size={box.node * 0.41}>
            {group(b.height)}
          </text>
        </g>
      ))}
      <text
        class="withheld"
        x={x + left * box.node * 1.15}
        y={y + box.stone * 0.9}
        style={{ textAnchor: left > 0 ? 'start' : 'end' }}
        font-size={box.node * 0.44}
      >
        {blocks.length} withheld
      </text>
    </g>
  )
}

interface LineProps {
  link: Link
  spots: Spot[]
  box: Box
  picked?: Target
  stop: string
  focus: (at: string) => void
}

function Line({ link, spots, box, picked, stop, focus }: LineProps) {
  const [a, b] = link.ends.map((i) => spots[i])
  const at = `${a.name} ${b.name}`
  const slow = Math.max(...link.ways.map((w) => w.slow_ms))
  const lost = Math.max(...link.ways.map((w) => w.lost_percent))
  const oneWay = link.ways[0].cut !== link.ways[1].cut
  const deaf = link.ways[0].cut ? b : a
  const said = {
    off: 'not connected',
    cut: oneWay ? `cut in one direction: ${deaf.name} does not hear the other` : 'cut',
    slow: [slow && `${span(slow)} slower`, lost && `${lost} % lost`].filter(Boolean).join(', '),
    whole: 'connected',
  }[link.state]
  const chosen = picked && 'link' in picked && picked.link.join(' ') === at
  return (
    <g
      class={`link ${link.state}${chosen ? ' picked' : ''}`}
      role="button"
      tabindex={stop === at ? 0 : -1}
      data-at={at}
      data-link={at}
      onFocus={() => focus(at)}
      aria-label={`${a.name} – ${b.name}: ${said}`}
    >
      <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      <line class="hit" x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      {link.state === 'slow' && (
        <text x={(a.x + b.x) / 2} y={(a.y + b.y) / 2 - box.node * 0.3} font-size={box.node * 0.43}>
          {[slow && `+${span(slow)}`, lost && `−${lost} %`].filter(Boolean).join(' ')}
        </text>
      )}
      {link.state === 'cut' && oneWay && (
        <text
          class="deaf"
          x={a.x + (b.x - a.x) * (deaf === b ? 0.7 : 0.3)}
          y={a.y + (b.y - a.y) * (deaf === b ? 0.7 : 0.3)}
          font-size={box.node * 0.5}
        >
          ✕
        </text>
      )}
    </g>
  )
}

/** How many blocks each side has found since the cut. */
function Built({ sides, spots, box }: { sides: number[][]; spots: Spot[]; box: Box }) {
  const store = useStore()
  const blocks = store.branches(sides.map((side) => side.flatMap((i) => spots[i].peer ?? [])))
  const size = box.wide > 500 ? 20 : 14
  const covers = (x: number, y: number) =>
    y < size / 2 ||
    y > box.high - size * 1.4 ||
    spots.some(
      (s) =>
        Math.abs(s.x - x) < box.node + size * 2.3 &&
        s.y - box.node < y + size * 1.2 &&
        s.y + box.node * 1.45 > y - size / 2,
    )
  return (
    <g aria-hidden="true">
      {sides.map((side, i) => {
        const [x, middle] = [
          side.reduce((sum, k) => sum + spots[k].x, 0) / side.length,
          side.reduce((sum, k) => sum + spots[k].y, 0) / side.length,
        ]
        const y = [middle, middle - box.node * 1.15 - size * 1.35, middle + box.node * 1.6 + size * 0.7].find(
          (y) => !covers(x, y),
        )
        if (y === undefined) return null
        return (
          <text key={side.join()} class="count" x={x} y={y} font-size={size * 0.7}>
            <tspan class="big" x={x} font-size={size}>
              {blocks[i] === 0 ? 'no block' : count(blocks[i], 'block', 'blocks')}
            </tspan>
            <tspan x={x} dy="1.35em">
              since the cut
            </tspan>
          </text>
        )
      })}
    </g>
  )
}
