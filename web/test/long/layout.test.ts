// Completes the lesson by touch and by keyboard, and checks the layout of every state in small windows.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, test, type TestContext } from 'node:test'
import type { Page } from 'playwright-core'
import { assertAccessible, assertNoErrors, laptop, phone, screenshot } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { layoutFaults, showsHeadline } from '../helpers/layout'
import { assertNothingCutOff, drawStudent, type Input } from '../helpers/lesson'
import { startSite } from '../helpers/site'
import { walkLesson } from '../helpers/walks'

const site = await startSite()

/** Asserts that an English screen fits a laptop without scrolling, and that the main ones are accessible. */
async function inspectOnLaptop(page: Page, picture: string): Promise<void> {
  await screenshot(page, picture)
  await assertNothingCutOff(page, picture)
  if (/^\d/.test(picture)) await assertAccessible(page, picture)
}

async function checkEveryState(t: TestContext, language: string, input: Input): Promise<void> {
  if (language !== 'en') await cairn('lab', 'page', join(site.folder, language), '--language', language)
  const options = input === 'touch' ? { ...phone, isMobile: false, viewport: { width: 360, height: 640 } } : laptop
  const page = await site.open(t, options)
  await drawStudent(page, 10)
  await page.goto(site.file(language === 'en' ? 'network.html' : `${language}/network.html`))
  const faults: string[] = []
  const inspect = async (picture: string) => {
    const found = await layoutFaults(page, async (size) => {
      await screenshot(page, `${language}-${size}-${picture}`, true)
      if (language === 'en' && page.viewportSize()!.width === laptop.viewport.width)
        await inspectOnLaptop(page, picture)
    })
    faults.push(...found.map((fault) => `${picture} at ${fault}`))
  }
  const acted = async (action: string) => {
    if (input === 'touch' && !(await showsHeadline(page)))
      faults.push(`after "${action}", the headline is outside the window`)
  }
  await walkLesson(page, { input, inspect, acted })
  assert.deepEqual(faults, [])
  assertNoErrors(page)
}

// One after the other, the two walks would outlast all other files.
describe('every state of the lesson is readable in small windows', { concurrency: true }, () => {
  test('in the language en, by touch', (t) => checkEveryState(t, 'en', 'touch'))
  test('in the language pseudo, by keyboard', (t) => checkEveryState(t, 'pseudo', 'keyboard'))
})
