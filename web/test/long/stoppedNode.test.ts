// Tests the page of a lab in which a node is stopped or wiped. Its nodes mine only on request.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import type { Request } from 'playwright-core'
import { assertNoErrors, launchForTests, open, screenshot } from '../helpers/browser'
import { RealLab } from '../helpers/realLab'
import { visit } from '../helpers/routes'
import { search } from '../helpers/search'
import { lookAtForgotten } from '../helpers/user'

const lab = new RealLab()
const page = await open(await launchForTests())
await lab.up()
after(() => lab.down())
await page.goto(lab.link)

test('a block is not requested again while a node is stopped, but once it is back', async () => {
  const asksForBlock = (r: Request) => /"getblock","params":\["\w+",2\]/.test(r.postData() ?? '')
  const updates = async (count: number) => {
    for (let i = 0; i < count; i++) await page.waitForResponse((r) => !!r.request().postData()?.includes('gettimeline'))
  }
  await lab.stop(lab.nodes[2])
  await page.locator('.node.down').waitFor()
  await visit(page, `block/${await lab.nodes[0].rpc('getblockhash', 0)}`)
  await page.getByRole('heading', { name: 'Block 0', exact: true }).waitFor()
  await updates(2)
  let requests = 0
  page.on('request', (r) => asksForBlock(r) && requests++)
  await updates(4)
  assert.equal(requests, 0)
  await Promise.all([page.waitForRequest(asksForBlock), lab.start([lab.nodes[2]])])
})

test('the time before a wipe is not recorded for that node', async () => {
  const withoutPayments = Date.now()
  await lab.pay(lab.nodes[0], lab.nodes[1])
  await lab.agree()
  const before = Date.now()
  await lab.wipe(lab.nodes[1])
  await visit(page, '')
  await page.reload()
  await page
    .getByText(/All 3 nodes agree/)
    .first()
    .waitFor()
  for (const at of [withoutPayments, before]) await lookAtForgotten(page, at, /^That time is not recorded for node2\.$/)
  assertNoErrors(page)
})

test('a node that answers late keeps its payments in order, and the search denies nothing while it is stopped', async () => {
  const [node1, node2, node3] = lab.nodes
  const listed = () => page.locator('.matrix tbody a.what').evaluateAll((all) => all.map((a) => a.getAttribute('href')))
  await lab.apply('cut', 'node3')
  await lab.pay(node3, node1)
  await lab.pay(node1, node2)
  const [older, newer] = lab.payments.slice(-2).map((id) => `#/payment/${id}`)
  await lab.mine(node3, 2)
  await lab.apply('pause', 'node3')
  await visit(page, 'payments')
  await page.reload()
  await page.locator(`a[href="${newer}"]`).waitFor()
  await lab.apply('resume', 'node3')
  await page.locator(`a[href="${older}"]`).waitFor()
  assert.deepEqual((await listed()).slice(0, 2), [newer, older])

  const [height, tip] = [String(await node3.height()), await node3.tip()]
  assert.equal(await search(page, height), `#/block/${tip}`)
  assert.equal(await search(page, 'f'.repeat(64)), 'nothing is known by that name')
  await lab.stop(node3, 'kill')
  assert.equal(await search(page, height), `#/block/${tip}`)
  assert.equal(await search(page, older.slice(-64)), older)
  await visit(page, 'nodes')
  await page.getByRole('cell', { name: 'does not run' }).waitFor()
  for (const text of ['f'.repeat(64), 'f'.repeat(12), '99999'])
    assert.equal(await search(page, text), 'unknown: node3 does not run')
  await screenshot(page, 'search-stopped')
  assertNoErrors(page)
})
