// One payment's depth on every node over time: a stripe for each node, painted.
import { useEffect, useRef } from 'preact/hooks'
import { colour, depthColour } from './colour'
import type { Depth, Peer } from './record'
import type { Store } from './view'

/** The thickness of a stripe and the gap below it, in pixels. */
const stripe = (nodes: number): [number, number] =>
  nodes > 12 ? [2, 0] : nodes > 6 ? [3, 1] : nodes > 3 ? [6, 1] : [8, 1]

export function Strip({
  store,
  tx,
  seen,
  peers,
  width,
}: {
  store: Store
  tx: string
  seen: number
  peers: Peer[]
  width: number
}) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const [thick, gap] = stripe(peers.length)
  const high = (thick + gap) * peers.length - gap
  useEffect(() => {
    const c = canvas.current
    const paint = c?.getContext('2d')
    if (!c || !paint || width <= 0) return
    const ratio = window.devicePixelRatio || 1
    const [w, h] = [Math.round(width * ratio), Math.round(high * ratio)]
    if (c.width !== w || c.height !== h) Object.assign(c, { width: w, height: h })
    paint.setTransform(ratio, 0, 0, ratio, 0, 0)
    paint.clearRect(0, 0, width, high)
    draw(paint, store, tx, seen, peers, width)
  })
  return <canvas ref={canvas} class="strip" style={{ width: `${width}px`, height: `${high}px` }} aria-hidden="true" />
}

function draw(
  paint: CanvasRenderingContext2D,
  store: Store,
  tx: string,
  seen: number,
  peers: Peer[],
  width: number,
): void {
  const { record, view } = store
  const left = store.left()
  const x = (t: number) => (t - left) * (width / view.width)
  const begin = Math.max(left, seen)
  const end = Math.min(store.moment(), record.now())
  if (begin >= end) return
  const [thick, gap] = stripe(peers.length)
  const hatch = hatched(paint)
  peers.forEach((p, i) => {
    const y = i * (thick + gap)
    const runs = runsOf(store, tx, p, begin, end)
    runs.forEach((r, k) => {
      const [from, to] = [x(r.at), x(runs[k + 1]?.at ?? end)]
      const fill = (style: string | CanvasPattern) => {
        paint.fillStyle = style
        paint.fillRect(from, y, Math.max(0.5, to - from), thick)
      }
      fill(depthColour(r.depth))
      if (!r.heard) fill(hatch)
      if (r.confirmed) {
        paint.fillStyle = colour('ink')
        paint.fillRect(from, y, 2, thick)
      }
    })
  })
}

interface Run {
  at: number
  depth: Depth
  heard: boolean
  confirmed: boolean // here a first block took the payment in
}

/** The payment's depth on one node, from change to change. */
function runsOf(store: Store, tx: string, p: Peer, begin: number, end: number): Run[] {
  const runs: Run[] = []
  for (const s of store.record.stands(p, begin, end)) {
    const depth = store.record.depth(tx, s.tip)
    const before = runs[runs.length - 1]
    if (depth === undefined || (before?.heard === s.heard && depthColour(depth) === depthColour(before.depth))) continue // on its way, or no change
    runs.push({ at: s.at, depth, heard: s.heard, confirmed: (depth ?? 0) > 0 && before?.depth === 0 })
  }
  return runs
}

let pattern: { ink: string; made: CanvasPattern } | undefined

/** Lies over what a node did while nothing was heard of it. */
function hatched(paint: CanvasRenderingContext2D): CanvasPattern {
  const ink = colour('panel')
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
  pattern = { ink, made: paint.createPattern(tile, 'repeat')! }
  return pattern.made
}
