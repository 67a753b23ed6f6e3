import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assertNoErrors, launchForTests, open, phone } from '../helpers/browser'
import { startFakeNode } from '../helpers/fakeNode'

const browser = await launchForTests()

test('the page states the cause of a stall once, as text, until it ends', async (t) => {
  const node = await startFakeNode({ blocks: 5 })
  t.after(node.close)
  const page = await open(browser)
  const text = '<b>cat</b> is not connected: run `cairn peers dismiss`'
  node.world.trouble = {
    stall: { code: 'peer_away', text, commands: ['cairn peers dismiss'], peers: ['node2'] },
    warnings: ['the peer node2 cannot be used', 'the clock went back'],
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
