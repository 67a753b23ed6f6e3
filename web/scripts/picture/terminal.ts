// Records terminal.png: the screen of `cairn lab up` during a split, as tmux shows it.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser } from 'playwright-core'
import { open } from '../../test/helpers/browser'
import { cairnPath } from '../../test/helpers/cairn'
import { Lab, run } from './lab'

/** The terminal's colours, for the codes 30 to 37. */
const colours = ['#20252b', '#f0847a', '#8fd19e', '#e6b168', '#82b4f0', '#d2a0e8', '#6cc7d4', '#e4e6e8']

/** Converts a screen with escape sequences for colours and weights to HTML. */
function toHtml(screen: string): string {
  let style: Record<string, string> = {}
  const escape = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  const [first, ...rest] = screen.trimEnd().split('\x1b[')
  const spans = rest.map((part) => {
    const end = part.indexOf('m')
    for (const code of part.slice(0, end).split(';').map(Number)) {
      if (code === 0) style = {}
      else if (code === 22) style = { color: style.color ?? 'inherit' }
      else if (code === 1) style['font-weight'] = 'bold'
      else if (code === 2) style.opacity = '0.6'
      else if (code === 7) style.background = '#4a525c'
      else if (code >= 30 && code <= 39) style.color = colours[code - 30] ?? 'inherit'
    }
    const css = Object.entries(style).map(([name, value]) => `${name}: ${value}`)
    return `<span style="${css.join('; ')}">${escape(part.slice(end + 1))}</span>`
  })
  return `<pre style="display: inline-block; padding: 16px; background: ${colours[0]}; color: ${colours[7]};
    font: 14px/16px 'DejaVu Sans Mono', monospace">${escape(first)}${spans.join('')}</pre>`
}

export async function recordTerminal(browser: Browser, folder: string, docs: string): Promise<void> {
  const lab = new Lab(join(folder, 'three'))
  const tmux = (...args: string[]) => run('tmux', '-u', '-f', '/dev/null', '-S', join(folder, 'tmux'), ...args)
  await tmux('new-session', '-d', '-x', '92', '-y', '32', cairnPath, 'lab', 'up', '--dir', lab.dir)
  try {
    for (let seconds = 0; !(await tmux('capture-pane', '-p')).includes('q quit'); seconds++) {
      assert.ok(seconds < 120, 'the lab has not started')
      await sleep(1000)
    }
    await lab.grow(6, 'node1')
    await tmux('send-keys', 'd')
    await lab.grow(3, 'node1', 'node3')
    await tmux('send-keys', 'Down') // the payment on the larger side
    await sleep(1500) // the screen shows the last block after its next poll
    const screen = await tmux('capture-pane', '-p', '-e')
    const page = await open(browser, { deviceScaleFactor: 1.5 })
    await page.setContent(toHtml(screen))
    await page.locator('pre').screenshot({ path: join(docs, 'terminal.png') })
  } finally {
    await lab.run('down')
  }
}
