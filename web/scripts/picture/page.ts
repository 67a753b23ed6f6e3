// Records the page of a lab while it splits and heals: split.gif, and fork-tree.png with the numbers that lab.md explains.
import assert from 'node:assert/strict'
import { stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, Page } from 'playwright-core'
import { open } from '../../test/helpers/browser'
import { labLink } from '../../test/helpers/cairn'
import { Lab, run } from './lab'

const framesPerSecond = 4
const maxBytes = 1_000_000

/** A time-lapse film, in which each scene has a fixed length however long its blocks take. */
class Film {
  private frames: Buffer[] = []

  constructor(private readonly page: Page) {}

  /** Records the page until the action has ended, and stretches or shortens the recording to that many seconds. */
  async scene(seconds: number, action: Promise<unknown>): Promise<void> {
    const shots: Buffer[] = []
    const ended = action.then(() => true)
    do shots.push(await this.page.screenshot())
    while (!(await Promise.race([ended, sleep(200, false)])))
    shots.push(await this.page.screenshot())
    const count = seconds * framesPerSecond
    for (let i = 1; i <= count; i++) this.frames.push(shots[Math.ceil((i * shots.length) / count) - 1])
  }

  /** Repeats the last frame, so that the viewer can read it. */
  hold(seconds: number): void {
    this.frames.push(...Array<Buffer>(seconds * framesPerSecond).fill(this.frames[this.frames.length - 1]))
  }

  async save(folder: string, file: string): Promise<void> {
    await Promise.all(this.frames.map((frame, i) => writeFile(join(folder, `${i}.png`), frame)))
    const input = ['-framerate', String(framesPerSecond), '-i', join(folder, '%d.png')]
    const palette = 'split[a][b];[a]palettegen=max_colors=128[p];[b][p]paletteuse=dither=none'
    await run('ffmpeg', '-y', '-loglevel', 'error', ...input, '-filter_complex', palette, file)
    const { size } = await stat(file)
    assert.ok(size < maxBytes, `${file} has ${size} bytes`)
  }
}

/** Takes a screenshot in which the parts of the page have numbers. */
async function saveLabelled(page: Page, path: string): Promise<void> {
  const parts = [
    page.getByRole('heading', { level: 1 }),
    page.getByText('node1', { exact: true }).first(),
    page.getByRole('heading', { name: 'Balances' }),
    page.getByRole('button', { name: 'Send a payment' }),
  ]
  const boxes = await Promise.all(parts.map(async (part) => (await part.boundingBox())!))
  const tree = (await page.locator('.tree').first().boundingBox())!
  boxes.push({ ...tree, x: 0, height: 48 })
  await page.evaluate((boxes) => {
    boxes.forEach(({ x, y, height }, i) => {
      const label = Object.assign(document.createElement('b'), { className: 'part', textContent: String(i + 1) })
      label.style.cssText = `position: fixed; left: ${Math.max(12, x - 48)}px; top: ${y + height / 2 - 16}px; z-index: 9; width: 32px;
        border-radius: 16px; background: #20252b; color: white; font: bold 18px/32px sans-serif; text-align: center`
      document.body.append(label)
    })
  }, boxes)
  await page.screenshot({ path })
  await page.evaluate(() => document.querySelectorAll('body > .part').forEach((label) => label.remove()))
}

export async function recordPage(browser: Browser, folder: string, docs: string): Promise<void> {
  const lab = new Lab(join(folder, 'six'))
  const link = labLink(await lab.run('up', '--detach', '--nodes', '6'))
  try {
    const page = await open(browser, { viewport: { width: 1180, height: 720 }, colorScheme: 'light' })
    const headline = (name: RegExp) => page.getByRole('heading', { level: 1, name }).waitFor()
    const film = new Film(page)
    await page.goto(link)
    await lab.reach('node1', 3)
    await film.scene(2, lab.grow(2, 'node1'))
    await lab.run('cut', 'node1', 'node2', 'node6', '|', 'node3', 'node4', 'node5')
    await film.scene(2, lab.grow(1, 'node1', 'node5'))
    await lab.spendTwice('node5')
    await film.scene(4, Promise.all([lab.grow(3, 'node1', 'node5'), headline(/coin is spent on both sides/)]))
    film.hold(1)
    await saveLabelled(page, join(docs, 'fork-tree.png'))
    await film.scene(
      3,
      lab.run('heal', '--wait').then(() => sleep(2000)),
    )
    film.hold(3)
    await page.close()
    await film.save(folder, join(docs, 'split.gif'))
  } finally {
    await lab.run('down')
  }
}
