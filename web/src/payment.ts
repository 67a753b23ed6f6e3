// What a payment says: who pays whom how much, and why.

export interface Tx {
  txid: string
  size: number
  fee?: number
  memo_text?: string
  vin: { coinbase?: string; txid?: string; vout?: number; value?: number; address?: string }[]
  vout: { value: number; n: number; scriptPubKey: { address: string } }[]
  blocks?: string[]
  blockhash?: string
  blocktime?: number
}

/** What is kept of a transaction to tell payments apart. */
export interface Face {
  coins: string[] // that it spends
  from: string[] // addresses
  to: { address: string; value: number }[]
  memo: string
}

export const faceOf = (tx: Tx): Face => ({
  coins: tx.vin.flatMap((i) => (i.txid ? [`${i.txid}:${i.vout}`] : [])),
  from: [...new Set(tx.vin.flatMap((i) => i.address ?? []))],
  to: tx.vout.map((o) => ({ address: o.scriptPubKey.address, value: o.value })),
  memo: tx.memo_text ?? '',
})

/** A payment as people say it: "7 CRN node1 → node3". */
export interface Told {
  amounts: number[] // more than one where nobody can tell what is change
  from: string
  to: string[]
}

/** Names the two sides, and leaves out what goes back to the payer. */
export function tell(face: Face, labels: Map<string, string>): Told {
  const name = (address: string) => labels.get(address) ?? '…' + address.slice(-5)
  const from = face.from.length ? name(face.from[0]) : 'newly made'
  const paid = face.to.filter((o) => !face.from.includes(o.address) && name(o.address) !== from)
  const amounts = paid.length ? paid.map((o) => o.value) : [face.to.reduce((sum, o) => sum + o.value, 0)] // all of it goes back to the payer
  return {
    amounts: amounts.sort((a, b) => a - b),
    from,
    to: [...new Set((paid.length ? paid : face.to).map((o) => name(o.address)))],
  }
}

/**
 * Wallets take a new address for change. Where the payer and somebody who is paid have names, what goes to an
 * address without one is change, and the address is the payer's.
 */
export function labelChange(face: Face, labels: Map<string, string>): void {
  const from = face.from.map((a) => labels.get(a)).find((n) => n !== undefined)
  const unknown = face.to.filter((o) => !labels.has(o.address))
  if (from === undefined || unknown.length === face.to.length) return
  for (const o of unknown) labels.set(o.address, from)
}
