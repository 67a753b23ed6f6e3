// Tests the page of a lab with three real nodes: payments, double spends, partitions and Byzantine nodes, by mouse and
// by keyboard.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import type { Locator } from 'playwright-core'
import type { Behaviour } from '../../src/sources/source'
import { assertAccessible, assertNoErrors, launchForTests, open, resize, screenshot } from '../helpers/browser'
import { cairn, labLink } from '../helpers/cairn'
import { tempFolder } from '../helpers/tempFolder'

const folder = tempFolder('lab-page')
const dir = join(folder, 'lab')
const page = await open(await launchForTests())

before(async () => {
  const output = await cairn('lab', 'up', '--detach', '--dir', dir, '--nodes', '3')
  await cairn('mine', 'stop', '--data-dir', join(dir, 'node2')) // so that its side of a cut never wins by luck
  await page.goto(labLink(output))
})

after(() => cairn('lab', 'down', '--dir', dir))

const heading = (name: string | RegExp) => page.getByRole('heading', { level: 1, name }).waitFor()
const button = (name: string) => page.getByRole('button', { name, exact: true })
const node = (name: string) => page.locator(`.node[data-at="${name}"] .disc`)
// Playwright considers a vertical SVG line invisible, because its bounding box has no width.
const attached = (lines: Locator) => lines.waitFor({ state: 'attached' })
const lines = (state: string) =>
  page.locator(`.net-drawing .link.${state}`).evaluateAll((all) => all.map((e) => e.dataset.link))
const nodePositions = () =>
  page.locator('.node .name').evaluateAll((all) => all.map((e) => [e.getAttribute('x'), e.getAttribute('y')]))
const focused = () =>
  page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent ?? '')
const generate = (name: string, blocks: number) =>
  cairn('mine', 'generate', String(blocks), '--data-dir', join(dir, name))
const errorText = () =>
  page
    .locator('.error')
    .allTextContents()
    .then((all) => all.join(''))
/** Collects the positions in pixels that a button has in its row, after each change of the page. */
const recordPlaces = (name: string) =>
  page.evaluateHandle((name) => {
    const places = new Set<string>()
    new MutationObserver(() => {
      const target = [...document.querySelectorAll('.row button')].find((b) => b.textContent === name)
      if (!target) return
      const [box, row] = [target, target.closest('.row')!].map((e) => e.getBoundingClientRect())
      places.add(`${Math.round(box.x - row.x)},${Math.round(box.y - row.y)}`)
    }).observe(document.body, { subtree: true, childList: true, characterData: true })
    return places
  }, name)
/**
 * Waits until both payments have arrived, and mines on both sides of the partition. The side of node1 and node3 gets
 * more blocks. node2 gets two, so that its reorganisation outranks any one-block fork in the heading.
 */
const bothGrow = async () => {
  await page.getByRole('heading', { name: 'One coin, two payments' }).waitFor()
  assert.equal(await errorText(), '')
  await generate('node2', 2)
  await generate('node1', 4)
}

test('a double spend across a partition can be made with the mouse, and is undone by the heal', async () => {
  await heading(/^All 3 nodes agree/)
  assert.equal(new URL(page.url()).search, '?lab')
  await page.waitForFunction(() => Number(document.querySelector('.on .stone + text')?.textContent) > 2)
  const before = await nodePositions()
  await button('Cut the network in two').click({ delay: 400 })
  await attached(page.locator('.net-drawing .link.cut').nth(1))
  assert.deepEqual([await lines('cut'), await lines('whole')], [['node1 node2', 'node2 node3'], ['node1 node3']])
  await button('Send a payment').click()
  await heading('Whom does node1 pay? Click a node.')
  const places = await recordPlaces('spend the coin again')
  await node('node3').click()
  await button('spend the coin again').waitFor()
  await generate('node1', 1)
  await page.locator('.pay .rows a[href^="#/block/"]').waitFor()
  const distinct = await places.evaluate((all) => [...all])
  assert.equal(distinct.length, 1, `the button has moved: ${distinct.join(' → ')}`)
  await button('spend the coin again').click()
  await heading('Whom does node1 pay with the same coin? Click a node.')
  await node('node2').click()
  await bothGrow()
  await heading('The network is split, and node1’s coin is spent on both sides.')
  await page.waitForFunction(
    () =>
      document.querySelectorAll('.double-spend .depth-bar').length === 3 &&
      document.querySelectorAll('.double-spend .out').length === 3,
  )
  await page.locator('.node[data-at="node2"] .disc[data-face="rival"] rect').waitFor()
  await page.locator('.tree [data-stone="rival"]').first().waitFor()
  for (const [name, width, height] of [
    ['projector', 1920, 1080],
    ['desktop', 1440, 900],
    ['small', 1280, 720],
    ['phone', 390, 844],
  ] as const) {
    await resize(page, { width, height })
    await screenshot(page, `lab-split-${name}`)
    const [wide, high] = await page.evaluate(() => [
      document.documentElement.scrollWidth,
      document.documentElement.scrollHeight,
    ])
    assert.ok(wide <= width && (name === 'phone' || high <= height), `${name}: the page has ${wide} × ${high} pixels`)
  }
  await resize(page, { width: 1440, height: 900 })
  await page.getByRole('group', { name: 'Which one will last?' }).getByRole('button', { name: 'node1 → node3' }).click()
  await button('Heal all').click()
  await heading(/^The branch with more work won, \d+ blocks? to \d+\. node1’s payment to node2 is undone\.$/)
  await page.getByText('✓ your bet won').waitFor()
  await page.locator('.node[data-at="node2"] .disc[data-face="common"] circle').waitFor()
  assert.deepEqual(await nodePositions(), before)
  await screenshot(page, 'lab-healed')
})

test('selecting a past time shows the links as they were then', async () => {
  await button('See it again').click()
  await page.getByText(/^At \d+:\d+\./).waitFor()
  await attached(page.locator('.net-drawing .link.cut').nth(1))
  await button('back to live').click()
  await attached(page.locator('.net-drawing .link.whole').nth(2))
})

test('a double spend and a link cut can be made with the keyboard, without losing the focus', async () => {
  const tab = async (name: string) => {
    for (let i = 0; i < 30 && !(await focused())?.startsWith(name); i++) await page.keyboard.press('Tab')
    assert.ok((await focused())?.startsWith(name), `the Tab key does not reach ${name}`)
  }
  const toNode = async (name: string) => {
    await page.locator('.skip').focus()
    for (let i = 0; i < 30 && !(await page.evaluate(() => document.activeElement?.matches('.node, .node *'))); i++)
      await page.keyboard.press('Tab')
    for (let i = 0; i < 3 && !(await focused()).startsWith(name); i++) await page.keyboard.press('ArrowRight')
    assert.ok((await focused()).startsWith(name))
  }
  await page.locator('.skip').focus()
  await tab('Cut the network in two')
  await setTimeout(2000) // the focus must survive the renders during this time
  await page.keyboard.press('Enter')
  await attached(page.locator('.net-drawing .link.cut').nth(1))
  await page.waitForFunction(() => document.activeElement?.textContent === 'Heal all')
  await page.keyboard.press('s')
  await heading('Whom does node1 pay? Click a node.')
  await toNode('node3')
  await page.keyboard.press('Enter')
  await button('spend the coin again').waitFor()
  await tab('spend the coin again')
  await page.keyboard.press('Enter')
  await toNode('node2')
  await page.keyboard.press('Enter')
  await bothGrow()
  await heading('The network is split, and node1’s coin is spent on both sides.')
  await page.keyboard.press('h')
  await heading(/^The branch with more work won, .* is undone\.$/)
  await attached(page.locator('.net-drawing .link.whole').nth(2)) // the heading may still describe the first heal
  // The down arrow moves from a node to its links.
  await toNode('node2')
  await page.keyboard.press('ArrowDown')
  assert.match(await focused(), /^node1 – node2: connected/)
  await page.keyboard.press('Enter')
  await tab('Cut')
  await page.keyboard.press('Enter')
  await attached(page.locator('.net-drawing .link.cut'))
  await page.keyboard.press('Escape')
  assert.match(await focused(), /^node1 – node2: cut/)
  await page.keyboard.press('h')
  await attached(page.locator('.net-drawing .link.whole').nth(2))
})

test('the link menu adds delay and loss, and cuts a single direction', async () => {
  const menu = page.getByRole('dialog', { name: 'Link between node1 and node2' })
  await page.locator('[data-link="node1 node2"]').click()
  // A button emits an event per direction. It shows as pressed once the lab has applied the last one.
  const choose = async (name: string) => {
    await button(name).click()
    await menu.getByRole('button', { name, pressed: true }).waitFor()
  }
  await choose('0.5 s slower')
  await page.locator('.net-drawing').getByText('+0.5 s').waitFor()
  await choose('30 % of the messages lost')
  await page.locator('.net-drawing').getByText('−30 %').waitFor()
  await menu.getByRole('button', { name: 'Heal' }).click()
  await page.locator('.net-drawing .link.slow').waitFor({ state: 'detached' })
  await menu.getByRole('button', { name: /^Direction/ }).click()
  await menu.getByRole('button', { name: 'Cut' }).click()
  await page
    .getByRole('button', { name: 'node1 – node2: cut in one direction: node2 does not hear the other' })
    .waitFor({ state: 'attached' })
  await menu.getByRole('button', { name: 'Heal' }).click()
  await page.keyboard.press('Escape')
  assert.equal(await errorText(), '')
})

test('the node menu kills, starts, pauses and resumes a node without moving it', async () => {
  const inMenu = (name: string) => page.getByRole('dialog', { name: 'node2' }).getByRole('button', { name })
  const before = await nodePositions()
  await node('node2').click()
  await inMenu('Kill').click()
  await page.locator('.node.down').waitFor()
  await page.waitForFunction(() => document.activeElement?.textContent === 'Start')
  assert.deepEqual(await nodePositions(), before)
  await page.keyboard.press('Enter')
  await page.locator('.node.down').waitFor({ state: 'detached' })
  await inMenu('Pause').click()
  await page.locator('.net-drawing').getByText('paused').waitFor()
  await inMenu('Resume').click()
  await page.locator('.node.down').waitFor({ state: 'detached' })
  await page.keyboard.press('Escape')
})

test('the heading names each Byzantine behaviour instead of reporting a split', async () => {
  const { behaviours }: { behaviours: Behaviour[] } = await page.evaluate(() => fetch('network').then((r) => r.json()))
  assert.equal(behaviours.length, 10)
  for (const { name, victim } of behaviours.filter((b) => !b.strategy && b.name !== 'double-voting')) {
    await node('node3').click()
    await page.getByRole('radio', { name: new RegExp(`^${name}`) }).click()
    assert.equal(await page.getByRole('radio', { name: /^double-voting/ }).count(), 0, 'node3 is no validator')
    if (victim) await page.locator('.victims').getByRole('button', { name: 'node1' }).click()
    await heading(new RegExp(`^node3 is ${name}|banned node3`))
    await page
      .locator('[data-on=node3]')
      .getByText(new RegExp(`^${name}|withheld`))
      .waitFor()
    await page.keyboard.press('Escape')
  }
  await button('Make node3 honest').click()
  // The heading keeps the lab's latest sentence for 30 s. Advance the page's clock instead of waiting.
  await page.evaluate(() => {
    const { now } = Date
    Date.now = () => now() + 30_000
  })
  await page.locator('.narration.watch').waitFor({ state: 'detached' })
})

test('any node can be the viewpoint, and block pages work from it', async () => {
  await node('node3').click()
  await button('View the chain from node3').click()
  await page.locator('.ring.from').waitFor()
  const { tip } = JSON.parse(await cairn('status', '--json', '--data-dir', join(dir, 'node1')))
  await page.goto(new URL(`/?lab#/block/${tip}`, page.url()).href)
  await heading(/^Block \d+$/)
  await page.getByRole('link', { name: 'Play', exact: true }).click()
})

test('the lab page is accessible and logs no errors', async () => {
  const states = {
    calm: () => page.keyboard.press('Escape'),
    node: () => node('node2').click(),
    link: async () => {
      await page.keyboard.press('Escape')
      await page.locator('[data-link="node1 node2"]').click()
    },
  }
  for (const [width, colorScheme] of [
    [1440, 'light'],
    [1440, 'dark'],
    [390, 'light'],
  ] as const) {
    await resize(page, { width, height: 900 })
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    for (const [state, go] of Object.entries(states)) {
      await go()
      await assertAccessible(page, `${width} ${colorScheme} ${state}`)
    }
    await page.keyboard.press('Escape')
  }
  assertNoErrors(page)
})
