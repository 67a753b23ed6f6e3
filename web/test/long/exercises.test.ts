// Each exercise, failed once and solved once in the browser. `cairn lab mark` then marks the links that the page shows.
// CAIRN names the program; SHOTS a folder for screenshots (default: none are kept).
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { promisify } from 'node:util'
import { gunzipSync, gzipSync } from 'node:zlib'
import { launch, noComplaints, open } from '../helpers/browser'

const cairn = async (...args) =>
  (await promisify(execFile)(process.env.CAIRN ?? '../bin/cairn', args, { timeout: 90_000 })).stdout
const folder = await mkdtemp(join(tmpdir(), 'cairn-exercises-'))
const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }
const links = {} // by the name of the file that will contain them
let browser, page

before(async () => {
  await cairn('lab', 'page', folder)
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await rm(folder, { recursive: true, force: true })
})

/** Opens the page, and starts an exercise. */
async function begin(title, options) {
  page = await open(browser, options)
  await page.goto(`file://${folder}/network.html`)
  await page.getByRole('button', { name: 'Exercises' }).click()
  await page.getByLabel('Your name').fill('Ada Lovelace')
  await page.getByRole('button', { name: title }).click()
  await page.locator('.exercise form').waitFor()
}

/** Checks the solution, and keeps the link. */
async function check(file, heading) {
  await page.locator('.exercise [type=submit]').click()
  await page
    .locator('.exercise h3', { hasText: new RegExp(`^${heading}$`) })
    .waitFor()
    .catch(async (e) => {
      throw new Error(`${file}: ${await page.locator('.exercise').innerText()}`, { cause: e })
    })
  links[file] = await page.locator('.hand-in input').inputValue()
  if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `exercise-${file}.png`) })
}

async function end() {
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= page.viewportSize().width)
  noComplaints(page)
  await page.context().close()
}

/** Moves the focus to an element with the Tab key, and presses a key. */
async function press(selector, key = 'Enter') {
  for (let i = 0; i < 80; i++) {
    if (await page.evaluate((s) => document.activeElement?.matches(s), selector)) return page.keyboard.press(key)
    await page.keyboard.press('Tab')
  }
  assert.fail(`the Tab key does not reach ${selector}`)
}

test('heal the network, by keyboard', async () => {
  page = await open(browser)
  await page.goto(`file://${folder}/network.html`)
  await page.locator('.exercise-offer button').waitFor()
  await press('.exercise-offer button')
  await page.locator('.exercise input').waitFor()
  await page.keyboard.type('Ada Lovelace')
  await press('.choices button')
  await page.locator('.exercise form').waitFor()
  await page.waitForFunction(() => document.querySelectorAll('.net-drawing .side').length === 2) // the sides of the cut do not overlap
  await check('heal-failed', 'Not solved yet')
  const [, crashed, skewed] = /(\w+) has crashed, and (\w+)’s clock/.exec(await page.locator('.exercise').textContent())
  await press('.axis', 'Home') // before the exercise begins
  await page.keyboard.press('h')
  for (const [node, button] of [
    [crashed, `[aria-label="start ${crashed}"]`],
    [skewed, `[aria-label="skew ${skewed} by 0s"]`],
  ]) {
    await page.locator(`.node[data-at="${node}"]`).focus()
    await page.keyboard.press('Enter')
    await press(button)
    await page.keyboard.press('Escape')
  }
  await check('heal-solved', 'Solved')
  await end()
})

/** Attacks until an attack succeeds. The first attempts of this student fail, so the test skips them. */
async function undo(name, deep, first) {
  for (let attempt = first; ; attempt++) {
    assert.ok(attempt < first + 30, 'no attack succeeds')
    await page.evaluate(([name, attempt]) => window.sim.exercises.start(name, 'Ada Lovelace', attempt), [name, attempt])
    await page.getByText(`attempt ${attempt}`).waitFor()
    await page.getByRole('button', { name: 'Mine in secret' }).click()
    const ready = await page.evaluate(async (deep) => {
      const { sim } = window
      const attacker = sim.info.names.indexOf(/you are (\w+)/.exec(document.querySelector('.exercise').textContent)[1])
      const heights = () => sim.update.nodes.map((n) => n.height)
      const base = Math.min(...heights())
      await sim.time.setSpeed(60)
      for (;;) {
        await new Promise((done) => setTimeout(done, 20))
        const secret = heights()[attacker]
        const others = heights()[(attacker + 1) % heights().length]
        if (secret > others && others >= base + deep) return true
        if (others > secret + 6) return false
      }
    }, deep)
    if (!ready) continue
    await page.getByRole('button', { name: 'Publish' }).click()
    await page.locator('.exercise [type=submit]').click()
    await page.locator('.exercise h3').waitFor()
    if ((await page.locator('.exercise h3').textContent()) === 'Solved') return
  }
}

test('undo a payment two deep and six deep, on a phone', async () => {
  await begin('Undo a payment', phone)
  await page.getByRole('button', { name: 'Publish' }).click()
  await check('undo-2-failed', 'Not solved yet')
  await undo('undo-2', 2, 8)
  await check('undo-2-solved', 'Solved')
  await undo('undo-6', 6, 2)
  await check('undo-6-solved', 'Solved')
  await end()
})

test('how deep is safe, on a phone', async () => {
  await begin('How deep is safe?', phone)
  await page.getByLabel('Your bet').fill('1')
  await check('safe-failed', 'Not solved yet')
  assert.match(
    await page.locator('.exercise .checks').textContent(),
    /\d+ of 100 payments were undone; in theory, \d+ %/,
  )
  const [, share] = /has (\d+) % of the hash power/.exec(await page.locator('.exercise').textContent())
  await page.getByLabel('Blocks deep').fill({ 10: '4', 12: '5', 15: '6', 18: '7', 20: '8' }[share])
  await page.locator('.exercise h3').waitFor({ state: 'detached' })
  await check('safe-solved', 'Solved')
  await end()
})

test('find the Byzantine node, on a phone', async () => {
  await begin('Find the Byzantine node', phone)
  await page.getByRole('heading', { name: 'One coin, two payments' }).waitFor() // in other instances, the node withholds blocks
  const [payer] = (await page.locator('.head .what').first().textContent()).split(' ')
  await page.locator('.exercise select').selectOption(payer)
  await page.getByLabel('Proof').fill('ORDER1')
  await check('traitor-failed', 'Not solved yet')
  await page.getByLabel('Proof').fill('ORDER3')
  await page.locator('.exercise h3').waitFor({ state: 'detached' })
  await check('traitor-solved', 'Solved')
  await end()
})

/** A link in which the student has changed the result. */
function forged(link) {
  const [address, packed] = link.split('run=')
  const run = JSON.parse(gunzipSync(Buffer.from(packed, 'base64url')))
  return `${address}run=${gzipSync(JSON.stringify({ ...run, solved: true })).toString('base64url')}`
}

test('the links alone are enough to mark them', async () => {
  links['safe-tampered'] = forged(links['safe-failed'])
  const submissions = await mkdtemp(join(folder, 'submissions-'))
  for (const [name, link] of Object.entries(links)) await writeFile(join(submissions, name), link)
  const marks = JSON.parse(await cairn('lab', 'mark', submissions, '--json'))
  const results = { failed: 'not solved', solved: 'solved', tampered: 'tampered with' }
  assert.deepEqual(
    Object.fromEntries(marks.map((m) => [m.file, m.result])),
    Object.fromEntries(Object.keys(links).map((f) => [f, results[f.split('-').at(-1)]])),
  )
  assert.ok(marks.every((m) => m.student === 'Ada Lovelace'))
})
