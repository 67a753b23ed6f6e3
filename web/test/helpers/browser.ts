// Launches Chromium, and provides the assertions that all browser tests share.
// CHROMIUM is the browser's path. If SHOTS is set, screenshots are saved in that directory.
import type Axe from 'axe-core'
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after } from 'node:test'
import { chromium, type Browser, type BrowserContextOptions, type Locator, type Page } from 'playwright-core'
import type { SimSource } from '../../src/sim/simSource'

declare global {
  interface Window {
    sim: SimSource
    axe: typeof Axe
  }
}

const flags = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
]

const executablePath = process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell'

export const launch = (extraFlags: string[] = []) =>
  chromium.launch({ executablePath, args: [...flags, ...extraFlags] })

/** Launches a browser that is closed after the last test of the file. */
export async function launchForTests(extraFlags?: string[]): Promise<Browser> {
  const browser = await launch(extraFlags)
  after(() => browser.close())
  return browser
}

/** How long a test waits for the page, in ms. This only guards against a hang. */
export const patience = 120_000

export const laptop = { viewport: { width: 1280, height: 720 } }
export const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }

export interface TestPage extends Page {
  errors: string[] // console errors and warnings, including CSP violations, and uncaught exceptions
  externalRequests: string[] // URLs on hosts other than 127.0.0.1
}

/** Runs in the browser, and logs an error whenever the page shows "NaN" or "undefined", also in a tooltip or label. */
export function reportBrokenValues(): void {
  new MutationObserver((changes) => {
    for (const { target, attributeName, addedNodes, type } of changes) {
      const shown = [...(type === 'characterData' ? [target] : addedNodes)].filter(
        (n) =>
          !n.parentElement?.closest('script, style') &&
          !(n instanceof Element && n.matches('html, head, body, script, style')),
      )
      const texts = attributeName ? [(target as Element).getAttribute(attributeName)] : shown.map((n) => n.textContent)
      for (const text of texts) {
        const broken = /.{0,40}(NaN|undefined).{0,40}/.exec(text ?? '')
        if (broken) console.error(`the page shows "${broken[0]}"`)
      }
    }
  }).observe(document, {
    subtree: true,
    childList: true,
    characterData: true,
    attributeFilter: ['title', 'aria-label'],
  })
}

/** Opens a page in a new browser context, and records its errors and external requests. */
export async function open(browser: Browser, options: BrowserContextOptions = {}): Promise<TestPage> {
  const context = await browser.newContext({
    viewport: { width: 1440, height: 900 },
    reducedMotion: 'reduce',
    ...options,
  })
  context.setDefaultTimeout(patience)
  // tsx wraps named functions in __name(), including those inside callbacks that are evaluated in the browser.
  await context.addInitScript('window.__name = (f) => f')
  await context.addInitScript(reportBrokenValues)
  context.on('console', (m) => assert.doesNotMatch(m.text(), /^the page shows/)) // an uncaught error fails any test
  const page: TestPage = Object.assign(await context.newPage(), { errors: [], externalRequests: [] })
  page.on('console', (m) => ['error', 'warning'].includes(m.type()) && page.errors.push(m.text()))
  page.on('pageerror', (e) => page.errors.push(e.stack ?? e.message))
  page.on(
    'request',
    (r) =>
      /^(http|ws)s?:/.test(r.url()) && new URL(r.url()).hostname !== '127.0.0.1' && page.externalRequests.push(r.url()),
  )
  return page
}

/** Resizes the window, and waits for the drawings, which use the width that they had in the previous frame. */
export async function resize(page: Page, size: { width: number; height: number }): Promise<void> {
  await page.setViewportSize(size)
  await page.evaluate(async () => {
    for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame)
  })
}

export function assertNoErrors(page: TestPage): void {
  assert.deepEqual(page.errors, [], 'the browser reported errors')
  assert.deepEqual(page.externalRequests, [], 'the page made external requests')
}

export async function assertNoHorizontalScroll(page: Page): Promise<void> {
  const { width } = page.viewportSize()!
  const used = await page.evaluate(() => document.documentElement.scrollWidth)
  assert.ok(used <= width, `the page is ${used} pixels wide in a viewport of ${width}`)
}

/** Loads axe into the current document, unless it is there already. */
async function loadAxe(page: Page): Promise<void> {
  if (await page.evaluate(() => 'axe' in window)) return
  const axe = await readFile(new URL('../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8')
  await page.evaluate(`${axe}; 0`) // unlike a script element, this is exempt from the page's CSP
}

/** Asserts that axe finds no accessibility violations. `label` identifies the page's state in a failure. */
export async function assertAccessible(page: Page, label: string): Promise<void> {
  await loadAxe(page)
  // All rules run, but axe does not describe the elements that pass, which is slow.
  const violations = await page.evaluate(async () => (await window.axe.run({ resultTypes: ['violations'] })).violations)
  assert.deepEqual(
    violations.map(
      (v) =>
        `${label} ${v.id}: ${v.nodes
          .slice(0, 3)
          .map((n) => n.html.slice(0, 160))
          .join('\n')}`,
    ),
    [],
  )
}

/** Presses Tab until the target has the focus. */
export async function tabTo(target: Locator): Promise<void> {
  for (let i = 0; i < 60; i++) {
    if (await target.evaluate((e) => e === document.activeElement)) return
    await target.page().keyboard.press('Tab')
  }
  assert.fail(`the Tab key does not reach ${target}`)
}

export async function screenshot(page: Page, name: string, fullPage = false): Promise<void> {
  if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `${name}.png`), fullPage })
}
