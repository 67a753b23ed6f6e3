// Works out who pays whom how much in a transaction.
import type { RpcTransfer } from '../sources/goTypes'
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

/** The label of the addresses in the wallet of the node's user. */
export const ownLabel = 'you'

/** Adds the labels that a node has sent with a transaction. */
export function learnLabels(tx: Tx, labels: Map<string, string>): void {
  for (const { address, label } of tx.vin) if (address && label) labels.set(address, label)
  for (const { scriptPubKey, label } of tx.vout) if (label) labels.set(scriptPubKey.address, label)
}

/**
 * Returns who pays whom how much. It never guesses which output is the change. Simulations and recordings have no node
 * to ask, so this repeats transferOf of package rpc. Both must pass the cases in that package's testdata.
 */
export function transferOf(summary: TxSummary, labels: Map<string, string>): RpcTransfer {
  const owner = (address: string) => labels.get(address) ?? address
  const name = (address: string) => labels.get(address) ?? '…' + address.slice(-5)
  const from = summary.from.length ? name(summary.from.find((a) => labels.has(a)) ?? summary.from[0]) : ''
  const payer = new Set(summary.from.map(owner))
  const others = summary.to.filter((o) => !payer.has(owner(o.address)))
  const labelled = others.filter((o) => labels.has(o.address))
  const changeKnown = others.length === 1 || others.length < summary.to.length || from === ownLabel || from === ''
  const paid = others.length === 0 ? summary.to : changeKnown || labelled.length === 0 ? others : labelled
  return {
    from,
    to: [...new Set(paid.map((o) => name(o.address)))],
    amount: paid.reduce((grains, o) => grains + Math.round(o.value * 1e8), 0) / 1e8,
    ...(!changeKnown && labelled.length === 0 && { atmost: true }),
  }
}
