// Tests the page where schools put it: in sandboxed frames, without storage or a clipboard, and over plain HTTP.
import assert from 'node:assert/strict'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test, type TestContext } from 'node:test'
import type { Frame } from 'playwright-core'
import { assertAccessible, assertNoErrors, open, phone, screenshot, type TestPage } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { startSite, type Site } from '../helpers/site'

let site: Site
before(async () => {
  site = await startSite()
})
after(() => site?.close())

async function openPage(t: TestContext, options = {}): Promise<TestPage> {
  const page = await open(site.browser, options)
  t.after(() => page.context().close())
  return page
}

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
const handInLink = (frame: Frame) => frame.getByLabel('Hand in this link').inputValue()

async function startExercise(frame: Frame, title = 'Heal the network', student = 'Ana'): Promise<void> {
  await button(frame, 'Exercises').click()
  await frame.getByLabel('Your name').pressSequentially(student)
  await button(frame, title).click()
  await button(frame, 'Try again').waitFor()
}

/** Solves "Heal the network", and returns the link to hand in. */
async function solve(frame: Frame): Promise<string> {
  const [, crashed, skewed] = /(\w+) has crashed, and (\w+)’s clock/.exec(await frame.locator('.exercise').innerText())!
  for (const [node, event] of [
    [crashed, `start ${crashed}`],
    [skewed, `skew ${skewed} by 0s`],
  ]) {
    await frame.locator(`.node[data-at="${node}"] .disc`).click()
    await button(frame, event).click()
    await button(frame, event).waitFor({ state: 'detached' })
    await button(frame, 'Close').click()
  }
  await button(frame, 'Check').click()
  await frame.getByRole('heading', { name: 'Solved', exact: true }).waitFor()
  return handInLink(frame)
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

/** Returns the student and the result that `cairn lab mark` finds in a link. */
async function markOf(link: string): Promise<string[]> {
  const submissions = await mkdtemp(join(site.folder, 'submissions-'))
  await writeFile(join(submissions, 'link.txt'), link)
  const [{ student, result }] = JSON.parse(await cairn('lab', 'mark', submissions, '--json')) as Record<
    string,
    string
  >[]
  return [student, result]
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

test('an exercise can be solved in a sandboxed frame, and survives a reload of the frame', async (t) => {
  const page = await openPage(t)
  const frame = await embed(page, `sandbox="allow-scripts" src="${site.url('network.html')}"`)
  await startExercise(frame)
  await heal(frame)
  const link = await solve(frame)
  await screenshot(page, 'sandbox-solved')
  await frame.getByRole('link', { name: 'Details' }).click()
  await frame.getByRole('link', { name: 'Play' }).click()
  assert.equal(await handInLink(frame), link)
  await reload(frame)
  assert.equal(await handInLink(frame), link)
  assert.deepEqual(await markOf(link), ['Ana', 'solved'])
  assertNoErrors(page)
})

for (const attribute of ['src', 'srcdoc']) {
  test(`dialogs, search, rewinding, sharing and marking work in a sandboxed frame with ${attribute}`, async (t) => {
    const page = await openPage(t)
    const html = await readFile(join(site.folder, 'network.html'), 'utf8')
    const value =
      attribute === 'src' ? site.url('network.html') : html.replaceAll('&', '&amp;').replaceAll('"', '&quot;')
    const frame = await embed(page, `sandbox="allow-scripts" ${attribute}="${value}"`)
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
    await frame.getByRole('link', { name: 'Play' }).click()
    await startExercise(frame)
    await button(frame, 'Check').click()
    assert.deepEqual(await markOf(await handInLink(frame)), ['Ana', 'not solved'])
  })
}

test('settings work and a reload keeps the exercise while storage is denied', async (t) => {
  const page = await openPage(t, { colorScheme: 'light' })
  await page.addInitScript(() => {
    for (const name of ['localStorage', 'sessionStorage'])
      Object.defineProperty(window, name, {
        get: () => {
          throw new DOMException('denied', 'SecurityError')
        },
      })
  })
  await page.goto(site.file('network.html'))
  const frame = page.mainFrame()
  await button(frame, 'Use dark colours').click()
  await page.locator('[data-look=dark]').waitFor()
  await startExercise(frame)
  await page.reload()
  await page.locator('.exercise h2', { hasText: 'Ana' }).waitFor()
  await button(frame, 'Leave').click()
  await startExercise(frame)
  await button(frame, 'Leave').click()
  await button(frame, 'Exercises').click()
  assert.equal(await page.getByLabel('Your name').inputValue(), 'Ana')
  assertNoErrors(page)
})

test('both Copy buttons work over plain HTTP', async (t) => {
  const page = await openPage(t)
  await page.goto(site.url('site/index.html', 'school.test'))
  assert.deepEqual(await page.evaluate(() => [isSecureContext, 'clipboard' in navigator]), [false, false])
  const frame = page.mainFrame()
  await startExercise(frame)
  await button(frame, 'Check').click()
  await button(frame, 'Copy').click()
  await page.locator('.exercise').getByText('Copied.').waitFor()
  assert.equal(await clipboard(page), await handInLink(frame))
  await page.getByText('Share', { exact: true }).click()
  await button(frame, 'Copy link').click()
  await page.locator('.sheet').getByText('Copied.').waitFor()
  const shared = await clipboard(page)
  assert.match(shared, /^http:\/\/school\.test:\d+\/site\/index\.html\?run=/)
  assert.notEqual(shared, await handInLink(frame))
  assert.deepEqual(page.errors, [])
})

test('the link is shown in a field if copying is impossible', async (t) => {
  const page = await openPage(t, phone)
  await page.addInitScript('delete Navigator.prototype.clipboard; document.execCommand = () => false')
  await page.goto(site.file('network.html'))
  await page.getByText('Share', { exact: true }).click()
  await button(page.mainFrame(), 'Copy link').click()
  assert.match(await page.getByLabel('Copy this link').inputValue(), /\?run=/)
  await button(page.mainFrame(), 'Copy').click()
  await page.getByText('Copy the selected text.').waitFor()
  await screenshot(page, 'copy-denied')
  await assertAccessible(page, 'share menu')
  assertNoErrors(page)
})

test('a reload keeps the exercise, the actions and the result, until the student leaves', async (t) => {
  const page = await openPage(t)
  await page.goto(site.file('network.html'))
  const frame = page.mainFrame()
  const student = 'ก'.repeat(100) // the longest name, in a script with three bytes per character
  await startExercise(frame, 'Heal the network', student)
  await page.reload()
  await heal(frame)
  await page.reload()
  const link = await solve(frame)
  await page.reload()
  assert.equal(await handInLink(frame), link)
  assert.deepEqual(await markOf(link), [student, 'solved'])
  await button(frame, 'Leave').click()
  await button(frame, 'Exercises').waitFor()
  await page.reload()
  await button(frame, 'Exercises').waitFor()
  assertNoErrors(page)
})

test('a reload keeps the answer and the first bet, and a link is not replaced by the saved exercise', async (t) => {
  const page = await openPage(t)
  await page.goto(site.file('network.html'))
  const shared = await page.waitForFunction(() => window.sim?.share.link!()).then((link) => link.jsonValue())
  await startExercise(page.mainFrame(), 'How deep is safe?')
  await page.getByLabel('Your bet').fill('1')
  await page.getByLabel('Your bet').press('Enter')
  await page.getByRole('heading', { name: 'Not solved yet' }).waitFor()
  await page.getByLabel('Blocks deep', { exact: true }).fill('5')
  await page.reload()
  assert.equal(await page.getByLabel('Blocks deep', { exact: true }).inputValue(), '5')
  await page.goto(shared)
  await button(page.mainFrame(), 'Exercises').waitFor()
})
