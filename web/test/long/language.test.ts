// Uses the lesson and its exercises in Spanish, and looks for English on every screen.
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import {
  assertAccessible,
  assertNoErrors,
  assertNoHorizontalScroll,
  laptop,
  phone,
  resize,
  screenshot,
} from '../helpers/browser'
import type { TestPage } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { drawStudent, handIn, marksOf, studentAt } from '../helpers/lesson'
import { startSite } from '../helpers/site'
import { walkLesson } from '../helpers/walks'

const site = await startSite()
await cairn('lab', 'page', join(site.folder, 'es'), '--language', 'es')

async function visit(t: TestContext, address: string, student: number): Promise<TestPage> {
  const page = await site.open(t, laptop)
  await drawStudent(page, student)
  await page.goto(address)
  return page
}

/** Runs in the browser, and returns the texts and labels that contain a word which no translated text contains. */
function findForeignTexts(): string[] {
  const wordsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\d]+/gu) ?? []
  const { texts, credit } = JSON.parse(document.getElementById('translation')!.textContent)
  const translated = [credit, ...Object.values(texts)].join(' ').replace(/\{\w+\}/g, ' ')
  const names = 'Cairn txt Ada Lovelace ann ben cat dan eve fay gus hal ida joe kim min ms'
  const known = new Set(wordsOf(`${translated} ${names}`))
  const shown = [document.title]
  for (const e of document.body.querySelectorAll(':not(script, noscript, textarea, kbd, .plot, .plot *)')) {
    shown.push(...[...e.childNodes].flatMap((n) => (n instanceof Text ? n.data : [])))
    shown.push(...['aria-label', 'aria-valuetext', 'title', 'placeholder'].flatMap((a) => e.getAttribute(a) ?? []))
  }
  const isCode = (word: string) => /\d|^[a-f]+$/.test(word)
  return shown.filter((text) => wordsOf(text).some((word) => !known.has(word) && !isCode(word)))
}

/** Returns a function that collects the English on the screen, and the list to which it adds. */
function englishOn(page: TestPage): [inspect: (picture: string) => Promise<void>, found: Map<string, string>] {
  const found = new Map<string, string>()
  const inspect = async (picture: string) => {
    await screenshot(page, `es-${picture}`)
    for (const text of await page.evaluate(findForeignTexts)) found.set(text, picture)
  }
  return [inspect, found]
}

test('the lesson can be completed in Spanish by mouse, survives reloads, and is marked and restored from one file', async (t) => {
  const page = await visit(t, site.file('es/network.html'), 20)
  const [inspect, english] = englishOn(page)
  await page.getByText('Traducido por un modelo').waitFor()
  const student = await walkLesson(page, { input: 'mouse', reload: true, inspect })
  assert.equal(await page.locator('.tile-learnt').count(), 8, 'the last screen shows the conclusions')
  await student.press('Hand in everything')
  await student.read('Write your name first.')
  const file = await handIn(student, 'Ada Lovelace', site.folder)
  assert.match(file, /cairn-ada-lovelace\.txt$/)
  await student.see(/Ada.* 8 de 8/)
  await inspect('handed-in')
  assert.deepEqual(english, new Map(), 'some screens contain English')
  assert.equal(await page.locator('html').getAttribute('lang'), 'es')
  assert.deepEqual(await marksOf(file), { lesson: 'solved', 'undo-2': 'solved', safe: 'solved' })
  assertNoErrors(page)

  const other = await visit(t, site.file('es/network.html') + '#/lesson', 0)
  await other.locator('input[type=file]').setInputFiles(file)
  await studentAt(other, { input: 'mouse' }).read('The work from the file is restored.')
  for (const part of ['.tiles', '.marks'])
    assert.equal(await other.locator(part).innerText(), await page.locator(part).innerText())
})

test('in Spanish, the extra exercises contain no English, and their results fit a laptop', async (t) => {
  const page = await visit(t, site.file('es/network.html') + '#/lesson', 4)
  const [inspect, english] = englishOn(page)
  const { press } = studentAt(page, { input: 'mouse' })
  const check = async (result: string, picture: string) => {
    await press('Check')
    await page.getByRole('heading', { name: result }).waitFor()
    await inspect(picture)
    const [card, panel] = await Promise.all(['.exercise', '.pay'].map((part) => page.locator(part).boundingBox()))
    assert.ok(card!.height <= panel!.height, `${picture}: the card needs ${card!.height} of ${panel!.height} pixels`)
  }
  await press(/Repara la red/)
  const task = await page.locator('.exercise').innerText()
  const [, crashed, skewed] = /(\w+) se ha caído y el reloj de (\w+)/.exec(task)!
  await check('Aún sin resolver', 'heal-open')
  await press('Heal all')
  for (const [node, repair] of [
    [crashed, 'Arrancar'],
    [skewed, /^Corregir su reloj/],
  ] as const) {
    await page.locator(`.node[data-at="${node}"] .disc`).click()
    await inspect(`heal-menu-${node}`)
    await page.getByRole('button', { name: repair }).click()
    await page.getByRole('button', { name: repair }).waitFor({ state: 'detached' })
    await page.keyboard.press('Escape')
  }
  await check('Resuelto', 'heal-solved')
  await page.getByRole('button', { name: 'consistencia eventual' }).click()
  await page.getByRole('note').getByText('todos los nodos acaban en el mismo estado').waitFor()
  await page.keyboard.press('Escape')
  await press('Leave')
  await press(/Encuentra el nodo bizantino/)
  await page.getByRole('heading', { name: '¿Qué nodo es el bizantino?' }).waitFor()
  await inspect('traitor-opening')
  await page.locator('.exercise select').selectOption('ann')
  await page.getByLabel('Prueba').fill('1')
  await check('Aún sin resolver', 'traitor-wrong')
  await assertAccessible(page, 'an exercise')
  assert.deepEqual(english, new Map())
  assertNoErrors(page)
})

test('a partial translation from right to left is shown as text, with English for the rest', async (t) => {
  const markup = '</script><b>مرحبا</b> $&'
  const template = await readFile(join(site.folder, 'lesson.pot'), 'utf8')
  const po = template
    .replace('Language: ', 'Language: ar')
    .replace('msgid "Start: mine a block"\nmsgstr "', (entry) => entry + markup)
    .replace('msgid "node"\nmsgstr "', (entry) => entry + 'node, (a|*, [')
  await writeFile(join(site.folder, 'ar.po'), po)
  await cairn('lab', 'page', join(site.folder, 'ar'), '--language', join(site.folder, 'ar.po'))
  const page = await visit(t, site.url('ar/site/index.html'), 0)
  await page.locator('svg.tree').waitFor()
  await screenshot(page, 'ar-welcome')
  await page.getByText(markup, { exact: true }).click()
  await page.getByText('How many tries will it take?').waitFor()
  await screenshot(page, 'ar-mine')
  const directionOf = (part: string) => page.locator(part).evaluate((e) => getComputedStyle(e).direction)
  assert.deepEqual([await directionOf('.lesson-card'), await directionOf('svg.tree')], ['rtl', 'ltr'])
  const resume = (name: string, work: object) =>
    page.evaluate(
      ({ name, work }) => {
        const saved = { format: 1, name: '', student: 1, chapters: { [name]: work }, exercises: {} }
        localStorage['cairn lesson 1'] = JSON.stringify(saved)
        dispatchEvent(new Event('storage'))
        location.hash = '#/lesson/' + name
      },
      { name, work },
    )
  await resume('split', { step: 0, done: true, part: 'dial' })
  assert.equal(await directionOf('.settings'), 'ltr', 'the dial has the sides of the drawing')
  await resume('traitors', { step: 1 })
  assert.equal(await directionOf('.lesson-card .council'), 'ltr', 'the votes on the left are on the left')
  await resize(page, phone.viewport)
  await resume('split', { step: 0, done: true, part: 'closing' })
  const xOf = async (answer: string) => (await page.getByLabel(answer).boundingBox())!.x
  assert.ok((await xOf('nearly always the left')) < (await xOf('nearly always the right')))
  await screenshot(page, 'ar-closing')
  await assertNoHorizontalScroll(page)
  assertNoErrors(page)
})
