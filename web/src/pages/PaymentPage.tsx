// One payment: its verdict, its depth on each node, its inputs and outputs, and the blocks that contain it.
import { IdLink, NoValue, Panel, PaymentDepths, TxFlow } from '../components/details'
import { describeRisk, riskMeaning, VerdictLabel } from '../components/VerdictLabel'
import { usePendingRequests, useStore } from '../hooks/common'
import { useRpc } from '../hooks/useRpc'
import { userPayments } from '../model/payments'
import type { Store } from '../model/store'
import type { Convergence, Tx } from '../sources/rpcTypes'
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
            {body.blocks?.length ? (
              body.blocks.map((b) => (
                <>
                  <IdLink to="block" id={b} />{' '}
                </>
              ))
            ) : body.blockhash ? (
              <IdLink to="block" id={body.blockhash} />
            ) : (
              'none yet'
            )}
          </dd>
        </dl>
      )}
    </Panel>
  )
}

/** Says when the first node has received a payment, if that is known. */
function describeArrival({ source, timeline }: Store, id: string, c: Convergence): string | undefined {
  const arrivals = [...(source.arrivals?.(id).values() ?? [])]
  const seen = arrivals.length > 0 ? Math.min(...arrivals) : c.seen
  return seen
    ? `Seen ${formatDuration(Math.max(0, timeline.now() - seen))} ago, at ${formatDateTime(seen)}.`
    : undefined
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
            {risk} <small>against a tenth of all work</small>
          </dd>
        </>
      )}
    </dl>
  )
}
