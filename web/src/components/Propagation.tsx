// The parts of the network diagram that show how news spreads: blocks in flight, their finders, and a traitor's orders.
import { isRival, type Beliefs } from '../model/beliefs'
import { between, type Layout } from '../model/layout'
import type { ChainBlock } from '../model/moment'
import { isCutFrom } from '../model/topology'
import { formatNumber } from '../text/format'
import { Token } from './NodeMarker'

/** A block that is spreading. Nodes are given by their indexes. */
export interface Wave {
  block: ChainBlock
  rival: boolean
  finder?: number // undefined once the block is no longer new, as when it is fetched after a heal
  hops: { from: number; to: number; sent: number; arrives: number }[]
}

const afterglow = 1000 // how long a wave stays visible after its last message has arrived, in ms

/** Returns the waves of the blocks that end the nodes' branches. A cut also stops the messages that are under way. */
export function wavesOf({ moment, nodes, lead }: Beliefs): Wave[] {
  const index = (name: string) => nodes.findIndex((n) => n.name === name)
  const isStuck = ({ from, to }: Wave['hops'][0]) =>
    moment.links.some((link) => link.ends.includes(from) && link.ends.includes(to) && isCutFrom(link, from))
  const tips = new Set([lead, ...nodes.filter((n) => n.face === 'rival').map((n) => n.tip)])
  return [...tips].flatMap((block) => {
    const all = (block ? moment.hops(block.id) : []).filter((h) => h.sent <= moment.now)
    const recent = all.filter((h) => h.arrives + afterglow > moment.now)
    if (!block || recent.length === 0) return []
    const hops = recent.map((h) => ({ ...h, from: index(h.from), to: index(h.to) }))
    const first = all.reduce((a, b) => (b.sent < a.sent ? b : a))
    const source = index(first.from)
    const finder = recent.includes(first) ? source : undefined
    return [{ block, rival: block !== lead, finder, hops: hops.filter((h) => h.to !== source && !isStuck(h)) }]
  })
}

/** Draws a halo around the node that each wave began at. */
export const Halos = ({ waves, layout: { places, radius } }: { waves: Wave[]; layout: Layout }) => (
  <>
    {waves.map(
      ({ block, finder, rival }) =>
        finder !== undefined && (
          <g key={block.id} class={rival ? 'halo other' : 'halo'}>
            <circle cx={places[finder].x} cy={places[finder].y} r={radius * 1.77} />
            <circle cx={places[finder].x} cy={places[finder].y} r={radius * 1.38} />
          </g>
        ),
    )}
  </>
)

/** Draws each block on its way from one node's edge to the next. */
export function Flights({ waves, layout: { places, radius }, now }: { waves: Wave[]; layout: Layout; now: number }) {
  const flights = waves.toReversed().flatMap(({ block, rival, hops }) =>
    hops.flatMap(({ from, to, sent, arrives }) => {
      const [a, b] = [places[from], places[to]]
      const edge = Math.min(0.5, (radius * 1.3) / Math.hypot(b.x - a.x, b.y - a.y))
      const at = between(a, b, edge + ((1 - 2 * edge) * (now - sent)) / (arrives - sent))
      return now < arrives ? { key: `${block.id} ${to}`, a, at, rival, text: formatNumber(block.height) } : []
    }),
  )
  return (
    <g aria-hidden="true">
      {flights.map(({ key, a, at, rival }) => (
        <g key={key} class={rival ? 'hop other' : 'hop'}>
          <line x1={a.x} y1={a.y} x2={at.x} y2={at.y} />
        </g>
      ))}
      {flights.map(({ key, at, rival, text }) => (
        <g key={`block ${key}`} class={rival ? 'hop other' : 'hop'}>
          <Token x={at.x} y={at.y} size={radius * 0.46} text={text} face={rival ? 'rival' : 'common'} />
        </g>
      ))}
    </g>
  )
}

/** Draws an arrow from a node to each neighbour that holds an order, in the colour of that order. */
export function Arrows({ from, beliefs, layout }: { from: string; beliefs: Beliefs; layout: Layout }) {
  const { nodes, moment } = beliefs
  const origin = nodes.findIndex((n) => n.name === from)
  const neighbours = moment.links.flatMap(({ ends: [a, b] }) => (a === origin ? b : b === origin ? a : []))
  return (
    <g aria-hidden="true">
      {neighbours.map((i) => {
        if (!nodes[i].order) return null
        const [a, b] = [layout.places[origin], layout.places[i]]
        const length = Math.hypot(b.x - a.x, b.y - a.y) - layout.radius * 1.55
        const angle = (Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI
        return (
          <g
            key={i}
            class={isRival(nodes[i].face) ? 'hop other' : 'hop'}
            transform={`translate(${a.x} ${a.y}) rotate(${angle})`}
          >
            <line x2={length - 6} />
            <path d={`M${length - 10} -7l14 7l-14 7z`} />
          </g>
        )
      })}
    </g>
  )
}
