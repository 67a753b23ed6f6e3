// Tests the page where schools put it: in sandboxed frames, without storage or a clipboard, and over plain HTTP.
import assert from 'node:assert/strict'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Frame } from 'playwright-core'
import { decodeRun } from '../../src/sim/runLink'
import { assertAccessible, assertNoErrors, phone, screenshot, type TestPage } from '../helpers/browser'
import { marksOf } from '../helpers/lesson'
import { startSite } from '../helpers/site'

const site = await startSite()

/** Opens a course page that embeds the simulation in a frame with the given attributes, and returns that frame. */
async function embed(page: TestPage, attributes: string): Promise<Frame> {
  await writeFile(
    join(site.folder, 'course.html'),
    `<link rel="icon" href="data:,"><iframe width="1400" height="860" ${attributes}></iframe>`,
  )
  await page.goto(site.url('course.html'))
  return (await (await page.locator('iframe').elementHandle())!.contentFrame())!
}

const button = (frame: Frame, name: string) => frame.getByRole('button', { name, exact: true })
const link = (frame: Frame, name: string) => frame.getByRole('link', { name, exact: true })
const solved = (frame: Frame) => frame.getByRole('heading', { name: 'Solved', exact: true }).waitFor()

/** Starts the exercise "Heal the network" from any screen with the link to the lesson. */
async function startExercise(frame: Frame): Promise<void> {
  await link(frame, 'Lesson').click()
  await frame.getByRole('button', { name: 'Heal the network' }).click()
  await button(frame, 'Try again').waitFor()
}

/** Repairs the nodes of "Heal the network", and checks the solution. */
async function solve(frame: Frame): Promise<void> {
  const [, crashed, skewed] = /(\w+) has crashed, and (\w+)’s clock/.exec(await frame.locator('.exercise').innerText())!
  for (const [node, repair] of [
    [crashed, 'Start'],
    [skewed, 'Correct its clock, 10 min ahead'],
  ]) {
    await frame.locator(`.node[data-at="${node}"] .disc`).click()
    await button(frame, repair).click()
    await button(frame, repair).waitFor({ state: 'detached' })
    await button(frame, 'Close').click()
  }
  await button(frame, 'Check').click()
  await solved(frame)
}

async function heal(frame: Frame): Promise<void> {
  await button(frame, 'Heal all').click()
  await button(frame, 'Heal all').waitFor({ state: 'detached' })
}

/** Reloads only the frame, and waits until its page has started again. */
async function reload(frame: Frame): Promise<void> {
  await frame.evaluate(() => {
    Object.assign(window, { sim: undefined })
    location.reload()
  })
  await frame.waitForFunction(() => window.sim)
}

/** Returns the results that `cairn lab mark` finds in a text. */
async function marksIn(text: string) {
  const file = join(await mkdtemp(join(site.folder, 'submissions-')), 'work.txt')
  await writeFile(file, text)
  return marksOf(file)
}

/** Hands in the work from a frame, which cannot be sure of its downloads, and returns the text. */
async function handInText(frame: Frame): Promise<string> {
  await link(frame, 'Lesson').click()
  await frame.getByLabel('Your name').fill('Ana')
  await button(frame, 'Hand in everything').click()
  return frame.getByLabel('If no download starts').inputValue()
}

/** Returns the clipboard's text, by pasting it into a new tab. */
async function clipboard(page: TestPage): Promise<string> {
  const tab = await page.context().newPage()
  await tab.setContent('<textarea></textarea>')
  await tab.locator('textarea').press('ControlOrMeta+v')
  const text = await tab.locator('textarea').inputValue()
  await tab.close()
  return text
}

test('the lesson and an exercise work in a sandboxed frame, and survive a reload of the frame', async (t) => {
  const page = await site.open(t)
  const frame = await embed(page, `sandbox="allow-scripts" src="${site.url('network.html')}#/lesson/split"`)
  await button(frame, 'Cut the network').click()
  await startExercise(frame)
  await heal(frame)
  await solve(frame)
  await screenshot(page, 'sandbox-solved')
  await reload(frame)
  await solved(frame)
  assertNoErrors(page) // before the browser complains about the download
  const text = await handInText(frame)
  assert.match(text, /Cut the network: begun/)
  assert.deepEqual(await marksIn(text), { lesson: 'not solved', heal: 'solved' })
  await frame.getByText('only until the tab is closed').waitFor()
})

for (const attribute of ['src', 'srcdoc']) {
  test(`dialogs, search, rewinding, sharing and marking work in a sandboxed frame with ${attribute}`, async (t) => {
    const page = await site.open(t)
    const html = await readFile(join(site.folder, 'network.html'), 'utf8')
    const value =
      attribute === 'src' ? site.url('network.html') : html.replaceAll('&', '&amp;').replaceAll('"', '&quot;')
    const frame = await embed(page, `sandbox="allow-scripts" ${attribute}="${value}"`)
    await link(frame, 'play freely').click()
    await button(frame, 'Keys and terms').click()
    await button(frame, 'Close').click()
    await button(frame, 'Edit').click()
    await frame.getByLabel('Text of the scenario').fill('title Embedded\nnodes ann ben cat\nuntil 1h\n')
    await button(frame, 'Start').click()
    await frame.getByRole('heading', { name: /^All 3 nodes agree up to block [1-9]/ }).waitFor()
    await frame.locator('.axis').press('Home')
    await frame.waitForFunction(() => location.hash.startsWith('#/?at='))
    await button(frame, 'Cut the network in two').click()
    await button(frame, 'Heal all').waitFor()
    await frame.getByRole('link', { name: 'Details' }).click()
    await frame.getByRole('searchbox').fill('0')
    await frame.getByRole('searchbox').press('Enter')
    await frame.getByRole('heading', { name: 'Block 0' }).waitFor()
    assertNoErrors(page)
    await frame.getByText('Share', { exact: true }).click()
    await button(frame, 'Save scenario').click()
    assert.match(await frame.getByLabel('If no download starts').inputValue(), /Embedded[^]*cut /)
    await screenshot(page, `sandbox-${attribute}`)
    await frame.getByText('Share', { exact: true }).click()
    await startExercise(frame)
    await button(frame, 'Check').click()
    await frame.getByRole('heading', { name: 'Not solved yet' }).waitFor()
    assert.equal((await marksIn(await handInText(frame))).heal, 'not solved')
  })
}

test('settings work and a reload keeps the work while storage is denied', async (t) => {
  const page = await site.open(t, { colorScheme: 'light' })
  await page.addInitScript(() => {
    for (const name of ['localStorage', 'sessionStorage'])
      Object.defineProperty(window, name, {
        get: () => {
          throw new DOMException('denied', 'SecurityError')
        },
      })
  })
  await page.goto(site.file('network.html') + '#/lesson')
  const frame = page.mainFrame()
  await button(frame, 'Use dark colours').click()
  await page.locator('[data-look=dark]').waitFor()
  await page.getByLabel('Your name').fill('Ana')
  await startExercise(frame)
  await page.reload()
  await button(frame, 'Leave').click()
  assert.equal(await page.getByLabel('Your name').inputValue(), 'Ana')
  assertNoErrors(page)
})

test('both Copy buttons work over plain HTTP', async (t) => {
  const page = await site.open(t)
  await page.goto(site.url('site/index.html#/lesson', 'school.test'))
  assert.deepEqual(await page.evaluate(() => [isSecureContext, 'clipboard' in navigator]), [false, false])
  const frame = page.mainFrame()
  await page.getByLabel('Your name').fill('Ana')
  await button(frame, 'Copy as text').click()
  await page.getByText('Copied.').waitFor()
  assert.match(await clipboard(page), /^Cairn lesson: Ana\n[^]*\?run=/)
  await link(frame, 'Play').click()
  await page.getByText('Share', { exact: true }).click()
  await button(frame, 'Copy link').click()
  await page.locator('.sheet').getByText('Copied.').waitFor()
  const shared = await clipboard(page)
  assert.match(shared, /^http:\/\/school\.test:\d+\/site\/index\.html\?run=/)
  assert.deepEqual(page.errors, [])
})

test('the link is shown in a field if copying is impossible', async (t) => {
  const page = await site.open(t, phone)
  await page.addInitScript('delete Navigator.prototype.clipboard; document.execCommand = () => false')
  await page.goto(site.file('network.html') + '#/')
  await page.getByText('Share', { exact: true }).click()
  await button(page.mainFrame(), 'Copy link').click()
  assert.match(await page.getByLabel('Copy this link').inputValue(), /\?run=/)
  await button(page.mainFrame(), 'Copy').click()
  await page.getByText('Copy the selected text.').waitFor()
  await screenshot(page, 'copy-denied')
  await assertAccessible(page, 'share menu')
  assertNoErrors(page)
})

test('a reload keeps an exercise until the student leaves, and a link is not replaced by it', async (t) => {
  const page = await site.open(t)
  await page.goto(site.file('network.html') + '#/')
  const frame = page.mainFrame()
  const early = () => window.sim?.share.link!(window.sim.info!.zero + 5000)
  const shared = await page.waitForFunction(early).then((link) => link.jsonValue())
  await startExercise(frame)
  await heal(frame)
  // The page shows an event before it has saved it.
  await page.waitForFunction(() => Object.values(sessionStorage).some((saved) => saved.includes('"text":"heal"')))
  await page.reload()
  await solve(frame)
  await page.goto(shared)
  await button(frame, 'Edit').waitFor()
  assert.equal(await page.locator('.exercise').count(), 0)
  assert.equal((await decodeRun(shared.split('?run=')[1])).until, 5000, 'a link ends at the selected time')
  await page.goBack()
  await solved(frame)
  await button(frame, 'Leave').click()
  await page.getByLabel('Your name').waitFor() // the overview opens once the network of Play has restarted
  await link(frame, 'Play').click()
  await page.reload()
  await button(frame, 'Edit').waitFor()
  assert.equal(await page.locator('.exercise').count(), 0)
  assertNoErrors(page)
})
