// One node of the network diagram, and the captions around it.
import { isRival, type Beliefs, type Face } from '../model/beliefs'
import type { Layout, Point } from '../model/layout'
import { convictionsOf, withheldBy, withholdsBlocks, type NodeMoment } from '../model/moment'
import { t, tn } from '../text/catalogue'
import { formatDuration, formatName, formatNumber } from '../text/format'
import type { Focus } from './diagramInput'
import { FaceShape, Shield } from './Face'

interface Props {
  index: number
  beliefs: Beliefs
  layout: Layout
}

const spoken: { [face in Face]?: string } = {
  behind: t('behind'),
  rival: t('with a rival belief'),
  'rival-behind': t('behind on a rival branch'),
}

/** Describes why a node is stopped, or its Byzantine behaviour and clock skew. */
function conditionOf({ stopped, behaviour, skew }: NodeMoment): string {
  if (stopped)
    return { stopped: t('stopped'), paused: t('paused'), silent: t('silent'), unrecorded: t('not recorded') }[stopped]
  const time = formatDuration(Math.abs(skew ?? 0))
  const clock = skew && (skew > 0 ? t('clock {time} ahead', { time }) : t('clock {time} behind', { time }))
  return [behaviour, clock].filter(Boolean).join(', ')
}

const maxLine = 15 // in characters, as in an IPv4 address

/** Breaks a name such as "this node" or "192.0.2.1:29421" into two lines. Of a long name, it returns the two ends. */
function linesOf(name: string): string[] {
  const lines = /^(.+)[ :](.+)$/.exec(name)?.slice(1) ?? [name]
  const letters = [...name]
  return lines.every((line) => line.length <= maxLine)
    ? lines
    : [letters.slice(0, 7).join(''), '…' + letters.slice(-6).join('')]
}

export function NodeMarker({ index, beliefs, layout, focus, ring }: Props & { focus?: Focus; ring?: string }) {
  const { name, face, tip, order, turned } = beliefs.nodes[index]
  const { x, y } = layout.places[index]
  const r = layout.radius * (face === 'traitor' ? 1.1 : 1)
  const lines = linesOf(formatName(name))
  const longest = lines.length > 1 ? Math.max(...lines.map((l) => l.length), 5) : name.length
  const size = Math.min(Math.max(r * 0.54, r > 16 ? 11.5 : 8), (r * 2.35) / longest)
  const raised = face === 'traitor' ? 0.5 : r * 0.07
  const state = [
    tip && t('block {height}', { height: tip.height }),
    order,
    spoken[face],
    conditionOf(beliefs.moment.nodes[index]),
  ]
  return (
    <g
      class={face === 'silent' ? 'node down' : 'node'}
      data-node={name}
      {...(focus && {
        role: 'button',
        tabindex: focus.tabStop === name ? 0 : -1,
        onFocus: () => focus.setTabStop(name),
        'data-at': name,
        'aria-label': [name, ...state, ring === 'ring from' && t('the chain is viewed from here')]
          .filter(Boolean)
          .join(', '),
      })}
    >
      {turned && <Outline kind="was" x={x} y={y} r={r * 1.27} square={!isRival(face)} />}
      {ring && <Outline kind={ring} x={x} y={y} r={r * 1.19} square={isRival(face) || face === 'traitor'} />}
      <FaceShape face={face} x={x} y={y} r={r} />
      {face === 'traitor' && (
        <line
          class="plate"
          x1={x - size * name.length * 0.22}
          x2={x + size * name.length * 0.22}
          y1={y}
          y2={y}
          stroke-width={size * 1.35}
        />
      )}
      {lines.map((line, i) => (
        <text key={i} class="name" x={x} y={y - raised + size * (i - (lines.length - 1) * 0.55)} font-size={size}>
          {line}
        </text>
      ))}
    </g>
  )
}

const Outline = ({ kind, x, y, r, square }: Point & { kind: string; r: number; square: boolean }) => (
  <rect
    class={square ? `${kind} square` : kind}
    x={x - r}
    y={y - r}
    width={2 * r}
    height={2 * r}
    rx={square ? r * 0.22 : r}
  />
)

const changedItsMind = t('changed its mind')
const minCaptioned = 16 // smaller nodes have no room for their tips

/** Draws a node's tip or order, its shield, and the label of its fault. `above` puts an accusation above the node. */
export function NodeCaption({ index, beliefs, layout, tag, above }: Props & { tag?: string; above?: boolean }) {
  const { name, face, tip, order, turned } = beliefs.nodes[index]
  const { moment } = beliefs
  const node = moment.nodes[index]
  const { x, y } = layout.places[index]
  const r = layout.radius
  const size = Math.max(r * 0.46, r > minCaptioned ? 10.5 : 8)
  const withheld = withholdsBlocks(node.behaviour) ? withheldBy(moment, name).length : 0
  const votes = convictionsOf(moment).find((c) => c.validator === name)?.votes // a report has an empty list
  const twice = votes?.length === 2 && votes[0].epoch === votes[1].epoch
  const accusation = tag ?? (votes && (twice ? t('voted twice') : t('convicted')))
  const condition = [conditionOf(node), withheld && tn('{n} withheld', '{n} withheld', withheld)]
    .filter(Boolean)
    .join(': ')
  const token = !accusation && r > minCaptioned && (order ?? (tip && formatNumber(tip.height)))
  const margin = size * 0.29 * changedItsMind.length
  const firstTurned = turned && beliefs.nodes.findIndex((n) => n.turned) === index
  return (
    <g class="on" data-on={name} aria-hidden="true">
      {token && <Token x={x} y={y + r} size={size} text={token} face={withheld ? 'secret' : face} wide={!!order} />}
      {accusation && (
        <Token x={x} y={y + (above ? -1 : 1) * (r * 1.1 + size)} size={size} text={accusation} face="accused" wide />
      )}
      {moment.nodes.some((n) => n.finality?.validators.includes(name)) && (
        <Shield x={x + r * 0.96} y={y - r * 0.88} scale={Math.max(0.55, r / 26)} />
      )}
      {condition && !accusation && (
        <text class="is" x={x} y={y + r + size * (token ? 1.6 : 0.8)} font-size={size}>
          {condition}
        </text>
      )}
      {turned && (firstTurned || (r > 24 && beliefs.nodes.filter((n) => n.turned).length <= 4)) && (
        <text
          class="turned"
          x={Math.max(margin, Math.min(layout.width - margin, x))}
          y={y - r * 1.27 - size}
          font-size={size * 1.08}
        >
          {changedItsMind}
        </text>
      )}
    </g>
  )
}

interface TokenProps extends Point {
  size: number // of the text
  text: string
  face: Face | 'secret' | 'accused'
  wide?: boolean // true for a word, false for a height
}

/** Draws a height or a word in a small shape that matches a node's face. */
export function Token({ x, y, size, text, face, wide }: TokenProps) {
  const square = face === 'rival' || face === 'rival-behind' || face === 'secret'
  const a = Math.max(size * (square ? 1.25 : 1.42), size * (text.length * (wide ? 0.35 : 0.32) + 0.62))
  const b = size * 0.82
  return (
    <>
      <rect
        class="stone"
        data-token={face}
        x={x - a}
        y={y - b}
        width={2 * a}
        height={2 * b}
        rx={square ? 3 : wide ? b : a}
        ry={square ? 3 : b}
      />
      <text class={wide ? 'word' : undefined} x={x} y={y + 0.5} font-size={size * (wide ? 0.96 : 1)}>
        {text}
      </text>
    </>
  )
}
