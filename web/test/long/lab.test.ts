// The page of a whole lab of real nodes: payments, a coin that is spent twice, cuts, Byzantine nodes, with the mouse and
// with the keyboard alone. CAIRN names the program; SHOTS a folder for screenshots (default: none are kept).
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { launch, noComplaints, open } from '../helpers/browser'

const folder = await mkdtemp(join(tmpdir(), 'cairn-lab-page-'))
const dir = join(folder, 'lab')
const shots = process.env.SHOTS ?? folder
const cairn = async (...args) =>
  (await promisify(execFile)(process.env.CAIRN ?? '../bin/cairn', args, { timeout: 90_000 })).stdout

let browser, page

before(async () => {
  const said = await cairn('lab', 'up', '--detach', '--dir', dir, '--nodes', '3')
  browser = await launch()
  page = await open(browser)
  await page.goto(/^the whole lab +(http:\S+token=\S+)$/m.exec(said)[1])
})

after(async () => {
  await browser?.close()
  await cairn('lab', 'down', '--dir', dir)
  await rm(folder, { recursive: true, force: true })
})

const heading = (name) => page.getByRole('heading', { level: 1, name }).waitFor()
const button = (name) => page.getByRole('button', { name, exact: true })
const node = (name) => page.locator(`.node[data-at="${name}"] .disc`)
const drawn = (lines) => lines.waitFor({ state: 'attached' }) // one that stands upright has no width, and would count as hidden
const lines = (state) =>
  page.locator(`.net-drawing .link.${state}`).evaluateAll((all) => all.map((e) => e.dataset.link))
const places = () =>
  page
    .locator('.disc')
    .evaluateAll((all) =>
      all.map((e) => [e.getAttribute('cx'), e.getAttribute('cy'), e.parentElement.getAttribute('class').split(' ')[1]]),
    )
const focused = () =>
  page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent)
const generate = (name, blocks) => cairn('mine', 'generate', String(blocks), '--data-dir', join(dir, name))
const refused = () =>
  page
    .locator('.error')
    .allTextContents()
    .then((all) => all.join(''))
/** Both sides of the cut between node2 and the others find blocks; the heavier one is that of node1 and node3. */
const bothGrow = async () => {
  await generate('node2', 1)
  await generate('node1', 4)
}

test('a payment takes two clicks, and one more spends its coin again on the other side of a cut', async () => {
  await heading(/^All 3 nodes agree/)
  assert.equal(new URL(page.url()).search, '?lab')
  await page.waitForFunction(() => Number(document.querySelector('.on .stone + text')?.textContent) > 2)
  const before = await places()
  await button('Cut the network in two').click({ delay: 400 })
  await drawn(page.locator('.net-drawing .link.cut').nth(1))
  assert.deepEqual([await lines('cut'), await lines('whole')], [['node1 node2', 'node2 node3'], ['node1 node3']])
  await button('Send a payment').click()
  await heading('Whom does node1 pay? Click a node.')
  await node('node3').click()
  await button('spend the coin again').click()
  await heading('Whom does node1 pay with the same coin? Click a node.')
  await node('node2').click()
  await page.getByRole('heading', { name: 'One coin, two payments' }).waitFor()
  assert.equal(await refused(), '')
  await bothGrow()
  await heading('The network is split, and node1’s coin is spent on both sides.')
  await page.waitForFunction(
    () =>
      document.querySelectorAll('.double-spend .depth-bar').length === 3 &&
      document.querySelectorAll('.double-spend .out').length === 3,
  )
  for (const [name, width, height] of [
    ['projector', 1920, 1080],
    ['desktop', 1440, 900],
    ['small', 1280, 720],
    ['phone', 390, 844],
  ]) {
    await page.setViewportSize({ width, height })
    await page.screenshot({ path: join(shots, `lab-split-${name}.png`) })
    const [wide, high] = await page.evaluate(() => [
      document.documentElement.scrollWidth,
      document.documentElement.scrollHeight,
    ])
    assert.ok(wide <= width && (name === 'phone' || high <= height), `${name}: the page has ${wide} × ${high} pixels`)
  }
  await page.setViewportSize({ width: 1440, height: 900 })
  await page.getByRole('group', { name: 'Which one will last?' }).getByRole('button', { name: 'node1 → node3' }).click()
  await button('Heal all').click()
  await heading(/^The branch with more work won, \d+ blocks to \d+: node1’s payment to node2 is undone\.$/)
  await page.getByText('✓ your bet won').waitFor()
  assert.deepEqual(await places(), before)
  await page.screenshot({ path: join(shots, 'lab-healed.png') })
})

test('the past is drawn with the links as they were', async () => {
  await button('See it again').click()
  await page.getByText(/^At \d+:\d+\./).waitFor()
  await drawn(page.locator('.net-drawing .link.cut').nth(1))
  await button('back to live').click()
  await drawn(page.locator('.net-drawing .link.whole').nth(2))
})

test('the same with the keyboard alone; the focus is never lost', async () => {
  const tab = async (name) => {
    for (let i = 0; i < 30 && !(await focused())?.startsWith(name); i++) await page.keyboard.press('Tab')
    assert.ok((await focused())?.startsWith(name), `the Tab key does not reach ${name}`)
  }
  const toNode = async (name) => {
    await page.locator('.skip').focus()
    for (let i = 0; i < 30 && !(await page.evaluate(() => document.activeElement?.matches('.node, .node *'))); i++)
      await page.keyboard.press('Tab')
    for (let i = 0; i < 3 && !(await focused()).startsWith(name); i++) await page.keyboard.press('ArrowRight')
    assert.ok((await focused()).startsWith(name))
  }
  await page.locator('.skip').focus()
  await tab('Cut the network in two')
  await setTimeout(2000) // the page is drawn again meanwhile
  await page.keyboard.press('Enter')
  await drawn(page.locator('.net-drawing .link.cut').nth(1))
  await page.waitForFunction(() => document.activeElement?.textContent === 'Heal all')
  await page.keyboard.press('s')
  await heading('Whom does node1 pay? Click a node.')
  await toNode('node3')
  await page.keyboard.press('Enter')
  await tab('spend the coin again')
  await page.keyboard.press('Enter')
  await toNode('node2')
  await page.keyboard.press('Enter')
  await bothGrow()
  await heading('The network is split, and node1’s coin is spent on both sides.')
  await page.keyboard.press('h')
  await heading(/^The branch with more work won, .* is undone\.$/)
  // A link has its own menu, below the nodes.
  await toNode('node2')
  await page.keyboard.press('ArrowDown')
  assert.match(await focused(), /^node1 – node2: connected/)
  await page.keyboard.press('Enter')
  await tab('Cut')
  await page.keyboard.press('Enter')
  await drawn(page.locator('.net-drawing .link.cut'))
  await page.keyboard.press('Escape')
  assert.match(await focused(), /^node1 – node2: cut/)
  await page.keyboard.press('h')
  await drawn(page.locator('.net-drawing .link.whole').nth(2))
})

test('a link can be slow or lossy, in one direction too', async () => {
  const menu = page.getByRole('dialog', { name: 'Link between node1 and node2' })
  await page.locator('[data-link="node1 node2"]').click()
  await button('0.5 s slower').click()
  await page.locator('.net-drawing').getByText('+0.5 s').waitFor()
  await button('30 % of the messages lost').click()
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
  assert.equal(await refused(), '')
})

test('a killed node keeps its place, and is started where it was killed', async () => {
  const before = await places()
  await node('node2').click()
  await button('kill node2').click()
  await page.locator('.node.down').waitFor()
  await page.waitForFunction(() => document.activeElement?.getAttribute('aria-label') === 'start node2')
  assert.deepEqual(await places(), before)
  await page.keyboard.press('Enter')
  await page.locator('.node.down').waitFor({ state: 'detached' })
  await button('pause node2').click()
  await page.locator('.net-drawing').getByText('paused').waitFor()
  await button('resume node2').click()
  await page.locator('.node.down').waitFor({ state: 'detached' })
  await page.keyboard.press('Escape')
})

test('each way of being Byzantine has its sentence, and none is called a split', async () => {
  const { behaviours } = await page.evaluate(() => fetch('network').then((r) => r.json()))
  assert.equal(behaviours.length, 9)
  for (const { name, victim } of behaviours.filter((b) => !b.strategy)) {
    await node('node3').click()
    await page.getByRole('radio', { name: new RegExp(`^${name}`) }).click()
    if (victim) await page.locator('.victims').getByRole('button', { name: 'node1' }).click()
    await heading(new RegExp(`^node3 is ${name}|banned node3`))
    await page
      .locator('[data-on=node3]')
      .getByText(new RegExp(`^${name}|withheld`))
      .waitFor()
    await page.keyboard.press('Escape')
  }
  await button('Make node3 honest').click()
  await page.locator('.narration.watch').waitFor({ state: 'detached' })
})

test('the point of view is any node, and what one of them knows is found', async () => {
  await node('node3').click()
  await button('View the chain from node3').click()
  await page.locator('.ring.from').waitFor()
  const { tip } = JSON.parse(await cairn('status', '--json', '--data-dir', join(dir, 'node1')))
  await page.goto(new URL(`/?lab#/block/${tip}`, page.url()).href)
  await heading(/^Block \d+$/)
  await page.getByRole('link', { name: 'Play', exact: true }).click()
})

test('everybody can use it, and the browser has nothing to complain of', async () => {
  const axe = await readFile(new URL('../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8')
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
  ]) {
    await page.setViewportSize({ width, height: 900 })
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    for (const [state, go] of Object.entries(states)) {
      await go()
      await page.evaluate(`${axe}; 0`) // evaluated by the debugger, which the policy does not bind
      const { violations } = await page.evaluate(() => window.axe.run())
      assert.deepEqual(
        violations.map(
          (v) =>
            `${width} ${colorScheme} ${state} ${v.id}: ${v.nodes
              .slice(0, 3)
              .map((n) => n.html.slice(0, 160))
              .join('\n')}`,
        ),
        [],
      )
    }
    await page.keyboard.press('Escape')
  }
  noComplaints(page)
})
