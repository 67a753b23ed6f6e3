// Tests the page with a recording as its source.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assertNoErrors, launchForTests, open } from '../helpers/browser'
import { startFakeNode } from '../helpers/fakeNode'

const browser = await launchForTests()

test('the page replays a recorded partition without making RPC calls', async (t) => {
  const server = await startFakeNode({})
  t.after(server.close)
  const page = await open(browser)
  const calls: string[] = []
  page.on('request', (r) => r.method() === 'POST' && calls.push(r.url()))
  await page.goto(`${server.url}?recording=testdata/split-node3.json`)
  await page.getByRole('heading', { name: /^The branch with more work won/ }).waitFor()
  await page.getByRole('img', { name: 'node1, node2: 10 deep; node3: 11 deep' }).waitFor()
  await page.getByRole('button', { name: 'See it again' }).click()
  await page
    .getByRole('heading', { name: 'Nothing is heard of node1 and node2. They were last heard at block 10.' })
    .waitFor()
  await page.getByRole('link', { name: 'Details', exact: true }).click()
  const details = page.getByRole('navigation', { name: 'Details' })
  await details.waitFor()
  assert.deepEqual(await details.getByRole('link').allTextContents(), ['Agreement', 'Nodes', 'Reorganisations', 'Risk'])
  assert.deepEqual(calls, [])
  assertNoErrors(page)
})
