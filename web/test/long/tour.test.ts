// The guided tour from the first step to the last: on simulated networks, by keyboard and by touch, and on a real lab.
// CAIRN names the program; SHOTS a folder for screenshots (default: none are kept).
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { promisify } from 'node:util'
import { launch, noComplaints, open } from '../helpers/browser'

const cairn = async (...args) =>
  (await promisify(execFile)(process.env.CAIRN ?? '../bin/cairn', args, { timeout: 90_000 })).stdout
const folder = await mkdtemp(join(tmpdir(), 'cairn-tour-'))
const shots = process.env.SHOTS
let browser, page, name

before(async () => {
  const scenario = join(folder, 'five.scenario')
  await writeFile(
    scenario,
    'title "Five nodes"\nnodes ann ben cat dan eve\npurses 6\nblocks every 15s\nlinks 50ms\nuntil 12h\n',
  )
  await cairn('lab', 'page', join(folder, 'five'), scenario)
  await cairn('lab', 'page', join(folder, 'twenty'))
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await rm(folder, { recursive: true, force: true })
})

const shoot = async (what) =>
  shots && page.screenshot({ path: join(shots, `tour-${name}-${what.toLowerCase().replace(/\W+/g, '-')}.png`) })

/** Waits for a step of the tour. */
async function step(title) {
  await page
    .locator('.tour h2', { hasText: title })
    .waitFor()
    .catch(async (e) => {
      throw new Error(
        `the tour does not reach "${title}": ${await page.locator('.tour, .actions .error').allTextContents()}`,
        { cause: e },
      )
    })
  await shoot(title)
}

/** Moves the focus to an element with the Tab key. */
async function tabTo(selector) {
  for (let i = 0; i < 80; i++) {
    if (await page.evaluate((s) => document.activeElement?.matches(s), selector)) return
    await page.keyboard.press('Tab')
  }
  assert.fail(`the Tab key does not reach ${selector}`)
}

/** Ways to press a button. */
const byKeyboard = async (selector) => {
  await tabTo(selector)
  await page.keyboard.press('Enter')
}
const byTouch = (selector) => page.locator(selector).first().tap()
const byMouse = (selector) => page.locator(selector).first().click()

/** Reads the definition of the first term. */
async function define(press) {
  await press('.tour .term')
  await page.locator('.meaning:popover-open').waitFor()
  await shoot('term')
  const [left, right] = await page
    .locator('.meaning:popover-open')
    .evaluate((e) => [e.getBoundingClientRect().left, e.getBoundingClientRect().right])
  assert.ok(left >= 0 && right <= page.viewportSize().width, 'the definition is on the screen')
  await page.keyboard.press('Escape')
  assert.equal(await page.locator('.meaning:popover-open').count(), 0)
}

async function accessible() {
  const axe = await readFile(new URL('../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8')
  await page.evaluate(`${axe}; 0`) // evaluated by the debugger, which the policy does not bind
  const { violations } = await page.evaluate(() => window.axe.run())
  assert.deepEqual(
    violations.map(
      (v) =>
        `${v.id}: ${v.nodes
          .slice(0, 3)
          .map((n) => n.html.slice(0, 160))
          .join('\n')}`,
    ),
    [],
  )
}

/** Takes the tour from the first step to the last. next performs a step, and spend the double spend. */
async function complete(press, { next = () => press('.tour .strong'), spend = next } = {}) {
  await page.locator('.tour-offer button').waitFor()
  await press('.tour-offer button')
  await step('Send a payment')
  await define(press)
  await press('.tour .strong')
  await step('Cut the network in two')
  await next()
  await step('Spend one coin twice')
  await spend()
  await step('Which payment will survive?')
  await page.locator('.tour .choice').first().waitFor()
  await shoot('bet')
  await accessible()
  await press('.tour .choice')
  await step('Heal the network')
  await next()
  await step('One history again')
  assert.match(
    await page.locator('.tour').textContent(),
    /You (won|lost) your bet: .* is undone\. .* a long cut can undo even deep payments/,
  )
  await next()
  await step('Make a node Byzantine')
  await next()
  await step('The Byzantine generals')
  await next()
  await step('All honest nodes obey one order')
  await next()
  await page.locator('.tour-offer').waitFor()
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= page.viewportSize().width)
  noComplaints(page)
  await page.context().close()
}

test('five simulated nodes, by keyboard', async () => {
  name = 'five'
  page = await open(browser)
  await page.goto(`file://${folder}/five/network.html`)
  await complete(byKeyboard, { next: () => page.keyboard.press('n') }) // any key continues
})

test('five simulated nodes, by touch', async () => {
  name = 'phone'
  page = await open(browser, { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })
  await page.goto(`file://${folder}/five/network.html`)
  await complete(byTouch)
})

test('the twenty nodes of the default scenario, with a double spend by hand', async () => {
  name = 'twenty'
  page = await open(browser)
  await page.goto(`file://${folder}/twenty/network.html`)
  const node = (name) => page.locator(`.node[data-at="${name}"] .disc`).click()
  await complete(byMouse, {
    spend: async () => {
      await page.keyboard.press('h') // too early
      await step('Cut the network in two')
      await page.keyboard.press('x')
      await step('Spend one coin twice')
      await page.getByRole('button', { name: 'Send a payment', exact: true }).click()
      await node('cat')
      await page.locator('.row', { hasText: 'ann → cat' }).getByRole('button', { name: 'spend the coin again' }).click()
      await node('kim')
    },
  })
})

test('a lab of real nodes, by mouse', async (t) => {
  name = 'lab'
  const dir = join(folder, 'lab')
  const said = await cairn('lab', 'up', '--detach', '--dir', dir, '--nodes', '4')
  t.after(() => cairn('lab', 'down', '--dir', dir))
  page = await open(browser)
  await page.goto(/^the whole lab +(http:\S+token=\S+)$/m.exec(said)[1])
  await page.waitForFunction(() => Number(document.querySelector('.on .stone + text')?.textContent) > 2) // coins can be spent
  await complete(byMouse)
})
