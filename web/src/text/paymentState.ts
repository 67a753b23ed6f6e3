// The words and symbols for a payment's state on a node.
import type { PaymentState } from '../model/paymentState'
import { t, tn } from './catalogue'
import { formatDepthState } from './format'

const replaced = 'replaced' // only a single node reports this, so it is not translated

/** Stands in a cell for a depth that is null. */
export const missingDepthSymbol = ({ absence }: Pick<PaymentState, 'absence'>): string => (absence ? '–' : '?')

/** Names a state, such as "3 deep". As in the terminal, the depth of a silent node is in parentheses. */
export function labelState({ depth, absence, hearsay }: PaymentState): string {
  if (depth === undefined) return '…'
  if (absence) return absence === 'unheard' ? t('not heard of') : replaced
  if (depth === null) return t('unknown')
  if (!hearsay) return formatDepthState(depth)
  return `(${depth === 0 ? tn('{n} deep', '{n} deep', depth) : formatDepthState(depth)})` // it may not be waiting there
}

/** Returns a state's label, and the meaning of its parentheses. Only a single node estimates a depth later. */
export function describeState(state: PaymentState): string {
  const label = labelState(state)
  if (!state.hearsay || state.depth == null) return label
  return state.hearsay === 'learnt later'
    ? `${label} as estimated later`
    : t('{state} when last heard', { state: label })
}
