// Tests that a view shows one moment, and that the address decides which.
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { assertNoErrors } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { startSite } from '../helpers/site'

const site = await startSite()
const scenario = `title Two truths
nodes ann ben cat dan
until 130s
at 30s cut ann ben | cat dan
at 32s ann pays ben 7 as LEFT
at 32s ann pays dan 7 as RIGHT with the coin of LEFT via cat
at 85s heal
expect during the cut: each side grows
`
const file = join(site.folder, 'my.scenario')
await writeFile(file, scenario)
await cairn('sim', 'run', file, '--seeds', '7', '--report', join(site.folder, 'run.html'))

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })

test('Back, a reload and a pasted address lead to the moment that the address names', async (t) => {
  const page = await site.open(t)
  const atEnd = () => button(page, '● the end').waitFor()
  const inPast = () => page.getByRole('heading', { name: /^The network is split: / }).waitFor()
  const end = site.url('run.html#/')
  await page.goto(end)
  await button(page, 'see it happen').first().click()
  await inPast()
  const past = page.url()
  assert.match(past, /#\/\?at=/)
  await page.goBack()
  await atEnd()
  assert.equal(page.url(), end)
  await page.goForward()
  await inPast()
  await page.goto(end)
  await atEnd()
  await page.goto(past)
  await page.getByRole('link', { name: 'Details' }).click()
  await page.reload()
  await button(page, 'back to the end').or(page.locator('.details')).first().waitFor()
  await page.getByRole('link', { name: 'Report', exact: true }).click()
  await inPast()
  assert.equal(page.url(), past)
  await page.goto(`${end}?at=2999-01-01T00:00:00Z`)
  await page.waitForURL(end)
  await atEnd()
  assertNoErrors(page)
})
