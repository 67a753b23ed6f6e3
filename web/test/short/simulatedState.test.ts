// Tests that the page of a simulation states only what has happened, and keeps nothing that is outdated.
import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import type { Page } from 'playwright-core'
import { encodeRun } from '../../src/sim/runLink'
import { assertNoErrors, laptop, screenshot } from '../helpers/browser'
import { until } from '../helpers/realNode'
import { compare, visit } from '../helpers/routes'
import { search } from '../helpers/search'
import { startSite } from '../helpers/site'

const site = await startSite()
const four = 'nodes kim lou max ned\npower 9 9 1 1\npurses 6\nblocks every 5s\nuntil 12h\n'

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })

/** Opens a link to a run of four nodes with further statements, and pauses it. */
async function openRun(t: TestContext, statements: string, seconds: number) {
  const page = await site.open(t, laptop)
  const run = await encodeRun({ scenario: four + statements, seed: 7, until: 1000 * seconds })
  await page.goto(site.url(`network.html?run=${run}#/`))
  await button(page, 'Pause').click()
  return page
}

/** Opens a route at a time, in ms since 1970. */
async function visitMoment(page: Page, route: string, at: number): Promise<void> {
  await visit(page, `${route}?at=${new Date(at).toISOString()}`)
  await button(page, 'back to live').waitFor()
}

test('a payment stays unheard of beyond a long cut, where the search still finds the blocks', async (t) => {
  const page = await openRun(t, 'at 10s cut kim lou | max ned\nat 20s kim pays lou 5 as P1\n', 400)
  const cells = page.locator('.pay .meter, .pay .bars > :not(.node-names)')
  await until(async () => {
    const beyond = (await cells.allTextContents()).slice(2).join()
    return /^(–|not heard of),(–|not heard of)$/.test(beyond) ? '' : `max and ned show "${beyond}"`
  })
  await screenshot(page, 'long-cut')
  const { hash, height } = await page.evaluate(() => window.sim['blocks'].toSorted((a, b) => b.height - a.height)[0])
  await visit(page, 'nodes?from=max')
  assert.equal(await search(page, String(height)), `#/block/${hash}`)
  assert.equal(await search(page, String(height + 1)), 'nothing is known by that name')
  assertNoErrors(page)
})

test('the past has the connections of its time', async (t) => {
  const page = await openRun(t, 'at 30s turn ned spamming\n', 60)
  const zero = await page.evaluate(() => window.sim.info!.zero)
  const links = async () => await page.locator('.link[data-at$=ned]').evaluateAll((all) => all.map((e) => e.ariaLabel))
  const waitForAll = (state: string) => {
    const expected = ['kim', 'lou', 'max'].map((name) => `${name} – ned: ${state}`)
    return until(async () => compare('links', await links(), expected).join())
  }
  await visitMoment(page, '', zero + 55_000)
  await waitForAll('not connected')
  await visitMoment(page, '', zero + 25_000)
  await waitForAll('connected')
  assertNoErrors(page)
})

test('the risk of a payment is never unknown while its block travels', async (t) => {
  const page = await openRun(t, 'links 1s\nat 20s kim pays lou 5 as P1\n', 60)
  const { id, found } = await page.evaluate(() => {
    const [{ txid, blocks }] = window.sim['paymentList']
    return { id: txid, found: blocks[0].seen }
  })
  for (const at of [found + 100, found + 600, found + 20_000]) {
    await visitMoment(page, `payment/${id}`, at)
    await page.locator('.depths small', { hasText: /\d/ }).first().waitFor()
    await page.locator('.outcome[data-outcome]').waitFor()
    assert.doesNotMatch(await page.locator('main').innerText(), /unknown/)
  }
  await page.getByText('against a tenth of all work').waitFor()
  assertNoErrors(page)
})

test('the labels of crossing links do not cover each other', async (t) => {
  const page = await openRun(t, 'at 1s slow kim > max by 1s\nat 1s slow lou > ned by 3s\n', 5)
  await page.locator('.link text').nth(1).waitFor()
  const labels = await page.locator('.link text').all()
  const [a, b] = await Promise.all(labels.map(async (label) => (await label.boundingBox())!))
  await screenshot(page, 'crossing-labels')
  assert.ok(Math.abs(a.x - b.x) > a.width || Math.abs(a.y - b.y) > a.height, JSON.stringify([a, b]))
})

test('the band of final blocks does not cover the label of a gap', async (t) => {
  const statements = 'validators kim lou max\nat 10s cut kim lou max | ned\n'
  const page = await openRun(t, statements, 400)
  const label = (await page.locator('.tree .left-out text').first().boundingBox())!
  const band = (await page.locator('.tree .band rect').first().boundingBox())!
  await screenshot(page, 'final-gap')
  assert.ok(band.x < label.x && label.x < band.x + band.width, 'the gap is not among the final blocks')
  assert.ok(label.y >= band.y + band.height, JSON.stringify([label, band]))
})

test('the editor asks before it replaces a typed text, and shows an error once, until it is corrected', async (t) => {
  const page = await openRun(t, '', 0)
  const field = page.getByLabel('Text of the scenario')
  const choose = (index: number) => page.locator('.editor select').selectOption({ index })
  await button(page, 'Edit').click()
  await choose(2)
  assert.notEqual(await field.inputValue(), four)
  const typed = `title Mine\n${four}`
  await field.fill(typed)
  await choose(1)
  await screenshot(page, 'editor-question')
  await button(page, 'No').click()
  assert.equal(await field.inputValue(), typed)
  await choose(1)
  await button(page, 'Yes').click()
  assert.equal(await field.inputValue(), four)

  await field.evaluate(async (e: HTMLTextAreaElement) => {
    e.value += 'nonsense\n'
    e.dispatchEvent(new Event('input'))
    await new Promise(requestAnimationFrame)
    e.form!.querySelector<HTMLElement>('[type=submit]')!.click() // before the text is checked
  })
  await button(page, 'line 6').waitFor()
  assert.equal(await page.locator('.problems .wrong').count(), 1)
  await field.fill(four)
  await button(page, 'line 6').waitFor({ state: 'detached' })
  assert.equal(await page.locator('.problems .wrong').count(), 0)
  assertNoErrors(page)
})

test('an exercise has its own speed, and says when its time is up', async (t) => {
  const page = await openRun(t, '', 0)
  const speed = page.getByLabel('Speed')
  const follow = (name: string) => page.getByRole('link', { name, exact: true }).click()
  await speed.selectOption('10')
  await follow('Lesson')
  await follow('Play')
  await button(page, 'Pause').waitFor()
  assert.equal(await speed.inputValue(), '10')
  await follow('Lesson')
  await page.getByRole('button', { name: 'Heal the network' }).click()
  await page.locator('.exercise').waitFor()
  assert.equal(await speed.inputValue(), '1')
  await speed.selectOption('300')
  await button(page, '● the end').waitFor()
  await page.getByText('The time is up.').waitFor()
  await screenshot(page, 'exercise-over')
  await button(page, 'Play').click()
  await button(page, 'back to the end').waitFor()
  assertNoErrors(page)
})

test('Details agree with Play about a cut, and a failed search stays on its page', async (t) => {
  const page = await openRun(t, 'at 10s cut kim lou | max ned\nat 11s kim pays lou 5 as P1\n', 12)
  await visit(page, 'nodes')
  assert.equal(await page.getByRole('row', { name: /^kim/ }).getByRole('cell').nth(2).innerText(), 'lou')
  assert.equal(await search(page, 'abc'), 'nothing is known by that name')
  await visit(page, 'payments')
  assert.equal(await page.locator('.search [role=status]').textContent(), '')
  await page.getByTitle('ned: not heard of').getByText('–').waitFor()
  assert.match(await search(page, 'P1'), /^#\/payment\//)
  await page.locator('.depths li', { hasText: 'ned' }).getByText('not heard of').waitFor()
  assertNoErrors(page)
})

test('? opens the help, and no key acts behind a dialog', async (t) => {
  const page = await openRun(t, '', 0)
  await page.keyboard.press('?')
  await page.getByRole('dialog', { name: 'Keys and terms' }).waitFor()
  await page.keyboard.press('x')
  await page.keyboard.press('Escape')
  await button(page, 'Edit').click()
  await page.locator('.editor').click({ position: { x: 3, y: 3 } })
  for (const key of 'x/') await page.keyboard.press(key)
  assert.deepEqual((await page.evaluate(() => window.sim.currentRun())).acts, [])
  assert.equal(new URL(page.url()).hash, '#/')
  assertNoErrors(page)
})

test('an exercise keeps the focus on Check, and its controls in view', async (t) => {
  const page = await site.open(t, { viewport: { width: 1280, height: 800 } })
  const assertInView = async (selector: string) => {
    const isOnTop = await page.locator(selector).evaluate((e) => {
      const { x, y, width, height } = e.getBoundingClientRect()
      return e.contains(document.elementFromPoint(x + width / 2, y + height / 2))
    })
    assert.ok(isOnTop, `${selector} is covered`)
  }
  await page.goto(site.url('network.html#/lesson'))
  await page.getByRole('button', { name: 'Heal the network' }).click()
  await button(page, 'Check').press('Enter')
  await page.getByRole('heading', { name: 'Not solved yet' }).waitFor()
  await page.locator('.exercise [type=submit]:focus').waitFor()
  await page.locator('.node').first().press('Enter')
  await page.locator('.node-menu').waitFor()
  for (const part of ['h2', '[type=submit]']) await assertInView(`.exercise ${part}`)
  await button(page, 'Leave').click()
  await page.setViewportSize({ width: 360, height: 640 })
  await page.getByRole('button', { name: 'Find the Byzantine node' }).click()
  for (const part of ['select', 'input', '[type=submit]']) await assertInView(`.exercise ${part}`)
  assertNoErrors(page)
})

test('work that an older page has saved, but not begun, gets the present rules', async (t) => {
  const page = await site.open(t)
  const key = 'cairn lesson 1'
  const blank = { format: 1, version: '0.24.0', name: '', student: 5, chapters: {}, exercises: {} }
  await page.goto(site.url('network.html#/lesson'))
  for (const [chapters, revision] of [
    [{}, 1],
    [{ split: { step: 1 } }, undefined],
  ]) {
    await page.getByRole('button', { name: 'Heal the network' }).waitFor()
    await page.evaluate(([key, work]) => localStorage.setItem(key, work), [key, JSON.stringify({ ...blank, chapters })])
    await page.reload()
    await page.getByRole('button', { name: 'Heal the network' }).waitFor()
    const work = await page.evaluate((key) => JSON.parse(localStorage.getItem(key)!), key)
    assert.deepEqual([work.student, work.revision], [5, revision])
  }
})
