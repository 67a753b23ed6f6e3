// Tests the HTML report of a run, opened offline. The scenario contains markup, which must be shown as text.
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { before, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import {
  assertAccessible,
  assertNoHorizontalScroll,
  launchForTests,
  open,
  resize,
  screenshot,
} from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { tempFolder } from '../helpers/tempFolder'

const folder = tempFolder('report')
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
const page = await open(await launchForTests())

before(async () => {
  await writeFile(join(folder, 'my.scenario'), scenario)
  const ended = cairn('sim', 'run', join(folder, 'my.scenario'), '--seeds', '7', '--report', join(folder, 'run.html'))
  await assert.rejects(ended, { code: 1 }) // the expectation "ann is banned" fails
  await page.context().setOffline(true)
  await page.goto(pathToFileURL(join(folder, 'run.html')).href)
})

const row = (memo: string) => page.locator('.matrix tbody tr', { hasText: memo })
const depths = (memo: string) => row(memo).locator('.cell .depth').allTextContents()

test('the report shows the title, the verdict, the checks and the command to repeat the run', async () => {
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
  assert.ok(checks.every((c: { meaning: string }) => c.meaning))
  assert.equal(await page.locator('.checks .verdict.fail').count(), 1)
  assert.equal(await page.locator('.scores tbody tr').count(), 4)
  await page.getByRole('columnheader', { name: 'in a block' }).waitFor()
})

test('seeking into the partition shows each payment as conflicted on the other side', async () => {
  await row('LEFT').getByText('−1').first().or(row('RIGHT').getByText('−1').first()).waitFor()
  await page.getByRole('button', { name: 'see it happen' }).first().click()
  await page.getByRole('heading', { name: /^The network is split: / }).waitFor()
  // Wait for two conflicted cells in each row. Counting four cells in total would also match the state at the end.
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

test('the space-time diagram draws nodes, blocks, payments and the partition', async () => {
  await page.getByRole('img', { name: /^Space-time diagram: .* Shaded: cut ann ben \| cat dan\.$/ }).waitFor()
  // The canvas shows the time of the previous test until its next frame.
  await page.waitForFunction(() => {
    const c = document.querySelector<HTMLCanvasElement>('.spacetime canvas')!
    const { data } = c.getContext('2d')!.getImageData(0, 0, c.width, c.height)
    const seen = new Set()
    for (let i = 0; i < data.length; i += 4) if (data[i + 3] > 250) seen.add(`${data[i]},${data[i + 1]},${data[i + 2]}`)
    const probe = c.parentElement!.appendChild(document.createElement('i'))
    return ['n0', 'n3', 'd-4', 'd-off', 'n1'].every((name) => {
      probe.style.color = `var(--${name})`
      return seen.has(getComputedStyle(probe).color.replace(/[^\d,]/g, ''))
    })
  })
})

test('the page of the payment that has lost marks its block as abandoned', async () => {
  const blocks = []
  for (const memo of ['LEFT', 'RIGHT']) {
    await row(memo).locator('a.what').click()
    blocks.push(await page.locator('.facts-list dd:has(a[href^="#/block/"])').innerText())
    await page.getByRole('link', { name: 'Report', exact: true }).click()
  }
  assert.deepEqual(blocks.map((text) => text.replace(/^…\w+/, '').trim()).sort(), ['', '(abandoned)'])
})

test('the report links to pages for payments and blocks', async () => {
  await row('EARLY').locator('a.what').click()
  await page.getByRole('heading', { name: /^Payment/ }).waitFor()
  await page.locator('.flow span.id').first().waitFor()
  assert.equal(await page.locator('a[href^="#/address/"]').count(), 0, 'a report has no pages of addresses')
  await page.locator('.facts-list a[href^="#/block/"]').first().click()
  await page.getByRole('heading', { name: /^Block \d+$/ }).waitFor()
  await page.getByText(/found by (ann|ben|cat|dan)/).waitFor()
  await page.getByRole('link', { name: 'Report', exact: true }).click()
  await page.locator('.report-header').waitFor()
})

test('the report is accessible on desktop and phone, and makes no requests', async () => {
  for (const [name, width, height] of [
    ['desktop', 1440, 900],
    ['phone', 390, 844],
  ] as const) {
    await resize(page, { width, height })
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
      await assertAccessible(page, `${name} ${colorScheme}`)
      await screenshot(page, `report-${name}-${colorScheme}`, true)
    }
    await assertNoHorizontalScroll(page)
  }
  assert.deepEqual(page.errors, [])
  assert.deepEqual(
    page.externalRequests.filter((url) => !url.startsWith('data:') && !url.endsWith('/run.html')),
    [],
  )
})

test('the report of a killed validator announces its heading to screen readers, and names the stall', async () => {
  const file = join(folder, 'killed.scenario')
  await writeFile(file, 'nodes ann ben cat\nvalidators ann ben cat\nblocks every 2s\nuntil 60s\nat 10s kill cat\n')
  await cairn('sim', 'run', file, '--seeds', '7', '--report', join(folder, 'killed.html'))
  await page.goto(pathToFileURL(join(folder, 'killed.html')).href)
  await page.getByRole('heading', { name: /^2 nodes of 3 agree/ }).waitFor()
  assert.equal(await page.locator('.headline [role=status]').textContent(), 'Not all nodes answer.')
  assert.match(await page.locator('.votes').innerText(), /^Finality is stalled: /)
})
