// Uses a page through WebDriver, and measures what the browser draws.
import { By, Key, until, type WebDriver, type WebElement } from 'selenium-webdriver'
import { patience } from '../helpers/browser'
import { ready } from '../helpers/lesson'

export class Tab {
  constructor(readonly driver: WebDriver) {}

  /** Runs a function in the page. */
  evaluate<Args extends unknown[], Result>(f: (...args: Args) => Result, ...args: Args): Promise<Awaited<Result>> {
    return this.driver.executeScript(f, ...args)
  }

  /** Waits for an element that matches the selector, and returns it. */
  find(selector: string) {
    return this.driver.wait(until.elementLocated(By.css(selector)), patience)
  }

  /** Presses a button or follows a link, as soon as it is ready. It uses a key, because fast clicks count as one. */
  async press(name: string): Promise<void> {
    const lookUp = (selector: string, name: string) =>
      [...document.querySelectorAll(selector)].find((e) => e.textContent.replace(/\s/g, ' ') === name)
    const target = () => this.driver.executeScript<WebElement>(lookUp, `:is(a, button)${ready}`, name)
    await (await this.driver.wait(target, patience, `"${name}" is not ready`)).sendKeys(Key.ENTER)
  }

  /** Waits for a headline that matches the pattern, and returns it. */
  async see(pattern: RegExp): Promise<string> {
    let headline = ''
    const matches = async () => {
      headline = await this.evaluate(() => document.querySelector('h1')?.textContent.replace(/\s/g, ' ') ?? '')
      return pattern.test(headline)
    }
    await this.driver.wait(matches, patience).catch((cause) => {
      throw new Error(`the headline "${headline}" does not match ${pattern}`, { cause })
    })
    return headline
  }

  /** Returns the computed line, style and thickness of an element's text decoration. */
  async decoration(selector: string): Promise<string> {
    const element = await this.find(selector)
    const parts = ['line', 'style', 'thickness'].map((part) => element.getCssValue(`text-decoration-${part}`))
    return (await Promise.all(parts)).join(' ')
  }

  /** Returns the size in pixels of the rightmost dot of an SVG path, as a screenshot shows it. */
  async dotSize(selector: string): Promise<{ width: number; height: number }> {
    return this.evaluate(measureDot, selector, await this.driver.takeScreenshot())
  }
}

/** Runs in the browser, and counts the pixels of the dot's colour in the row and the column of its centre. */
async function measureDot(selector: string, screenshot: string) {
  const image = new Image()
  image.src = `data:image/png;base64,${screenshot}`
  await image.decode()
  const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d')!
  canvas.drawImage(image, 0, 0)
  const path = document.querySelector<SVGPathElement>(selector)!
  const dots = [...path.getAttribute('d')!.matchAll(/M([\d.]+) ([\d.]+)/g)].map(([, x, y]) => new DOMPoint(+x, +y))
  const [rightmost] = dots.sort((a, b) => b.x - a.x) // the others may touch each other
  const { x, y } = rightmost.matrixTransform(path.getScreenCTM()!)
  const colour = (dx: number, dy: number) => canvas.getImageData(x + dx, y + dy, 1, 1).data.join()
  const reach = (dx: number, dy: number) => {
    let n = 0
    while (colour((n + 1) * dx, (n + 1) * dy) === colour(0, 0)) n++
    return n
  }
  return { width: reach(-1, 0) + 1 + reach(1, 0), height: reach(0, -1) + 1 + reach(0, 1) }
}
