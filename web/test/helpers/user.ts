// What a user does with an open page, besides looking at it.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Random } from './random'
import { visit } from './routes'

const lists = ['waiting', 'nodes', 'reorganisations', 'risk', 'payments']

/** Leaves the page on some list, which must then follow the network without being opened again. */
export const stayOnList = (page: Page, random: Random): Promise<void> => visit(page, random.pick(lists))

export async function reload(page: Page, random: Random): Promise<void> {
  await stayOnList(page, random)
  await page.reload()
  await page.locator('main h1').waitFor()
}

/** Starts a lab's node from its menu, and waits until it answers. */
export async function startFromMenu(page: Page, name: string): Promise<void> {
  await visit(page, '')
  await page.locator(`.node[data-at="${name}"]`).press('Enter')
  const done = page.waitForResponse((r) => r.url().endsWith('/do'))
  await page.locator('.node-menu').getByRole('button', { name: 'Start' }).click()
  assert.ok((await done).ok(), `${name} has not started`)
  await page.keyboard.press('Escape')
}

/** Opens the home page at a time. */
export async function visitMoment(page: Page, at: number): Promise<void> {
  await visit(page, `?at=${new Date(at).toISOString()}`)
  await page.getByRole('button', { name: /^back to/ }).waitFor()
}

/** Opens a recent moment, and goes Back, which must return to the present. */
export async function lookBack(page: Page): Promise<void> {
  await visit(page, '')
  await visitMoment(page, Date.now() - 15_000) // the page's present lags by the time that an answer takes
  await page.goBack()
}

/** Opens a time that the named nodes have forgotten, which must be called so, and goes Back. */
export async function lookAtForgotten(page: Page, at: number, heading: RegExp): Promise<void> {
  await visit(page, '')
  await visitMoment(page, at)
  assert.match(await page.locator('main h1').innerText(), heading)
  assert.doesNotMatch(await page.locator('main').innerText(), /silent|not answer|None yet/)
  await page.goBack()
}
