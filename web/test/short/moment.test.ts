// Tests that a view shows one moment, and that the address decides which.
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { encodeRun } from '../../src/sim/runLink'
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
  await page.getByText(/^This page shows the end of the run, not 1:\d\d\.$/).waitFor()
  await page.getByRole('link', { name: 'Report', exact: true }).click()
  await inPast()
  assert.equal(page.url(), past)
  await page.goto(`${end}?at=2999-01-01T00:00:00Z`)
  await page.waitForURL(end)
  await atEnd()
  assertNoErrors(page)
})

test('the page of a payment shows the selected moment', async (t) => {
  const page = await site.open(t)
  await page.goto(site.url('run.html#/'))
  await page.locator('.matrix tbody tr', { hasText: 'LEFT' }).locator('a.what').click()
  await page.locator('.facts-list a[href^="#/block/"]').first().waitFor()
  const seen = await page.evaluate(() => JSON.parse(document.getElementById('recording')!.textContent).txs[0].seen)
  await page.goto(`${page.url()}?at=${new Date(seen + 1).toISOString()}`)
  await page.getByText('This page shows 0:32.').waitFor()
  await page.getByText('none yet', { exact: true }).waitFor()
  assertNoErrors(page)
})

test('a report counts all payments of a block, and finds a height on the best chain', async (t) => {
  const [head, ...lines] = (await readFile(join(site.folder, 'run.csv'), 'utf8')).trim().split('\n')
  const blocks = lines.map((line) => Object.fromEntries(line.split(',').map((cell, i) => [head.split(',')[i], cell])))
  const page = await site.open(t)
  const fullest = blocks.toSorted((a, b) => Number(b.payments) - Number(a.payments))[0]
  await page.goto(site.url(`run.html#/block/${fullest.block}`))
  assert.match(
    (await page.getByText(/ transactions? · /).textContent())!,
    new RegExp(` ${fullest.payments} transactions`),
  )
  await page.getByText(/payments are not listed/).waitFor()
  for (const { height } of blocks.filter((b) => b.on_best_chain === 'false')) {
    await page.getByRole('searchbox').fill(height)
    await page.getByRole('searchbox').press('Enter')
    await page.getByRole('heading', { name: `Block ${height}`, exact: true }).waitFor()
    const best = blocks.find((b) => b.height === height && b.on_best_chain === 'true')!
    assert.equal(new URL(page.url()).hash, `#/block/${best.block}`)
  }
})

test('the past of a shared link has its cut and its double spend, but not the verdicts of the end', async (t) => {
  const page = await site.open(t)
  const link = site.url(`network.html?run=${await encodeRun({ scenario, seed: 7, until: 130_000 })}`)
  await page.goto(link)
  await page.locator('.claims .pass').waitFor()
  const zero = await page.evaluate(() => window.sim.info!.zero)
  await page.goto(`${link}#/?at=${new Date(zero + 32_500).toISOString()}`)
  await page.getByText('Expectations are shown only for the present.').waitFor()
  await page.getByRole('heading', { name: 'One coin, two payments' }).waitFor()
  assert.equal(await page.locator('.net-drawing .link.cut').count(), 4)
  assertNoErrors(page)
})

test('the editor keeps its text, obeys its seed, and starts the run in the present', async (t) => {
  const page = await site.open(t)
  const field = page.getByLabel('Text of the scenario')
  const text = 'title Mine\nnodes ann ben cat\nseed 9\nuntil 1h\n'
  await page.goto(site.url('network.html#/'))
  await button(page, 'Edit').click()
  await field.fill(text)
  await page.keyboard.press('Escape')
  await page.reload()
  await page.locator('.axis').press('ArrowLeft')
  await button(page, 'back to live').waitFor()
  await button(page, 'Edit').click()
  assert.equal(await field.inputValue(), text)
  await button(page, 'Start').click()
  await page.getByRole('heading', { name: 'Mine', exact: true }).waitFor()
  await button(page, '● live').waitFor()
  await page.waitForURL(site.url('network.html#/'))
  await page.waitForFunction(() => window.sim.seed === 9)
  assertNoErrors(page)
})
