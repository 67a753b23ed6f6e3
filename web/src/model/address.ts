// The balance and the history of an address, by the rules of `cairn wallet`.
import type { RpcAccount, RpcAddressSummary } from '../sources/goTypes'

/** Returns the value and the number of an address's confirmed coins. */
export function addressBalance({ rewards, coins }: RpcAddressSummary): { total: number; coins: number } {
  const others = coins.filter((c) => c.confirmations > 0 && !(c.coinbase && c.height > 0 && c.height <= rewards.height))
  return { total: others.reduce((sum, c) => sum + c.amount, rewards.total), coins: rewards.count + others.length }
}

/** A transaction, or the newest of successive rewards with the amount of all. */
export type AddressRow = RpcAccount & { rewards: number }

/**
 * Returns all waiting payments, the newest `limit` confirmed ones, and the rewards among the newest `limit` entries.
 * To tell what it omits, it needs more than twice `limit` entries of a history that has so many.
 */
export function addressRows(history: RpcAccount[], payments: RpcAccount[], limit: number) {
  const known = new Set(history.map((d) => d.txid))
  const oldest = history.at(-1)?.height ?? Infinity
  const older = payments.filter((d) => !known.has(d.txid) && (d.height ?? 0) <= oldest)
  const rows: AddressRow[] = []
  let omitted: 'rewards' | 'payments' | undefined
  let paid = 0
  for (const [i, d] of [...history, ...older].entries()) {
    const last = rows.at(-1)
    const isReward = d.position === 0 && d.height !== 0 // nobody has mined the genesis's coins
    if (!isReward) {
      if (d.confirmations > 0 && ++paid > limit) omitted = 'payments'
      else rows.push({ ...d, rewards: 0 })
    } else if (i >= limit) omitted ??= 'rewards'
    else if (last?.rewards) Object.assign(last, { received: last.received + d.received, rewards: last.rewards + 1 })
    else rows.push({ ...d, rewards: 1 })
  }
  return { rows, omitted }
}
