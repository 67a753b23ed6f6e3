// The interactive diagram of nodes and links. Clicking a node or a link opens its menu.
import { useRef, useState } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { type Target } from '../hooks/useControls'
import type { Store } from '../model/store'
import type { Block, Peer } from '../model/timeline'
import {
  convexHull,
  diagramSize,
  hullDistance,
  linksOf,
  nodePositions,
  noFaults,
  segmentDistance,
  sidesOf,
  type DiagramSize,
  type Link,
  type Point,
} from '../model/topology'
import { withheldBy, withholdsBlocks } from '../model/withholding'
import type { Faults, Network } from '../sources/source'
import { formatDuration, formatNumber, plural } from '../text/format'
import { Propagation, type Replay } from './Propagation'

export interface NetworkDiagramProps {
  network: Network
  faults?: Faults // undefined if the faults at the selected time are unknown
  narrow: boolean
  picked?: Target
  payer?: string // name of the payer, while the user chooses a recipient
  replay?: Replay
  done: () => void // called when the replay has finished
  choose: (target: Target, by: Element) => void
}

export interface DrawnNode extends Point {
  name: string
  peer?: Peer
  number: number
  tip?: Block
  stopped: '' | 'stopped' | 'paused'
  condition: string // the node's Byzantine behaviour and clock skew, as a label
}

const touchRadius = 22 // minimum radius of a node's touch target, in pixels

export function NetworkDiagram(d: NetworkDiagramProps) {
  const store = useStore()
  const svg = useRef<SVGSVGElement>(null)
  const [tabStop, setTabStop] = useState('') // the diagram's only element in the tab order
  const { network, faults, narrow } = d
  const box = diagramSize(network.nodes.length, narrow)
  const nodes = drawnNodes(store, network, faults, box)
  const links = linksOf(network, faults ?? noFaults, store.view.at === 'live')
  const sides = faults ? sidesOf(network, faults) : []
  const outlines = outlineSides(sides, nodes, box)
  const shared = { box, tabStop: tabStop || nodes[0]?.name, focus: setTabStop }
  const ringed = [d.payer, d.picked && 'node' in d.picked && d.picked.node]
  const choose = (e: MouseEvent) => {
    const found =
      e.detail === 0 ? (e.target as Element).closest('[data-at]') : hitTest(e, svg.current!, nodes, links, box)
    if (found) d.choose(targetOf(found), found)
  }
  const onKeyDown = (e: KeyboardEvent) => {
    const at = (e.target as Element).closest<SVGElement>('[data-at]')
    const to = at && nextFocus(e.key, at.dataset.at!, nodes, links)
    if (at && ['Enter', ' '].includes(e.key)) d.choose(targetOf(at), at)
    else if (to) {
      setTabStop(to)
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
      viewBox={`0 0 ${box.width} ${box.height}`}
      role="group"
      onClick={choose}
      onKeyDown={onKeyDown}
      aria-label={`${plural(nodes.length, 'node', 'nodes')}, ${cut ? `${plural(cut, 'link', 'links')} cut` : 'no link cut'}. Left and right go from node to node, down to its links, Enter opens a menu.`}
    >
      <Background links={links} nodes={nodes} outlines={sides.length < nodes.length ? outlines : undefined} />
      {links.map((l) => (
        <LinkLine key={l.ends.join()} link={l} nodes={nodes} picked={d.picked} {...shared} />
      ))}
      {d.replay && <Propagation replay={d.replay} nodes={nodes} box={box} done={d.done} />}
      {nodes.map((n) => (
        <NodeMarker key={n.name} node={n} ring={ringed.includes(n.name)} {...shared} />
      ))}
      {outlines && sides.length <= 3 && <BranchLengths sides={sides} nodes={nodes} box={box} />}
    </svg>
  )
}

interface Outlines {
  hulls: Point[][]
  padding: number
}

/** Returns the outline of each side of a partition, or undefined if there is no partition or the sides overlap. */
function outlineSides(sides: number[][], nodes: DrawnNode[], box: DiagramSize): Outlines | undefined {
  const hulls = sides.map((side) => convexHull(side.map((i) => nodes[i])))
  const padding = Math.min(
    box.nodeRadius * (box.blockHeight ? 1.9 : 1.45),
    ...hulls.flatMap((a, i) => hulls.slice(0, i).map((b) => hullDistance(a, b) * 0.45)),
  )
  return sides.length > 1 && padding > box.nodeRadius * 1.1 ? { hulls, padding } : undefined
}

/** Draws everything behind the links: the traces of cut links, and the area of each side. */
function Background({ links, nodes, outlines }: { links: Link[]; nodes: DrawnNode[]; outlines?: Outlines }) {
  return (
    <>
      {' '}
      <defs>
        <pattern id="hatch" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect class="hatch-ground" width="5" height="5" />
          <rect class="hatch-line" width="1.6" height="5" />
        </pattern>
      </defs>
      <g class="cut-links" aria-hidden="true">
        {links.map(
          ({ ends: [a, b], state }) =>
            state === 'cut' && (
              <line key={[a, b].join()} x1={nodes[a].x} y1={nodes[a].y} x2={nodes[b].x} y2={nodes[b].y} />
            ),
        )}
      </g>
      {outlines?.hulls.map((h) => (
        <polygon
          key={h[0].x + h[0].y}
          class="side"
          points={h.map((p) => `${p.x},${p.y}`).join(' ')}
          style={{ strokeWidth: outlines.padding * 2 }}
        />
      ))}
    </>
  )
}

export function drawnNodes(store: Store, network: Network, faults: Faults | undefined, box: DiagramSize): DrawnNode[] {
  const at = nodePositions(network.nodes.length, box)
  const order = store.timeline.nodes()
  return network.nodes.map(({ name, peer: id }, i) => {
    const peer = order.find((p) => p.id === id)
    const state = peer && store.timeline.stateAt(peer, store.time())
    const stopped = faults?.down.includes(name) ? 'stopped' : faults?.paused.includes(name) ? 'paused' : ''
    const ahead = faults?.skew_ms[name] ?? 0
    const condition = [
      faults?.behaviours[name],
      ahead && `clock ${formatDuration(Math.abs(ahead))} ${ahead > 0 ? 'ahead' : 'behind'}`,
    ]
      .filter(Boolean)
      .join(', ')
    return {
      ...at[i],
      name,
      peer,
      number: peer ? order.indexOf(peer) : i,
      tip: state?.tip ?? state?.lastReported,
      stopped,
      condition,
    }
  })
}

const targetOf = (e: Element): Target => {
  const [a, b] = e.getAttribute('data-at')!.split(' ')
  return b ? { link: [a, b] } : { node: a }
}

/** Returns the node or link nearest to the pointer, if one is in reach. Nodes take precedence over links. */
function hitTest(
  e: MouseEvent,
  svg: SVGSVGElement,
  nodes: DrawnNode[],
  links: Link[],
  box: DiagramSize,
): Element | undefined {
  const matrix = svg.getScreenCTM()
  if (!matrix) return undefined
  const p = new DOMPoint(e.clientX, e.clientY).matrixTransform(matrix.inverse())
  const reach = touchRadius / matrix.a
  const hits = nodes
    .map((s) => ({ at: s.name, far: Math.hypot(s.x - p.x, s.y - p.y) }))
    .filter((s) => s.far < Math.max(box.nodeRadius + 6, reach))
  const lines = links
    .map(({ ends: [a, b] }) => ({
      at: `${nodes[a].name} ${nodes[b].name}`,
      far: segmentDistance(p, nodes[a], nodes[b]),
    }))
    .filter((l) => l.far < reach / 1.6)
  const found = (hits.length ? hits : lines).sort((a, b) => a.far - b.far)[0]
  return found && (svg.querySelector(`[data-at="${found.at}"]`) ?? undefined)
}

/**
 * Returns the element that an arrow key moves the focus to. Left and right cycle through the nodes, or through the
 * links of a node. Down moves from a node to its links, and up moves back.
 */
function nextFocus(key: string, at: string, nodes: DrawnNode[], links: Link[]): string | undefined {
  const names = nodes.map((s) => s.name)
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

interface NodeMarkerProps {
  node: DrawnNode
  box: DiagramSize
  tabStop: string
  focus: (at: string) => void
  ring?: boolean
}

function NodeMarker({ node: s, box, tabStop, focus, ring }: NodeMarkerProps) {
  const store = useStore()
  const from = store.view.from !== '' && store.viewpoint() === s.peer
  const state = [s.stopped, s.condition, from && 'the chain is viewed from here'].filter(Boolean).join(', ')
  return (
    <>
      <g
        class={`node n${s.number % 8}${s.stopped && ' down'}`}
        role="button"
        tabindex={tabStop === s.name ? 0 : -1}
        data-at={s.name}
        onFocus={() => focus(s.name)}
        aria-label={`${s.name}${s.tip ? `, block ${s.tip.height}` : ''}${state && `, ${state}`}`}
      >
        {(ring || from) && <circle class={ring ? 'ring' : 'ring from'} cx={s.x} cy={s.y} r={box.nodeRadius + 5} />}
        <circle class="disc" cx={s.x} cy={s.y} r={box.nodeRadius} />
        <text
          class="name"
          x={s.x}
          y={s.y - (box.blockHeight ? 2 : 0)}
          font-size={Math.min(Math.max(box.nodeRadius * 0.5, 8), (box.nodeRadius * 2.35) / s.name.length)}
        >
          {s.name}
        </text>
      </g>
      <NodeCaption node={s} box={box} />
    </>
  )
}

/** Draws a node's tip, or the blocks that it withholds, and its faults below the node. */
function NodeCaption({ node: s, box }: { node: DrawnNode; box: DiagramSize }) {
  const store = useStore()
  const hidden = s.peer && withholdsBlocks(s.condition) ? withheldBy(store, s.peer) : []
  const fresh = s.tip && store.time() - s.tip.at < 4000
  const y = s.y + box.nodeRadius * 1.1
  return (
    <g class="on" data-on={s.name} aria-hidden="true">
      {box.blockHeight > 0 &&
        s.tip &&
        (hidden.length > 0 ? (
          <WithheldBlocks blocks={hidden} x={s.x} y={y} box={box} />
        ) : (
          <>
            <ellipse
              class={`stone${fresh ? ' new' : ''}`}
              cx={s.x}
              cy={y}
              rx={box.nodeRadius * 0.7}
              ry={box.blockHeight / 2}
            />
            <text x={s.x} y={y + 0.5} font-size={box.nodeRadius * 0.41}>
              {formatNumber(s.tip.height)}
            </text>
          </>
        ))}
      {(s.stopped || s.condition) && hidden.length === 0 && (
        <text
          class="is"
          x={s.x}
          y={s.y + box.nodeRadius + box.blockHeight + box.nodeRadius * 0.35}
          font-size={Math.max(box.nodeRadius * 0.42, 8)}
        >
          {s.stopped || s.condition}
        </text>
      )}
    </g>
  )
}

/** Draws the blocks that a node withholds as a stack below the node. */
function WithheldBlocks({ blocks, x, y, box }: { blocks: Block[]; x: number; y: number; box: DiagramSize }) {
  const shown = blocks.slice(-3).reverse() // newest on top
  const left = x < box.width / 2 ? 1 : -1 // the label is on the side that faces the centre
  return (
    <g>
      {shown.map((b, i) => (
        <g key={b.id}>
          <ellipse
            class="stone secret"
            cx={x}
            cy={y + i * box.blockHeight}
            rx={box.nodeRadius * (0.72 + i * 0.06)}
            ry={box.blockHeight / 2}
          />
          <text x={x} y={y + i * box.blockHeight + 0.5} font-size={box.nodeRadius * 0.41}>
            {formatNumber(b.height)}
          </text>
        </g>
      ))}
      <text
        class="withheld"
        x={x + left * box.nodeRadius * 1.15}
        y={y + box.blockHeight * 0.9}
        style={{ textAnchor: left > 0 ? 'start' : 'end' }}
        font-size={box.nodeRadius * 0.44}
      >
        {blocks.length} withheld
      </text>
    </g>
  )
}

interface LinkLineProps {
  link: Link
  nodes: DrawnNode[]
  box: DiagramSize
  picked?: Target
  tabStop: string
  focus: (at: string) => void
}

function LinkLine({ link, nodes, box, picked, tabStop, focus }: LinkLineProps) {
  const [a, b] = link.ends.map((i) => nodes[i])
  const at = `${a.name} ${b.name}`
  const slow = Math.max(...link.directions.map((w) => w.slow_ms))
  const lost = Math.max(...link.directions.map((w) => w.lost_percent))
  const oneWay = link.directions[0].cut !== link.directions[1].cut
  const receiver = link.directions[0].cut ? b : a
  const status = {
    off: 'not connected',
    cut: oneWay ? `cut in one direction: ${receiver.name} does not hear the other` : 'cut',
    slow: [slow && `${formatDuration(slow)} slower`, lost && `${lost} % lost`].filter(Boolean).join(', '),
    whole: 'connected',
  }[link.state]
  const chosen = picked && 'link' in picked && picked.link.join(' ') === at
  return (
    <g
      class={`link ${link.state}${chosen ? ' picked' : ''}`}
      role="button"
      tabindex={tabStop === at ? 0 : -1}
      data-at={at}
      data-link={at}
      onFocus={() => focus(at)}
      aria-label={`${a.name} – ${b.name}: ${status}`}
    >
      <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      <line class="hit" x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      {link.state === 'slow' && (
        <text x={(a.x + b.x) / 2} y={(a.y + b.y) / 2 - box.nodeRadius * 0.3} font-size={box.nodeRadius * 0.43}>
          {[slow && `+${formatDuration(slow)}`, lost && `−${lost} %`].filter(Boolean).join(' ')}
        </text>
      )}
      {link.state === 'cut' && oneWay && (
        <text
          class="deaf"
          x={a.x + (b.x - a.x) * (receiver === b ? 0.7 : 0.3)}
          y={a.y + (b.y - a.y) * (receiver === b ? 0.7 : 0.3)}
          font-size={box.nodeRadius * 0.5}
        >
          ✕
        </text>
      )}
    </g>
  )
}

/** Labels each side of a partition with the number of blocks that it has mined since the fork. */
function BranchLengths({ sides, nodes, box }: { sides: number[][]; nodes: DrawnNode[]; box: DiagramSize }) {
  const store = useStore()
  const blocks = store.branchLengths(sides.map((side) => side.flatMap((i) => nodes[i].peer ?? [])))
  const size = box.width > 500 ? 20 : 14
  const covers = (x: number, y: number) =>
    y < size / 2 ||
    y > box.height - size * 1.4 ||
    nodes.some(
      (s) =>
        Math.abs(s.x - x) < box.nodeRadius + size * 2.3 &&
        s.y - box.nodeRadius < y + size * 1.2 &&
        s.y + box.nodeRadius * 1.45 > y - size / 2,
    )
  return (
    <g aria-hidden="true">
      {sides.map((side, i) => {
        const [x, middle] = [
          side.reduce((sum, k) => sum + nodes[k].x, 0) / side.length,
          side.reduce((sum, k) => sum + nodes[k].y, 0) / side.length,
        ]
        const y = [
          middle,
          middle - box.nodeRadius * 1.15 - size * 1.35,
          middle + box.nodeRadius * 1.6 + size * 0.7,
        ].find((y) => !covers(x, y))
        if (y === undefined) return null
        return (
          <text key={side.join()} class="count" x={x} y={y} font-size={size * 0.7}>
            <tspan class="big" x={x} font-size={size}>
              {blocks[i] === 0 ? 'no block' : plural(blocks[i], 'block', 'blocks')}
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
