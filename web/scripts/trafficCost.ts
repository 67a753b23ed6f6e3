// Watches a busy node's page. `make web-traffic` pipes the output of the load test into it. For each rate, it reports
// how many payments the chart showed climbing to depth 6 on all nodes, and what the page has cost.
import { execFile } from 'node:child_process'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { assertNoErrors, laptop, launch, open, screenshot, type TestPage } from '../test/helpers/browser'
import { parseDepths } from '../test/helpers/homePage'

const topDepth = 6 // to which the chart of a lab follows a payment
const nodes = 3
const sampleInterval = 200 // in ms
const margin = 3000 // in ms; a measurement must end before its rate does, because the nodes stop after the last one

/** Returns the payment in the chart, and its lowest depth, or undefined if the depth on some node is not shown. */
async function readChart(page: TestPage): Promise<{ id: string; depth: number } | undefined> {
  const { id, ends } = await page.evaluate(() => ({
    id: document.querySelector('.depth-chart figcaption a')?.getAttribute('href'),
    ends: [...document.querySelectorAll('.depth-chart .end')].map((e) =>
      ['title', '.state'].map((part) => e.querySelector(part)!.textContent),
    ),
  }))
  const depths = Object.values(parseDepths(ends))
  return id && depths.length === nodes ? { id, depth: Math.min(...depths) } : undefined
}

/** Counts the payments that the chart shows first on their way, and then at the usual depth. */
async function countClimbs(page: TestPage, until: number): Promise<number> {
  const [begun, climbed] = [new Set<string>(), new Set<string>()]
  for (; Date.now() < until; await setTimeout(sampleInterval)) {
    const shown = await readChart(page)
    if (shown && shown.depth <= topDepth / 2) begun.add(shown.id)
    if (shown && shown.depth >= topDepth && begun.has(shown.id)) climbed.add(shown.id)
  }
  return climbed.size
}

async function measure(link: string, rate: string, until: number): Promise<void> {
  const page = await open(browser, { ...laptop, reducedMotion: 'no-preference' })
  const cdp = await page.context().newCDPSession(page)
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' })
  await cdp.send('Network.enable')
  await page.goto(link)
  let bytes = 0 // of the answers and events, without the page's own files
  cdp.on('Network.dataReceived', (e) => (bytes += e.dataLength))
  const seconds = (until - Date.now()) / 1000
  const climbs = await countClimbs(page, until)
  const { metrics } = await cdp.send('Performance.getMetrics')
  const cores = metrics.find((m) => m.name === 'TaskDuration')!.value / seconds
  console.log(
    `page at ${rate} payments per second: ${climbs} climbed to depth ${topDepth} on all nodes, ` +
      `${(bytes / seconds / 1000).toFixed(1)} kB/s, ${cores.toFixed(2)} cores`,
  )
  await screenshot(page, `traffic-${rate}`)
  assertNoErrors(page)
  await page.context().close()
}

const browser = await launch()
let link = ''
for await (const line of createInterface({ input: process.stdin })) {
  console.log(line)
  const [, program, dir] = /^To watch the nodes, run: (.+) watch --data-dir (.+)/.exec(line) ?? []
  if (program)
    link = /http:\S+token=\w+/.exec((await promisify(execFile)(program, ['status', '--data-dir', dir])).stdout)![0]
  const [, rate, hours = 0, minutes = 0, seconds] =
    /^(\d+) payments per second, for (?:(\d+)h)?(?:(\d+)m)?([\d.]+)s/.exec(line) ?? []
  const duration = 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds))
  if (rate) await measure(link, rate, Date.now() + duration - margin)
  if (line.startsWith('FAIL')) process.exitCode = 1
}
await browser.close()
