// Looks up the search field's input in the timeline.
import type { Peer, Timeline } from './timeline'

export interface SearchResult {
  kind: 'payment' | 'block'
  id: string
}

const minIdLength = 6 // minimum number of hex digits in a shortened ID
const heightPattern = /^\d{1,7}$/ // such a number is only a height, because it could match an ID by chance

/** Finds a node by name, ignoring case. */
export const findNode = (timeline: Timeline, text: string): Peer | undefined =>
  timeline.peers.find((p) => p.name.toLowerCase() === text.toLowerCase())

/** Removes whitespace, surrounding quotes and punctuation, and a 0x prefix from pasted text. */
export const cleanInput = (text: string): string =>
  text
    .replace(/\s/g, '')
    .replace(/^["'`(<]+|["'`)>,;.]+$/g, '')
    .replace(/^0x(?=[0-9a-f]+$)/i, '')

/** Finds a payment or block by a prefix or suffix of its ID. */
export function findById(timeline: Timeline, text: string): SearchResult | undefined {
  const part = text.toLowerCase().replace(/^…|…$/g, '')
  if (!/^[0-9a-f]+$/.test(part) || part.length < minIdLength || heightPattern.test(text)) return undefined
  const fits = (id: string) => id.startsWith(part) || id.endsWith(part)
  const payment = timeline.payments.findLast((p) => fits(p.id))
  if (payment) return { kind: 'payment', id: payment.id }
  const block = [...timeline.blocks.values()].findLast((b) => fits(b.id))
  return block && { kind: 'block', id: block.id }
}
