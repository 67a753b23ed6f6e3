// Finding what is shown: whole ids, the parts of ids that the page and the commands print, and heights.
import type { Peer, Record } from './record'

export interface Found {
  kind: 'payment' | 'block'
  id: string
}

const least = 6 // digits of an id that are taken for one

/** A node by its name. */
export const named = (record: Record, text: string): Peer | undefined =>
  record.peers.find((p) => p.name.toLowerCase() === text.toLowerCase())

/** What was pasted, without spaces and marks that people and programs put around it. */
export const pasted = (text: string): string =>
  text
    .replace(/\s/g, '')
    .replace(/^["'`(<]+|["'`)>,;.]+$/g, '')
    .replace(/^0x(?=[0-9a-f]+$)/i, '')

/** What the record holds by the beginning or the end of its id; a short number is a height. */
export function find(record: Record, text: string): Found | undefined {
  const part = text.toLowerCase().replace(/^…|…$/g, '')
  if (!/^[0-9a-f]+$/.test(part) || part.length < least) return undefined
  const fits = (id: string) => id.startsWith(part) || id.endsWith(part)
  const payment = record.payments.findLast((p) => fits(p.id))
  if (payment) return { kind: 'payment', id: payment.id }
  const block = [...record.blocks.values()].findLast((b) => fits(b.id))
  return block && { kind: 'block', id: block.id }
}
