// The first page: the fork tree, and under the same time each payment's depth on every node.
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Controls, keys } from './controls'
import { Headline } from './headline'
import { useAnswer, useStore, useTitle, useWidth } from './hooks'
import { chosen, Matrix } from './matrix'
import { made } from './payments'
import type { Peer } from './record'
import { Opening, Report } from './report'
import { SpaceTime } from './spacetime'
import { Tree } from './tree'
import { clock, group, span, zero } from './words'

export interface Curve {
  adversary: number
  odds: number[]
  enough?: number
}

export function Agreement() {
  const store = useStore()
  const [box, width] = useWidth<HTMLDivElement>()
  const [rows, setRows] = useState(8)
  const peers = store.record.counted()
  const payments = chosen(store, peers, rows)
  const risk = useAnswer<Curve[]>(0, 'getrisk', 60).value
  store.fit(width, 0.03 * width)
  useEffect(() => {
    void store.record.fetch().then(
      (more) => more && store.tell(),
      () => {},
    ) // the next pull tells what is wrong
  })
  return (
    <>
      {store.source.run && <Opening run={store.source.run} />}
      <Headline />
      <section
        class={peers.length > 12 ? 'score crowded' : 'score'}
        aria-label="Agreement over time"
        tabIndex={0}
        onKeyDown={(e) => keys(e, store)}
        style={{
          '--nodes': peers.length,
          '--cell': peers.length > 12 ? '20px' : peers.length > 6 ? '26px' : undefined,
        }}
      >
        <div class="stage">
          <div class="lane-label" aria-hidden="true">
            <span>blocks</span>
          </div>
          <div class="wide" ref={box}>
            {width > 0 && <Tree width={width} unit={1} />}
          </div>
          <Legend peers={peers} />
        </div>
        {store.source.run && (
          <SpaceTime run={store.source.run} ways={store.source.ways ?? []} peers={peers} width={width} />
        )}
        <Ruler width={width} />
        <Controls />
        <Matrix payments={payments} peers={peers} width={width} risk={risk} />
        {store.record.payments.filter((p) => p.seen <= store.moment()).length > payments.length && (
          <button class="quiet more" onClick={() => setRows(rows + 20)}>
            older payments
          </button>
        )}
        <p class="hint">
          Drag the tree, or use <kbd>←</kbd> <kbd>→</kbd>, to go through time; <kbd>+</kbd> <kbd>−</kbd> show less and
          more of it, <kbd>p</kbd> holds the picture and plays, <kbd>l</kbd> is now, <kbd>/</kbd> searches. Hatched:
          nothing was heard of the node then.
        </p>
      </section>
      {store.source.run && <Report run={store.source.run} />}
    </>
  )
}

/** Every payment, with its past on each node. */
export function AllPayments() {
  const store = useStore()
  const [box, width] = useWidth<HTMLDivElement>()
  const [rows, setRows] = useState(20)
  const peers = store.record.counted()
  const all = made(store)
  const payments = all.slice(0, rows)
  const risk = useAnswer<Curve[]>(0, 'getrisk', 60).value
  store.fit(width, 0)
  useTitle('Payments')
  useEffect(() => {
    void store.record.fetch().then(
      (more) => more && store.tell(),
      () => {},
    )
  })
  return (
    <section
      class={peers.length > 12 ? 'score crowded' : 'score'}
      aria-labelledby="payments"
      style={{ '--nodes': peers.length, '--cell': peers.length > 12 ? '20px' : peers.length > 6 ? '26px' : undefined }}
    >
      <h1 id="payments">Payments</h1>
      <div class="stage" aria-hidden="true">
        <div />
        <div ref={box} />
      </div>
      <Matrix payments={payments} peers={peers} width={width} risk={risk} />
      {all.length > payments.length && (
        <button class="quiet more" onClick={() => setRows(rows + 20)}>
          older payments
        </button>
      )}
    </section>
  )
}

/** The nodes: a click looks from one, and makes its chain the main line. */
function Legend({ peers }: { peers: Peer[] }) {
  const store = useStore()
  const at = store.moment()
  const from = store.viewpoint()
  const ours = from && store.record.tip(from, at)
  return (
    <ul
      class={`legend${peers.length > 6 ? ' many' : ''}`}
      aria-label="Nodes and the tips that they follow; choose one to see its chain as the main line"
    >
      {peers.map((p, i) => {
        const { heard, tip, last, since } = store.record.stand(p, at)
        const stood = tip ?? last
        return (
          <li key={p.id} class={heard ? '' : 'unheard'}>
            <button
              aria-pressed={p === from}
              onClick={() => store.lookFrom(p.id)}
              title={`${p.id}\n${p.agent}${p.ping ? `\nround trip ${span(p.ping * 1000)}` : ''}`}
            >
              <span class={`dot n${i % 8}`} aria-hidden="true">
                {i + 1}
              </span>
              <span class="who">{p.name}</span>
              <span class="where">{stood ? group(stood.height) : 'not heard of'}</span>
            </button>
            <span class="stance">
              {heard ? stance(tip!.height, ours?.height) : stood && `silent ${span(at - since)}`}
            </span>
          </li>
        )
      })}
    </ul>
  )
}

/** How many blocks a tip is before or behind ours. */
function stance(height: number, ours: number | undefined): string {
  if (ours === undefined || height === ours) return ''
  return height < ours ? `${ours - height} behind` : `${height - ours} ahead`
}

function Ruler({ width }: { width: number }) {
  const store = useStore()
  const { view } = store
  const left = store.left()
  const step = store.step(width)
  const half = 24 // pixels of a time's own width: none is cut off at the edge
  const marks: ComponentChildren[] = []
  for (let t = zero + Math.ceil((left - zero) / step) * step; t < left + view.width; t += step) {
    const x = ((t - left) / view.width) * width
    if (x >= half && x <= width - half)
      marks.push(
        <span key={t} style={{ left: `${x}px` }}>
          {clock(t)}
        </span>,
      )
  }
  return (
    <div class="stage ruler" aria-hidden="true">
      <div class="lane-label" />
      <div class="wide">{marks}</div>
      <div />
    </div>
  )
}
