// The unconfirmed payments, sorted by fee rate.
import { Table } from '../components/Table'
import { IdCell, NoValue, Panel, refreshInterval } from '../components/details'
import { useStore, useThrottled } from '../hooks/common'
import { useMore } from '../hooks/useMore'
import { useRpc } from '../hooks/useRpc'
import type { Store } from '../model/store'
import { isMiningOff } from '../model/topology'
import type { RpcPoolEntry } from '../sources/goTypes'
import { feeRate, feeRateUnit, formatBytes, formatDuration, plural } from '../text/format'
import { noMinerNote } from '../text/narration'

export function MempoolPage() {
  const store = useStore()
  const pool = useRpc<{ [id: string]: RpcPoolEntry }>(
    useThrottled(store.timeline.version, refreshInterval),
    'getrawmempool',
    true,
  )
  const entries = Object.entries(pool.value ?? {})
    .map(([id, e]) => ({ id, ...e, rate: feeRate(e.fee, e.vsize) }))
    .sort((a, b) => b.rate - a.rate)
  const { shown, more } = useMore(entries, 300)
  if (!pool.value) return <NoValue {...pool} what="Waiting payments" />
  const none = pool.missing.length > 0 ? 'Nothing waits on the nodes that answer' : 'Nothing waits'
  const most = Math.max(1, ...entries.map((e) => e.rate))
  const total = entries.reduce((s, e) => s + e.vsize, 0)
  const order = `${formatBytes(total)}, the best payer first.${store.source.network ? ' One that waits on a single node is listed too.' : ''}`
  return (
    <Panel
      title={entries.length ? plural(entries.length, 'payment waits', 'payments wait') : none}
      certainty={pool.certainty}
      missing={pool.missing}
      note={[entries.length > 0 ? order : '', describeOutlook(store, entries.length)].join(' ').trim()}
    >
      {entries.length > 0 && (
        <Table
          caption="What waits, by fee rate"
          columns={['payment', feeRateUnit, 'size', 'waits', ...(store.source.network ? [] : ['from'])]}
          hide="caption"
          footer={more}
        >
          {shown.map((e) => (
            <tr key={e.id}>
              <IdCell to="payment" id={e.id} />
              <td class="bar">
                <span style={{ width: `${(e.rate / most) * 100}%` }} />
                <b>{e.rate}</b>
              </td>
              <td>{formatBytes(e.vsize)}</td>
              <td>{formatDuration(store.timeline.now() - e.time * 1000)}</td>
              {!store.source.network && <td>{e.own ? 'this node' : 'others'}</td>}
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  )
}

/** Says when payments enter a block. A single node that reports a stall promises nothing. */
function describeOutlook({ source: { network }, timeline }: Store, waiting: number): string {
  if (network && isMiningOff(network, 'live')) return noMinerNote
  const isStalled = !network && timeline.status?.stall
  return waiting > 0 || isStalled ? '' : 'A new payment enters the next block, or the one after.'
}
