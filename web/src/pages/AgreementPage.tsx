// The home page of a report, and a detail page of a single node: the fork tree, and all payments' depths over time.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { DepthMatrix, gridAttributes, visiblePayments } from '../components/DepthMatrix'
import { NodeName } from '../components/Face'
import { ForkTree } from '../components/ForkTree'
import { Headline, notableReorgs } from '../components/Headline'
import { ReportDetails, ReportHeader } from '../components/Report'
import { SpaceTimeDiagram } from '../components/SpaceTimeDiagram'
import { handleTimeKey, TimeControls } from '../components/TimeControls'
import { usePendingRequests, useStore, useWidth } from '../hooks/common'
import { faceOf, type Beliefs } from '../model/beliefs'
import { heightsOf } from '../model/reorg'
import { currentBeliefs } from '../model/storeMoment'
import type { Peer } from '../model/timeline'
import { formatDuration, formatNumber, formatTime, timeOrigin } from '../text/format'
import { chainStatus } from '../text/status'
import { describePosition } from '../text/validity'

export function AgreementPage() {
  const store = useStore()
  const [box, width] = useWidth<HTMLDivElement>()
  const [rows, setRows] = useState(8)
  const peers = store.timeline.shownNodes()
  const payments = visiblePayments(store, peers, rows)
  const beliefs = currentBeliefs(store)
  const reorgs = notableReorgs(store)
  store.fit(width)
  usePendingRequests(store)
  return (
    <>
      {store.source.run && <ReportHeader run={store.source.run} />}
      <Headline beliefs={beliefs} reorgs={reorgs} />
      <section
        {...gridAttributes(store, payments, peers)}
        aria-label="Agreement over time"
        tabIndex={0}
        onKeyDown={(e) => handleTimeKey(e, store)}
      >
        <div class="stage blocks">
          <ForkTree beliefs={beliefs} named={[...(chainStatus(store).heights ?? []), ...reorgs.flatMap(heightsOf)]} />
          <Legend peers={peers} beliefs={beliefs} />
        </div>
        <TimeControls />
        {store.source.run && (
          <SpaceTimeDiagram
            run={store.source.run}
            paymentRelays={store.source.paymentRelays ?? []}
            peers={peers}
            width={width}
          />
        )}
        <Ruler box={box} width={width} />
        <DepthMatrix payments={payments} peers={peers} beliefs={beliefs} width={width} />
        {store.timeline.payments.filter((p) => p.seen <= store.time()).length > payments.length && (
          <button class="quiet more" onClick={() => setRows(rows + 20)}>
            older payments
          </button>
        )}
        <p class="hint">Drag the tree to go through time. Hatched: nothing was heard from the node then.</p>
      </section>
      {store.source.run && <ReportDetails run={store.source.run} />}
    </>
  )
}

/** Lists the nodes with their heights. Clicking one makes it the viewpoint node. */
function Legend({ peers, beliefs }: { peers: Peer[]; beliefs: Beliefs }) {
  const store = useStore()
  const at = store.time()
  const from = store.viewpoint()
  const ours = from && store.timeline.tip(from, at)
  return (
    <ul
      class={`legend${peers.length > 6 ? ' many' : ''}`}
      aria-label="Nodes and the tips that they follow; choose one to see its chain as the main line"
    >
      {peers.map((p, i) => {
        const { known, tip, lastReported, since } = store.timeline.stateAt(p, at)
        const block = tip ?? lastReported
        const absence = store.timeline.isUnrecorded(p, at) ? 'not recorded' : 'not heard of'
        return (
          <li key={p.id} class={known ? '' : 'unheard'}>
            <button
              aria-pressed={p === from}
              onClick={() => store.setViewpoint(p.id)}
              title={`${p.id}\n${p.agent}${p.ping ? `\nround trip ${formatDuration(p.ping * 1000)}` : ''}`}
            >
              <NodeName face={faceOf(beliefs, p.name)}>
                <span aria-hidden="true">{i + 1}</span>
              </NodeName>
              <span class="who">{p.name}</span>
              <span class="where">{block ? formatNumber(block.height) : absence}</span>
            </button>
            <span class="stance">
              {known ? describePosition(tip!, ours) : block && `silent ${formatDuration(at - since)}`}
            </span>
          </li>
        )
      })}
    </ul>
  )
}

function Ruler({ box, width }: { box: { current: HTMLDivElement | null }; width: number }) {
  const store = useStore()
  const { view } = store
  const left = store.leftEdge()
  const step = store.tickInterval(width)
  const half = 24 // half the width of a label, in pixels; labels closer to an edge are omitted
  const marks: ComponentChildren[] = []
  for (let t = timeOrigin + Math.ceil((left - timeOrigin) / step) * step; t < left + view.width; t += step) {
    const x = ((t - left) / view.width) * width
    if (x >= half && x <= width - half)
      marks.push(
        <span key={t} style={{ left: `${x}px` }}>
          {formatTime(t)}
        </span>,
      )
  }
  return (
    <div class="stage ruler" aria-hidden="true">
      <div class="lane-label" />
      <div class="wide" ref={box}>
        {marks}
      </div>
      <div />
    </div>
  )
}
