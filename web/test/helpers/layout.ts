// Checks that a screen of the lesson can be read in a window of any size.
import type { Page } from 'playwright-core'
import { resize } from './browser'

/** The browsers of two common phones, a laptop, and the same laptop at 200 % zoom. */
export const windows = [
  { width: 390, height: 664 },
  { width: 360, height: 600 },
  { width: 1280, height: 720 },
  { width: 640, height: 360 },
]

/** Runs in the browser, and describes every drawing that is hidden, and every text that is cut off or covered. */
function findFaults(): string[] {
  const faults: string[] = []
  const slack = 1.5 // in pixels
  const outside = (a: DOMRect, b: DOMRect, down = slack) =>
    a.left < b.left - slack || a.right > b.right + slack || a.top < b.top - down || a.bottom > b.bottom + down
  const overlap = (a: DOMRect, b: DOMRect) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > slack &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > Math.min(a.height, b.height) / 3
  const root = document.documentElement
  if (root.scrollWidth > root.clientWidth) faults.push(`the page is ${root.scrollWidth} pixels wide`)

  const drawings = {
    '.net-drawing, .race, .curves svg': 100,
    '.try-dots svg, .shop svg, .tree': 80,
    '.tally svg, .shops svg, .seat svg, .tile-picture, .settings .column': 30,
    '.mining-shares i': 15,
  }
  for (const [selector, least] of Object.entries(drawings))
    for (const drawing of document.querySelectorAll(selector)) {
      const { width, height } = drawing.getBoundingClientRect()
      if (Math.min(width, height) < least) faults.push(`${selector} measures ${width} × ${height}`)
    }

  const lines: { text: string; box: DOMRect }[] = []
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const [text, parent] = [node.textContent!.trim(), node.parentElement!]
    if (!text || parent.closest('.hidden, .skip, textarea') || !parent.checkVisibility()) continue
    const range = document.createRange()
    range.selectNodeContents(node)
    for (const box of range.getClientRects()) {
      if (box.left < 0 || box.right > root.clientWidth) faults.push(`"${text}" leaves the window`)
      for (let e: Element | null = parent; e && e !== document.body; e = e.parentElement) {
        const { overflow, borderLeftWidth, borderRightWidth } = getComputedStyle(e)
        const framed = parseFloat(borderLeftWidth) > 0 && parseFloat(borderRightWidth) > 0
        // The box of a line is taller than its letters.
        if ((overflow !== 'visible' || framed) && outside(box, e.getBoundingClientRect(), box.height / 5))
          faults.push(`"${text}" leaves its ${e.tagName}.${e.classList}`)
      }
      const shapes = [...(parent.closest('svg')?.querySelectorAll('rect, ellipse, .shop-sign > path') ?? [])]
      const above = shapes.filter((shape) => parent.compareDocumentPosition(shape) & Node.DOCUMENT_POSITION_FOLLOWING)
      if (above.some((shape) => overlap(box, shape.getBoundingClientRect()))) faults.push(`a shape covers "${text}"`)
      lines.push({ text, box })
    }
  }
  lines.forEach((a, i) => {
    for (const b of lines.slice(0, i)) if (overlap(a.box, b.box)) faults.push(`"${a.text}" covers "${b.text}"`)
  })
  return [...new Set(faults)]
}

/** Returns the faults of the current screen in each of `windows`. `each` is called at each size. */
export async function layoutFaults(page: Page, each?: (size: string) => Promise<void>): Promise<string[]> {
  const before = page.viewportSize()!
  const scrolled = await page.evaluate(() => scrollY)
  const faults: string[] = []
  for (const window of windows) {
    const size = `${window.width}x${window.height}`
    await resize(page, window)
    await page.evaluate(() => scrollTo(0, 0)) // elsewhere, a phone's headline covers other texts on purpose
    faults.push(...(await page.evaluate(findFaults)).map((fault) => `${size}: ${fault}`))
    await each?.(size)
  }
  await resize(page, before)
  await page.evaluate((y) => scrollTo(0, y), scrolled)
  return faults
}

/** Reports whether the headline and its detail are wholly inside the window. */
export const showsHeadline = (page: Page): Promise<boolean> =>
  page.evaluate(() => {
    const { top, bottom } = document.querySelector('.lesson-headline')!.getBoundingClientRect()
    return top > -1 && bottom <= innerHeight
  })
