import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import {
  assertNoErrors,
  assertNoHorizontalScroll,
  launchForTests,
  open,
  patience,
  phone,
  screenshot,
} from '../helpers/browser'
import { spacing, startFakeNode } from '../helpers/fakeNode'
import { listedDepths } from '../helpers/homePage'
import { until } from '../helpers/realNode'
import { compare, visit } from '../helpers/routes'

const browser = await launchForTests()

test('the page states the cause of a stall once, as text, until it ends', async (t) => {
  const node = await startFakeNode({ blocks: 5 })
  t.after(node.close)
  const page = await open(browser)
  const text = '<b>cat</b> is not connected: run `cairn peers dismiss`'
  node.world.trouble = {
    stall: { code: 'peer_away', text, commands: ['cairn peers dismiss'], peers: ['node2'] },
    warnings: ['the peer node2 cannot be used', 'the clock went back'],
    covered_warnings: [0],
  }
  await page.goto(node.url)
  const notes = page.locator('.warning')
  await notes.locator('code', { hasText: 'cairn peers dismiss' }).waitFor()
  assert.deepEqual(await notes.allTextContents(), [text.replaceAll('`', ''), 'the clock went back'])
  const syncing = 'this node is catching up: block 4 of 900'
  node.world.trouble = { stall: { code: 'catching_up', text: syncing, commands: [] }, warnings: [] }
  node.grow()
  await page.getByRole('heading', { name: syncing }).waitFor()
  assert.equal(await notes.count(), 0)
  node.world.trouble = { warnings: [] }
  node.grow()
  await page.getByRole('heading', { name: 'All 3 nodes agree' }).waitFor()
  assertNoErrors(page)
})

// Six streams would take all of the browser's connections to the node.
test('a hidden tab closes its event stream, and catches up when it is shown', { timeout: patience }, async (t) => {
  const node = await startFakeNode({ blocks: 5 })
  t.after(node.close)
  const page = await open(browser)
  await page.goto(node.url)
  await page.getByRole('heading', { name: 'agree up to block 4' }).waitFor()
  const setHidden = async (value: boolean) => {
    await page.evaluate((value) => {
      Object.defineProperty(document, 'hidden', { value, configurable: true })
      document.dispatchEvent(new Event('visibilitychange'))
    }, value)
    while (node.isStreaming() === value) await setTimeout(20, undefined, { signal: t.signal })
  }
  await setHidden(false)
  await setHidden(true)
  node.grow()
  await setHidden(false)
  await page.getByRole('heading', { name: 'agree up to block 5' }).waitFor()
  assertNoErrors(page)
})

test('a phone shows the chain above the payments, and marks a verdict of one node', async (t) => {
  const node = await startFakeNode({ nodes: 1, blocks: 12 })
  t.after(node.close)
  const page = await open(browser, phone)
  await page.goto(node.url)
  await page.getByText('confirmed on this node only').first().waitFor()
  const top = async (selector: string) => (await page.locator(selector).boundingBox())!.y
  assert.ok((await top('.play > .time')) < (await top('.pay')))
  assertNoErrors(page)
})

test('a phone shows the risk of a payment', async (t) => {
  const node = await startFakeNode({ blocks: 12 })
  t.after(node.close)
  const page = await open(browser, phone)
  await page.goto(node.url)
  await page.getByRole('link', { name: 'Details' }).click()
  const risk = page.locator('.matrix td.risk:not(:empty)').first()
  await risk.waitFor({ state: 'attached' })
  assert.ok(await risk.isVisible())
  await assertNoHorizontalScroll(page)
  await screenshot(page, 'risk-phone', true)
})

test('a page does not deny payments while they are loading', async (t) => {
  const node = await startFakeNode({ blocks: 12 })
  t.after(node.close)
  const page = await open(browser)
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  await page.route('**/*', async (route) => {
    if (route.request().postData()?.includes('getrawtransaction')) await released
    await route.continue()
  })
  await page.goto(node.url)
  await page.getByRole('heading', { name: 'All 3 nodes agree' }).waitFor()
  assert.equal(await page.getByText('None yet').count(), 0)
  await page.evaluate(() => (location.hash = '#/payments'))
  await page.getByRole('heading', { level: 1, name: 'Payments' }).waitFor()
  assert.equal(await page.getByText('No payments yet').count(), 0)
  release()
  await page.getByText('confirmed', { exact: true }).first().waitFor()
  assertNoErrors(page)
})

test('in the past, a payment’s page counts the blocks that a silent peer has reported later, as the list does', async (t) => {
  const node = await startFakeNode({ nodes: 2, blocks: 4, payments: 10 })
  t.after(node.close)
  const [{ txid }] = node.world.txs
  const at = new Date(node.world.now() + 5 * spacing).toISOString()
  node.world.mineApart(1, 2)
  const page = await open(browser)
  await page.goto(`${node.url}#/?at=${at}`)
  await until(async () =>
    compare('listed', await listedDepths(page, txid, { withLast: true }), { node1: 3, node2: 5 }).join(),
  )
  await visit(page, `payment/${txid}?at=${at}`)
  await page.getByText('; silent').waitFor()
  assert.deepEqual(await page.locator('.depths .depth').allTextContents(), ['3', '5'])
  assertNoErrors(page)
})
