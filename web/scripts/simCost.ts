// Measures the speed and memory use of a simulation with twenty nodes in a browser tab. PAYMENTS (default 10) is the
// number of payments per block, and HOURS (6) is the simulated duration.
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { launch, open, type TestPage } from '../test/helpers/browser'
import { cairn } from '../test/helpers/cairn'

const payments = Number(process.env.PAYMENTS ?? 10)
const hours = Number(process.env.HOURS ?? 6)
const names = 'ann ben cat dan eve fay gus hal ida joe kim leo mia ned ola pia quy ray sue tom'.split(' ')
const paid = Array.from(
  { length: payments },
  (_, i) => `every 15s from ${60 + i}s until 12h ${names[(2 * i) % 20]} pays ${names[(2 * i + 1) % 20]} 1\n`,
)
const folder = await mkdtemp(join(tmpdir(), 'cairn-tab-'))
await writeFile(
  join(folder, 'tab.scenario'),
  `nodes ${names.join(' ')}\npurses 6\nblocks every 15s\nlinks 50ms\ntopology random 2\nuntil 12h\nexpect all agree\n${paid.join('')}`,
)
await cairn('lab', 'page', folder, join(folder, 'tab.scenario'))

const median = (list: number[]) => list.sort((a, b) => a - b)[list.length >> 1]
const browser = await launch()
let page!: TestPage
const [drawn, live]: number[][] = [[], []]
for (let i = 0; i < 5; i++) {
  await page?.context().close()
  page = await open(browser, { reducedMotion: 'no-preference' })
  await page.goto(`file://${folder}/network.html`, { waitUntil: 'commit' })
  await page.waitForFunction(() => window.sim && document.querySelector('.axis'))
  live.push(await page.evaluate(() => performance.now()))
  drawn.push(await page.evaluate(() => performance.getEntriesByName('first-contentful-paint')[0].startTime))
}
console.log(`${names.length} nodes, ${payments} payments per block`)
console.log(
  `the recording is drawn after ${median(drawn).toFixed(0)} ms, the network runs after ${median(live).toFixed(0)} ms (medians of ${live.length})`,
)

const frames = (ms: number) =>
  page.evaluate(
    (ms) =>
      new Promise<number>((done) => {
        const [begin, times] = [performance.now(), [] as number[]]
        const next = (now: number) => {
          times.push(now)
          if (performance.now() - begin < ms) requestAnimationFrame(next)
          else done((1000 * (times.length - 1)) / (times.at(-1)! - times[0]))
        }
        requestAnimationFrame(next)
      }),
    ms,
  )
const passed = () => page.evaluate(() => window.sim.now() - window.sim.info!.zero)
const run = (speed: number) => page.evaluate((speed) => window.sim.time.setSpeed(speed), speed)

await run(60)
await setTimeout(2000)
console.log(`at 60 times real time: ${(await frames(5000)).toFixed(0)} frames per second`)

/** Returns the resident memory of the renderer process, which runs the page and the simulator, in MB. */
async function memory() {
  const processes = new Map()
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const read = (name: string) => readFile(`/proc/${pid}/${name}`, 'utf8').catch(() => '')
    const field = (name: string) => Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1] ?? 0)
    const status = await read('status')
    processes.set(Number(pid), {
      parent: field('PPid'),
      size: field('VmRSS') / 1024,
      renders: (await read('cmdline')).includes('--type=renderer'),
    })
  }
  const ours = (pid: number): boolean => pid === process.pid || (processes.has(pid) && ours(processes.get(pid).parent))
  return Math.max(...[...processes].filter(([pid, { renders }]) => renders && ours(pid)).map(([, { size }]) => size))
}

const devtools = await page.context().newCDPSession(page)
for (let hour = 1; hour <= hours; hour++) {
  const [from, began] = [await passed(), performance.now()]
  await run(1000)
  while ((await passed()) < hour * 3_600_000) await setTimeout(100)
  const [speed, most] = [((await passed()) - from) / (performance.now() - began), await memory()]
  await run(0)
  await setTimeout(2000) // wait for the last snapshot to be compressed
  await devtools.send('HeapProfiler.collectGarbage')
  await setTimeout(1000)
  console.log(
    `hour ${hour}: ${speed.toFixed(0)} times real time, ${most.toFixed(0)} MB; ${(await memory()).toFixed(0)} MB without garbage`,
  )
}
await browser.close()
await rm(folder, { recursive: true })
