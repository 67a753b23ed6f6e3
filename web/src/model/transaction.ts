// Works out who pays whom how much in a transaction.
import type { RpcTransfer } from '../sources/goTypes'
import type { Tx } from '../sources/rpcTypes'

/** The parts of a transaction that the page needs to describe it and to find conflicts. */
export interface TxSummary {
  coins: string[] // spent outpoints, as "txid:index"
  from: string[] // addresses of the inputs
  to: { address: string; value: number; change?: boolean }[]
  memo: string
}

export const summarizeTx = (tx: Tx): TxSummary => ({
  coins: tx.vin.flatMap((i) => (i.txid ? [`${i.txid}:${i.vout}`] : [])),
  from: [...new Set(tx.vin.flatMap((i) => i.address ?? []))],
  to: tx.vout.map(({ scriptPubKey: { address }, value, ischange }) => ({
    address,
    value,
    change: tx.traced_names?.[address] ? true : ischange,
  })),
  memo: tx.memo_text ?? '',
})

/** Returns the addresses of a transaction's inputs and outputs. */
export function addressesOf(tx: Tx): string[] {
  const { from, to } = summarizeTx(tx)
  return [...from, ...to.map((o) => o.address)]
}

/** The number of last characters by which an address without a label is named. */
export const addressTail = 5

/** Returns the number in a memo that is a generated name such as "P1", or else 0. */
export const nameNumber = (memo: string): number => Number(/^P(\d+)$/.exec(memo)?.[1] ?? 0)

/** The label of the addresses in the wallet of the node's user. */
export const ownLabel = 'you'

/** Reports whether a name is a classmate's, such as "peer:sam", and not one that the user has given. */
export const isPeerName = (name: string): boolean => name.startsWith('peer:')

/** Returns the name of the classmate who offers an address of a transaction, or whose change it seems to be. */
export const classmateOf = (tx: Tx, address: string): string | undefined =>
  tx.peer_names?.[address] ?? tx.traced_names?.[address]

/** Adds the labels that a node has sent with a transaction. A classmate's name lasts only while the node sends it. */
export function learnLabels(tx: Tx, labels: Map<string, string>): void {
  for (const address of addressesOf(tx)) {
    if (isPeerName(labels.get(address) ?? '')) labels.delete(address)
    const classmate = classmateOf(tx, address)
    if (classmate && !labels.has(address)) labels.set(address, classmate)
  }
  for (const [address, name] of Object.entries(tx.node_names ?? {})) labels.set(address, name)
  for (const { address, label } of tx.vin) if (address && label) labels.set(address, label)
  for (const { scriptPubKey, label } of tx.vout) if (label) labels.set(scriptPubKey.address, label)
}

/**
 * Returns who pays whom how much. It never guesses which output is the change. Simulations and recordings have no node
 * to ask, so this repeats transferOf of package rpc. Both must pass the cases in that package's testdata.
 */
export function transferOf(summary: TxSummary, labels: Map<string, string>): RpcTransfer {
  const name = (address: string) => labels.get(address) ?? '…' + address.slice(-addressTail)
  const from = summary.from.length ? name(summary.from.find((a) => labels.has(a)) ?? summary.from[0]) : ''
  const { paid, atmost } = paidOutputs(summary, labels, from)
  return {
    from,
    to: [...new Set(paid.map((o) => name(o.address)))],
    amount: paid.reduce((grains, o) => grains + Math.round(o.value * 1e8), 0) / 1e8,
    ...(atmost && { atmost, atleast: Math.min(...paid.map((o) => o.value)) }),
  }
}

/** Returns the outputs that go to recipients. `atmost` is true if one of them may be the change. */
function paidOutputs({ from, to }: TxSummary, labels: Map<string, string>, payerName: string) {
  const owner = (address: string) => labels.get(address) ?? address
  const payer = new Set(from.map(owner))
  const others = to.filter((o) => !payer.has(owner(o.address)))
  if (others.length === 0) {
    const paid = to.filter((o) => !o.change) // a payment to oneself
    return paid.length === 0 ? { paid: to } : { paid, atmost: paid.length > 1 && paid.length === to.length }
  }
  if (others.length === 1 || others.length < to.length || [ownLabel, ''].includes(payerName)) return { paid: others }
  const labelled = others.filter((o) => labels.has(o.address))
  return labelled.length > 0 ? { paid: labelled } : { paid: others, atmost: true }
}
