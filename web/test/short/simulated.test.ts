// A simulated network in the browser, by keyboard and by touch: cut, healed, saved, and cut at an earlier moment.
// CAIRN names the program, which must have been built with `make build`.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { launch, noComplaints, open } from '../helpers/browser'

const cairn = process.env.CAIRN ?? '../bin/cairn'
const folder = await mkdtemp(join(tmpdir(), 'cairn-simulated-'))
let browser, page

before(async () => {
  execFileSync(cairn, ['lab', 'page', folder], { stdio: 'ignore' })
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await rm(folder, { recursive: true, force: true })
})

/** The hash of the history: `cairn sim run` must compute the one that the saved scenario names. */
async function history() {
  const text = await page.evaluate(
    async () => (await window.sim.time.setSpeed(0), (await window.sim.share.scenario()).text()),
  )
  await writeFile(join(folder, 'saved.scenario'), text)
  let out
  try {
    out = execFileSync(cairn, ['sim', 'run', join(folder, 'saved.scenario'), '--seeds', '7', '--json'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    })
  } catch (e) {
    out = e.stdout // a verdict other than pass
  }
  const hash = JSON.parse(out).history_hash
  assert.ok(text.includes(hash), 'the saved scenario has another history')
  return hash
}

const headline = (text) => page.locator('.narration h1', { hasText: text }).waitFor()
const run = (speed) => page.evaluate((speed) => window.sim.time.setSpeed(speed), speed)

async function lesson(press, goBack) {
  await page.goto(`file://${folder}/network.html`)
  await page.locator('.axis').waitFor()
  const cutAt = await page.evaluate(() => window.sim.now())
  await press('x')
  await run(60)
  await headline(/[1-9] blocks? on one side, [1-9]/)
  await press('h')
  await headline('All 20 nodes agree')
  const first = await history()
  await goBack()
  await press('x')
  await page.waitForFunction((at) => window.sim.now() < at, cutAt) // it has gone back to before the cut
  await run(60)
  await headline(/[1-9] blocks? on one side, [1-9]/)
  assert.notEqual(await history(), first)
  noComplaints(page)
}

test('a network is cut, healed, saved and changed by keyboard', async () => {
  page = await open(browser)
  await lesson(
    (key) => page.keyboard.press(key),
    async () => {
      await page.locator('.axis').focus()
      for (
        let i = 0;
        i < 100 && (await page.evaluate(() => document.querySelector('.axis').getAttribute('aria-valuenow'))) > 150;
        i++
      )
        await page.keyboard.press('ArrowLeft')
    },
  )
  await page.evaluate(() => {
    location.hash = '#/nodes'
  })
  await page.getByRole('row', { name: /^ann .* and .* honest$/ }).waitFor()
})

test('the same by touch on a phone', async () => {
  page = await open(browser, { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })
  await lesson(
    (key) => page.locator(`[aria-keyshortcuts=${key}]`).tap(),
    () => page.locator('.axis').tap({ position: { x: 30, y: 8 } }),
  )
})
