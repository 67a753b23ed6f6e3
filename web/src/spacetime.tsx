// The space-time diagram: a line for each node, and between them the ways of blocks and payments.
import { useEffect, useRef } from 'preact/hooks'
import { colour } from './colour'
import type { Block, Peer } from './record'
import type { Run, Way } from './run'
import type { Store } from './view'
import { useStore } from './hooks'

interface Drawing {
  paint: CanvasRenderingContext2D
  store: Store
  run: Run
  ways: Way[]
  peers: Peer[] // from top to bottom
  width: number
  x: (at: number) => number
  y: (node: number) => number // of a node by its place in the recording; NaN if it is not drawn
}

const top = 18 // pixels, for what is written over cuts
const between = (nodes: number): number => (nodes > 24 ? 8 : nodes > 8 ? 15 : 25)

export function SpaceTime({ run, ways, peers, width }: { run: Run; ways: Way[]; peers: Peer[]; width: number }) {
  const store = useStore()
  const canvas = useRef<HTMLCanvasElement>(null)
  const high = top + between(peers.length) * peers.length
  useEffect(() => {
    const c = canvas.current
    const paint = c?.getContext('2d')
    if (!c || !paint || width <= 0) return
    const ratio = window.devicePixelRatio || 1
    const [w, h] = [Math.round(width * ratio), Math.round(high * ratio)]
    if (c.width !== w || c.height !== h) Object.assign(c, { width: w, height: h })
    paint.setTransform(ratio, 0, 0, ratio, 0, 0)
    paint.clearRect(0, 0, width, high)
    const rows = new Map(peers.map((p, i) => [p, top + (i + 0.5) * between(peers.length)]))
    const left = store.left()
    draw(
      {
        paint,
        store,
        run,
        ways,
        peers,
        width,
        x: (t) => ((t - left) * width) / store.view.width,
        y: (node) => rows.get(store.record.peers[node]) ?? NaN,
      },
      high,
    )
  })
  const cuts = run.cuts.map((c) => c.text).join('; ')
  return (
    <div class="stage spacetime">
      <div class="lane-label" aria-hidden="true">
        <span>messages</span>
      </div>
      <div class="wide">
        <canvas
          ref={canvas}
          role="img"
          style={{ width: `${width}px`, height: `${high}px` }}
          aria-label={`Space-time diagram: a line for each node, and from who found a block a line to each node that took it. ${cuts ? `Shaded: ${cuts}.` : 'Nothing was cut.'}`}
        />
      </div>
      <ul class="ways" aria-hidden="true">
        <li>a block</li>
        <li class="lost">one that did not last</li>
        <li class="payment">a payment</li>
        {cuts && <li class="cut">a cut</li>}
      </ul>
    </div>
  )
}

function draw(d: Drawing, high: number): void {
  const { paint, store, width } = d
  shade(d, high)
  paint.save()
  paint.beginPath()
  paint.rect(0, 0, Math.min(width, d.x(store.moment())), high) // what comes later is not there yet
  paint.clip()
  lives(d)
  blocks(d)
  payments(d)
  paint.restore()
  names(d, high)
}

/** Cuts lie behind everything; whatever else was done to the network is a dotted line. */
function shade({ paint, run, x, width }: Drawing, high: number): void {
  paint.fillStyle = colour('d-off')
  paint.globalAlpha = 0.13
  for (const c of run.cuts) {
    const [from, to] = [Math.max(0, x(c.at)), Math.min(width, x(c.until ?? Infinity))]
    if (to > from) paint.fillRect(from, 0, to - from, high)
  }
  paint.globalAlpha = 1
  paint.strokeStyle = colour('soft')
  paint.lineWidth = 1
  paint.setLineDash([1, 3])
  paint.font = '11px system-ui, sans-serif'
  paint.textBaseline = 'top'
  let free = 0 // where the last text ends
  for (const e of run.events) {
    const at = x(e.at)
    if (at < 0 || at > width) continue
    line(paint, at, 0, at, high)
    const size = paint.measureText(e.text).width
    if (at < free || at + size > width) continue
    paint.fillText(e.text, at + 4, 3)
    free = at + size + 12
  }
  paint.setLineDash([])
}

/** A node's line is thin while it does not run. */
function lives({ paint, store, peers, x, y, width }: Drawing): void {
  for (const p of peers) {
    const row = y(store.record.peers.indexOf(p))
    p.moves.forEach((m, i) => {
      const [from, to] = [Math.max(0, x(m.at)), Math.min(width, x(p.moves[i + 1]?.at ?? Infinity))]
      if (to <= from) return
      paint.fillStyle = m.tip < 0 ? colour('line') : colour(`n${peers.indexOf(p) % 8}`)
      paint.fillRect(from, row - (m.tip < 0 ? 0.5 : 1), to - from, m.tip < 0 ? 1 : 2)
    })
  }
}

function line(paint: CanvasRenderingContext2D, ...[x0, y0, x1, y1]: number[]): void {
  paint.beginPath()
  paint.moveTo(x0, y0)
  paint.lineTo(x1, y1)
  paint.stroke()
}

/** From who found a block to whoever took it, when it did. */
function blocks({ paint, store, run, x, y, width, peers }: Drawing): void {
  const { record } = store
  const lasting = new Set<Block>()
  for (let b = record.tip(store.viewpoint()!, record.now()); b; b = b.parent) lasting.add(b)
  const ink = (b: Block) => colour(lasting.has(b) ? 'd-4' : 'd-off')
  paint.lineWidth = 1
  paint.globalAlpha = 0.6
  for (const [number, node, at] of run.took ?? []) {
    const b = record.blocks.get(number)
    if (!b || x(at) < 0 || x(b.seen) > width) continue
    paint.strokeStyle = ink(b)
    line(paint, x(b.seen), y(run.finders[number]), x(at), y(node))
  }
  paint.globalAlpha = 1
  const size = between(peers.length) > 10 ? 3.5 : 2
  for (const [number, b] of record.blocks) {
    const row = y(run.finders[number])
    if (Number.isNaN(row) || x(b.seen) < -size || x(b.seen) > width + size) continue
    paint.fillStyle = ink(b)
    paint.beginPath()
    paint.arc(x(b.seen), row, size, 0, 7)
    paint.fill()
  }
}

function payments({ paint, store, ways, x, y }: Drawing): void {
  paint.strokeStyle = paint.fillStyle = colour('n1')
  paint.textBaseline = 'bottom'
  paint.lineWidth = 1.5
  for (const { txid, via, took } of ways) {
    const [from, row] = [x(store.record.seen.get(txid) ?? NaN), y(via)]
    if (Number.isNaN(from + row)) continue
    for (const [node, at] of took) line(paint, from, row, x(at), y(node))
    paint.fillRect(from - 3.5, row - 3.5, 7, 7)
    paint.fillText(store.record.face(txid)?.memo ?? '', from + 6, row - 1)
  }
}

/** Names stand at the left edge, over what is drawn there. */
function names({ paint, store, peers, y }: Drawing, high: number): void {
  if (between(peers.length) < 12) return
  paint.textBaseline = 'middle'
  paint.font = '600 11px system-ui, sans-serif'
  paint.globalAlpha = 0.85
  paint.fillStyle = colour('panel')
  paint.fillRect(0, top, Math.max(...peers.map((p) => paint.measureText(p.name).width)) + 6, high - top)
  paint.globalAlpha = 1
  peers.forEach((p, i) => {
    paint.fillStyle = colour(`n${i % 8}`)
    paint.fillText(p.name, 0, y(store.record.peers.indexOf(p)))
  })
}
