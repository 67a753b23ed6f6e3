// The words and symbols for a payment's state on a node.
import type { PaymentState } from '../model/paymentState'
import { t, tn } from './catalogue'
import { describeDepth, formatDepthState } from './format'

const replaced = 'replaced' // only a single node reports this, so it is not translated

/** Stands in a cell for a depth that is null. */
export const missingDepthSymbol = ({ absence }: Pick<PaymentState, 'absence'>): string => (absence ? '–' : '?')

/** Describes a state after the name of its node, such as "depth 3". */
export function describeState({ depth, absence }: Omit<PaymentState, 'isLast'>): string {
  if (depth === undefined) return '…'
  if (absence) return absence === 'unheard' ? t('has not heard of it') : replaced
  return describeDepth(depth)
}

/** Describes a state as the label of a bar or line, such as "3 deep". */
export function labelState({ depth, absence }: Omit<PaymentState, 'isLast'>): string {
  if (depth === undefined) return '…'
  if (absence) return absence === 'unheard' ? t('not heard of') : replaced
  return depth === null ? t('unknown') : formatDepthState(depth)
}

/** As labelState. As in the terminal, the last depth of a silent node is in parentheses. */
export function labelListedState(state: PaymentState): string {
  const { depth, isLast } = state
  if (!isLast || depth == null) return labelState(state)
  return `(${depth === 0 ? tn('{n} deep', '{n} deep', depth) : labelState(state)})` // it may not be waiting there
}
