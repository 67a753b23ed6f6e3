// Fails and then solves each exercise in the browser, and checks that `cairn lab mark` gives the same marks for the
// resulting links.
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Browser, BrowserContextOptions } from 'playwright-core'
import {
  assertNoErrors,
  assertNoHorizontalScroll,
  launch,
  open,
  phone,
  screenshot,
  tabTo,
  type TestPage,
} from '../helpers/browser'
import { cairn } from '../helpers/cairn'

const folder = await mkdtemp(join(tmpdir(), 'cairn-exercises-'))
const links: Record<string, string> = {} // by name of the submission file
let browser: Browser
let page: TestPage

before(async () => {
  await cairn('lab', 'page', folder)
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await rm(folder, { recursive: true, force: true })
})

/** Opens the page and starts an exercise. */
async function begin(title: string, options: BrowserContextOptions) {
  page = await open(browser, options)
  await page.goto(`file://${folder}/network.html`)
  await page.getByRole('button', { name: 'Exercises' }).click()
  await page.getByLabel('Your name').fill('Ada Lovelace')
  await page.getByRole('button', { name: title }).click()
  await page.locator('.exercise form').waitFor()
}

/** Submits the solution, waits for the expected result, and stores the hand-in link. */
async function check(file: string, heading: string) {
  await page.locator('.exercise [type=submit]').click()
  await page
    .locator('.exercise h3', { hasText: new RegExp(`^${heading}$`) })
    .waitFor()
    .catch(async (e) => {
      throw new Error(`${file}: ${await page.locator('.exercise').innerText()}`, { cause: e })
    })
  links[file] = await page.locator('.exercise .copy-field input').inputValue()
  await screenshot(page, `exercise-${file}`)
}

async function end() {
  await assertNoHorizontalScroll(page)
  assertNoErrors(page)
  await page.context().close()
}

async function press(selector: string, key = 'Enter') {
  await tabTo(page, selector)
  await page.keyboard.press(key)
}

test('the exercise "Heal the network" can be solved by keyboard', async () => {
  page = await open(browser)
  await page.goto(`file://${folder}/network.html`)
  await page.locator('.exercise-offer button').waitFor()
  await press('.exercise-offer button')
  await page.locator('.exercise input').waitFor()
  await page.keyboard.type('Ada Lovelace')
  await press('.choices button')
  await page.locator('.exercise form').waitFor()
  // Both sides of the partition have a background, which means that they do not overlap.
  await page.waitForFunction(() => document.querySelectorAll('.net-drawing .side').length === 2)
  await check('heal-failed', 'Not solved yet')
  const [, crashed, skewed] = /(\w+) has crashed, and (\w+)’s clock/.exec(
    (await page.locator('.exercise').textContent())!,
  )!
  await press('.axis', 'Home') // select a time before the start of the exercise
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

/** Repeats the attack until it succeeds, starting at attempt `first`. Earlier attempts are known to fail. */
async function undo(name: string, deep: number, first: number) {
  for (let attempt = first; ; attempt++) {
    assert.ok(attempt < first + 30, 'no attack succeeds')
    await page.evaluate(([name, attempt]) => window.sim.exercises.start(name, 'Ada Lovelace', attempt), [
      name,
      attempt,
    ] as const)
    await page.getByText(`attempt ${attempt}`).waitFor()
    await page.getByRole('button', { name: 'Mine in secret' }).click()
    const ready = await page.evaluate(async (deep) => {
      const { sim } = window
      const attacker = sim.info!.names.indexOf(
        /you are (\w+)/.exec(document.querySelector('.exercise')!.textContent)![1],
      )
      const heights = () => sim['update']!.nodes.map((n) => n.height)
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
    if ((await page.locator('.exercise h3').textContent())! === 'Solved') return
  }
}

test('the exercises that undo a payment at depths 2 and 6 can be solved on a phone', async () => {
  await begin('Undo a payment', phone)
  await page.getByRole('button', { name: 'Publish' }).click()
  await check('undo-2-failed', 'Not solved yet')
  await undo('undo-2', 2, 8)
  await check('undo-2-solved', 'Solved')
  await undo('undo-6', 6, 2)
  await check('undo-6-solved', 'Solved')
  await end()
})

test('the exercise "How deep is safe?" can be solved on a phone', async () => {
  await begin('How deep is safe?', phone)
  await page.getByLabel('Your bet').fill('1')
  await check('safe-failed', 'Not solved yet')
  assert.match(
    (await page.locator('.exercise .checks').textContent())!,
    /\d+ of 100 payments were undone; in theory, \d+ %/,
  )
  const [, share] = /has (\d+) % of the hash power/.exec((await page.locator('.exercise').textContent())!)!
  await page.getByLabel('Blocks deep').fill({ 10: '4', 12: '5', 15: '6', 18: '7', 20: '8' }[share]!)
  await page.locator('.exercise h3').waitFor({ state: 'detached' })
  await check('safe-solved', 'Solved')
  await end()
})

test('the exercise "Find the Byzantine node" can be solved on a phone', async () => {
  await begin('Find the Byzantine node', phone)
  // In this student's variant, the Byzantine node double-spends instead of withholding blocks.
  await page.getByRole('heading', { name: 'One coin, two payments' }).waitFor()
  const [payer] = (await page.locator('.head .what').first().textContent())!.split(' ')
  await page.locator('.exercise select').selectOption(payer)
  await page.getByLabel('Proof').fill('ORDER1')
  await check('traitor-failed', 'Not solved yet')
  await page.getByLabel('Proof').fill('ORDER3')
  await page.locator('.exercise h3').waitFor({ state: 'detached' })
  await check('traitor-solved', 'Solved')
  await end()
})

/** Returns a copy of a hand-in link that falsely claims to be solved. */
function forged(link: string) {
  const [address, packed] = link.split('run=')
  const run = JSON.parse(gunzipSync(Buffer.from(packed, 'base64url')).toString())
  return `${address}run=${gzipSync(JSON.stringify({ ...run, solved: true })).toString('base64url')}`
}

test('cairn lab mark agrees with the page, and detects a forged link', async () => {
  links['safe-tampered'] = forged(links['safe-failed'])
  const submissions = await mkdtemp(join(folder, 'submissions-'))
  for (const [name, link] of Object.entries(links)) await writeFile(join(submissions, name), link)
  const marks: { file: string; result: string; student: string }[] = JSON.parse(
    await cairn('lab', 'mark', submissions, '--json'),
  )
  const results: Record<string, string> = { failed: 'not solved', solved: 'solved', tampered: 'tampered with' }
  assert.deepEqual(
    Object.fromEntries(marks.map((m) => [m.file, m.result])),
    Object.fromEntries(Object.keys(links).map((f) => [f, results[f.split('-').at(-1)!]])),
  )
  assert.ok(marks.every((m) => m.student === 'Ada Lovelace'))
})
