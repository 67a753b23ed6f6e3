// Tests that a lab's page applies each action once and whole, and says only what it has caused. Nobody mines unasked.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { RpcTimeline } from '../../src/sources/goTypes'
import { assertNoErrors, laptop, launchForTests, open, resize, screenshot } from '../helpers/browser'
import { RealLab } from '../helpers/realLab'
import { until, type NodeClient } from '../helpers/realNode'
import { compare, visit } from '../helpers/routes'
import { search } from '../helpers/search'

const lab = new RealLab()
const [node1, node2, node3] = lab.nodes
const page = await open(await launchForTests(), laptop)
const smallPhone = { width: 360, height: 640 }

before(async () => {
  await lab.up()
  await page.goto(lab.link)
})

after(() => lab.down())

const button = (name: string) => page.getByRole('button', { name, exact: true })
const narration = (wanted: RegExp) => until(() => narrationFault(wanted))

async function narrationFault(wanted: RegExp): Promise<string> {
  const shown = await page.locator('.narration').innerText()
  return wanted.test(shown) ? '' : `the heading says "${shown}"`
}

async function screenshots(name: string): Promise<void> {
  if (!process.env.SHOTS) return
  await resize(page, smallPhone)
  await screenshot(page, `${name}-phone`, true)
  await resize(page, laptop.viewport)
  await screenshot(page, name)
}

/** Collects the events that the page sends from now on. */
function recordEvents(): string[] {
  const events: string[] = []
  page.on('request', (r) => r.url().endsWith('/do') && events.push(r.postData()!))
  return events
}

const awaitPayment = (node: NodeClient) =>
  until(async () => ((await node.rpc<string[]>('getrawmempool')).length > 0 ? '' : `${node.name} has no payment`))

test('a double click buys once', async () => {
  await lab.apply('turn', 'node3', 'double-spending')
  const events = recordEvents()
  await button('Let it buy from node1').dblclick()
  await narration(/If its branch wins, the purchase for 100 CRN from node1 is undone/)
  await page.keyboard.press('h') // is applied after all earlier actions
  await until(() => Promise.resolve(events.includes('heal') ? '' : 'the heal is not sent'))
  assert.deepEqual(events, [
    'node3 pays node1 100 as P1 via node1',
    'node3 pays node3 100 as P2 with the coin of P1',
    'heal',
  ])
  assert.equal(await page.locator('.error:not(:empty)').count(), 0)
})

test('the heading names the purchase of an attack, and a second attack ends the story of the first', async () => {
  await awaitPayment(node1)
  await lab.mine(node3, 1)
  await lab.mine(node1, 7)
  await lab.mine(node3, 9)
  await narration(/Its branch has won, and the purchase for 100 CRN from node1 is undone\. It attacks only once/)
  await page.locator('.losses', { hasText: 'node1 lost a payment of 100 CRN' }).waitFor()
  await screenshots('attack-won')
  await lab.apply('turn', 'node3', 'double-spending')
  await button('Let it buy from node1').waitFor()
  assert.equal(await page.locator('.losses').count(), 0)
  await lab.apply('turn', 'node3', 'honest')
})

test('the log of reorganisations does not say that a payment still waits', async () => {
  await lab.agree()
  await lab.apply('cut', 'node2')
  await lab.pay(node2, node1)
  await lab.mine(node2, 1)
  await lab.mine(node1, 3)
  await lab.apply('heal', '--wait')
  await awaitPayment(node2)
  await lab.mine(node2, 1)
  await visit(page, 'reorganisations')
  const row = page.locator(`.fates tr:has([title="${lab.payments[0]}"])`)
  assert.equal(await row.getByRole('cell').first().innerText(), 'had to wait again')
  await screenshots('reorganisations')
})

test('the end of an address finds it, and a phone shows its amounts', async () => {
  const address = lab.address(node1)
  const end = address.slice(-12) // fewer characters could all be hex digits
  await page.setViewportSize(smallPhone)
  assert.equal(await search(page, end), `#/address/${address}`)
  await page.getByRole('cell', { name: /CRN$/ }).first().waitFor()
  assert.equal(await page.locator('.history').evaluate((table) => table.scrollWidth - table.clientWidth), 0)
  await screenshots('address')
  await resize(page, laptop.viewport)
  await visit(page, '')
})

test('two quick choices in the menu of a link both hold, and the link shows their direction', async () => {
  await page.locator('[data-link="node1 node2"]').press('Enter')
  await page.getByRole('button', { name: /^Direction/ }).click()
  await page.getByRole('button', { name: 'Direction: only from node1 to node2' }).waitFor()
  await page.locator('.link-menu').evaluate((menu) => {
    for (const label of ['0.1 s slower', '10 % of'])
      menu.querySelector<HTMLElement>(`[aria-label^="${label}"]`)!.click()
  })
  await button('node1 – node2: node1 → node2 0.1 s slower, 10 % lost').waitFor({ state: 'attached' })
  await page.keyboard.press('Escape')
  assert.match((await page.locator('.link text').textContent())!, /^[→↘↗]\ufe0e \+0\.1 s −10 %$/)
  await screenshots('one-direction')
  await lab.apply('heal', '--wait')
})

/** Returns the last tip that a node has recorded for itself. The record follows a change after a short delay. */
async function recordedTip(node: NodeClient): Promise<string | undefined> {
  const { blocks, first, moves } = await node.rpc<RpcTimeline>('gettimeline')
  const [, , tip] = moves.findLast(([, index]) => index === 0)!
  return blocks[tip - first]?.hash
}

/** Returns a moment at which all nodes agree according to their timelines, and their height. */
async function agreedMoment(): Promise<{ at: string; height: number }> {
  await lab.agree()
  const tip = await node1.tip()
  for (const node of lab.nodes)
    await until(async () => ((await recordedTip(node)) === tip ? '' : `${node.name} has not recorded its tip`))
  return { at: new Date().toISOString(), height: await node1.height() }
}

/** Waits until a node has compared its clock with those of its peers. It refuses to mine while its clock is ahead. */
const awaitClock = (node: NodeClient, wanted: 'ahead' | 'right') =>
  until(async () => {
    const found = await node.rpc('getblocktemplate').then(
      () => 'right',
      (e: Error) => (e.message.includes('clock is ahead') ? 'ahead' : e.message),
    )
    return found === wanted ? '' : `the clock of ${node.name}: ${found}`
  })

async function assertAgreedInNewTab({ at, height }: { at: string; height: number }): Promise<void> {
  const tab = await page.context().newPage()
  await tab.goto(page.url().replace(/#.*|$/, `#/?at=${at}`))
  await tab.getByRole('button', { name: 'back to live' }).waitFor()
  const wanted = lab.nodes.map(() => String(height))
  // A slow node can miss the first update.
  await until(async () => {
    const labels = await tab.locator('.node[data-at]').evaluateAll((all) => all.map((node) => node.ariaLabel!))
    const shown = labels.map((label) => /block (\d+)/.exec(label)?.[1] ?? label)
    return compare(`heights at ${at}`, shown, wanted).join()
  })
  await screenshot(tab, 'past-of-skew')
  await tab.close()
}

test('a new tab shows the past as it was, although a clock has been set since', async (t) => {
  t.after(async () => {
    await lab.apply('skew', 'node2', 'by', '0s') // in case of a failure
    await awaitClock(node2, 'right')
  })
  const beforeSkew = await agreedMoment()
  await lab.agree()
  await lab.apply('skew', 'node2', 'by', '+40s')
  await page.locator('.net-drawing').getByText('clock 40 s ahead').waitFor()
  await awaitClock(node2, 'ahead')
  const duringSkew = await agreedMoment()
  await assertAgreedInNewTab(beforeSkew)

  await lab.agree()
  await page.locator('.node[data-at="node2"]').press('Enter')
  const correct = button('Correct its clock, 40 s ahead')
  await correct.press('Enter')
  await correct.waitFor({ state: 'detached' })
  await page.locator('.node-menu button:focus').waitFor()
  await page.keyboard.press('Escape')
  await assertAgreedInNewTab(duringSkew)
})

test('a stopped node is called neither eclipsed nor Byzantine', async () => {
  await lab.apply('turn', 'node3', 'eclipsing', 'node1')
  await narration(/node3 is eclipsing, but acts like an honest node so far/)
  // node3 deviates only if a block reaches it directly from node2, and not first through its victim.
  await until(async () => {
    const fault = await narrationFault(/node1 still hears node2/)
    if (fault) await lab.mine(node2, 1)
    return fault
  })
  await lab.stop(node1)
  await narration(/it relays no blocks to node1.*node1 does not run\./s)
  await screenshots('stopped-victim')
  assert.match(await lab.status(), /node3 is eclipsing/)
  await lab.stop(node3, 'kill')
  assert.doesNotMatch(await lab.status(), /node3 is eclipsing/)
  assertNoErrors(page)
})
