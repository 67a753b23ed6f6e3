// Payments as the page lists them: without those that only test the network, and with the other spends of their coin.
import { tell, type Face } from './payment'
import type { Payment, Record } from './record'
import type { Store } from './view'
import { amount, list } from './words'

const looked = 2000 // payments, the latest: a node that spams makes hundreds
const enough = 80 // payments by people

/** A payment that returns everything to its payer and has no memo: a probe of the lab, or spam. */
const idle = (face: Face): boolean => !face.memo && face.to.every((o) => face.from.includes(o.address))

/** The payments that people made until the moment looked at, newest first. */
export function made(store: Store): Payment[] {
  const { record } = store
  const at = store.moment()
  const found: Payment[] = []
  const all = record.payments
  for (let i = all.length - 1; i >= Math.max(0, all.length - looked) && found.length < enough; i--) {
    const face = all[i].seen <= at && record.face(all[i].id)
    if (face && !idle(face)) found.push(all[i])
  }
  return found
}

/** The name that a payment has in the words of events, by which its coin can be spent again. */
export const nameOf = (record: Record, id: string): string =>
  /^[A-Z][A-Z0-9]*$/.exec(record.face(id)?.memo ?? '')?.[0] ?? ''

let given = 0 // the last number of a name. A payment that was refused has one too, and no record

/** A name that no payment has yet. */
export function freeName(record: Record): string {
  const used = record.payments.slice(-400).map((p) => Number(/^P(\d+)$/.exec(record.face(p.id)?.memo ?? '')?.[1] ?? 0))
  given = Math.max(given, ...used) + 1
  return `P${given}`
}

export interface Words {
  from: string
  to: string
  sum: string
  memo: string // only one that a person gave
}

export function words(record: Record, id: string): Words {
  const face = record.face(id)
  if (!face) return { from: '?', to: '?', sum: '', memo: '' }
  const { from, to, amounts } = tell(face, record.labels)
  return { from, to: list(to), sum: amounts.map(amount).join(' + '), memo: /^P\d+$/.test(face.memo) ? '' : face.memo }
}

/** The newest two payments of one coin, the one that was seen first in front. */
export function duel(store: Store, payments: Payment[]): [string, string] | undefined {
  const { record } = store
  for (const { id } of payments) {
    const other = record.rivals(id).filter((r) => payments.some((p) => p.id === r))[0]
    if (other) return (record.seen.get(id) ?? 0) < (record.seen.get(other) ?? 0) ? [id, other] : [other, id]
  }
  return undefined
}
