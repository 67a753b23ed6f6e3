// The balance and the history of an address.
import { Table } from '../components/Table'
import { depthClass } from '../components/colour'
import { IdCell, NoValue, Panel, refreshInterval } from '../components/details'
import { useStore, useThrottled } from '../hooks/common'
import { useRpc } from '../hooks/useRpc'
import { addressBalance, addressRows } from '../model/address'
import { ownLabel } from '../model/transaction'
import type { RpcAccount, RpcAddressSummary } from '../sources/goTypes'
import { formatCoins, formatDateTime, formatDepth, plural } from '../text/format'

const listed = 200

const omissionNotes = {
  rewards: 'Older rewards are left out, but no payments.',
  payments: 'Older payments and rewards are left out.',
}

const describeOwner = (name: string): string =>
  `This is one address of ${name === ownLabel ? 'your' : `${name}’s`} wallet, whose balance also counts its other addresses.`

export function AddressPage({ id }: { id: string }) {
  const store = useStore()
  const { status } = store.timeline
  const state = `${status?.tip} ${useThrottled(status?.mempool?.changes ?? 0, refreshInterval / 2)}`
  const history = useRpc<RpcAccount[]>(state, 'getaddresshistory', id, 2 * listed + 1)
  const summary = useRpc<RpcAddressSummary>(state, 'getaddresssummary', id)
  if (!history.value || !summary.value) return <NoValue {...(history.value ? summary : history)} what="Address" />
  const asked = summary.answered.at(0) ?? store.timeline.peers.at(0)?.name
  const owner = store.timeline.labels.get(id)
  const { total, coins } = addressBalance(summary.value)
  const { rows, omitted } = addressRows(history.value, summary.value.payments, listed)
  return (
    <Panel
      title={formatCoins(total)}
      note={`${plural(coins, 'unspent coin', 'unspent coins')} under the tip of ${asked}.`}
      certainty={history.certainty === 'known' ? summary.certainty : history.certainty}
    >
      <p class="full id whole">{id}</p>
      {owner && <p class="full">{describeOwner(owner)}</p>}
      <Table
        class="history"
        caption="History, newest first"
        columns={['payment', 'time', 'received', 'spent', 'depth']}
      >
        {rows.map((d) => (
          <tr key={d.txid}>
            {d.rewards > 1 ? <td>{d.rewards} rewards</td> : <IdCell to="payment" id={d.txid} />}
            <td class="date">{formatDateTime(d.time * 1000)}</td>
            <td>{d.received ? formatCoins(d.received) : ''}</td>
            <td>{d.spent ? formatCoins(d.spent) : ''}</td>
            <td>
              <span class={'depth d' + depthClass(d.confirmations)}>{formatDepth(d.confirmations)}</span>
            </td>
          </tr>
        ))}
      </Table>
      {omitted && <p class="full">{omissionNotes[omitted]}</p>}
    </Panel>
  )
}
