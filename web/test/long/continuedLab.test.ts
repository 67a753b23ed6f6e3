// Tests the page of a lab that has been shut down and continued.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { assertNoErrors, launchForTests, open, screenshot } from '../helpers/browser'
import { cairn, labLink } from '../helpers/cairn'
import { until } from '../helpers/realNode'
import { visit } from '../helpers/routes'
import { tempFolder } from '../helpers/tempFolder'

const dir = join(tempFolder('continued'), 'lab')
const browser = await launchForTests()
after(() => cairn('lab', 'down', '--dir', dir))

test('a continued lab lists its earlier payments, names new ones freely, and can spend an earlier coin again', async () => {
  const page = await open(browser)
  const apply = (event: string) =>
    page.evaluate(
      async (body) => (await fetch('do', { method: 'POST', headers: { 'X-Cairn-Page': '1' }, body })).text(),
      event,
    )
  const pay = async (button: string, to: string) => {
    await page.getByRole('button', { name: button, exact: true }).click()
    const response = page.waitForResponse((r) => r.url().endsWith('/do'))
    await page.locator(`.node[data-at="${to}"] .disc`).click()
    const answer = await response
    return `${answer.request().postData()}${answer.ok() ? '' : `: ${await answer.text()}`}`
  }
  const bothConfirmed = () => page.locator('.pay .rows a[href^="#/block/"]').nth(1).waitFor()
  await page.goto(labLink(await cairn('lab', 'up', '--detach', '--dir', dir, '--nodes', '2')))
  assert.equal(await pay('Send a payment', 'node2'), 'node1 pays node2 5 as P1')
  assert.equal(await apply('node2 pays node2 1 as P7'), '')
  await bothConfirmed()
  // A waiting payment would be relayed again after the restart, and so be listed as a new one.
  for (const node of ['node1', 'node2'])
    await until(async () => {
      const waiting = await cairn('rpc', 'getrawmempool', '--data-dir', join(dir, node))
      return JSON.parse(waiting).join()
    })
  await page.goto('about:blank')
  await cairn('lab', 'down', '--dir', dir)

  await page.goto(labLink(await cairn('lab', 'up', '--detach', '--dir', dir, '--continue')))
  await bothConfirmed()
  await screenshot(page, 'lab-continued')
  assert.equal(await pay('Send a payment', 'node2'), 'node1 pays node2 5 as P8')
  assertNoErrors(page)
  assert.match(await apply('node1 pays node2 6 with the coin of P1'), /^node1 rejected the payment: .*missingorspent/)
  assert.match(await apply('node1 pays node2 6 as P1'), /^two payments have the name P1/)
})

test('a tab from before the lab was continued names the new link, and then shows no earlier fault', async () => {
  const old = await open(browser)
  await old.goto(labLink(await cairn('lab', 'status', '--dir', dir)))
  const reloaded = await old.context().newPage()
  await reloaded.goto(old.url())
  await cairn('lab', 'cut', 'node2', '--dir', dir)
  await old.getByRole('button', { name: 'Heal all' }).waitFor()
  await cairn('lab', 'down', '--dir', dir)
  await old.locator('.banner').waitFor()
  await old.getByRole('button', { name: 'Heal all' }).click()
  const error = old.getByText('The lab does not answer.', { exact: true })
  await error.waitFor()
  const link = labLink(await cairn('lab', 'up', '--detach', '--dir', dir, '--continue'))
  const continuedAt = new Date().toISOString()
  await old.getByText('The lab has a new link').waitFor()
  await reloaded.reload()
  await reloaded.getByText('`cairn lab status` prints it').waitFor()
  await reloaded.goto(link)
  await old.locator('.banner').waitFor({ state: 'detached' })
  await error.waitFor({ state: 'detached' })
  await visit(old, `?at=${continuedAt}`)
  await old.getByRole('button', { name: 'back to live' }).waitFor()
  assert.equal(await old.locator('.net-drawing .link.cut').count(), 0)
})
