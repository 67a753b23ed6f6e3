// A canvas that shows a payment's confirmation depth over time, with one stripe per node.
import { useCanvas } from '../hooks/useCanvas'
import type { Store } from '../model/store'
import type { Depth, Peer } from '../model/timeline'
import { cssColour, depthColour } from './colour'

/** Returns the thickness of a stripe and the gap below it, in pixels. */
const stripe = (nodes: number): [number, number] =>
  nodes > 12 ? [2, 0] : nodes > 6 ? [3, 1] : nodes > 3 ? [6, 1] : [8, 1]

interface Props {
  store: Store
  tx: string
  seen: number
  peers: Peer[]
  width: number
}

export function DepthStrip({ store, tx, seen, peers, width }: Props) {
  const [thick, gap] = stripe(peers.length)
  const height = (thick + gap) * peers.length - gap
  const canvas = useCanvas(width, height, (ctx) => draw(ctx, store, tx, seen, peers, width))
  return <canvas ref={canvas} class="strip" style={{ width: `${width}px`, height: `${height}px` }} aria-hidden="true" />
}

function draw(
  ctx: CanvasRenderingContext2D,
  store: Store,
  tx: string,
  seen: number,
  peers: Peer[],
  width: number,
): void {
  const { timeline, view } = store
  const left = store.leftEdge()
  const x = (t: number) => (t - left) * (width / view.width)
  const begin = Math.max(left, seen)
  const end = Math.min(store.time(), timeline.now())
  if (begin >= end) return
  const [thick, gap] = stripe(peers.length)
  const hatch = hatchPattern(ctx)
  peers.forEach((p, i) => {
    const y = i * (thick + gap)
    const segments = segmentsOf(store, tx, p, begin, end)
    segments.forEach((r, k) => {
      const [from, to] = [x(r.at), x(segments[k + 1]?.at ?? end)]
      const fill = (style: string | CanvasPattern) => {
        ctx.fillStyle = style
        ctx.fillRect(from, y, Math.max(0.5, to - from), thick)
      }
      fill(depthColour(r.depth))
      if (!r.known) fill(hatch)
      if (r.confirmed) {
        ctx.fillStyle = cssColour('ink')
        ctx.fillRect(from, y, 2, thick)
      }
    })
  })
}

interface Segment {
  at: number
  depth: Depth
  known: boolean
  confirmed: boolean // true if the payment gets its first confirmation at the start of this segment
}

/** Splits the time from `begin` to `end` into segments in which the payment has one depth colour on node `p`. */
function segmentsOf(store: Store, tx: string, p: Peer, begin: number, end: number): Segment[] {
  const segments: Segment[] = []
  for (const s of store.timeline.statesBetween(p, begin, end)) {
    const depth = store.timeline.depth(tx, s.tip)
    const before = segments[segments.length - 1]
    // Skip depths that are still loading, and states that look the same as the previous one.
    if (depth === undefined || (before?.known === s.known && depthColour(depth) === depthColour(before.depth))) continue
    segments.push({ at: s.at, depth, known: s.known, confirmed: (depth ?? 0) > 0 && before?.depth === 0 })
  }
  return segments
}

let pattern: { ink: string; made: CanvasPattern } | undefined

/** Returns the hatching that marks periods in which a node's tip was not reported. */
function hatchPattern(ctx: CanvasRenderingContext2D): CanvasPattern {
  const ink = cssColour('panel')
  if (pattern?.ink === ink) return pattern.made
  const tile = new OffscreenCanvas(6, 6)
  const p = tile.getContext('2d')!
  p.strokeStyle = ink
  p.lineWidth = 2.4
  for (const shift of [-6, 0, 6]) {
    p.moveTo(shift - 1, 7)
    p.lineTo(shift + 7, -1)
  }
  p.stroke()
  pattern = { ink, made: ctx.createPattern(tile, 'repeat')! }
  return pattern.made
}
