// Uses the search field, and checks that it finds what the page shows.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Random } from './random'
import { visit } from './routes'

/** Runs in the browser. For each text, it returns the route that the search opens, or else its message. */
async function searchEach(texts: string[]): Promise<string[]> {
  const frame = () => new Promise(requestAnimationFrame)
  const results: string[] = []
  for (const text of texts) {
    const form = document.querySelector('.search')!
    const field = form.querySelector('input')!
    field.value = text
    form.querySelector('button')!.click()
    do await frame()
    while (field.value && form.textContent.endsWith('…'))
    results.push(field.value ? form.textContent : location.hash.replace(/\?.*/, ''))
    // The detail page that opens has another field than the home page.
    while (!field.value && !document.querySelector('.details .search')) await frame()
  }
  return results
}

/** Returns the route that the search opens for a text, or else its message. */
export const search = async (page: Page, text: string): Promise<string> => (await page.evaluate(searchEach, [text]))[0]

/** Searches each block and payment of the home page by its full or shortened ID, and the highest block by its height. */
export async function checkSearch(page: Page, random: Random): Promise<void> {
  await visit(page, '')
  const { routes, heights } = await page.evaluate(() => {
    const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)]
    return {
      routes: [
        ...all('[data-block]').map((e) => `#/block/${e.dataset.block}`),
        ...all('[data-payment]').map((e) => `#/payment/${e.dataset.payment}`),
      ],
      heights: all('[data-block]').map((e) => Number(/\d[\d\s]*/.exec(e.ariaLabel!)![0].replace(/\s/g, ''))),
    }
  })
  const texts = routes.map((route) => random.pick([route.slice(-64), `…${route.slice(-12)}`]))
  assert.deepEqual(await page.evaluate(searchEach, texts), routes, `the search for ${texts.join(' ')}`)
  if (heights.length > 0) assert.match(await search(page, String(Math.max(...heights))), /^#\/block\//)
  await visit(page, '')
}
