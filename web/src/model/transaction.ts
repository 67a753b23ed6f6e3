// Works out who pays whom how much in a transaction.
import type { Tx } from '../sources/rpcTypes'

/** The parts of a transaction that the page needs to describe it and to find conflicts. */
export interface TxSummary {
  coins: string[] // spent outpoints, as "txid:index"
  from: string[] // addresses of the inputs
  to: { address: string; value: number }[]
  memo: string
}

export const summarizeTx = (tx: Tx): TxSummary => ({
  coins: tx.vin.flatMap((i) => (i.txid ? [`${i.txid}:${i.vout}`] : [])),
  from: [...new Set(tx.vin.flatMap((i) => i.address ?? []))],
  to: tx.vout.map((o) => ({ address: o.scriptPubKey.address, value: o.value })),
  memo: tx.memo_text ?? '',
})

/** A payment in terms of names and amounts, as in "7 CRN node1 → node3". */
export interface Transfer {
  amounts: number[] // has several entries if the change output cannot be identified
  from: string
  to: string[]
}

/** Returns the payer, recipients and amounts of a transaction, excluding change. */
export function transferOf(summary: TxSummary, labels: Map<string, string>): Transfer {
  const name = (address: string) => labels.get(address) ?? '…' + address.slice(-5)
  const from = summary.from.length ? name(summary.from[0]) : 'newly made'
  const paid = summary.to.filter((o) => !summary.from.includes(o.address) && name(o.address) !== from)
  // If every output returns to the payer, show the total.
  const amounts = paid.length ? paid.map((o) => o.value) : [summary.to.reduce((sum, o) => sum + o.value, 0)]
  return {
    amounts: amounts.sort((a, b) => a - b),
    from,
    to: [...new Set((paid.length ? paid : summary.to).map((o) => name(o.address)))],
  }
}

/**
 * Labels a transaction's change addresses with the payer's name. If the payer and at least one output have labels, the
 * unlabelled outputs are assumed to be change, because wallets send change to new addresses.
 */
export function labelChange(summary: TxSummary, labels: Map<string, string>): void {
  const from = summary.from.map((a) => labels.get(a)).find((n) => n !== undefined)
  const unknown = summary.to.filter((o) => !labels.has(o.address))
  if (from === undefined || unknown.length === summary.to.length) return
  for (const o of unknown) labels.set(o.address, from)
}
