// Tests a node's page as an explorer: the search, long lists, and detail pages that stay open.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { assertNoErrors, assertNoHorizontalScroll, launchForTests, open, phone, screenshot } from '../helpers/browser'
import { createTemplates, RealNetwork } from '../helpers/realNetwork'

const templates = await createTemplates()
const net = new RealNetwork(templates, [])
const { home } = net
after(() => net.stop())
await net.start()
await net.pay([home])
await net.mine(home, 520)
await net.restart(home) // the payment is now older than the timeline

const page = await open(await launchForTests(), phone)
await page.goto(await home.pageLink())
const go = (hash: string) => page.evaluate((hash) => (location.hash = hash), hash)
const heading = (name: string) => page.getByRole('heading', { name }).waitFor()

test('the search of the first view finds an old payment by its shortened ID', async () => {
  const short = '…' + net.payments[0].slice(-8)
  await page.getByRole('searchbox').fill(short)
  await assertNoHorizontalScroll(page)
  await screenshot(page, 'search-phone')
  await page.keyboard.press('Enter')
  await heading(`Payment ${short}`)
})

test('a malformed address stops nothing', async () => {
  for (const hash of ['#/payment/100%', '#/payment', '#/block']) {
    await go(hash)
    await heading('Not found')
    await go('#/waiting')
    await heading('Nothing waits')
  }
})

test('an open address shows an unconfirmed payment', async () => {
  await go('#/address/' + templates.addresses.shop)
  await heading('CRN')
  await net.pay([home], 'savings', '0.00004')
  await page.getByRole('cell', { name: '0.00004 CRN' }).waitFor()
})

test('the list of waiting payments promises no order of mining', async () => {
  await go('#/waiting')
  await heading('1 payment waits')
  assert.match(await page.getByText('the best payer first').innerText(), /the best payer first\.$/)
})

test('fee rates are written as --fee-rate accepts them', async () => {
  await go('#/waiting')
  await page.getByRole('columnheader', { name: 'grains per 1000 bytes' }).waitFor()
  await page.getByRole('cell', { name: '1000', exact: true }).waitFor()
  await assertNoHorizontalScroll(page)
  await screenshot(page, 'waiting-phone')
  await go('#/payment/' + net.payments[1])
  await page.getByText('(1000 grains per 1000 bytes)').waitFor()
  await assertNoHorizontalScroll(page)
  await screenshot(page, 'fee-phone')
})

test('the newest block gets a link to its successor', async () => {
  await go('#/block/' + (await home.tip()))
  await heading('Block 522')
  await net.mine(home, 1)
  await page.getByText('after:').waitFor()
})

test('Back returns to the place of the link', async () => {
  const link = page.locator('tbody a').last()
  await link.scrollIntoViewIfNeeded()
  const top = await page.evaluate(() => scrollY)
  assert.ok(top > 0)
  await link.click()
  await heading('Payment')
  await page.goBack()
  await page.waitForFunction((top) => Math.abs(scrollY - top) < 2, top)
})

test('a shortened list leads to its other entries', async () => {
  await home.rpc('generatereorg', 20)
  await go('#/reorganisations')
  const undone = page.getByRole('list', { name: 'Undone' })
  await undone.getByRole('button', { name: 'and 8 more' }).click()
  await undone.getByRole('link').nth(19).waitFor()
  await screenshot(page, 'more-phone')
})

test('an open payment disappears once the node no longer knows it', async () => {
  await go('#/payment/' + net.payments[0])
  await page.getByRole('list', { name: 'Depth on every node' }).waitFor()
  await page.route('**/', (route) =>
    route.continue({ postData: route.request().postData()?.replaceAll(net.payments[0], 'f'.repeat(64)) }),
  )
  await net.mine(home, 1)
  await heading('Not found')
  assertNoErrors(page)
})
