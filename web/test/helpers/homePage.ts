// Reads the depths of a payment from the home page of a lab or node, as a user sees them.
import type { Page } from 'playwright-core'

/** Depths by node name. A node whose depth is not shown as a number or as excluded has no entry. */
export type Depths = { [node: string]: number }

/** Converts pairs of a list of node names and the text of their depth. */
export function parseDepths(shown: string[][]): Depths {
  const depths: Depths = {}
  for (const [names, text] of shown) {
    const depth = /exclu|✕/.test(text) ? -1 : /waiting|replaced/.test(text) ? 0 : parseInt(text.replace(/\s/g, ''))
    if (!Number.isNaN(depth)) for (const name of names.split(/, | and /)) depths[name] = depth
  }
  return depths
}

/** Returns the depths in the list of payments. `withLast` includes the last depths of silent nodes. */
export async function listedDepths(page: Page, id: string, { withLast = false } = {}): Promise<Depths> {
  const shown = await page.evaluate((id) => {
    const name = document.querySelector(`[data-payment="${id}"]`)
    const box = name?.closest('.double-spend, .row')
    const all = (selector: string) => [...(box?.querySelectorAll<HTMLElement>(selector) ?? [])]
    const bar = (e: Element) => (name!.closest('.l') ? e.previousElementSibling : e.nextElementSibling)!
    return [
      ...all('.node-names').map((e) => [e.title, bar(e).textContent]),
      ...all('.meter').map((e) => [e.title.split(':')[0], e.textContent]),
    ]
  }, id)
  return parseDepths(withLast ? shown.map(([names, text]) => [names, text.replace('(', '')]) : shown)
}

/** Selects a payment, and returns the depths at the ends of the chart's lines. */
export async function chartedDepths(page: Page, id: string): Promise<Depths> {
  const shown = await page.evaluate(async (id) => {
    const name = document.querySelector<HTMLElement>(`[data-payment="${id}"]`)
    if (name?.ariaPressed === 'false') name.click()
    for (let i = 0; i < 2; i++) await new Promise(requestAnimationFrame)
    const ends = document.querySelectorAll(`.depth-chart:has(a[href$="${id}"]) .end`)
    return [...ends].map((e) => ['title', '.state'].map((part) => e.querySelector(part)!.textContent))
  }, id)
  return parseDepths(shown)
}
