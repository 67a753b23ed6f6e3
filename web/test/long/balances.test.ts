// Tests the balances on the pages of a lab and of a node, during a double spend and after it. Nobody mines.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import {
  assertAccessible,
  assertNoErrors,
  assertNoHorizontalScroll,
  laptop,
  launchForTests,
  open,
  phone,
  resize,
  screenshot,
} from '../helpers/browser'
import { cairn, labLink } from '../helpers/cairn'
import { tempFolder } from '../helpers/tempFolder'

const dir = join(tempFolder('balances'), 'lab')
const nodes = ['node1', 'node2', 'node3']
const at = (node: string) => ['--data-dir', join(dir, node)]
const lab = (...args: string[]) => cairn('lab', ...args, '--dir', dir)
const generate = (node: string, blocks: number) => cairn('mine', 'generate', String(blocks), ...at(node))
const page = await open(await launchForTests(), laptop)
let link = ''

before(async () => {
  link = labLink(await lab('up', '--detach', '--hashrate', '10k'))
  await Promise.all(nodes.map((node) => cairn('mine', 'stop', ...at(node))))
  await generate('node1', 2) // decides any fork
  await lab('heal', '--wait')
})

after(() => lab('down'))

/** Waits until the page has a column for each of the nodes, with the figures of `cairn wallet balance` there. */
async function awaitTotals(...sides: string[]): Promise<void> {
  const total = async (owner: string, side: string) => {
    const output = await cairn('wallet', 'balance', '--wallet', join(dir, owner, 'wallet.json'), ...at(side))
    return Number(/^total +(\S+)/m.exec(output)![1])
  }
  const totals: number[] = []
  for (const owner of nodes) for (const side of sides) totals.push(await total(owner, side))
  await page.waitForFunction(
    (want) => [...document.querySelectorAll<HTMLDataElement>('.balances data')].map((d) => d.value).join() === want,
    totals.map((n) => n.toFixed(8)).join(),
  )
}

const payments = async () => (await page.locator('.balances mark').allTextContents()).map((s) => s.replace(/\s/g, ''))

async function assertWholeTable(): Promise<void> {
  const [table, room] = await Promise.all(
    ['.balances table', '.balances'].map((part) => page.locator(part).boundingBox()),
  )
  assert.ok(table!.width <= room!.width + 1, `the table needs ${table!.width} pixels, and has ${room!.width}`)
}

const wideLaptop = { width: 1366, height: 680 }

const panelWidth = async () => (await page.locator('.pay').boundingBox())!.width

/** Returns the texts of the elements that reach beyond their own box or, in a drawing, beyond its lower edge. */
const overflowing = (selector: string) =>
  page.locator(selector).evaluateAll((all) =>
    all.flatMap((e) => {
      const drawing = e.closest('svg')?.getBoundingClientRect()
      const overflows = drawing ? e.getBoundingClientRect().bottom > drawing.bottom : e.scrollWidth > e.clientWidth
      return overflows ? e.textContent : []
    }),
  )

test('a small lab keeps the wide panel in the calm, unless the window is narrow or the chart is open', async () => {
  await lab('send', '5')
  await generate('node1', 100) // for a heading with three digits
  await page.goto(link)
  await page.locator('.balances table').waitFor()
  const narrow = await panelWidth()
  await resize(page, wideLaptop)
  const wide = await panelWidth()
  await screenshot(page, 'balances-calm')
  await page.locator('[data-payment]').first().click()
  await page.locator('.depth-chart').waitFor()
  assert.equal(await panelWidth(), narrow)

  await page.locator('[data-payment]').first().click()
  await lab('cut', 'node3')
  await Promise.all([generate('node1', 2), generate('node3', 1)])
  await page.locator('.balances [data-sides="2"] th.start').waitFor()
  assert.equal(await panelWidth(), wide)
  assert.deepEqual(await overflowing('.balances th'), [])
  await lab('heal', '--wait')
  await resize(page, laptop.viewport)
})

test('the balances differ on the sides of a cut, and agree after the heal', async () => {
  await lab('cut', 'node3')
  await lab('send', '9000', '--from', 'node1', '--to', 'node2')
  await lab('send', '9000', '--from', 'node1', '--to', 'node3', '--via', 'node3')
  await Promise.all([generate('node1', 4), generate('node3', 2)])

  await page.goto(/node3 +pid .*\s+(http:\S+token=\S+)/.exec(await lab('status'))![1])
  await awaitTotals('node3')
  await page.locator('.balances').getByText('100 immature').first().waitFor()
  await screenshot(page, 'balances-node')

  await page.goto(link)
  await awaitTotals('node1', 'node3')
  assert.equal(await page.locator('.balances .unequal').count(), 3)
  assert.deepEqual(await payments(), ['−9000paid', '−9000paid', '+9000got', '+9000got'])
  await assertAccessible(page, 'split')
  await screenshot(page, 'balances-split')
  await resize(page, phone.viewport)
  await assertNoHorizontalScroll(page)
  await screenshot(page, 'balances-split-phone', true)
  await resize(page, laptop.viewport)

  await lab('heal')
  await page.getByText(/^node3 lost a payment of 9\s000 CRN and 100 CRN in rewards\.$/).waitFor()
  await awaitTotals('node3')
  await page.locator('.balances mark').first().waitFor()
  assert.deepEqual(await payments(), ['−9000paid', '+9000got'])
  await screenshot(page, 'balances-healed')
  assertNoErrors(page)
})

test('three sides keep their payments, and the heal names the victim and the whole winning branch', async () => {
  await lab('heal', '--wait')
  await lab('cut', 'node2')
  await lab('cut', 'node3')
  await lab('send', '9000', '--from', 'node3', '--to', 'node1', '--via', 'node1')
  await lab('send', '9000', '--from', 'node3', '--to', 'node2', '--via', 'node2')
  await Promise.all([generate('node1', 30), generate('node2', 2), generate('node3', 4)])
  await page
    .locator('.balances [data-sides="3"] .rewards')
    .getByText(/^\+1\s500 mined$/)
    .waitFor()
  await page.waitForFunction(() => document.querySelectorAll('.balances mark').length === 4)
  assert.equal(await page.locator('.balances data').count(), 0)
  await assertWholeTable()
  await page.locator('.tree .note.other').first().waitFor()
  assert.deepEqual(await overflowing('.tree text'), [])
  await screenshot(page, 'balances-three')
  await resize(page, phone.viewport)
  await assertNoHorizontalScroll(page)
  await assertWholeTable()
  await screenshot(page, 'balances-three-phone', true)
  await resize(page, laptop.viewport)

  await lab('heal')
  await page.getByText('won, 30 blocks to 2. node3’s payment to node2 is undone.').waitFor()
  await page.getByText(/^node2 lost a payment of 9\s000 CRN and 100 CRN in rewards\.$/).waitFor()
  await screenshot(page, 'balances-three-healed')
  await page.getByText(/^node2 gave up 2 .* took over the other 30\./).waitFor()
  assertNoErrors(page)
})

test('a page that is loaded after a crash keeps its verdicts, and shows that node’s last depths', async () => {
  const tip = (await cairn('rpc', 'getbestblockhash', ...at('node1'))).trim()
  await cairn('wait', tip, '--confirmations', '1', ...at('node1')) // node1 has then heard that node3 follows its chain
  await lab('kill', 'node3')
  await resize(page, phone.viewport) // always lists the earlier payments
  await page.reload()
  await page.locator('.double-spend').getByText('(30 deep)').waitFor()
  await page
    .locator('.meter[title$="when last heard"]', { hasText: /^\((\d+|✕)\)$/ })
    .first()
    .waitFor()
  await page.locator('.double-spend .head:has(s)').getByText('ruled out').waitFor()
  await page.locator('.double-spend').getByText('confirmed', { exact: true }).waitFor()
  assert.equal(await page.getByText('not heard of').count(), 0)
  await screenshot(page, 'balances-killed')
  await resize(page, laptop.viewport)
  await screenshot(page, 'balances-killed-laptop')
  assert.deepEqual(await overflowing('.double-spend .head'), [])
  assertNoErrors(page)
})

test('a payment after the crash replaces the settled double spend, and is not yet confirmed at any depth', async () => {
  const id = (await lab('send', '77', '--quiet')).trim()
  await generate('node1', 8)
  await resize(page, wideLaptop)
  await page.reload()
  const row = page.locator(`.row:has([data-payment="${id}"])`)
  await row.locator('.meter[title="node2: 8 deep"]').waitFor()
  await row.getByText('(0)').waitFor()
  await row.getByText('not yet').waitFor()
  await page.locator('.double-spend').waitFor({ state: 'detached' })
  await page.getByRole('link', { name: /^All payments/ }).waitFor()
  await assertAccessible(page, 'after a crash')
  await screenshot(page, 'balances-killed-paid')

  await lab('start', 'node3')
  await cairn('mine', 'stop', ...at('node3'))
  await row.getByText('confirmed', { exact: true }).waitFor()
  assertNoErrors(page)
})

test('a double spend that a crash leaves undecided hides neither a newer payment nor the link to all', async () => {
  await lab('cut', 'node3')
  await lab('send', '15000', '--from', 'node2', '--to', 'node1') // needs both of its large coins
  await lab('send', '15000', '--from', 'node2', '--to', 'node3', '--via', 'node3')
  await Promise.all([generate('node2', 2), generate('node3', 1)])
  await page.locator('.double-spend .node-names[title="node3"] + .depth-bar', { hasText: /^1 deep$/ }).waitFor()
  await lab('kill', 'node3')
  const id = (await lab('send', '78', '--quiet')).trim()
  await page.locator('.double-spend').getByText('(1 deep)').waitFor()
  await page.locator(`[data-payment="${id}"]`).waitFor()
  await page.getByRole('link', { name: /^All payments/ }).waitFor()
  await screenshot(page, 'balances-killed-undecided')
  assertNoErrors(page)
})
