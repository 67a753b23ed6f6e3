// What the page costs with many nodes and blocks: a synthetic node feeds it, Chromium's own counters tell.
// NODES and BLOCKS say how many (20 and 5,000), UPDATES how many blocks come while it is watched (20).
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { launch, noComplaints, open } from '../test/helpers/browser'
import { start } from '../test/helpers/fakeNode'

const nodes = Number(process.env.NODES ?? 20)
const blocks = Number(process.env.BLOCKS ?? 5000)
const updates = Number(process.env.UPDATES ?? 20)
const node = await start({ nodes, blocks })
const { world } = node

const browser = await launch()
const page = await open(browser, { reducedMotion: 'no-preference' })
const cdp = await page.context().newCDPSession(page)
await cdp.send('Performance.enable', { timeDomain: 'threadTicks' }) // processor time: what else runs here does not count
await cdp.send('Network.enable')
let bytes = 0
cdp.on('Network.loadingFinished', (e) => {
  bytes += e.encodedDataLength
})

/** Seconds of the main thread until now. */
async function spent() {
  const { metrics } = await cdp.send('Performance.getMetrics')
  const of = Object.fromEntries(metrics.map((m) => [m.name, m.value]))
  return {
    task: of.TaskDuration * 1000,
    script: of.ScriptDuration * 1000,
    layout: (of.LayoutDuration + of.RecalcStyleDuration) * 1000,
    heap: of.JSHeapUsedSize / 1e6,
  }
}
const less = (a, b) => Object.fromEntries(Object.keys(a).map((k) => [k, k === 'heap' ? a[k] : a[k] - b[k]]))
const say = (what, n, d, traffic) =>
  console.log(
    `${what.padEnd(46)} task ${(d.task / n).toFixed(1).padStart(7)} ms  script ${(d.script / n).toFixed(1).padStart(7)} ms  style+layout ${(d.layout / n).toFixed(1).padStart(6)} ms  heap ${d.heap.toFixed(0)} MB  ${(traffic / n / 1000).toFixed(1)} kB`,
  )

const clean = await spent()
await page.goto(node.url)
await page.locator('.cell .depth').first().waitFor()
await page.waitForFunction(() => [...document.querySelectorAll('.sum')].some((e) => /^\d+$/.test(e.textContent)))
await setTimeout(1000)
const mark = await spent()
console.log(`${nodes} nodes, ${blocks} blocks, ${world.moves.length} moves, ${world.txs.length} payments`)
say('load, until drawn and a second later', 1, less(mark, clean), bytes)

for (const [what, zooms] of [
  ['an update (one block on all nodes)', 0],
  ['the same, all of the past in view', 14],
]) {
  for (let i = 0; i < zooms; i++) await page.getByRole('button', { name: 'Show more time' }).click()
  await setTimeout(1500)
  const idle = await spent()
  await setTimeout(2000)
  const still = less(await spent(), idle)
  say('  a second in which nothing comes', 2, still, 0)
  const before = await spent()
  bytes = 0
  for (let i = 0; i < updates; i++) {
    node.grow()
    await setTimeout(500)
  }
  say(what + ', half a second each', updates, less(await spent(), before), bytes)
  if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `cost-${zooms}.png`) })
}
noComplaints(page)
await browser.close()
node.close()
