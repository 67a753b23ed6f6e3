// Measures the page's CPU time and network traffic with a fake node, using Chromium's performance counters. NODES
// (default 20) and BLOCKS (5,000) set the size of the network. UPDATES (20) is the number of blocks that arrive during
// the measurement.
import { setTimeout } from 'node:timers/promises'
import { assertNoErrors, launch, open, screenshot } from '../test/helpers/browser'
import { startFakeNode } from '../test/helpers/fakeNode'

const nodes = Number(process.env.NODES ?? 20)
const blocks = Number(process.env.BLOCKS ?? 5000)
const updates = Number(process.env.UPDATES ?? 20)
const node = await startFakeNode({ nodes, blocks })
const { world } = node

const browser = await launch()
const page = await open(browser, { reducedMotion: 'no-preference' })
const cdp = await page.context().newCDPSession(page)
// CPU time, so that other processes do not affect it.
await cdp.send('Performance.enable', { timeDomain: 'threadTicks' })
await cdp.send('Network.enable')
let bytes = 0
cdp.on('Network.loadingFinished', (e) => {
  bytes += e.encodedDataLength
})

/** Returns the main thread's CPU time so far in ms, and the heap size in MB. */
async function usage() {
  const { metrics } = await cdp.send('Performance.getMetrics')
  const of = Object.fromEntries(metrics.map((m) => [m.name, m.value]))
  return {
    task: of.TaskDuration * 1000,
    script: of.ScriptDuration * 1000,
    layout: (of.LayoutDuration + of.RecalcStyleDuration) * 1000,
    heap: of.JSHeapUsedSize / 1e6,
  }
}
type Usage = Record<string, number>
const difference = (a: Usage, b: Usage) =>
  Object.fromEntries(Object.keys(a).map((k) => [k, k === 'heap' ? a[k] : a[k] - b[k]]))
const print = (what: string, n: number, d: Usage, traffic: number) =>
  console.log(
    `${what.padEnd(46)} task ${(d.task / n).toFixed(1).padStart(7)} ms  script ${(d.script / n).toFixed(1).padStart(7)} ms  style+layout ${(d.layout / n).toFixed(1).padStart(6)} ms  heap ${d.heap.toFixed(0)} MB  ${(traffic / n / 1000).toFixed(1)} kB`,
  )

const clean = await usage()
await page.goto(node.url)
await page.locator('.depth-chart .end:not(.unknown)').first().waitFor()
await setTimeout(1000)
const mark = await usage()
console.log(`${nodes} nodes, ${blocks} blocks, ${world.moves.length} moves, ${world.txs.length} payments`)
print('load, until drawn and a second later', 1, difference(mark, clean), bytes)

for (const [what, zooms] of [
  ['an update (one block on all nodes)', 0],
  ['the same in the details, with all of the past', 14],
] as const) {
  if (zooms > 0) await page.goto(node.url + '#/agreement')
  for (let i = 0; i < zooms; i++) await page.getByRole('button', { name: 'Show more time' }).click()
  await setTimeout(1500)
  const idle = await usage()
  await setTimeout(2000)
  const still = difference(await usage(), idle)
  print('  a second in which nothing comes', 2, still, 0)
  const before = await usage()
  bytes = 0
  for (let i = 0; i < updates; i++) {
    node.grow()
    await setTimeout(500)
  }
  print(what + ', half a second each', updates, difference(await usage(), before), bytes)
  await screenshot(page, `cost-${zooms}`)
}
assertNoErrors(page)
await browser.close()
node.close()
