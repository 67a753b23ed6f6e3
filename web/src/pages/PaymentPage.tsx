// One payment: its verdict, its depth on each node, its inputs and outputs, and the blocks that contain it.
import { IdLink, NoValue, Panel, PaymentDepths, TxFlow } from '../components/details'
import { describeRisk, riskMeaning, VerdictLabel } from '../components/VerdictLabel'
import { usePendingRequests, useStore } from '../hooks/common'
import { useRpc } from '../hooks/useRpc'
import { userPayments } from '../model/payments'
import type { Store } from '../model/store'
import type { Convergence, Tx } from '../sources/rpcTypes'
import { markPaymentBlock } from '../text/branchEnd'
import { feeRate, feeRateUnit, formatBytes, formatCoins, formatDateTime, formatDuration, shortId } from '../text/format'

export function PaymentPage({ id }: { id: string }) {
  const store = useStore()
  const answer = useRpc<Convergence>(store.timeline.updates, 'getconvergence', id)
  const convergence = answer.value
  const body = useRpc<Tx>(`${convergence?.self.depth} ${convergence?.all}`, 'getrawtransaction', id, 1).value
  const title = `Payment ${shortId(id)}`
  usePendingRequests(store)
  if (!convergence) return <NoValue {...answer} what={title} />
  userPayments(store) // loads the possible rivals, which a node beyond a cut may hold instead of this payment
  return (
    <Panel title={title} note={describeArrival(store, id, convergence)} certainty={answer.certainty}>
      <p class="full id whole">{id}</p>
      <Outcome id={id} />
      <PaymentDepths id={id} c={convergence} />
      {body && <TxFlow tx={body} />}
      {body && (
        <dl class="facts-list">
          <dt>size</dt>
          <dd>{formatBytes(body.size)}</dd>
          {body.fee !== undefined && (
            <>
              <dt>fee</dt>
              <dd>
                {formatCoins(body.fee)}{' '}
                <small>
                  ({feeRate(body.fee, body.size)} {feeRateUnit})
                </small>
              </dd>
            </>
          )}
          {body.memo_text && (
            <>
              <dt>memo</dt>
              <dd>{body.memo_text}</dd>
            </>
          )}
          <dt>blocks</dt>
          <dd>
            <Blocks tx={body} />
          </dd>
        </dl>
      )}
    </Panel>
  )
}

/** Lists the blocks that contain a payment, except those after the selected time. */
function Blocks({ tx }: { tx: Tx }) {
  const store = useStore()
  const { timeline, view } = store
  const all = tx.blocks?.length ? tx.blocks : tx.blockhash ? [tx.blockhash] : []
  const ids = all.filter((id) => view.at === 'live' || (timeline.byID.get(id)?.at ?? 0) <= view.at)
  if (ids.length === 0) return <>none yet</>
  return ids.map((id) => {
    const mark = markPaymentBlock(store, tx, id)
    return (
      <div key={id}>
        <IdLink to="block" id={id} /> {mark && <small>({mark})</small>}
      </div>
    )
  })
}

/** Says when the first node has received a payment, if that is known. */
function describeArrival(store: Store, id: string, c: Convergence): string | undefined {
  const arrivals = store.timeline.seen.has(id) ? store.source.arrivals?.(id) : undefined
  const [seen] = arrivals ? [...arrivals.values()].sort((a, b) => a - b) : [c.seen]
  if (!seen) return undefined
  if (store.view.at !== 'live' && seen > store.view.at) return `Seen only later, at ${formatDateTime(seen)}.`
  return `Seen ${formatDuration(Math.max(0, store.time() - seen))} ago, at ${formatDateTime(seen)}.`
}

function Outcome({ id }: { id: string }) {
  const risk = describeRisk(useStore(), id)
  return (
    <dl class="facts-list">
      <dt>verdict</dt>
      <dd>
        <VerdictLabel id={id} />
      </dd>
      {risk && (
        <>
          <dt title={riskMeaning}>risk</dt>
          <dd>
            {risk} {risk !== 'unknown' && <small>against a tenth of all work</small>}
          </dd>
        </>
      )}
    </dl>
  )
}
