// Completes the guided tour on simulated networks, by keyboard and by touch, and in a lab of real nodes.
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import {
  assertAccessible,
  assertNoErrors,
  assertNoHorizontalScroll,
  launch,
  open,
  phone,
  screenshot,
  tabTo,
  type TestPage,
} from '../helpers/browser'
import { cairn, labLink } from '../helpers/cairn'

const folder = await mkdtemp(join(tmpdir(), 'cairn-tour-'))
let browser: Browser
let page: TestPage
let name: string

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

interface TourActions {
  next?: () => Promise<void>
  spend?: () => Promise<void>
}

type Press = (selector: string) => Promise<void>

const shoot = (what: string) => screenshot(page, `tour-${name}-${what.toLowerCase().replace(/\W+/g, '-')}`)

/** Waits until the tour shows the step with this title. */
async function step(title: string) {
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

const byKeyboard = async (selector: string) => {
  await tabTo(page, selector)
  await page.keyboard.press('Enter')
}
const byTouch = (selector: string) => page.locator(selector).first().tap()
const byMouse = (selector: string) => page.locator(selector).first().click()

/** Opens the definition of the first term, checks that it fits on the screen, and closes it. */
async function define(press: Press) {
  await press('.tour .term')
  await page.locator('.meaning:popover-open').waitFor()
  await shoot('term')
  const [left, right] = await page
    .locator('.meaning:popover-open')
    .evaluate((e) => [e.getBoundingClientRect().left, e.getBoundingClientRect().right])
  assert.ok(left >= 0 && right <= page.viewportSize()!.width, 'the definition is on the screen')
  await page.keyboard.press('Escape')
  assert.equal(await page.locator('.meaning:popover-open').count(), 0)
}

/** Completes the whole tour. `next` performs an ordinary step, and `spend` performs the double spend. */
async function complete(press: Press, { next = () => press('.tour .strong'), spend = next }: TourActions = {}) {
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
  await assertAccessible(page, name)
  await press('.tour .choice')
  await step('Heal the network')
  await next()
  await step('One history again')
  assert.match(
    (await page.locator('.tour').textContent())!,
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
  await assertNoHorizontalScroll(page)
  assertNoErrors(page)
  await page.context().close()
}

test('the tour can be completed by keyboard with five simulated nodes', async () => {
  name = 'five'
  page = await open(browser)
  await page.goto(`file://${folder}/five/network.html`)
  await complete(byKeyboard, { next: () => page.keyboard.press('n') }) // any key advances the tour
})

test('the tour can be completed by touch with five simulated nodes', async () => {
  name = 'phone'
  page = await open(browser, phone)
  await page.goto(`file://${folder}/five/network.html`)
  await complete(byTouch)
})

test('the tour follows a manual double spend in the default scenario', async () => {
  name = 'twenty'
  page = await open(browser)
  await page.goto(`file://${folder}/twenty/network.html`)
  const node = (name: string) => page.locator(`.node[data-at="${name}"] .disc`).click()
  await complete(byMouse, {
    spend: async () => {
      await page.keyboard.press('h') // healing too early must take the tour back one step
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

test('the tour can be completed by mouse in a lab of real nodes', async (t) => {
  name = 'lab'
  const dir = join(folder, 'lab')
  const output = await cairn('lab', 'up', '--detach', '--dir', dir, '--nodes', '4')
  t.after(() => cairn('lab', 'down', '--dir', dir))
  page = await open(browser)
  await page.goto(labLink(output))
  // Wait until the first coins have matured.
  await page.waitForFunction(() => Number(document.querySelector('.on .stone + text')?.textContent) > 2)
  await complete(byMouse)
})
