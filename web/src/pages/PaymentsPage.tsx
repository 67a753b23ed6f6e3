// All recent payments, with their depth over time on each node.
import { useState } from 'preact/hooks'
import { DepthMatrix, gridAttributes } from '../components/DepthMatrix'
import { usePendingRequests, useStore, useTitle, useWidth } from '../hooks/common'
import { qualify } from '../model/knowledge'
import { userPayments } from '../model/payments'
import { currentBeliefs } from '../model/storeMoment'

export function PaymentsPage() {
  const store = useStore()
  const [box, width] = useWidth<HTMLDivElement>()
  const [rows, setRows] = useState(20)
  const peers = store.timeline.shownNodes()
  const all = userPayments(store)
  const payments = all.slice(0, rows)
  store.fit(width)
  useTitle('Payments')
  usePendingRequests(store)
  return (
    <section {...gridAttributes(store, payments, peers)} aria-labelledby="payments">
      <h1 id="payments">{qualify(store.timeline.certainty(), 'Payments')}</h1>
      <div class="stage" aria-hidden="true">
        <div />
        <div ref={box} />
      </div>
      <DepthMatrix beliefs={currentBeliefs(store)} payments={payments} peers={peers} width={width} />
      {all.length > payments.length && (
        <button class="quiet more" onClick={() => setRows(rows + 20)}>
          older payments
        </button>
      )}
    </section>
  )
}
