// Uses the lesson as a student does, by mouse, keyboard or touch. Texts are given in English, as in the catalogue, and are
// found in any language; a placeholder matches any number or order.
import assert from 'node:assert/strict'
import { mkdtemp } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { tabTo } from './browser'
import { cairn } from './cairn'

export type Input = 'mouse' | 'keyboard' | 'touch'

export interface Student {
  page: Page
  /** Presses a button or follows a link, as soon as it is ready. */
  press(name: string | RegExp): Promise<void>
  /** Selects a radio button. */
  bet(choice: string): Promise<void>
  /** Waits until a text is on the screen. */
  read(text: string): Promise<void>
  /** Reports whether a text is on the screen. */
  shows(text: string): Promise<boolean>
  /** Replaces the text of a field. */
  type(label: string, text: string): Promise<void>
  /** Waits for a headline, and returns it. With `picture`, the screen is also inspected under this name. */
  see(headline: string | string[] | RegExp, picture?: string): Promise<string>
  /** Marks a point in the middle of a chapter, at which time waits and a reload must lose nothing. */
  midway(): Promise<void>
}

export interface Options {
  input: Input
  hold?: number // how long the mouse button is held, in ms
  reload?: boolean
  acted?: (action: string) => Promise<void> // called after each press and choice, and once a headline has appeared
  inspect?: (picture: string) => Promise<void>
}

/** Matches the value of a placeholder: a number, perhaps with a unit, or an order in capitals. */
const value = '(\\d[\\d\\s.,%]*|[^a-z]+)'

type Table = { [english: string]: string[] }

/** Returns a function that turns English texts into a pattern for any of them in the page's language. */
function translator(page: Page) {
  let table: Table | undefined
  return async (texts: string | string[] | RegExp): Promise<RegExp> => {
    if (texts instanceof RegExp) return texts
    table ??= await page.evaluate(
      () => JSON.parse(document.getElementById('translation')?.textContent ?? '{}').texts ?? {},
    )
    const forms = [texts].flat().flatMap((text) => {
      const translated = Object.entries(table!).flatMap(([key, forms]) =>
        key.split('\u0004').at(-1) === text ? forms : [],
      )
      return translated.length ? translated : [text, plurals[text] ?? text]
    })
    const patterns = forms.map((form) => form.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(/\{\w+\}/g, value))
    return new RegExp(`^(‹ )?(${patterns.join('|')})$`)
  }
}

/** The English plural forms of the texts that the tests wait for. */
const plurals: { [singular: string]: string } = Object.fromEntries(
  [
    ['{n} try, and no hash starts with 000 yet.', 'try', 'tries'],
    ['You found block {height}, after {n} try.', 'try', 'tries'],
    ['You mined {n} block again. Meanwhile, the others found {found}.', 'block', 'blocks'],
    ['At depth {depth}, {n} of {races} payments was undone.', 'was', 'were'],
    ['You are {n} block behind, and give up.', 'block', 'blocks'],
    ['ben serves a coffee once your payment is {n} block deep.', 'block', 'blocks'],
    ['The network is cut: {n} node on one side, {right} on the other.', 'node', 'nodes'],
    ['The branch with more work wins, {n} block to {right}: ann’s payment to kim is undone.', 'block', 'blocks'],
  ].map(([text, one, many]) => [text, text.replace(one, many)]),
)

/** Taps, and waits for the click, which the browser sends after the tap has returned. */
async function tap(target: Locator, position: { x: number; y: number }): Promise<void> {
  const state = await target.page().evaluateHandle(() => {
    const state = { clicked: false }
    addEventListener('click', () => (state.clicked = true), { capture: true, once: true })
    return state
  })
  await target.tap({ position })
  await target.page().waitForFunction((state) => state.clicked, state)
}

/** Returns a function that clicks or taps. It changes the height each time, so that no two make a double click. */
function pointer({ input, hold }: Options) {
  let lastY = 0
  return async (target: Locator) => {
    await target.scrollIntoViewIfNeeded()
    const { y, width, height } = (await target.boundingBox())!
    const position = { x: width / 2, y: y + height / 2 < lastY ? 3 : height - 3 }
    lastY = y + position.y
    await (input === 'touch' ? tap(target, position) : target.click({ delay: hold, position }))
  }
}

async function selectByKeys(radio: Locator): Promise<void> {
  const page = radio.page()
  await radio.waitFor()
  const checked = page.getByRole('radio', { checked: true })
  await tabTo((await checked.count()) ? checked : page.getByRole('radio').first())
  await page.keyboard.press('Space')
  while (!(await radio.isChecked())) await page.keyboard.press('ArrowDown')
}

export const ready = ':not([aria-disabled=true], :disabled)'

export function studentAt(page: Page, options: Options): Student {
  const { input, reload, inspect, acted } = options
  const [point, pattern] = [pointer(options), translator(page)]
  const screen = () => page.locator('.lesson').innerText()
  const waitFor = (target: Locator) =>
    target.waitFor().catch(async (cause) => {
      throw new Error(`${target} is not on the screen:\n${await screen()}`, { cause })
    })
  return {
    page,
    press: async (text) => {
      const name = await pattern(text)
      const target = page.getByRole('button', { name }).or(page.getByRole('link', { name })).and(page.locator(ready))
      await waitFor(target)
      await (input === 'keyboard' ? tabTo(target).then(() => page.keyboard.press('Enter')) : point(target))
      await acted?.(String(text))
    },
    bet: async (choice) => {
      const target = page.getByRole('radio', { name: await pattern(choice) })
      await (input === 'keyboard' ? selectByKeys : point)(target)
      await acted?.(choice)
    },
    read: async (text) => waitFor(page.getByText(await pattern(text)).first()),
    shows: async (text) => (await page.getByText(await pattern(text)).count()) > 0,
    type: async (label, text) => {
      await (input === 'keyboard' ? tabTo : point)(page.getByLabel(await pattern(label)))
      await page.keyboard.press('ControlOrMeta+a')
      await page.keyboard.type(text)
    },
    see: async (headline, picture) => {
      const heading = page.getByRole('heading', { level: 1, name: await pattern(headline) })
      await waitFor(heading)
      const text = await heading.innerText()
      await acted?.(text)
      if (picture) await inspect?.(picture)
      return text
    },
    midway: async () => {
      if (!reload) return
      const idle = page.locator('.lesson:has(.lesson-clock .waiting):has(svg.tree), .tally:not(:has(.unrun))')
      await idle.waitFor()
      const before = await screen()
      await page.reload()
      await idle.waitFor()
      assert.equal(await screen(), before, 'a reload has changed the screen')
    },
  }
}

/** Returns a script that makes the page draw this number for a new student. */
export const studentScript = (student: number) => `crypto.getRandomValues = (list) => list.fill(${student})`

/** Fixes the number of a new student. It decides the student's luck, so the tests repeat exactly. */
export const drawStudent = (page: Page, student: number) => page.addInitScript(studentScript(student))

/** Asserts that the screen fits the window, and that the card or side panel needs no scrolling. */
export async function assertNothingCutOff(page: Page, label: string): Promise<void> {
  const hidden = await page.evaluate(() =>
    [...document.querySelectorAll('html, .lesson-card, .pay')]
      .filter((e) => e.scrollHeight > e.clientHeight || e.scrollWidth > e.clientWidth)
      .map((e) => `${e.tagName} needs ${e.scrollWidth} × ${e.scrollHeight} of ${e.clientWidth} × ${e.clientHeight}`),
  )
  assert.deepEqual(hidden, [], label)
}

/** Saves the work from the overview in a new folder below `parent`, and returns the file's path. */
export async function handIn({ page, type, press }: Student, name: string, parent: string): Promise<string> {
  await type('Your name', name)
  const [download] = await Promise.all([page.waitForEvent('download'), press('Hand in everything')])
  const file = join(await mkdtemp(join(parent, 'submissions-')), download.suggestedFilename())
  await download.saveAs(file)
  return file
}

/** Returns the results that `cairn lab mark` gives to the only file in a folder, by exercise. */
export async function marksOf(file: string): Promise<{ [exercise: string]: string }> {
  const rows = JSON.parse(await cairn('lab', 'mark', dirname(file), '--json')) as { exercise: string; result: string }[]
  return Object.fromEntries(rows.map((r) => [r.exercise, r.result]))
}

/** Makes one of the three repairs of "Heal the network" in English, and waits until the tab has saved it. */
export async function repair(page: Page, fault: 'heal' | 'start' | 'skew'): Promise<void> {
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const [, crashed, skewed] = /(\w+) has crashed, and (\w+)’s clock/.exec(await page.locator('.exercise').innerText())!
  if (fault === 'heal') await button('Heal all').click()
  else {
    await page.locator(`.node[data-at="${fault === 'start' ? crashed : skewed}"] .disc`).click()
    await button(fault === 'start' ? 'Start' : 'Correct its clock, 10 min ahead').click()
    await button('Close').click()
  }
  await page.waitForFunction((text) => Object.values(sessionStorage).join().includes(text), `"text":"${fault}`)
}
