// A recording is drawn by the same page, without a node: no call is made.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { launch, noComplaints, open } from '../helpers/browser'
import { start } from '../helpers/fakeNode'

test('a recorded split is drawn without a node', async () => {
  const server = await start({})
  const browser = await launch()
  try {
    const page = await open(browser)
    const calls = []
    page.on('request', (r) => r.method() === 'POST' && calls.push(r.url()))
    await page.goto(`${server.url}?recording=testdata/split-node3.json`)
    await page.getByRole('heading', { name: /^All 3 nodes agree/ }).waitFor()
    await page.getByRole('button', { name: 'see it happen' }).click()
    await page.getByRole('heading', { name: 'node3 is cut off. It has built 3 blocks alone since block 10.' }).waitFor()
    await page.getByRole('link', { name: 'Details', exact: true }).click()
    assert.deepEqual(await page.getByRole('navigation', { name: 'Details' }).getByRole('link').allTextContents(), [
      'Nodes',
      'Reorganisations',
      'Risk',
    ])
    assert.deepEqual(calls, [])
    noComplaints(page)
  } finally {
    await browser.close()
    server.close()
  }
})
