// The balances of the user's wallets, or of the lab's, with a column for each side of a fork. Only real nodes have
// wallets, so nothing here is translated.
import { useState } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { faceOf, type Beliefs } from '../model/beliefs'
import { walletRows, type Side, type WalletRow } from '../model/money'
import type { RpcWalletBalance } from '../sources/goTypes'
import { formatNumber, plural } from '../text/format'
import { Glyph } from './Face'

const maxRows = 6 // of more wallets, those whose totals differ most are shown at first

export function Balances({ beliefs, folded }: { beliefs: Beliefs; folded?: boolean }) {
  const store = useStore()
  const [all, setAll] = useState(false)
  const sides = store.money.sides()
  const rows = walletRows(sides)
  if (rows.length === 0) return null
  if (store.view.at !== 'live') return <p class="key">Balances are shown only for the present.</p>
  const notable = rows.toSorted((a, b) => b.gap - a.gap).slice(0, maxRows - 1)
  const shown = all || rows.length <= maxRows ? rows : rows.filter((row) => notable.includes(row))
  return (
    <details class="balances" open={!folded}>
      <summary>
        <h2>Balances</h2>{' '}
        <span class="soft">
          {sides.length > 1
            ? 'in CRN, as each side sees them'
            : `in CRN, as ${sides[0].asked.name} sees them at block ${formatNumber(sides[0].height)}`}
        </span>
      </summary>
      <table aria-label="Balances" data-sides={sides.length}>
        <thead class={sides.length > 1 ? undefined : 'hidden'}>
          <tr>
            <td />
            {sides.map((side) => (
              <SideHeading key={side.asked.id} side={side} beliefs={beliefs} />
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <Row key={row.name} row={row} />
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

function SideHeading({ side: { asked, peers, height }, beliefs }: { side: Side; beliefs: Beliefs }) {
  const names = peers.map((p) => p.name)
  return (
    <th scope="col" title={`${names.join(', ')}: as ${asked.name} sees it at block ${formatNumber(height)}`}>
      <Glyph face={faceOf(beliefs, asked.name)} />{' '}
      {names.length > 3 ? plural(names.length, 'node', 'nodes') : names.join(' ')}
    </th>
  )
}

function Row({ row: { name, sides, gap } }: { row: WalletRow }) {
  return (
    <tr
      class={gap > 0 ? 'differs' : undefined}
      title={gap > 0 ? `The sides are ${roughly(gap)} CRN apart.` : undefined}
    >
      <th scope="row">{name}</th>
      {sides.map((wallet, i) => (
        <td key={i}>
          {i > 0 && differ(sides[i - 1], wallet) && <i class="unequal">≠</i>}
          <Figure wallet={wallet} />
        </td>
      ))}
    </tr>
  )
}

const differ = (a?: RpcWalletBalance, b?: RpcWalletBalance): boolean =>
  !!a?.balance && !!b?.balance && a.balance.total !== b.balance.total

/** A wallet's total, and the parts of it that cannot be spent yet. */
function Figure({ wallet }: { wallet?: RpcWalletBalance }) {
  if (!wallet?.balance) return <span class="soft">{wallet?.unknown ?? '?'}</span>
  const { total, immature, unconfirmed } = wallet.balance
  const [whole, fraction] = total.toFixed(8).split('.')
  return (
    <span class="figure">
      <data value={total.toFixed(8)}>
        <b>{formatNumber(Number(whole))}</b>
        <small>{`.${fraction}`.replace(/\.?0+$/, '')}</small>
      </data>{' '}
      <span class="parts">
        {immature > 0 && (
          <small class="immature" title="Part of the total: rewards that can be spent after some more blocks">
            {roughly(immature)} immature
          </small>
        )}{' '}
        {unconfirmed > 0 && (
          <small title="Part of the total: coins from payments that are not in a block yet">
            {roughly(unconfirmed)} unconfirmed
          </small>
        )}
      </span>
    </span>
  )
}

/** Formats an amount of at least 1 CRN with up to two decimals, and marks it if that drops digits. */
function roughly(n: number): string {
  if (n < 1) return n.toFixed(8).replace(/0+$/, '')
  return (n.toFixed(8).endsWith('000000') ? '' : '≈') + formatNumber(Number(n.toFixed(2)))
}
