// The report of a run: one file that is opened without a network, whatever its scenario says.
// CAIRN names the program; SHOTS a folder for screenshots (default: none are kept).
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { launch, open } from '../helpers/browser'

const folder = await mkdtemp(join(tmpdir(), 'cairn-report-'))
const shots = process.env.SHOTS ?? folder
const title = '</script><img src=x onerror=document.title=1> & "two" truths'
const scenario = `# <b>Bold</b> words stay words.
title    ${title}
nodes    ann ben cat dan
until    130s
at 5s    ann pays ben 5 as EARLY
at 30s   cut ann ben | cat dan
at 32s   ann pays ben 7 as LEFT
at 32s   ann pays dan 7 as RIGHT with the coin of LEFT via cat
at 85s   heal
expect   during the cut: each side grows
expect   one of LEFT RIGHT is confirmed
expect   ann is banned
`
let browser, page

before(async () => {
  await writeFile(join(folder, 'my.scenario'), scenario)
  const ended = promisify(execFile)(process.env.CAIRN ?? '../bin/cairn', [
    'sim',
    'run',
    join(folder, 'my.scenario'),
    '--seeds',
    '7',
    '--report',
    join(folder, 'run.html'),
  ])
  await assert.rejects(ended, { code: 1 }) // one expectation does not come true
  browser = await launch()
  page = await open(browser)
  await page.context().setOffline(true)
  await page.goto(pathToFileURL(join(folder, 'run.html')).href)
})

after(async () => {
  await browser?.close()
  await rm(folder, { recursive: true, force: true })
})

const row = (memo) => page.locator('.matrix tbody tr', { hasText: memo })
const depths = (memo) => row(memo).locator('.cell .depth').allTextContents()

test('it says what happened, whether it was right, and how to repeat it', async () => {
  await page.getByRole('heading', { level: 1, name: title }).waitFor()
  await page.getByText('<b>Bold</b> words stay words.', { exact: true }).waitFor()
  await page.getByText('failed 1 check of 11 did not hold: expect ann is banned.').waitFor()
  await page.getByText('cairn sim run report.scenario --seeds 7').waitFor()
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('link', { name: 'scenario', exact: true }).click(),
  ])
  assert.equal(await readFile(await download.path(), 'utf8'), scenario)
  assert.equal(download.suggestedFilename(), 'report.scenario')
  const { checks } = JSON.parse(await readFile(join(folder, 'run.json'), 'utf8'))
  assert.equal(await page.locator('.checks tbody tr').count(), checks.length)
  assert.ok(checks.every((c) => c.meaning))
  assert.equal(await page.locator('.checks .verdict.fail').count(), 1)
  assert.equal(await page.locator('.scores tbody tr').count(), 4)
})

test('its slider goes back into the cut, where each side believes in its own payment', async () => {
  await row('LEFT').getByText('−1').first().or(row('RIGHT').getByText('−1').first()).waitFor()
  await page.getByRole('button', { name: 'see it happen' }).first().click()
  await page.getByRole('heading', { name: /^The network is split: / }).waitFor()
  // At the end, too, four cells are ruled out: all of one payment.
  await page.waitForFunction(
    () =>
      [...document.querySelectorAll('.matrix tbody tr')].filter(
        (row) => row.querySelectorAll('.cell .doff').length === 2,
      ).length === 2,
  )
  assert.deepEqual(
    (await depths('LEFT')).map((d) => d === '−1'),
    [false, false, true, true],
  )
  assert.deepEqual(
    (await depths('RIGHT')).map((d) => d === '−1'),
    [true, true, false, false],
  )
  await page.getByRole('button', { name: 'back to the end' }).click()
})

test('messages are drawn between the lines of the nodes, and the cut is shaded', async () => {
  await page.getByRole('img', { name: /^Space-time diagram: .* Shaded: cut ann ben \| cat dan\.$/ }).waitFor()
  const inks = await page.locator('.spacetime canvas').evaluate((c) => {
    const { data } = c.getContext('2d').getImageData(0, 0, c.width, c.height)
    const seen = new Set()
    for (let i = 0; i < data.length; i += 4) if (data[i + 3] > 250) seen.add(`${data[i]},${data[i + 1]},${data[i + 2]}`)
    const probe = c.parentElement.appendChild(document.createElement('i'))
    return ['n0', 'n3', 'd-4', 'd-off', 'n1'].map((name) => {
      probe.style.color = `var(--${name})`
      return seen.has(getComputedStyle(probe).color.replace(/[^\d,]/g, ''))
    })
  })
  assert.deepEqual(inks, [true, true, true, true, true])
})

test('payments and blocks have pages of their own', async () => {
  await row('EARLY').locator('a.what').click()
  await page.getByRole('heading', { name: /^Payment/ }).waitFor()
  await page.locator('.facts-list a[href^="#/block/"]').first().click()
  await page.getByRole('heading', { name: /^Block \d+$/ }).waitFor()
  await page.getByText(/found by (ann|ben|cat|dan)/).waitFor()
  await page.getByRole('link', { name: 'Report', exact: true }).click()
  await page.locator('.report-header').waitFor()
})

test('everybody can read it, on any screen, and it asks nobody', async () => {
  const axe = await readFile(new URL('../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8')
  for (const [name, width, height] of [
    ['desktop', 1440, 900],
    ['phone', 390, 844],
  ]) {
    await page.setViewportSize({ width, height })
    for (const colorScheme of ['light', 'dark']) {
      await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
      await page.evaluate(`${axe}; 0`) // evaluated by the debugger, which the policy does not bind
      const { violations } = await page.evaluate(() => window.axe.run())
      assert.deepEqual(
        violations.map(
          (v) =>
            `${name} ${colorScheme} ${v.id}: ${v.nodes
              .slice(0, 3)
              .map((n) => n.html.slice(0, 160))
              .join('\n')}`,
        ),
        [],
      )
      await page.screenshot({ path: join(shots, `report-${name}-${colorScheme}.png`), fullPage: true })
    }
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width, name)
  }
  assert.deepEqual(page.complaints, [])
  assert.deepEqual(
    page.outside.filter((url) => !url.startsWith('data:') && !url.endsWith('/run.html')),
    [],
  )
})
