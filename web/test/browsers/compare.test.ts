// Plays chapter 1 and opens a shared link in WebKitGTK and Firefox, and compares the results. `make browsers` runs it.
import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { pathToFileURL } from 'node:url'
import { Key, type WebDriver } from 'selenium-webdriver'
import { encodeRun, type SharedRun } from '../../src/sim/runLink'
import type { TimelineUpdate } from '../../src/sources/rpcTypes'
import { patience, reportBrokenValues } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { studentScript } from '../helpers/lesson'
import { tempFolder } from '../helpers/tempFolder'
import { startFirefox, startWebKit } from './drivers'
import { Tab } from './tab'

declare global {
  interface Window {
    errors: string[]
  }
}

const healAt = 90_000
const doubleSpend = {
  scenario: 'title "A double spend"\nnodes ann ben cat dan\npower 40 30 20 10\nuntil 600s\n',
  seed: 7,
  acts: [
    { at: 20_000, text: 'cut ann ben | cat dan' },
    { at: 25_000, text: 'ann pays ben 5 as FIRST' },
    { at: 26_000, text: 'ann pays cat 5 with the coin of FIRST via cat' },
    { at: healAt, text: 'heal' },
  ],
  until: healAt + 10_000,
} satisfies SharedRun

/** Runs in the browser, and collects errors in window.errors, because WebKit's driver does not report them. */
function recordErrors(): void {
  window.errors = []
  console.error = console.warn = (...parts) => window.errors.push(parts.join(' '))
  addEventListener('error', (e) => window.errors.push(e.message))
  addEventListener('unhandledrejection', (e) => window.errors.push(String(e.reason)))
  addEventListener('securitypolicyviolation', (e) => window.errors.push(`violation of ${e.violatedDirective}`))
}

/** Writes network.html with the test's scripts, and returns its URL. They precede the CSP, and so are exempt from it. */
async function writePage(): Promise<string> {
  const folder = tempFolder('compare')
  await cairn('lab', 'page', folder)
  const file = join(folder, 'network.html')
  // tsx wraps named functions in __name().
  const scripts = ['window.__name = (f) => f', `(${recordErrors})()`, `(${reportBrokenValues})()`, studentScript(7)]
  const policy = '<meta http-equiv="Content-Security-Policy"'
  const html = await readFile(file, 'utf8')
  await writeFile(
    file,
    html.replace(policy, () => `<script>${scripts.join(';')}</script>${policy}`),
  )
  return pathToFileURL(file).href
}

const page = await writePage()

/** Mines the block of chapter 1, and returns the headlines and hashes on the way. */
async function mine(tab: Tab): Promise<string[]> {
  await tab.driver.get(page)
  await tab.press('Start: mine a block')
  const seen = [await tab.see(/needs a hash/)]
  await tab.find('[type=radio]').sendKeys(Key.SPACE)
  for (let tries = 0; !seen.at(-1)!.startsWith('You found');) {
    await tab.press(tries < 3 ? 'Try the next nonce' : 'Try 1 000')
    tries += tries < 3 ? 1 : 1000
    const headline = await tab.see(new RegExp(`^${[...String(tries)].join(' ?')} tr|^You found`))
    seen.push(await tab.evaluate(() => document.querySelector('.mine-hash p')!.textContent), headline)
  }
  await tab.find('.lesson-clock .waiting')
  return seen
}

/** Answers the closing question of chapter 1, and returns the headline and the verdict. */
async function answer(tab: Tab): Promise<string[]> {
  await tab.press('Closing question')
  await tab.find('[type=radio]').sendKeys(Key.SPACE)
  await tab.press('Give this answer')
  return [await tab.find('.verdict-line').getText(), await tab.see(/./)]
}

/** Stops the simulation at a time in ms that it has passed. */
const rewind = (tab: Tab, at: number) =>
  tab.evaluate(async (at) => {
    await window.sim.time.setSpeed(0)
    await window.sim.time.rewind!(window.sim.info!.zero + at)
  }, at)

/** Opens the shared link, and returns the headlines after and before the heal, and the hashes of all blocks. */
async function openLink(tab: Tab): Promise<string[]> {
  await tab.driver.get(`${page}?run=${await encodeRun(doubleSpend)}`)
  await tab.find('.double-spend')
  await rewind(tab, doubleSpend.until) // the run has continued since the page opened
  const healed = await tab.see(/is undone\.$/)
  const hashes = await tab.evaluate(async () => {
    const [{ blocks }] = (await window.sim.call([['gettimeline', '']])) as TimelineUpdate[]
    return blocks.map((b) => b.hash)
  })
  assert.ok(hashes.length > 20, `the run has only ${hashes.length} blocks`)
  await rewind(tab, healAt - 1000)
  return [healed, await tab.see(/spent on both sides\.$/), ...hashes]
}

/** Runs all steps in one browser, and returns the texts that must be the same in the other. */
async function visit(t: TestContext, name: string, driver: WebDriver): Promise<string[]> {
  const tab = new Tab(driver)
  const seen: string[] = []
  const step = (title: string, run: () => Promise<unknown>) =>
    t.test(`${name}: ${title}`, { timeout: 2 * patience }, async () => {
      await run().finally(() => screenshot(driver, `${name}-${title.replaceAll(' ', '-')}`))
      assert.deepEqual(await tab.evaluate(() => window.errors.splice(0)), [], 'the page reported errors')
    })
  t.diagnostic(`${name} ${(await driver.getCapabilities()).getBrowserVersion()}`)
  await driver.manage().window().setRect({ width: 1280, height: 860 })
  await step('mining', async () => {
    seen.push(...(await mine(tab)))
    assert.ok(await tab.evaluate(() => matchMedia('(prefers-reduced-motion)').matches), 'motion is not reduced')
  })
  await step('round dots', async () => {
    const { width, height } = await tab.dotSize('.try-dots .zone-2')
    assert.ok(width < 9 && Math.abs(width - height) <= 2, `a dot has ${width} × ${height} pixels`)
  })
  await step('underlined term', async () => assert.equal(await tab.decoration('.term'), 'underline dotted 1.5px'))
  await step('closing question', async () => seen.push(...(await answer(tab))))
  await step('shared link', async () => seen.push(...(await openLink(tab))))
  await step('underlined payment', async () => {
    await tab.find('.double-spend .what').sendKeys(Key.ENTER)
    assert.equal(await tab.decoration('.double-spend .what[aria-pressed=true]'), 'underline solid 2px')
  })
  return seen
}

async function screenshot(driver: WebDriver, name: string): Promise<void> {
  const folder = process.env.SHOTS
  if (!folder) return
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, `${name}.png`), await driver.takeScreenshot(), 'base64')
}

test('WebKitGTK and Firefox show the same headlines and hashes', async (t) => {
  const results: string[][] = []
  for (const [name, start] of Object.entries({ webkit: startWebKit, firefox: startFirefox })) {
    const driver = await start()
    results.push(await visit(t, name, driver).finally(() => driver.quit()))
  }
  assert.deepEqual(results[0], results[1])
  t.diagnostic(`${results[0].length} texts are the same`)
})
