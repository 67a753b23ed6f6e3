// A table with one row per payment, which shows the payment's confirmation depth on each node.
import { useStore } from '../hooks/common'
import { faceOf, type Beliefs } from '../model/beliefs'
import { hasLongDepths, listedDepth } from '../model/lastDepth'
import { paymentText } from '../model/payments'
import { paymentState } from '../model/paymentState'
import type { Store } from '../model/store'
import { agreedDepths, type Payment, type Peer } from '../model/timeline'
import { paymentVerdict } from '../model/verdict'
import { formatColumnDepth, formatDepth, formatDuration, shortId, maxWideColumns } from '../text/format'
import { describeState, missingDepthSymbol } from '../text/paymentState'
import { DepthStrip } from './DepthStrip'
import { depthClass } from './colour'
import { NodeName } from './Face'
import { NoPayments } from './NoPayments'
import { describeRisk, riskMeaning, VerdictLabel } from './VerdictLabel'

/** Returns the payments to list: the latest ones at the selected time, conflicted ones, and the picked one. */
export function visiblePayments(store: Store, peers: Peer[], limit: number): Payment[] {
  const { timeline } = store
  const at = store.time()
  const past = timeline.payments
    .filter((p) => p.seen <= at)
    .slice(-Math.max(80, limit))
    .reverse()
  const conflicted = past
    .filter((p) => peers.some((n) => (timeline.depth(p.id, timeline.tip(n, at)) ?? 0) < 0))
    .slice(0, 4)
  const list = [...conflicted, ...past.filter((p) => !conflicted.includes(p))].slice(0, limit)
  const picked = store.picked && past.find((p) => p.id === store.picked)
  if (picked && !list.includes(picked)) list.push(picked)
  return list.sort((a, b) => b.seen - a.seen)
}

interface Props {
  payments: Payment[]
  peers: Peer[]
  beliefs: Beliefs
  width: number
}

export function DepthMatrix({ payments, peers, beliefs, width }: Props) {
  const store = useStore()
  if (payments.length === 0 || store.isBeforeRecord())
    return (
      <NoPayments class="empty">
        {store.source.run
          ? 'No payment was made until then.'
          : 'No payments yet. Send one, and see how many blocks deep it lies on each node.'}
      </NoPayments>
    )
  return (
    <table class="matrix">
      <caption class="hidden">Depth of each payment on every node at the moment looked at</caption>
      <thead>
        <tr>
          <th scope="col">payment</th>
          <th scope="col" class="time">
            <span class="hidden">depth over time</span>
            <Scale final={store.timeline.hasValidators()} />
          </th>
          {peers.map((p, i) => (
            <th scope="col" key={p.id} class="cell">
              <NodeName face={faceOf(beliefs, p.name)} title={p.name}>
                <span aria-hidden="true">{i + 1}</span>
                <span class="hidden">{p.name}</span>
              </NodeName>
            </th>
          ))}
          <th scope="col" class="sum" title="The lowest depth on any node">
            min
          </th>
          <th scope="col" class="sum risk" title={`${riskMeaning}. Unknown unless all nodes have it in a block`}>
            risk
          </th>
        </tr>
      </thead>
      <tbody>
        {payments.map((p) => (
          <Row key={p.id} store={store} payment={p} peers={peers} width={width} />
        ))}
      </tbody>
    </table>
  )
}

/**
 * Returns the attributes of the element that aligns the matrix with the time axis. Cells shrink with more nodes, and
 * grow with long depths.
 */
export function gridAttributes(store: Store, payments: Payment[], peers: Peer[]) {
  const nodes = peers.length
  const isDeep = hasLongDepths(store, payments, peers)
  const cell = nodes > 12 ? '20px' : nodes > 6 ? '26px' : isDeep && nodes <= maxWideColumns ? '3.9rem' : undefined
  return {
    class: ['time-grid', nodes > 12 && 'crowded', isDeep && 'long-depths'].filter(Boolean).join(' '),
    style: { '--nodes': nodes, '--cell': cell },
  }
}

/** The legend of the depth colours. */
function Scale({ final }: { final: boolean }) {
  return (
    <span class="scale" aria-hidden="true">
      <i class="doff">−1</i> excluded
      <i class="d0">0</i> not yet
      {[1, 2, 3, 4, 5, 6].map((d) => (
        <i key={d} class={'d' + d}>
          {d === 6 ? '6+' : d}
        </i>
      ))}{' '}
      blocks deep
      {final && (
        <>
          <i class="d6">✓</i> final
        </>
      )}
    </span>
  )
}

/** Shows a payment's amount, payer and recipient, and links to payments that conflict with it. */
function PaymentCell({ store, payment: { id }, age }: { store: Store; payment: Payment; age: string }) {
  const { timeline } = store
  const summary = timeline.summary(id)
  const { sum, from, to } = paymentText(timeline, id)
  const picked = store.picked === id
  return (
    <>
      <a href={'#/payment/' + id} class="what">
        {summary ? (
          <>
            <b>{sum}</b> {from} → {to}
          </>
        ) : (
          'a payment'
        )}
      </a>
      <span class="more">
        <span class="id">{shortId(id)}</span>
        <button
          class="find"
          aria-pressed={picked}
          aria-label={`Show the blocks of payment ${shortId(id)} in the tree`}
          title="show its blocks"
          onClick={() => store.pick(id)}
        >
          ◎
        </button>
        <span class="age">{age}</span>
        {summary?.memo && <q title={summary.memo}>{summary.memo}</q>}
      </span>
      {store.isLiveAndReal() && (
        <small>
          <VerdictLabel id={id} />
        </small>
      )}
      {timeline.rivals(id).map((r) => (
        <span class="rival" key={r}>
          same coin as{' '}
          <a class="id" href={'#/payment/' + r}>
            {shortId(r)}
          </a>
        </span>
      ))}
    </>
  )
}

interface RowProps {
  store: Store
  payment: Payment
  peers: Peer[]
  width: number
}

/** The cell of the column "risk", which also has the verdicts that hold for good. A phone shows its label. */
function RiskCell({ store, id }: { store: Store; id: string }) {
  const { outcome, alone, isLast } = paymentVerdict(store, id)
  const verdict = isLast ? `(${outcome})` : outcome
  const isDecided = outcome === 'final' || outcome === 'ruled out'
  return (
    <td class="sum risk" data-label={isDecided ? 'verdict' : 'risk'}>
      {isDecided ? verdict : describeRisk(store, id)}
      {alone && <small>1 node only</small>}
    </td>
  )
}

function DepthCell({ store, id, peer, columns }: { store: Store; id: string; peer: Peer; columns: number }) {
  const state = paymentState(store, id, peer)
  const title = `${peer.name}: ${describeState(state)}`
  return (
    <td class="cell">
      <span class={`depth d${depthClass(state.depth)}${state.hearsay ? ' unheard' : ''}`} title={title}>
        {state.depth === null ? missingDepthSymbol(state) : formatColumnDepth(state.depth, columns)}
      </span>
    </td>
  )
}

function Row({ store, payment, peers, width }: RowProps) {
  const at = store.time()
  const depths = peers.map((p) => listedDepth(store, payment.id, p))
  const { all } = agreedDepths(depths)
  const picked = store.picked === payment.id
  return (
    <tr class={picked ? 'picked' : ''}>
      <th scope="row">
        <PaymentCell store={store} payment={payment} age={formatDuration(at - payment.seen)} />
      </th>
      <td class="time">
        <DepthStrip store={store} tx={payment.id} seen={payment.seen} peers={peers} width={width} />
      </td>
      {peers.map((peer) => (
        <DepthCell key={peer.id} store={store} id={payment.id} peer={peer} columns={peers.length} />
      ))}
      <td class="sum">{formatDepth(all)}</td>
      <RiskCell store={store} id={payment.id} />
    </tr>
  )
}
