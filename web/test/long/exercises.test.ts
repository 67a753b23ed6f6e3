// Solves the extra exercises of the lesson, and opens the exercise links of earlier releases.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { assertNoErrors, assertNoHorizontalScroll, laptop, open, phone, screenshot, tabTo } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { attack } from '../helpers/walks'
import { drawStudent, handIn, marksOf, repair, studentAt } from '../helpers/lesson'
import { startSite } from '../helpers/site'

const site = await startSite()
const page = await open(site.browser, phone)
await drawStudent(page, 0) // who wins early at six deep
await page.goto(site.file('network.html') + '#/lesson')

const result = (name: string) => page.getByRole('heading', { level: 3, name, exact: true }).waitFor()

test('the exercise "Heal the network" can be solved by keyboard', async () => {
  const { press } = studentAt(page, { input: 'keyboard' })
  await press(/Heal the network/)
  await press('Check')
  await result('Not solved yet')
  const [, crashed, skewed] = /(\w+) has crashed, and (\w+)’s clock/.exec(await page.locator('.exercise').innerText())!
  await page.locator('.axis').press('Home') // select a time before the start of the exercise
  await page.getByRole('button', { name: 'back to live' }).waitFor()
  await page.keyboard.press('h')
  // The heal rewinds the simulation first. During the replay, the menus show the nodes before their faults.
  await page.getByRole('button', { name: 'live', pressed: true }).waitFor()
  await page.getByRole('button', { name: 'Heal all' }).waitFor({ state: 'detached' })
  for (const [node, repair] of [
    [crashed, '.three button'],
    [skewed, '.clock'],
  ]) {
    await page.locator(`.node[data-at="${node}"]`).press('Enter')
    await tabTo(page.locator(`.node-menu ${repair}`).first())
    await page.keyboard.press('Enter')
    await page.keyboard.press('Escape')
  }
  await press('Check')
  await result('Solved')
  await screenshot(page, 'exercise-heal')
  await assertNoHorizontalScroll(page)
  await press('Leave')
})

test('the exercise "Find the Byzantine node" can be solved by touch', async () => {
  const { press } = studentAt(page, { input: 'touch' })
  await press(/Find the Byzantine node/)
  await page.getByRole('heading', { name: 'Which node is Byzantine?' }).waitFor()
  await page.getByRole('button', { name: 'Play', exact: true }).waitFor() // time is paused
  // The drawings may show the previous network until the next update.
  await page.locator(`[data-block="${await page.evaluate(() => window.sim['blocks'].at(-1)!.hash)}"]`).waitFor()
  const tips = await page.locator('.net-drawing .on text').allTextContents()
  assert.deepEqual(tips, Array(6).fill(tips[0]), 'a node differs from the others at the start')
  await screenshot(page, 'exercise-traitor')
  // The evidence is a block whose finder sent it late.
  const [node, height] = await page.evaluate(async () => {
    for (const { hash, seen, finder, height } of window.sim['blocks'].slice(1)) {
      const trips = await window.sim.query<{ sent: number }[]>({ name: 'trips', text: hash })
      if (trips.every((t) => t.sent > seen + 2000)) return [window.sim.info!.names[finder], String(height)]
    }
    throw new Error('no block was withheld')
  })
  const honest = node === 'cat' ? 'ben' : 'cat'
  await page.locator('.exercise select').selectOption(honest)
  await page.getByLabel('Proof').fill(`bloque ${height}`)
  await press('Check')
  await page.getByText(`the condition “${honest} is Byzantine” is not met: ${honest} follows the rules`).waitFor()
  await page.locator('.exercise select').selectOption(node)
  await press('Check')
  await result('Solved')
  await press('Leave')
})

test('the exercise "Undo it six deep" is no longer offered, but its address still works', async () => {
  const student = studentAt(page, { input: 'touch' })
  await student.see(/You have finished/)
  assert.equal(await page.getByText('Undo it six deep').count(), 0)
  await page.evaluate("location.hash = '#/lesson/six'")
  await attack(student)
  await student.press('Finish')
  await student.see(/You have finished/)
})

test('the extra exercises open with their results, and are handed in with the lesson', async () => {
  const student = studentAt(page, { input: 'touch' })
  await page.reload()
  await student.press(/Heal the network/)
  await result('Solved')
  await student.press('Leave')
  const marks = await marksOf(await handIn(student, 'Ada Lovelace', site.folder))
  assert.deepEqual(marks, { lesson: 'not solved', heal: 'solved', traitor: 'solved', 'undo-6': 'solved' })
  assertNoErrors(page)
})

test('the links of 0.3.0 open with their marks', async () => {
  const table = await readFile(new URL('../../../lab/class/exercise/testdata/c85e8a79.links', import.meta.url), 'utf8')
  for (const name of ['heal-clock-still-wrong', 'safe-10-right', 'traitor-equivocating-1', 'undo-2-ahead-1']) {
    const [, mark, query] = new RegExp(`^${name}\t(.*)\t.*(\\?run=.*)$`, 'm').exec(table)!
    await page.goto(site.file('network.html') + query)
    await result(mark === 'solved' ? 'Solved' : 'Not solved yet')
    await page.getByLabel('Hand in this link').waitFor()
  }
  assertNoErrors(page)
})

test('repairs without Check are handed in, and the next student neither sees nor inherits them', async (t) => {
  const page = await site.open(t, laptop)
  await page.goto(site.file('network.html') + '#/lesson')
  const student = studentAt(page, { input: 'mouse' })
  const start = async () => {
    await student.press(/Heal the network/)
    await page.locator('.exercise').waitFor()
  }
  await start()
  for (const fault of ['heal', 'start', 'skew'] as const) await repair(page, fault)
  await student.press('Lesson')
  const file = await handIn(student, 'Ada', site.folder)
  assert.match(await readFile(file, 'utf8'), /Heal the network: not checked/)
  assert.match((await marksOf(file)).heal, /^(not )?solved$/) // the mining is random
  const second = await page.context().newPage() // a tab that stays on the exercise
  await second.goto(site.file('network.html') + '#/lesson')
  await second.getByRole('button', { name: 'Heal the network' }).click()
  await second.locator('.exercise').waitFor()
  await student.press('Not you? Start afresh')
  await student.press('Yes')
  await page.goBack()
  for (const tab of [page, second]) await tab.getByRole('button', { name: 'Edit' }).waitFor()
  await student.press('Lesson')
  await start()
  await repair(page, 'skew')
  assert.equal((await page.evaluate(() => window.sim.currentRun())).acts!.length, 1)
  assertNoErrors(page)
})

test('in Spanish on a phone, the task, the nodes and the time line are in view together', async (t) => {
  await cairn('lab', 'page', join(site.folder, 'es'), '--language', 'es')
  const page = await site.open(t, phone)
  await page.goto(site.file('es/network.html') + '#/lesson')
  await studentAt(page, { input: 'touch' }).press(/Encuentra el nodo bizantino/)
  await page.getByRole('heading', { name: '¿Qué nodo es el bizantino?' }).waitFor()
  await assertNoHorizontalScroll(page)
  const bottom = (part: string) => page.locator(part).evaluate((e) => e.getBoundingClientRect().bottom)
  const { y: card } = (await page.locator('.exercise').boundingBox())!
  for (const part of ['.net-drawing', '.axis']) assert.ok((await bottom(part)) <= card, `the card covers ${part}`)
  assert.ok((await bottom('.exercise footer')) <= phone.viewport.height, 'the buttons are below the window')
})
