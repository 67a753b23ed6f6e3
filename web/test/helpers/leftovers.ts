// Looks for things on a home page that belong to another moment or another run.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { until } from './realNode'
import { visitMoment } from './user'

/** Runs in the browser, and returns the cut links along which a block is drawn. */
function crossedCuts(): string[] {
  const ends = ({ x1, y1, x2, y2 }: SVGLineElement) => [x1, y1, x2, y2].map((length) => length.baseVal.value)
  const flights = [...document.querySelectorAll<SVGLineElement>('.hop line')].map(ends)
  const crossed = [...document.querySelectorAll<SVGElement>('.link.cut')].filter((link) => {
    const [ax, ay, bx, by] = ends(link.querySelector('line')!)
    const detour = (x: number, y: number) =>
      Math.hypot(x - ax, y - ay) + Math.hypot(x - bx, y - by) - Math.hypot(ax - bx, ay - by)
    return flights.some(([x1, y1, x2, y2]) => detour(x1, y1) + detour(x2, y2) < 0.01)
  })
  return crossed.map((link) => link.dataset.link!)
}

/** Opens a past moment of a cut, at which nothing may travel over the cut links, and returns to the present. */
export async function lookIntoCut(page: Page, at: number): Promise<void> {
  await visitMoment(page, at)
  await page.locator('.link.cut').first().waitFor({ state: 'attached' })
  await page.evaluate(async () => {
    await window.sim?.query({ name: 'acts' }) // a simulator answers in order, so the blocks' trips have arrived
    for (let i = 0; i < 2; i++) await new Promise(requestAnimationFrame)
  })
  assert.deepEqual(await page.evaluate(crossedCuts), [], 'blocks travel over cut links')
  await page.getByRole('button', { name: /^back to/ }).click()
}

/** Begins a payment, so that the page asks for its recipient. */
export async function beginPayment(page: Page): Promise<void> {
  await page.locator('[aria-keyshortcuts=s]').press('Enter')
  await page.getByRole('heading', { name: /^Whom does/ }).waitFor()
}

/** Tries a payment that must fail, and waits for its error. */
export async function payInVain(page: Page, to: string): Promise<void> {
  await beginPayment(page)
  await page.locator(`.node[data-at="${to}"]`).press('Enter')
  await page.locator('.actions .error:not(:empty)').waitFor()
}

/** Waits for at most `limit` ms until the page shows no error, no menu, and no question for a recipient. */
export const waitForCleanSlate = (page: Page, limit: number): Promise<void> =>
  until(async () => {
    const leftovers = page.locator('.error:not(:empty), .menu, h1:has-text("Whom does")')
    return (await leftovers.allInnerTexts()).map((text) => `the page still shows "${text}"`).join('\n')
  }, limit)

/** Asserts that JSON from Go has no null, which the page's types of these values do not allow. */
export const assertNoNull = (json: string): void => assert.deepEqual(json.match(/"\w+":null/g) ?? [], [])
