// The chart of a payment's depth over time. Nodes that agree share a line, so the lines part at a cut and join again.
import { useEffect } from 'preact/hooks'
import { pageScale, useSize, useStore } from '../hooks/common'
import { faceOf, isRival, type Beliefs } from '../model/beliefs'
import { depthHistory, depthOrZero, topDepth, type DepthHistory, type Level } from '../model/depthHistory'
import { paymentText } from '../model/payments'
import { paymentState } from '../model/paymentState'
import type { Store } from '../model/store'
import type { Peer } from '../model/timeline'
import { goalDepth } from '../model/verdict'
import { t, tc, tn } from '../text/catalogue'
import { formatTime } from '../text/format'
import { labelState } from '../text/paymentState'

interface Props {
  id: string
  beliefs: Beliefs
  close?: () => void
}

/** Converts positions on the time axis and depths to SVG units. */
interface Scale {
  x: (position: number) => number
  y: (depth: number) => number
  width: number
  height: number
}

const margin = { left: 26, right: 112, top: 22, bottom: 24 }
const band = { above: 8, below: 19 } // the row "excluded", measured from its line
const labelHeight = 32

export function DepthChart({ id, beliefs, close }: Props) {
  const store = useStore()
  const [box, size] = useSize<HTMLDivElement>()
  const [width, height] = [size.width / pageScale(), size.height / pageScale()]
  // On a phone, the chart is above the list in which the payment was picked.
  useEffect(
    () => void (store.picked && box.current?.parentElement?.scrollIntoView({ block: 'nearest' })),
    [box, store.picked],
  )
  const { from, to, sum } = paymentText(store.timeline, id)
  const history = depthHistory(store, id)
  const ends = endsOf(store, id)
  const excluded = height - margin.bottom - band.below
  const row = (excluded - band.above - 8 - margin.top) / topDepth
  const scale: Scale = {
    x: (position) => margin.left + position * (width - margin.left - margin.right),
    y: (depth) => (depth < 0 ? excluded : margin.top + row * (topDepth - Math.min(depth, topDepth))),
    width,
    height,
  }
  const summary = ends.map((e) => `${namesOf(e.peers)}: ${e.state}`).join('; ')
  return (
    <figure class="depth-chart">
      <figcaption>
        <h2>
          {t('Depth of {payment}', { payment: `${from} → ${to}` })} <span class="sum">{sum}</span>
        </h2>
        <a href={`#/payment/${id}`}>{t('More')}</a>
        {close && (
          <button class="bare close" aria-label={t('Close')} onClick={close}>
            ×
          </button>
        )}
      </figcaption>
      <div ref={box}>
        {width > 0 && (
          <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={summary}>
            <Cuts history={history} scale={scale} at={store.time()} />
            <Grid scale={scale} goal={goalDepth(store)} />
            <Lines history={history} scale={scale} />
            <FormerSides history={history} scale={scale} ends={ends} />
            <Ends ends={ends} beliefs={beliefs} x={scale.x(history.end)} scale={scale} />
            <TimeLabels history={history} scale={scale} store={store} />
          </svg>
        )}
      </div>
    </figure>
  )
}

interface PartProps {
  history: DepthHistory
  scale: Scale
}

function Grid({ scale: { x, y }, goal }: { scale: Scale; goal: number }) {
  const depths = Array.from({ length: topDepth / 2 + 1 }, (_, i) => 2 * i)
  return (
    <g class="grid">
      <rect x={x(0)} y={y(-1) - band.above} width={x(1) - x(0)} height={band.above + band.below} rx={4} />
      <text class="out" x={x(0) - 7} y={y(-1)}>
        ✕
      </text>
      <text class="out note" x={x(0) + 6} y={y(-1) + 10}>
        {t('excluded')}
      </text>
      {depths.map((d) => (
        <g key={d} class={d === goal ? 'goal' : undefined}>
          <line x1={x(0)} x2={x(1)} y1={y(d)} y2={y(d)} />
          <text x={x(0) - 5} y={y(d)}>
            {d === topDepth ? `${d}+` : d}
          </text>
        </g>
      ))}
    </g>
  )
}

function Cuts({ history: { cuts, place }, scale: { x, height }, at }: PartProps & { at: number }) {
  return (
    <>
      {cuts.map(({ from, until = at }) => (
        <rect
          key={from}
          class="cut"
          x={x(place(from))}
          y={margin.top - 18}
          width={x(place(Math.min(until, at))) - x(place(from))}
          height={height - margin.top - margin.bottom + 18}
        />
      ))}
    </>
  )
}

const styleOf = ({ rival, inferred }: Level) => `line${rival ? ' rival' : ''}${inferred ? ' inferred' : ''}`

/** Draws a horizontal line for each level, and a vertical one wherever nodes move from one level to another. */
function Lines({ history: { periods, end }, scale: { x, y } }: PartProps) {
  const paths = new Map<string, string>()
  const draw = (level: Level, d: string) => paths.set(styleOf(level), (paths.get(styleOf(level)) ?? '') + d)
  periods.forEach(({ x: start, levels }, i) => {
    for (const level of levels) {
      draw(level, `M${x(start)} ${y(level.depth)}H${x(periods[i + 1]?.x ?? end)}`)
      for (const before of periods[i - 1]?.levels ?? [])
        if (before.depth !== level.depth && before.peers.some((p) => level.peers.includes(p)))
          draw(before.rival ? before : level, `M${x(start)} ${y(before.depth)}V${y(level.depth)}`)
    }
  })
  return (
    <>
      {[...paths]
        .sort(([a], [b]) => b.length - a.length) // the common line is on top
        .map(([style, d]) => (
          <path key={style} class={style} d={d} />
        ))}
    </>
  )
}

/** Names the nodes of a rival line that has joined the others, at its longest level stretch. */
function FormerSides({ history: { periods, end }, scale: { x, y }, ends }: PartProps & { ends: End[] }) {
  const stretches = new Map<string, { level: Level; from: number; to: number }>()
  periods.forEach((p, i) => {
    for (const level of p.levels.filter((l) => l.rival)) {
      const key = `${level.depth} ${namesOf(level.peers)}`
      const [last, to] = [stretches.get(key), periods[i + 1]?.x ?? end]
      if (!last || last.to === p.x) stretches.set(key, { level, from: last?.from ?? p.x, to })
    }
  })
  const longest = [...stretches.values()].sort((a, b) => b.to - b.from - (a.to - a.from)).at(0)
  const names = longest && namesOf(longest.level.peers)
  if (!longest || x(longest.to) - x(longest.from) < 12 || ends.some((e) => namesOf(e.peers) === names)) return null
  return (
    <text class="former" x={x((longest.from + longest.to) / 2)} y={y(longest.level.depth) - 11}>
      {names}
    </text>
  )
}

/** The nodes on which the payment has one state at the selected time. */
interface End {
  depth: number | null // at which the line ends
  state: string
  peers: Peer[]
}

function endsOf(store: Store, id: string): End[] {
  const { timeline } = store
  const ends = new Map<string, End>()
  for (const peer of timeline.shownNodes()) {
    const { known } = timeline.stateAt(peer, store.time())
    const depth = depthOrZero(timeline.depthOn(id, peer, store.time()), peer, known) ?? null
    const state = labelState({ ...paymentState(store, id, peer), depth })
    ends.set(state, { depth, state, peers: [...(ends.get(state)?.peers ?? []), peer] })
  }
  return [...ends.values()]
}

const maxNames = 14 // in characters

function namesOf(peers: Peer[]): string {
  const names = peers.map((p) => p.name).join(', ')
  if (names.length <= maxNames) return names
  return peers.length === 1 ? names.slice(0, maxNames - 1) + '…' : tn('{n} node', '{n} nodes', peers.length)
}

/** Labels the end of each line. If there is no room for all, the largest groups get a label. */
function Ends({ ends, beliefs, x, scale }: { ends: End[]; beliefs: Beliefs; x: number; scale: Scale }) {
  const lowest = scale.y(-1)
  const labels = ends
    .toSorted((a, b) => b.peers.length - a.peers.length)
    .slice(0, Math.max(1, Math.floor((lowest - margin.top) / labelHeight)))
    .map((end) => ({ end, y: scale.y(end.depth ?? 0) }))
    .sort((a, b) => a.y - b.y || (b.end.depth ?? -0.5) - (a.end.depth ?? -0.5))
  labels.forEach((label, i) => (label.y = Math.max(label.y, (labels[i - 1]?.y ?? -Infinity) + labelHeight)))
  labels.forEach((label, i) => (label.y = Math.min(label.y, lowest - (labels.length - 1 - i) * labelHeight)))
  return (
    <>
      {labels.map(({ end, y }) => {
        const rival = end.peers.every((p) => isRival(faceOf(beliefs, p.name)))
        const kind = end.depth === null ? ' unknown' : `${rival ? ' rival' : ''}${end.depth < 0 ? ' out' : ''}`
        return (
          <g key={end.peers[0].id} class={`end${kind}`}>
            <title>{end.peers.map((p) => p.name).join(', ')}</title>
            {end.depth !== null && (
              <rect x={x - 5} y={scale.y(end.depth) - 5} width={10} height={10} rx={rival ? 1 : 5} />
            )}
            <text class="state" x={x + 12} y={y - 7}>
              {end.state}
            </text>
            <text x={x + 12} y={y + 8}>
              {namesOf(end.peers)}
            </text>
          </g>
        )
      })}
    </>
  )
}

/** Labels the ends of the time axis and of the cuts, and marks where the axis is shortened. */
function TimeLabels({ history, scale: { x, height }, store }: PartProps & { store: Store }) {
  const { periods, end, cuts, place } = history
  const [bottom, top] = [height - margin.bottom / 2, margin.top - 10]
  const events: { x: number; text: string; kind: string }[] = []
  for (const { from, until } of cuts) {
    const put = (at: number, text: string, kind: string) =>
      events.every((e) => Math.abs(e.x - x(place(at))) > 34) && events.push({ x: x(place(at)), text, kind })
    put(from, tc('event', 'cut'), 'event')
    if (until && until <= store.time()) put(until, tc('event', 'healed'), 'event good')
  }
  const breaks = periods.flatMap((p, i) => (p.shortened ? x((p.x + (periods[i + 1]?.x ?? end)) / 2) : []))
  return (
    <g class="times">
      <text class="first" x={x(0)} y={bottom}>
        {formatTime(periods[0].at)}
      </text>
      {x(end) - x(0) > 90 && (
        <text x={x(end)} y={bottom}>
          {store.view.at === 'live' ? t('now') : formatTime(store.time())}
        </text>
      )}
      {breaks
        .filter((at) => at > x(0) + 64 && at < x(end) - 26)
        .map((at) => (
          <text key={at} x={at} y={bottom}>
            ⋯
          </text>
        ))}
      {events.map((e) => (
        <text key={e.x} class={e.kind} x={e.x + 4} y={top}>
          {e.text}
        </text>
      ))}
    </g>
  )
}
