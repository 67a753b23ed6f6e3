// Checks single features of the lesson. layout.test.ts and language.test.ts walk through all of it.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import type { BrowserContextOptions } from 'playwright-core'
import { assertNoErrors, laptop, phone, screenshot, type TestPage } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { assertNothingCutOff, drawStudent, handIn, marksOf, ready, studentAt } from '../helpers/lesson'
import { startSite } from '../helpers/site'

const site = await startSite()
const oldWork = fileURLToPath(new URL('../../../lab/class/marks/testdata/lesson-format-1.txt', import.meta.url))

async function visit(t: TestContext, options: BrowserContextOptions, route: string): Promise<TestPage> {
  const page = await site.open(t, options)
  await drawStudent(page, 0)
  await page.goto(site.file('network.html') + route)
  return page
}

/** Runs in the browser. A new student answers every closing question with the given choices, and opens the overview. */
async function answerBlindly({ student, choices }: { student: number; choices: number[] }): Promise<number> {
  const names = ['mine', 'forge', 'split', 'generals', 'undo', 'deep', 'final', 'traitors']
  const find = async (selector: string) => {
    while (!document.querySelector(selector)) await new Promise((resolve) => setTimeout(resolve))
    return document.querySelectorAll<HTMLElement>(selector)
  }
  const chapters = Object.fromEntries(names.map((name) => [name, { step: 0, done: true, part: 'closing' }]))
  localStorage['cairn lesson 1'] = JSON.stringify({ format: 1, name: '', student, chapters, exercises: {} })
  dispatchEvent(new Event('storage'))
  for (const [i, name] of names.entries()) {
    location.hash = `#/lesson/${name}`
    ;(await find('.lesson-bet:not(:has(:checked)) input'))[choices[i]].click()
    ;(await find('.lesson-card .strong[aria-disabled=false]'))[0].click()
  }
  location.hash = '#/lesson'
  const marks = [...(await find('.marks .tile-tick'))].map((tick) => tick.classList[1])
  if (marks.includes('open')) throw new Error(`the marks are ${marks}`)
  return marks.filter((mark) => mark === 'right').length
}

// The package lesson marks 100 such students. STUDENTS=100 does so here too.
test('random choices and the filled button earn at most half of the closing questions', async (t) => {
  const students = Number(process.env.STUDENTS ?? 8)
  const page = await visit(t, laptop, '#/lesson')
  await page.locator('.marks').waitFor()
  let [right, state] = [0, 1]
  const draw = () => (state = (state * 48271) % 2147483647)
  for (let i = 0; i < students; i++)
    right += await page.evaluate(answerBlindly, {
      student: draw(),
      choices: Array.from({ length: 8 }, () => draw() % 3),
    })
  t.diagnostic(`${right} of ${8 * students} closing answers are right`)
  assert.ok(right <= 4 * students, `${right} answers are right`)
  assertNoErrors(page)
})

test('a double click neither skips a conclusion nor answers a closing question twice', async (t) => {
  const page = await visit(t, laptop, '#/lesson/deep')
  const { press, bet, see } = studentAt(page, { input: 'mouse' })
  const doubleClick = (name: string) => page.getByRole('button', { name }).and(page.locator(ready)).dblclick()
  await bet('4')
  await press('Try 4 deep')
  await page.locator('.race-grid:not(:has(.unrun))').waitFor()
  await doubleClick('Answer 4')
  await see(/Depth 4 is the first/)
  await page.getByRole('button', { name: 'Closing question' }).press('Enter')
  await bet('more blocks')
  await doubleClick('Give this answer')
  await page.locator('.verdict-line').waitFor()
  await press('Back')
  await press('Closing question')
  await page.locator('.verdict-line').waitFor()
  assert.equal(await page.getByRole('radio').count(), 0)
  assert.match(page.url(), /deep$/)
})

test('votes travel along the links, and stop at the cut', async (t) => {
  const page = await visit(t, { ...laptop, reducedMotion: 'no-preference' }, '#/lesson/final')
  const { press, bet, see } = studentAt(page, { input: 'mouse' })
  await bet('A')
  const travelling = page.waitForFunction(() => document.querySelector('.net-drawing .vote:not(.stopped)'))
  await Promise.all([travelling, press('Cut, and open the shops')])
  await page.locator('.net-drawing .vote.stopped').first().waitFor()
  await screenshot(page, 'final-votes')
  await see(/Shop A has served all 5/)
  assertNoErrors(page)
})

test('work from before the closing questions opens in every chapter, and keeps its marks', async (t) => {
  const page = await visit(t, laptop, '#/lesson')
  const student = studentAt(page, { input: 'mouse' })
  await page.locator('input[type=file]').setInputFiles(oldWork)
  await student.see(/Ada, you have finished 8 of 8/)
  assert.equal(await page.getByText('question open').count(), 7) // the first tile invites to continue instead
  for (const link of await page.locator('.tile').evaluateAll((tiles) => tiles.map((a) => a.getAttribute('href')))) {
    await page.goto(site.file('network.html') + link)
    await page.locator('.lesson-card footer').waitFor()
    await page.locator('svg.tree').waitFor()
    await page.goBack()
    await page.locator('.marks').waitFor()
  }
  const marks = await marksOf(await handIn(student, 'Ada Lovelace', site.folder))
  assert.deepEqual(marks, { lesson: 'solved', 'undo-2': 'solved', safe: 'solved' })
  assertNoErrors(page)
})

test('time runs until the bet and can be paused, and Back keeps the first bet', async (t) => {
  const page = await visit(t, { ...laptop, reducedMotion: 'no-preference' }, '#/lesson/split')
  const { press, bet } = studentAt(page, { input: 'mouse', hold: 400 })
  await press('Cut the network')
  await page.getByRole('button', { name: 'Spend it twice' }).and(page.locator(ready)).waitFor()
  // Stop the page's clock, so that the step cannot end before the pause. The page still renders with every frame.
  await page.evaluate('performance.now = ((now) => () => now)(performance.now()); 0')
  await press('Spend it twice')
  await press('Pause')
  await page.evaluate('delete performance.now')
  await page.getByText('time waits').waitFor()
  assert.equal(await page.getByRole('radio').count(), 0, 'the step has not ended')
  await press('Resume')
  await bet('both')
  // Unlike a locator, this checks every frame, so it cannot miss a state that passes.
  const flying = page.waitForFunction(
    () => document.querySelector('.hop') && document.body.textContent.includes('The others follow as soon as'),
  )
  await Promise.all([flying, press('Heal, and see')])
  await press('Back')
  await bet('the one with more blocks')
  await press('Heal, and see')
  assert.match(await page.locator('.lesson-outcome').innerText(), /First bet\s+both\s+Your bet\s+the one with more b/)
  assertNoErrors(page)
})

test('a second tab hands in the work that the first has done since', async (t) => {
  const page = await visit(t, laptop, '#/lesson/split')
  const student = studentAt(page, { input: 'mouse' })
  await student.see(/All 12 nodes agree/)
  const second = await page.context().newPage()
  await second.goto(site.file('network.html') + '#/lesson')
  const other = studentAt(second, { input: 'mouse' })
  await other.see(/0 of 8 chapters/)
  await student.press('Cut the network')
  await second.getByRole('link', { name: /Cut the network.*(?<!not) begun/ }).waitFor()
  assert.match(await readFile(await handIn(other, 'Ada', site.folder), 'utf8'), /Cut the network: begun/)
})

test('Play has room for the votes, expectations and payments of finality-traitors', async (t) => {
  const folder = join(site.folder, 'traitors')
  await cairn('lab', 'page', folder, 'finality-traitors')
  const page = await site.open(t, laptop)
  await page.goto(site.file('traitors/network.html'))
  await page.locator('.axis').waitFor()
  await page.evaluate(() => window.sim.time.setSpeed(60))
  await page.getByRole('heading', { name: /eve and fay are convicted/ }).waitFor()
  await page.getByText('1:50 of 1:50').waitFor()
  await assertNothingCutOff(page, 'the end')
})

test('a bad file is explained, and work is replaced only after a question', async (t) => {
  const page = await visit(t, laptop, '#/lesson/split')
  const student = studentAt(page, { input: 'mouse' })
  await student.press('Cut the network')
  await student.press('Hand in everything')
  const choose = (text: string) =>
    page.locator('input[type=file]').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from(text) })
  const fileOf = (lesson: object) => `?run=${gzipSync(JSON.stringify({ lesson })).toString('base64url')}`
  const work = { format: 1, name: 'Bob', student: 1, chapters: { undo: { step: 1, data: {} } }, exercises: {} }
  for (const [text, message] of [
    ['a shopping list', 'contains no work'],
    [fileOf(work).slice(0, -20), 'incomplete or damaged'],
    [fileOf({ format: 2, version: '9.0.0' }), 'the page of cairn 9.0.0'],
    [fileOf({ ...work, chapters: { undo: null } }), 'incomplete or damaged'],
  ]) {
    await choose(text)
    await page.getByText(message).waitFor()
  }
  await choose(fileOf(work))
  await page.getByText('In this browser: no name · 0 of 8 chapters').waitFor()
  await page.getByText('In the file: Bob · 0 of 8 chapters').waitFor()
  await student.press('No')
  await page.getByRole('link', { name: /Cut the network.*(?<!not) begun/ }).waitFor()
  await choose(fileOf(work).replace(/.{60}/g, '$&\r\n'))
  await student.press('Yes')
  await student.press(/^Undo a payment/)
  await student.press('Start the chapter again')
  await student.see(/ben serves a coffee/)
})

test('the first screen continues from a file, also in UTF-16', async (t) => {
  const text = await readFile(oldWork, 'utf8')
  const page = await visit(t, laptop, '')
  await page.getByRole('button', { name: 'Continue from a file' }).waitFor()
  const buffer = Buffer.from(`\ufeff${text}`, 'utf16le')
  await page.locator('input[type=file]').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer })
  await studentAt(page, { input: 'mouse' }).see(/Ada, you have finished 8 of 8/)
  assertNoErrors(page)
})

test('on a phone, the error about a file is in view, and so is the question that replaces it', async (t) => {
  const page = await visit(t, { ...phone, viewport: { width: 360, height: 640 } }, '#/lesson/split')
  const student = studentAt(page, { input: 'touch' })
  await student.press('Cut the network')
  for (const route of ['#/lesson', '#/welcome']) {
    await page.goto(site.file('network.html') + route)
    await page.reload()
    const [button, picker] = [page.getByText('Continue from a file'), page.locator('input[type=file]')]
    await picker.setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a shopping list') })
    const error = (await page.getByText('contains no work').boundingBox())!
    assert.ok(error.y >= 0 && error.y + error.height <= 640, `the error on ${route} is outside the window`)
    await screenshot(page, `no-work-${route.slice(2)}`)
    await button.evaluate((e) => e.scrollIntoView({ block: 'end' }))
    await picker.setInputFiles(oldWork)
    const { y, height } = (await page.getByRole('button', { name: 'Yes' }).boundingBox())!
    assert.ok(y + height <= 640, `the answers on ${route} are below the window`)
    assert.equal(await page.getByText('contains no work').count(), 0)
    await screenshot(page, `replace-${route.slice(2)}`)
  }
})

test('Back keeps the block of chapter 1, and its next part gets the focus', async (t) => {
  const page = await visit(t, laptop, '#/lesson')
  const { press, see } = studentAt(page, { input: 'keyboard' })
  await page.locator('input[type=file]').setInputFiles(oldWork)
  await see(/Ada, you have finished/)
  await press(/^Mine a block/)
  await see(/You found block/)
  await press('Back')
  await press('Continue the lesson')
  await press(/^Mine a block/)
  await see(/You found block/)
  await press('Closing question')
  await page.getByRole('radio').first().waitFor()
  assert.equal(await page.evaluate(() => document.activeElement!.id), 'content')
})
