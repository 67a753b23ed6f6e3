// The balances of the user's wallets, or of the lab's, with a column for each side of a fork. Only real nodes have
// wallets, so nothing here is translated.
import { useState } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { faceOf, type Beliefs } from '../model/beliefs'
import { commonStart, notableRows, totalOf, totalsDiffer, walletRows, type Side, type WalletRow } from '../model/money'
import { latestDoubleSpend, paymentText, userPayments } from '../model/payments'
import type { Store } from '../model/store'
import type { RpcBalanceSum, RpcWalletBalance } from '../sources/goTypes'
import { formatCoins, formatNumber, plural } from '../text/format'
import { rounded, termsOf } from '../text/sum'
import { Glyph } from './Face'

const maxRows = 6 // of more wallets, the notable ones are shown at first
const maxWithTotals = 2 // more sides have no room for the totals of their sums

export function Balances({ beliefs, folded }: { beliefs: Beliefs; folded?: boolean }) {
  const store = useStore()
  const [all, setAll] = useState(false)
  const sides = store.money.sides()
  const rows = walletRows(sides)
  if (rows.length === 0) return null
  if (store.view.at !== 'live') return <p class="key">Balances are shown only for the present.</p>
  const shown = all || rows.length <= maxRows ? rows : notableRows(rows, latestParties(store), maxRows - 1)
  const since = commonStart(shown)
  const hasSums = since !== undefined
  return (
    <details class="balances" open={!folded}>
      <summary>
        <h2>Balances</h2> <span class="soft">{caption(sides, hasSums)}</span>
      </summary>
      <table aria-label="Balances" data-sides={sides.length}>
        <thead class={sides.length > 1 || hasSums ? undefined : 'hidden'}>
          <tr>
            <td />
            {hasSums && (
              <th scope="col" class="start" title="The last block before the fork">
                block {formatNumber(since)}
              </th>
            )}
            {sides.map((side) => (
              <SideHeading key={side.asked.id} side={side} beliefs={beliefs} hasSums={hasSums} />
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <Row key={row.name} row={row} hasSums={hasSums} />
          ))}
        </tbody>
      </table>
      {rows.length > maxRows && (
        <button class="link-like" onClick={() => setAll(!all)}>
          {all ? 'fewer wallets' : `all ${rows.length} wallets`}
        </button>
      )}
    </details>
  )
}

function caption(sides: Side[], hasSums: boolean): string {
  const [{ asked, height, wallets }] = sides
  const unit = wallets.some((w) => w.purse !== undefined) ? 'in CRN (wallet + purse)' : 'in CRN'
  if (hasSums) return unit
  if (sides.length > 1) return `${unit}, on each side`
  return `${unit}, on ${asked.name} at block ${formatNumber(height)}`
}

/** Returns the payers and payees of the latest double spend, or else of the latest payment. */
function latestParties(store: Store): string[] {
  const payments = userPayments(store)
  const ids = latestDoubleSpend(store, payments) ?? payments.slice(0, 1).map((p) => p.id)
  return ids.map((id) => paymentText(store.timeline, id)).flatMap(({ from, to }) => [from, to])
}

function SideHeading({ side, beliefs, hasSums }: { side: Side; beliefs: Beliefs; hasSums: boolean }) {
  const { asked, peers, height } = side
  const names = peers.map((p) => p.name)
  return (
    <th
      scope="col"
      class="view"
      title={`${names.join(', ')}: as ${asked.name} sees it at block ${formatNumber(height)}`}
    >
      {hasSums && <span class="soft">+ changes on </span>}
      <span class="viewers">
        <Glyph face={faceOf(beliefs, asked.name)} />{' '}
        {names.length > 3 ? plural(names.length, 'node', 'nodes') : names.join(' ')}
      </span>
    </th>
  )
}

function Row({ row, hasSums }: { row: WalletRow; hasSums: boolean }) {
  const first = row.sides[0]?.sum
  return (
    <tr>
      <th scope="row">{row.name}</th>
      {hasSums && <td class="start">{first && termsOf(first).start}</td>}
      {row.sides.map((wallet, i) => (
        <td key={i} class="view" title={exactParts(wallet)}>
          {totalsDiffer(row, i) && <i class="unequal">≠</i>}
          {hasSums && wallet?.sum ? (
            <Sum sum={wallet.sum} withTotal={row.sides.length <= maxWithTotals} />
          ) : (
            <Total wallet={wallet} />
          )}
        </td>
      ))}
    </tr>
  )
}

/** Lists a wallet and its purse with every digit. */
function exactParts(wallet?: RpcWalletBalance): string | undefined {
  if (!wallet?.balance) return undefined
  const purse = wallet.purse === undefined ? '' : `; purse, from which this page pays: ${formatCoins(wallet.purse)}`
  return `Wallet: ${formatCoins(wallet.balance.total)}${purse}`
}

function Sum({ sum, withTotal }: { sum: RpcBalanceSum; withTotal: boolean }) {
  const { payment, fee, mined, total } = termsOf(sum)
  const rewards = `${fee} ${mined}`.trim()
  return (
    <span class="terms">
      {payment ? <mark>{payment}</mark> : <small>{rewards ? '' : 'nothing'}</small>}{' '}
      <small class="rewards">{rewards}</small> {withTotal && <data value={sum.total.toFixed(8)}>= {total}</data>}
    </span>
  )
}

/** The value of a wallet and its purse, and the parts of it that cannot be spent yet. */
function Total({ wallet }: { wallet?: RpcWalletBalance }) {
  if (!wallet?.balance) return <span class="soft">{wallet?.unknown ?? '?'}</span>
  const { immature, unconfirmed } = wallet.balance
  const total = totalOf(wallet)!
  return (
    <span class="figure">
      <data value={total.toFixed(8)}>{rounded(total)}</data>{' '}
      <span class="parts">
        {immature > 0 && (
          <small class="immature" title="Part of the total: rewards that can be spent after some more blocks">
            {rounded(immature)} immature
          </small>
        )}{' '}
        {unconfirmed > 0 && (
          <small title="Part of the total: coins from payments that are not in a block yet">
            {rounded(unconfirmed)} waiting
          </small>
        )}
      </span>
    </span>
  )
}
