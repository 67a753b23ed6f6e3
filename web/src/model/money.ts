// The answers of real nodes about money: the wallets' balances on each side of a fork, and the losses in a
// reorganisation. Simulations and recordings have neither.
import type { RpcLosses, RpcWalletBalance, RpcWalletBalances } from '../sources/goTypes'
import type { Status } from '../sources/rpcTypes'
import { rounded } from '../text/sum'
import type { Peer } from './timeline'

/** What one node says about the wallets, for the nodes that agree with it. */
export interface Side extends RpcWalletBalances {
  asked: Peer
  peers: Peer[] // includes `asked`
}

/** The last request for one node's balances. */
export interface Feed {
  status?: Status // at the time of the request
  since?: number // the height from which it asked for sums
  at: number
  pending?: boolean
  answer?: RpcWalletBalances // undefined after a failure
  changingSince?: number // since when each answer has had a balance that keeps changing
}

/** What the losses on one abandoned branch depend on. */
export interface LossQuestion {
  payments: string[] // those that the winning branch excludes
  rivals: number // of these payments, on the asked node's chain; each may pay the same payee, and so lessen a loss
}

/** The last request for the losses on one abandoned branch. */
export interface LossRequest extends LossQuestion {
  at: number
  answer?: RpcLosses
}

/** The nodes' answers, which moneyRequests.ts keeps up to date. */
export class Money {
  groups: Peer[][] = [] // nodes that agree; the first of each is asked
  feeds = new Map<string, Feed>() // by peer ID
  losses = new Map<string, LossRequest>() // by the ID of the abandoned tip

  /** Returns a side for each node that has answered. Nodes that have said the same share one. */
  sides(): Side[] {
    const sides: Side[] = []
    for (const peers of this.groups) {
      const answer = this.feeds.get(peers[0].id)?.answer
      if (!answer) continue
      const same = sides.find(
        (s) => s.tip === answer.tip && JSON.stringify(s.wallets) === JSON.stringify(answer.wallets),
      )
      if (same) same.peers = [...same.peers, ...peers]
      else sides.push({ ...answer, asked: peers[0], peers })
    }
    return sides
  }
}

/** A wallet with its balance on each side. */
export interface WalletRow {
  name: string
  sides: (RpcWalletBalance | undefined)[]
}

export const walletRows = (sides: Side[]): WalletRow[] =>
  (sides.at(0)?.wallets ?? []).map(({ name }) => ({
    name,
    sides: sides.map((s) => s.wallets.find((w) => w.name === name)),
  }))

/** Returns the value of a wallet and its purse, if it is known. */
export const totalOf = (wallet?: RpcWalletBalance): number | undefined =>
  wallet?.balance ? wallet.balance.total + (wallet.purse ?? 0) : undefined

/** Reports whether a wallet's total, as it is shown, is known to differ between a side and the one before. */
export function totalsDiffer({ sides }: WalletRow, side: number): boolean {
  const [a, b] = [totalOf(sides[side - 1]), totalOf(sides[side])]
  return a !== undefined && b !== undefined && rounded(a) !== rounded(b)
}

/** Reports whether a wallet's payments since the fork are known to differ between a side and the one before. */
export function paymentsDiffer({ sides }: WalletRow, side: number): boolean {
  const [a, b] = [sides[side - 1]?.sum, sides[side]?.sum]
  if (!a || !b || a.since !== b.since) return false
  return a.got !== b.got || a.paid !== b.paid
}

/** Returns the height at which all sums start, if every known balance has a sum and the sides agree on its first term. */
export function commonStart(rows: WalletRow[]): number | undefined {
  let since: number | undefined
  for (const { sides } of rows) {
    const first = sides[0]?.sum
    for (const wallet of sides) {
      if (!wallet?.balance) continue
      if (!first || wallet.sum?.since !== first.since || wallet.sum.start !== first.start) return undefined
      since = first.since
    }
  }
  return since
}

/** Returns so many of the rows, in their order. It prefers the given parties, and then wallets whose payments differ. */
export function notableRows(rows: WalletRow[], parties: string[], count: number): WalletRow[] {
  const rank = (row: WalletRow) =>
    parties.includes(row.name) ? 2 : Number(row.sides.some((_, i) => paymentsDiffer(row, i)))
  const notable = rows.toSorted((a, b) => rank(b) - rank(a)).slice(0, count)
  return rows.filter((row) => notable.includes(row))
}
