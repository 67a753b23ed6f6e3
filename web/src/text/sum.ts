// Writes the terms of a sum in the table of balances. The terminal has the same ones; both must pass
// cmd/internal/tui/testdata/sums.json.
import type { RpcBalanceSum } from '../sources/goTypes'
import { formatNumber } from './format'

/** A term that does not apply is ''. */
export interface Terms {
  start: string
  payment: string
  fee: string
  mined: string
  total: string
}

/** Omits fees that the rounding of other terms would hide. */
export function termsOf({ start, got, paid, fees, mined, total }: RpcBalanceSum): Terms {
  const isHidden = Math.max(start, got, mined, total) >= 1 && fees < 0.005
  return {
    start: rounded(start),
    payment: paymentTerm(got, paid),
    fee: fees > 0 && !isHidden ? `${signed(-fees)} fee` : '',
    mined: mined > 0 ? `${signed(mined)} mined` : '',
    total: rounded(total),
  }
}

function paymentTerm(got: number, paid: number): string {
  if (got > 0 && paid > 0) return `${signed(got - paid)} net`
  if (got > 0) return `${signed(got)} got`
  return paid > 0 ? `${signed(-paid)} paid` : ''
}

const signed = (n: number): string => ['−', '', '+'][Math.sign(n) + 1] + rounded(Math.abs(n))

/** Formats an amount of at least 1 CRN with up to two decimals, and a smaller one with every digit. */
export function rounded(n: number): string {
  if (n < 1) return n.toFixed(8).replace(/\.?0+$/, '')
  const grains = Math.round(n * 1e8) // 1.005 has no exact binary form, and would be rounded down
  return formatNumber(Math.round(grains / 1e6) / 100)
}
