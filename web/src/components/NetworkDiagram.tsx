// The diagram of nodes and links. Each node looks like what it believes.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { Target } from '../hooks/useControls'
import { countOf, isRival, type Beliefs, type Face } from '../model/beliefs'
import { placeLabels, type Layout, type LineLabel, type Point } from '../model/layout'
import { convexHull, hullDistance, isImpaired, type Link } from '../model/topology'
import type { LinkFault } from '../sources/source'
import { t, tc, tn } from '../text/catalogue'
import { formatDuration } from '../text/format'
import { diagramInput, type Focus } from './diagramInput'
import { NodeCaption, NodeMarker } from './NodeMarker'
import { Arrows, Flights, Halos, wavesOf, type Wave } from './Propagation'

export interface NetworkDiagramProps {
  beliefs: Beliefs
  layout: Layout
  you?: string // the node that gets a ring
  viewpoint?: string // the node that gets a dotted ring
  tags?: { [node: string]: string } // an accusation to show at a node, such as "traitor"
  arrowsFrom?: string // the node whose orders are drawn as arrows to its neighbours
  mini?: boolean // draws only large shapes, for a small picture
  picked?: Target
  choose?: (target: Target, by: Element) => void // if undefined, the diagram is only a picture
  children?: ComponentChildren // drawn on top
}

export function NetworkDiagram(props: NetworkDiagramProps) {
  const { beliefs, mini, picked, choose, arrowsFrom } = props
  const layout = mini ? { ...props.layout, radius: props.layout.radius * 1.35 } : props.layout
  const { nodes, moment } = beliefs
  const [tabStop, setTabStop] = useState(nodes[0]?.name) // the diagram's only element in the tab order
  const focus: Focus | undefined = choose && { tabStop, setTabStop }
  const waves = wavesOf(beliefs)
  const labels = labelsOf(moment.links, layout)
  const ringed = [props.you, picked && 'node' in picked && picked.node]
  const ringOf = (name: string) => (ringed.includes(name) ? 'ring' : name === props.viewpoint ? 'ring from' : undefined)
  const keys = ' ' + t('Left and right go from node to node, down to its links, Enter opens a menu.')
  return (
    <svg
      class={mini ? 'net-drawing mini' : 'net-drawing'}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
      role={choose ? 'group' : 'img'}
      aria-label={describe(beliefs) + (choose ? keys : '')}
      {...(choose && diagramInput(beliefs, layout, choose))}
    >
      <Background beliefs={beliefs} layout={layout} />
      <Halos waves={waves} layout={layout} />
      {moment.links.map((link) => (
        <LinkLine
          key={link.ends.join()}
          {...{ link, beliefs, layout, waves, picked, focus }}
          label={labels.get(link)}
        />
      ))}
      {arrowsFrom && <Arrows from={arrowsFrom} beliefs={beliefs} layout={layout} />}
      <Flights waves={waves} layout={layout} now={moment.now} />
      {nodes.map(({ name }, index) => (
        <NodeMarker key={name} {...{ index, beliefs, layout, focus }} ring={ringOf(name)} />
      ))}
      {!mini &&
        nodes.map(({ name }, index) => (
          <NodeCaption
            key={name}
            {...{ index, beliefs, layout }}
            tag={props.tags?.[name]}
            above={name === arrowsFrom}
          />
        ))}
      {props.children}
    </svg>
  )
}

/** Summarises the diagram for screen readers. */
function describe(beliefs: Beliefs): string {
  const cut = beliefs.moment.links.filter((l) => l.state === 'cut').length
  const count = (...faces: Face[]) => faces.reduce((sum, face) => sum + countOf(beliefs, face), 0)
  const [behind, rival] = [count('behind'), count('rival', 'rival-behind')]
  const parts = [
    tn('{n} node', '{n} nodes', beliefs.nodes.length),
    cut ? tn('{n} link cut', '{n} links cut', cut) : t('no link cut'),
    behind && tn('{n} behind', '{n} behind', behind),
    rival && tn('{n} with a rival belief', '{n} with a rival belief', rival),
    count('traitor') && tn('{n} Byzantine', '{n} Byzantine', count('traitor')),
    count('silent') && tn('{n} silent', '{n} silent', count('silent')),
  ]
  return `${parts.filter(Boolean).join(', ')}.`
}

/** Draws the traces of cut links, and over them the ground of each side, unless the sides overlap. */
function Background({ beliefs: { moment, nodes, sides }, layout }: { beliefs: Beliefs; layout: Layout }) {
  const { places, radius } = layout
  const hulls = sides.map((side) => convexHull(side.map((i) => places[i])))
  const gaps = hulls.flatMap((a, i) => hulls.slice(0, i).map((b) => hullDistance(a, b)))
  const padding = Math.min(radius * 1.65, ...gaps.map((gap) => gap * 0.45))
  const grounds = sides.length > 1 && sides.length < nodes.length && padding > radius * 1.1 ? hulls : []
  const cut = moment.links.filter((l) => l.state === 'cut').map((l) => l.ends.map((i) => places[i]))
  return (
    <>
      <path class="cut-links" d={cut.map(([a, b]) => `M${a.x} ${a.y}L${b.x} ${b.y}`).join('')} />
      {grounds.map((hull, i) => (
        <polygon
          key={sides[i][0]}
          class={sides[i].some((k) => isRival(nodes[k].face)) ? 'side other' : 'side'}
          points={hull.map((p) => `${p.x},${p.y + radius * 0.1}`).join(' ')}
          stroke-width={padding * 2}
        />
      ))}
    </>
  )
}

interface Label extends Point {
  text: string
  size: number // of the font
}

/**
 * Describes a link's delay and loss with `write`. If its directions differ, it describes each impaired one, after what
 * `name` returns for the index of its first node.
 */
function describeImpairment(
  { directions = [] }: { directions?: LinkFault[] },
  write: (fault: LinkFault) => string,
  name: (from: number) => string,
): string {
  const [there, back] = directions.map(write)
  if (there === back) return there ?? ''
  return [there, back].flatMap((text, from) => (text ? `${name(from)} ${text}` : [])).join('; ')
}

const inFigures = ({ slow_ms: slow, lost_percent: lost }: LinkFault): string =>
  [slow && `+${formatDuration(slow)}`, lost && `−${lost} %`].filter(Boolean).join(' ')

const inWords = ({ slow_ms: slow, lost_percent: lost }: LinkFault): string =>
  [slow && t('{time} slower', { time: formatDuration(slow) }), lost && t('{percent} % lost', { percent: lost })]
    .filter(Boolean)
    .join(', ')

/** Returns the arrow that points from one place to another. The selector after it keeps phones from drawing an emoji. */
function arrow(from: Point, to: Point): string {
  const eighths = Math.round(Math.atan2(to.y - from.y, to.x - from.x) / (Math.PI / 4))
  return '→↘↓↙←↖↑↗'.at(eighths)! + '\ufe0e'
}

/** Returns the labels of the links that are slow or lossy. */
function labelsOf(links: Link[], { places, radius }: Layout): Map<Link, Label> {
  const size = radius * 0.43
  const impaired = links.filter((l) => (l.state === 'slow' || l.state === 'unrecorded') && isImpaired(l.directions))
  const texts = impaired.map((link) =>
    describeImpairment(link, inFigures, (from) => arrow(places[link.ends[from]], places[link.ends[1 - from]])),
  )
  const boxes = impaired.map(({ ends: [a, b] }, i): LineLabel => {
    return { ends: [places[a], places[b]], width: (texts[i].length + 1) * size * 0.6, height: size * 1.4 }
  })
  return new Map(
    placeLabels(boxes).map(({ x, y }, i) => [impaired[i], { x, y: y - radius * 0.3, text: texts[i], size }]),
  )
}

interface LinkLineProps {
  link: Link
  label?: Label
  beliefs: Beliefs
  layout: Layout
  waves: Wave[]
  picked?: Target
  focus?: Focus
}

function LinkLine({ link, label, beliefs, layout: { places, radius }, waves, picked, focus }: LinkLineProps) {
  const ends = link.ends.map((i) => beliefs.nodes[i])
  const [a, b] = link.ends.map((i) => places[i])
  const at = ends.map((n) => n.name).join(' ')
  const directions = link.directions ?? []
  const deaf = directions.filter((w) => w.cut).length === 1 ? directions.find((w) => w.cut)!.to : undefined
  const status = {
    off: t('not connected'),
    cut: deaf ? t('cut in one direction: {node} does not hear the other', { node: deaf }) : tc('link', 'cut'),
    slow: describeImpairment(link, inWords, (from) => `${ends[from].name} → ${ends[1 - from].name}`),
    whole: t('connected'),
    unrecorded: t('connection not recorded'),
  }[link.state]
  const reached = waves.some((w) => ends.every((n) => n.tip === w.block))
  const tint = ends.every((n) => isRival(n.face)) ? ' other' : reached ? ' reached' : ''
  const chosen = picked && 'link' in picked && picked.link.join(' ') === at
  const part = deaf === ends[1].name ? 0.7 : 0.3
  return (
    <g
      class={`link ${link.state}${tint}${chosen ? ' picked' : ''}`}
      data-link={at}
      {...(focus && {
        role: 'button',
        tabindex: focus.tabStop === at ? 0 : -1,
        onFocus: () => focus.setTabStop(at),
        'data-at': at,
        'aria-label': `${ends[0].name} – ${ends[1].name}: ${status}`,
      })}
    >
      <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      {focus && <line class="hit" x1={a.x} y1={a.y} x2={b.x} y2={b.y} />}
      {label && (
        <text x={label.x} y={label.y} font-size={label.size}>
          {label.text}
        </text>
      )}
      {link.state === 'cut' && deaf && (
        <text class="deaf" x={a.x + (b.x - a.x) * part} y={a.y + (b.y - a.y) * part} font-size={radius * 0.5}>
          ✕
        </text>
      )}
    </g>
  )
}
