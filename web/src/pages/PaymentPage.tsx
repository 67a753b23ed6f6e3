// One payment: its depth on each node, its inputs and outputs, and the blocks that contain it.
import { IdLink, Loading, NodeDepths, Panel, TxFlow } from '../components/details'
import { useRpc, useStore } from '../hooks/common'
import type { Convergence, Tx } from '../sources/rpcTypes'
import { feeRate, feeRateUnit, formatBytes, formatCoins, formatDateTime, formatDuration, shortId } from '../text/format'

export function PaymentPage({ id }: { id: string }) {
  const store = useStore()
  const { value: convergence, error } = useRpc<Convergence>(store.timeline.version, 'getconvergence', id)
  const body = useRpc<Tx>(`${convergence?.self.depth} ${convergence?.all}`, 'getrawtransaction', id, 1).value
  if (!convergence) return <Loading error={error} what={'Payment ' + shortId(id)} />
  return (
    <Panel
      title={`Payment ${shortId(id)}`}
      note={
        convergence.seen
          ? `Seen ${formatDuration((convergence.since_seen ?? 0) * 1000)} ago, at ${formatDateTime(convergence.seen)}.`
          : undefined
      }
    >
      <p class="full id whole">{id}</p>
      <NodeDepths c={convergence} />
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
