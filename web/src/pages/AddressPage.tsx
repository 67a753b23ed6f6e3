// The balance and the history of an address.
import { Table } from '../components/Table'
import { depthClass } from '../components/colour'
import { IdCell, Loading, Panel } from '../components/details'
import { useRpc, useStore } from '../hooks/common'
import type { RpcAccount, RpcCoin } from '../sources/goTypes'
import { formatCoins, formatDateTime, formatDepth, plural } from '../text/format'

export function AddressPage({ id }: { id: string }) {
  const store = useStore()
  const height = store.timeline.status?.height ?? 0
  const history = useRpc<RpcAccount[]>(height, 'getaddresshistory', id, 200)
  const unspent = useRpc<RpcCoin[]>(height, 'getaddresscoins', id).value ?? []
  if (!history.value) return <Loading error={history.error} what="Address" />
  const sum = unspent.reduce((s, c) => s + c.amount, 0)
  return (
    <Panel
      title={formatCoins(sum)}
      note={`${plural(unspent.length, 'unspent coin', 'unspent coins')} under the tip of ${store.viewpoint()?.name ?? 'this node'}.`}
    >
      <p class="full id whole">{id}</p>
      <Table caption="History, newest first" columns={['payment', 'time', 'received', 'spent', 'depth']}>
        {history.value.map((d) => (
          <tr key={d.txid}>
            <IdCell to="payment" id={d.txid} />
            <td>{formatDateTime(d.time * 1000)}</td>
            <td>{d.received ? formatCoins(d.received) : ''}</td>
            <td>{d.spent ? formatCoins(d.spent) : ''}</td>
            <td>
              <span class={'depth d' + depthClass(d.confirmations)}>{formatDepth(d.confirmations)}</span>
            </td>
          </tr>
        ))}
      </Table>
    </Panel>
  )
}
