// The space-time diagram: one horizontal line per node, crossed by lines that show blocks and payments being relayed.
import { useStore } from '../hooks/common'
import { useCanvas } from '../hooks/useCanvas'
import type { Store } from '../model/store'
import type { Block, Peer } from '../model/timeline'
import { departure, type PaymentRelay, type RunReport } from '../sources/runReport'
import { cssColour } from './colour'

interface Drawing {
  ctx: CanvasRenderingContext2D
  store: Store
  run: RunReport
  paymentRelays: PaymentRelay[]
  peers: Peer[] // in display order, from top to bottom
  lasting: Set<Block> // the viewpoint node's chain at the end of the run
  width: number
  height: number
  x: (at: number) => number
  y: (node: number) => number // takes the node's index in the recording; NaN if the node is not drawn
}

const top = 18 // height of the row of event labels, in pixels
const rowHeight = (nodes: number): number => (nodes > 24 ? 8 : nodes > 8 ? 15 : 25)

interface Props {
  run: RunReport
  paymentRelays: PaymentRelay[]
  peers: Peer[]
  width: number
}

export function SpaceTimeDiagram({ run, paymentRelays, peers, width }: Props) {
  const store = useStore()
  const height = top + rowHeight(peers.length) * peers.length
  const canvas = useCanvas(width, height, (ctx) => {
    const rows = new Map(peers.map((p, i) => [p, top + (i + 0.5) * rowHeight(peers.length)]))
    const left = store.leftEdge()
    const lasting = new Set<Block>()
    for (let b = store.timeline.tip(store.viewpoint()!, store.timeline.now()); b; b = b.parent) lasting.add(b)
    const x = (t: number) => ((t - left) * width) / store.view.width
    const y = (node: number) => rows.get(store.timeline.peers[node]) ?? NaN
    draw({ ctx, store, run, paymentRelays, peers, lasting, width, height, x, y })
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
          style={{ width: `${width}px`, height: `${height}px` }}
          aria-label={`Space-time diagram: a line for each node, and from who found a block a line to each node that took it. ${cuts ? `Shaded: ${cuts}.` : 'Nothing was cut.'}`}
        />
      </div>
      <ul class="ways" aria-hidden="true">
        <li>a block</li>
        <li class="lost">one on a rival branch</li>
        <li class="payment">a payment</li>
        {cuts && <li class="cut">a cut</li>}
      </ul>
    </div>
  )
}

function draw(d: Drawing): void {
  const { ctx, store, width, height } = d
  drawFaults(d)
  ctx.save()
  ctx.beginPath()
  ctx.rect(0, 0, Math.min(width, d.x(store.time())), height) // hide everything after the selected time
  ctx.clip()
  drawNodeLines(d)
  drawBlocks(d)
  drawPayments(d)
  ctx.restore()
  drawNames(d)
}

/** Shades the periods of partitions, and draws a labelled dotted line for each event. */
function drawFaults({ ctx, run, x, width, height }: Drawing): void {
  ctx.fillStyle = cssColour('d-off')
  ctx.globalAlpha = 0.13
  for (const c of run.cuts) {
    const [from, to] = [Math.max(0, x(c.at)), Math.min(width, x(c.until ?? Infinity))]
    if (to > from) ctx.fillRect(from, 0, to - from, height)
  }
  ctx.globalAlpha = 1
  ctx.strokeStyle = cssColour('soft')
  ctx.lineWidth = 1
  ctx.setLineDash([1, 3])
  ctx.font = '11px system-ui, sans-serif'
  ctx.textBaseline = 'top'
  let free = 0 // x at which the next label may start
  for (const e of run.events) {
    const at = x(e.at)
    if (at < 0 || at > width) continue
    line(ctx, at, 0, at, height)
    const size = ctx.measureText(e.text).width
    if (at < free || at + size > width) continue
    ctx.fillText(e.text, at + 4, 3)
    free = at + size + 12
  }
  ctx.setLineDash([])
}

/** Draws each node's horizontal line: thin while the node is down, and thick while it follows a rival branch. */
function drawNodeLines({ ctx, store, peers, lasting, x, y, width }: Drawing): void {
  for (const p of peers) {
    const row = y(store.timeline.peers.indexOf(p))
    p.tipChanges.forEach((m, i) => {
      const [from, to] = [Math.max(0, x(m.at)), Math.min(width, x(p.tipChanges[i + 1]?.at ?? Infinity))]
      if (to <= from) return
      const tip = store.timeline.blocks.get(m.tip)
      const [colour, thickness] = !tip ? ['line', 1] : lasting.has(tip) ? ['d-5', 2] : ['rival', 6]
      ctx.fillStyle = cssColour(colour)
      ctx.fillRect(from, row - thickness / 2, to - from, thickness)
    })
  }
}

function line(ctx: CanvasRenderingContext2D, ...[x0, y0, x1, y1]: number[]): void {
  ctx.beginPath()
  ctx.moveTo(x0, y0)
  ctx.lineTo(x1, y1)
  ctx.stroke()
}

/** Draws a line from each block's miner to every node that received the block, from its departure to its arrival. */
function drawBlocks({ ctx, store, run, lasting, x, y, width, peers }: Drawing): void {
  const { timeline } = store
  const ink = (b: Block) => cssColour(lasting.has(b) ? 'd-4' : 'rival-edge')
  ctx.lineWidth = 1
  ctx.globalAlpha = 0.6
  for (const [number, node, at] of run.took ?? []) {
    const b = timeline.blocks.get(number)
    if (!b || x(at) < 0 || x(b.seen) > width) continue
    ctx.strokeStyle = ink(b)
    line(ctx, x(departure(run, b.seen, at)), y(run.finders[number]), x(at), y(node))
  }
  ctx.globalAlpha = 1
  const size = rowHeight(peers.length) > 10 ? 3.5 : 2
  for (const [number, b] of timeline.blocks) {
    const row = y(run.finders[number])
    if (Number.isNaN(row) || x(b.seen) < -size || x(b.seen) > width + size) continue
    ctx.fillStyle = ink(b)
    ctx.beginPath()
    if (lasting.has(b)) ctx.arc(x(b.seen), row, size, 0, 7)
    else ctx.rect(x(b.seen) - size, row - size, 2 * size, 2 * size)
    ctx.fill()
  }
}

function drawPayments({ ctx, store, run, paymentRelays, x, y }: Drawing): void {
  ctx.strokeStyle = ctx.fillStyle = cssColour('ink')
  ctx.textBaseline = 'bottom'
  ctx.lineWidth = 1.5
  for (const { txid, via, took } of paymentRelays) {
    const made = store.timeline.seen.get(txid) ?? NaN
    const [from, row] = [x(made), y(via)]
    if (Number.isNaN(from + row)) continue
    for (const [node, at] of took) line(ctx, x(departure(run, made, at)), row, x(at), y(node))
    ctx.fill(new Path2D(`M${from} ${row - 5}l5 5l-5 5l-5-5z`))
    ctx.fillText(store.timeline.summary(txid)?.memo ?? '', from + 6, row - 1)
  }
}

/** Draws the node names at the left edge, on top of the diagram. */
function drawNames({ ctx, store, peers, y, height }: Drawing): void {
  if (rowHeight(peers.length) < 12) return
  ctx.textBaseline = 'middle'
  ctx.font = '600 11px system-ui, sans-serif'
  ctx.globalAlpha = 0.85
  ctx.fillStyle = cssColour('panel')
  ctx.fillRect(0, top, Math.max(...peers.map((p) => ctx.measureText(p.name).width)) + 6, height - top)
  ctx.globalAlpha = 1
  ctx.fillStyle = cssColour('ink')
  for (const p of peers) ctx.fillText(p.name, 0, y(store.timeline.peers.indexOf(p)))
}
