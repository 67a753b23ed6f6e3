// Tests a simulated network in the browser: cutting, healing, saving the scenario, and rewinding to cut earlier.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assertNoErrors, launchForTests, open, phone, type TestPage } from '../helpers/browser'
import { cairn, historyHash } from '../helpers/cairn'
import { tempFolder } from '../helpers/tempFolder'

const folder = tempFolder('simulated')
await cairn('lab', 'page', folder)
const browser = await launchForTests()
let page: TestPage

/** Saves the scenario, checks that `cairn sim run` reproduces its history hash, and returns the hash. */
async function history() {
  const text = await page.evaluate(
    async () => (await window.sim.time.setSpeed(0), (await window.sim.share.scenario!()).text()),
  )
  const hash = await historyHash(text, 7)
  assert.ok(text.includes(hash), 'the saved scenario has another history')
  return hash
}

const headline = (text: string | RegExp) => page.locator('.narration h1', { hasText: text }).waitFor()
const run = (speed: number) => page.evaluate((speed) => window.sim.time.setSpeed(speed), speed)

async function lesson(press: (key: string) => Promise<void>, stepBack: () => Promise<void>) {
  await page.goto(`file://${folder}/network.html#/`)
  await page.locator('.axis').waitFor()
  const cutAt = await page.evaluate(() => window.sim.now())
  await press('x')
  await run(60)
  await headline(/[1-9] blocks? on one side, [1-9]/)
  await press('h')
  await headline('All 20 nodes agree')
  const first = await history()
  // The first cut is after 180 s. The distance from there depends on how long the steps above took.
  const selected = async () => Number(await page.locator('.axis').getAttribute('aria-valuenow'))
  for (let i = 0; i < 1000 && (await selected()) > 150; i++) await stepBack()
  await press('x')
  await page.waitForFunction((at) => window.sim.now() < at, cutAt) // the simulation has rewound to before the first cut
  await run(60)
  await headline(/[1-9] blocks? on one side, [1-9]/)
  assert.notEqual(await history(), first)
  assertNoErrors(page)
}

test('a simulation can be cut, healed, saved and rewound by keyboard', async () => {
  page = await open(browser)
  await lesson(
    (key) => page.keyboard.press(key),
    () => page.locator('.axis').press('ArrowLeft'),
  )
  await page.evaluate(() => {
    location.hash = '#/nodes'
  })
  await page.getByRole('row', { name: /^ann .* and .* honest$/ }).waitFor()
  await page.evaluate(async () => {
    await window.sim.applyEvent('ann pays ben 1') // time is paused, so no block confirms it
    location.hash = '#/waiting'
  })
  await page
    .getByRole('cell', { name: /^[\d.]+ m?s$/ })
    .first()
    .waitFor()
})

test('a simulation can be cut, healed, saved and rewound by touch on a phone', async () => {
  page = await open(browser, phone)
  await lesson(
    (key) => page.locator(`[aria-keyshortcuts=${key}]`).tap(),
    () => page.locator('.axis').tap({ position: { x: 30, y: 8 } }),
  )
})
