// Tests the page of a scenario run on real nodes. When the run ends, its report must replace the page, even if the page
// is hidden, or was opened at the last moment.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { launchForTests, open } from '../helpers/browser'
import { cairnPath } from '../helpers/cairn'
import { tempFolder } from '../helpers/tempFolder'

// The verdict is unknown if no block is found for 15 s. At the default interval, that happens in one run of 2,000.
const scenario = `title    "One payment"
nodes    ann ben
blocks   every 1s
until    20s
at 1s    ann pays ben 5 as EARLY
expect   by 15s: all agree
expect   no honest node is banned
`

/** Runs in the browser. While `document.hidden` is true, it skips all intervals, as Chrome does for a minute. */
function throttleIntervals(): void {
  const { setInterval } = window
  Object.assign(window, { setInterval: (f: () => void, ms: number) => setInterval(() => document.hidden || f(), ms) })
}

const browser = await launchForTests()

test('the report replaces the page when the run ends', async (t) => {
  const [page, late] = await Promise.all([open(browser), open(browser)])
  const folder = tempFolder('ended')
  await writeFile(join(folder, 'one.scenario'), scenario)
  const run = spawn(cairnPath, ['lab', 'run', join(folder, 'one.scenario'), '--dir', join(folder, 'run')], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const ended = new Promise((resolve) => run.once('exit', resolve))
  let output = ''
  run.stderr.on('data', (text) => (output += text))
  t.after(() => {
    run.kill()
    return ended
  })
  const waitForOutput = (pattern: RegExp) =>
    new Promise<string>((resolve, reject) => {
      const check = () => pattern.test(output) && resolve(pattern.exec(output)![1])
      check()
      run.stderr.on('data', check)
      void ended.then(() => reject(new Error(output)))
    })
  const link = await waitForOutput(/(http:\S+token=\S+)/)
  await page.addInitScript(throttleIntervals)
  await page.goto(link)
  await page.locator('.claims .verdict', { hasText: '✓ passed' }).first().waitFor()
  await page.evaluate(() => {
    Object.defineProperty(document, 'hidden', { value: true })
    document.dispatchEvent(new Event('visibilitychange'))
  })
  await waitForOutput(/(histories, logs)/)
  await late.goto(link)
  assert.equal(await ended, 0, output)
  for (const p of [page, late]) {
    await p.getByRole('heading', { level: 1, name: 'One payment' }).waitFor()
    assert.deepEqual(await p.locator('.report-header .claims .verdict').allTextContents(), ['passed', 'passed'])
    await p.getByText(join(folder, 'run', 'report.html')).waitFor()
    await p.locator('a.what', { hasText: 'ann → ben' }).click() // the report works after the server has exited
    await p.getByRole('heading', { name: /^Payment/ }).waitFor()
  }
})
