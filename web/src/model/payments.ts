// Selects and describes the payments that the page lists, and finds double spends among them.
import { formatAmount, formatLeastAmount, formatList } from '../text/format'
import { contains } from './ancestry'
import type { Store } from './store'
import type { Payment, Timeline } from './timeline'
import { isPeerName, nameNumber, ownLabel, transferOf, type TxSummary } from './transaction'

const maxScanned = 2000 // limits the search, because a spamming node makes hundreds of payments
export const maxListed = 80
const maxNotable = 20
const ownLifetime = 60_000 // for so many ms, the user's own payment is listed before newer ones, as in the terminal

/** Reports whether a payment has no memo and pays only its sender. The lab's probes and spam look like this. */
const isSelfTransfer = (summary: TxSummary): boolean =>
  !summary.memo && summary.to.every((o) => summary.from.includes(o.address))

/**
 * Returns the latest payments up to the selected time, newest first, without probes and spam. However many have arrived
 * since, it includes the followed and the picked payment, and the latest notable ones.
 */
export function userPayments(store: Store): Payment[] {
  const { source, timeline, picked, followed } = store
  const hasProbes = source.network || source.run // on a single node, a payment to oneself is an ordinary one
  const at = store.time()
  const found: Payment[] = []
  const all = timeline.payments
  let notable = 0
  for (let i = all.length - 1; i >= 0; i--) {
    const payment = all[i]
    if (payment.seen > at) continue
    if (payment.notable) notable++
    const isRecent = found.length < maxListed && i >= all.length - maxScanned
    const isKept = (payment.notable && notable <= maxNotable) || payment.id === picked || payment.id === followed.id
    const summary = (isRecent || isKept) && timeline.summary(payment.id)
    if (summary && !(hasProbes && isSelfTransfer(summary))) found.push(payment)
  }
  return found
}

/**
 * Reports whether real nodes have yet to describe the payments from before the page opened. Later ones do not count,
 * because each of a lab's probes would make the page flicker.
 */
export function arePaymentsLoading(store: Store): boolean {
  const { source, timeline } = store
  const { loadedAt, payments } = timeline
  if (!source.real) return false
  if (loadedAt === undefined) return true
  const until = Math.min(loadedAt, store.time())
  return payments.slice(-maxScanned).some((p) => p.seen <= until && !timeline.summary(p.id))
}

/**
 * Returns the payments that get a row. If not all fit, the followed one comes first, so that it keeps its place, and
 * then the user's recent ones.
 */
export function listedPayments(
  store: Store,
  payments: Payment[],
  room: number,
  followed: string,
  selected: string,
): Payment[] {
  if (payments.length <= room) return payments
  const rankOf = ({ id, seen }: Payment): number => {
    if (id === followed && (room > 1 || id === selected)) return 2
    return store.time() - seen < ownLifetime && isOwnPayment(store.timeline, id) ? 1 : 0
  }
  return payments.toSorted((a, b) => rankOf(b) - rankOf(a)).filter((p, i) => i < room || p.id === selected)
}

/**
 * Returns the block that contains a payment on the branch of some node: null if there is none, and undefined while that
 * is loading. Of a block that is older than the timeline, only the height may be known.
 */
export function blockWith(store: Store, id: string): { height: number; id?: string } | null | undefined {
  const { timeline } = store
  const tips = timeline.nodes().flatMap((p) => timeline.tip(p, store.time()) ?? [])
  const { blocks } = timeline.placement(id)
  const known = blocks.flatMap((b) => timeline.byID.get(b) ?? []).findLast((b) => tips.some((tip) => contains(tip, b)))
  if (known) return known
  for (const tip of tips) {
    const answered = timeline.depth(id, tip) === undefined ? (tip.parent ?? tip) : tip
    const depth = timeline.depth(id, answered)
    if (depth === undefined) return undefined
    if (depth && depth > 0)
      return { height: answered.height + 1 - depth, id: blocks.length === 1 ? blocks[0] : undefined }
  }
  return null
}

/** Returns the name by which scenario events refer to a payment, such as "P1", or '' if it has none. */
export const paymentName = (timeline: Timeline, id: string): string =>
  /^[A-Z][A-Z0-9]*$/.exec(timeline.summary(id)?.memo ?? '')?.[0] ?? ''

export interface PaymentText {
  from: string
  to: string
  sum: string
  memo: string // '' if the memo is a generated name such as "P1"
}

export function paymentText(timeline: Timeline, id: string): PaymentText {
  const summary = timeline.summary(id)
  return summary ? summaryText(summary, timeline.labels) : { from: '?', to: '?', sum: '', memo: '' }
}

export function summaryText(summary: TxSummary, labels: Map<string, string>): PaymentText {
  const { from, to, amount, atleast } = transferOf(summary, labels)
  const few = atleast && to.length > 1 ? 'someone' : formatList(to) // of two outputs, either may be the change
  return {
    from: from || 'newly made',
    to: to.length > 2 ? `${to.length} ${to.every(isPeerName) ? 'classmates' : 'addresses'}` : few,
    sum: atleast ? formatLeastAmount(atleast) : formatAmount(amount),
    memo: nameNumber(summary.memo) ? '' : summary.memo,
  }
}

/** Returns the IDs of the latest two payments that spend the same coin, in the order in which they were seen. */
export function latestDoubleSpend(store: Store, payments: Payment[]): [string, string] | undefined {
  const { timeline } = store
  for (const { id } of payments) {
    const other = timeline.rivals(id).filter((r) => payments.some((p) => p.id === r))[0]
    if (other) return (timeline.seen.get(id) ?? 0) < (timeline.seen.get(other) ?? 0) ? [id, other] : [other, id]
  }
  return undefined
}

/** Returns the payments to mark in the fork tree: the latest double spend, and up to four recent ones with a memo. */
export function markedPayments(store: Store): string[] {
  const pair: string[] = latestDoubleSpend(store, userPayments(store)) ?? []
  const recent = store.timeline.payments.slice(-40).map((p) => p.id)
  return [...pair, ...recent.filter((id) => paymentText(store.timeline, id).memo && !pair.includes(id)).slice(-4)]
}

/** Reports whether a payment is from or to the user's wallet. */
export function isOwnPayment(timeline: Timeline, id: string): boolean {
  const summary = timeline.summary(id)
  const addresses = summary ? [...summary.from, ...summary.to.map((o) => o.address)] : []
  return addresses.some((address) => timeline.labels.get(address) === ownLabel)
}

/** Returns the ID of the payment that the user has picked, or '' if there is none or it did not exist at that time. */
export const pickedPayment = (store: Store): string =>
  (store.timeline.seen.get(store.picked) ?? Infinity) <= store.time() ? store.picked : ''
