// Decides which payment the page follows. The terminal has the same rule, and both must pass
// cmd/internal/tui/testdata/follow.json.
import { isOwnPayment, userPayments } from './payments'
import { paymentState } from './paymentState'
import type { Store } from './store'
import type { Payment } from './timeline'
import { derivedVerdict, isVerdictUnknown } from './verdict'

const holdTime = 2000 // how long a payment is followed after it has settled, in ms
const newsTime = 5000 // in ms
const patience = 20 // after this many blocks, a low fee or an absent peer no longer holds the page on one payment

export interface Candidate {
  id: string
  own: boolean
  doubleSpend: boolean
  /** Returns the ms since the payment settled, or undefined if it has not. It is a function because it loads depths. */
  settledFor(): number | undefined
}

const rankOf = ({ own, doubleSpend }: Candidate): number => (doubleSpend ? 2 : own ? 1 : 0)

/** Returns the ID of the payment to follow after `currentId`, or ''. `payments` are ordered newest first. */
export function nextFollowed(currentId: string, payments: Candidate[]): string {
  const current = payments.find((p) => p.id === currentId)
  const stays = current && (current.settledFor() ?? 0) < holdTime
  const eligible = stays ? payments.filter((p) => rankOf(p) > rankOf(current)) : payments
  const best = eligible.toSorted((a, b) => rankOf(b) - rankOf(a)).find((p) => p.settledFor() === undefined)
  return (best ?? (stays ? current : payments.at(0)))?.id ?? ''
}

/** Moves the store on to the payment to follow at the selected time, and returns its ID, or ''. */
export function followPayment(store: Store): string {
  const { timeline, followed } = store
  const now = store.time()
  const payments = userPayments(store)
  const settledFor = (p: Payment): number | undefined => {
    const progress = progressOf(store, p)
    // A payment whose progress is unknown may be settled, so it is chosen only if it is notable and has just arrived.
    const isNews = progress === 'unknown' && p.notable && now - p.seen < newsTime
    if (p.id !== followed.id) return progress === 'unsettled' || isNews ? undefined : Infinity
    if (progress === 'unsettled') followed.unsettledAt = now
    return progress === 'settled' ? Math.abs(now - followed.unsettledAt) : undefined
  }
  const id = nextFollowed(
    followed.id,
    payments.map((p) => ({
      id: p.id,
      own: isOwnPayment(timeline, p.id),
      doubleSpend: timeline.conflicts(p.id).length > 0,
      settledFor: () => settledFor(p),
    })),
  )
  if (id !== followed.id) store.followed = { id, unsettledAt: -Infinity }
  return id
}

function progressOf(store: Store, { id, seen }: Payment): 'unknown' | 'unsettled' | 'settled' {
  const { timeline } = store
  const [viewpoint, now] = [store.viewpoint()!, store.time()]
  const heightAt = (at: number) => timeline.tip(viewpoint, Math.max(at, timeline.startTime))?.height ?? 0
  if (heightAt(now) - heightAt(seen) >= patience && timeline.conflicts(id).length === 0) return 'settled'
  if (timeline.nodes().some((p) => timeline.depthOn(id, p, now) === undefined)) return 'unknown'
  if (timeline.nodes().every((p) => paymentState(store, id, p).absence === 'unheard')) return 'settled' // such as by wipes
  if (isVerdictUnknown(store, id)) return 'unknown'
  // This only selects a payment, which does not justify asking the node about each candidate.
  return derivedVerdict(store, id).outcome === 'not yet' ? 'unsettled' : 'settled'
}
