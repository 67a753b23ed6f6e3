// The speed and memory of a simulated network in a browser tab: twenty nodes, with PAYMENTS payments per block (10),
// for HOURS simulated hours (6). CAIRN names the program, which must have been built with `make build`.
import { execFileSync } from 'node:child_process'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { launch, open } from '../test/helpers/browser'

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
execFileSync(process.env.CAIRN ?? '../bin/cairn', ['lab', 'page', folder, join(folder, 'tab.scenario')], {
  stdio: 'ignore',
})

const median = (list) => list.sort((a, b) => a - b)[list.length >> 1]
const browser = await launch()
let page
const [drawn, live] = [[], []]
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

const frames = (ms) =>
  page.evaluate(
    (ms) =>
      new Promise((done) => {
        const [begin, times] = [performance.now(), []]
        const next = (now) => {
          times.push(now)
          if (performance.now() - begin < ms) requestAnimationFrame(next)
          else done((1000 * (times.length - 1)) / (times.at(-1) - times[0]))
        }
        requestAnimationFrame(next)
      }),
    ms,
  )
const passed = () => page.evaluate(() => window.sim.now() - window.sim.info.zero)
const run = (speed) => page.evaluate((speed) => window.sim.time.setSpeed(speed), speed)

await run(60)
await setTimeout(2000)
console.log(`at 60 times real time: ${(await frames(5000)).toFixed(0)} frames per second`)

/** Memory in MB of the process that runs the page and the simulator. */
async function memory() {
  const processes = new Map()
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const read = (name) => readFile(`/proc/${pid}/${name}`, 'utf8').catch(() => '')
    const field = (name) => Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1] ?? 0)
    const status = await read('status')
    processes.set(Number(pid), {
      parent: field('PPid'),
      size: field('VmRSS') / 1024,
      renders: (await read('cmdline')).includes('--type=renderer'),
    })
  }
  const ours = (pid) => pid === process.pid || (processes.has(pid) && ours(processes.get(pid).parent))
  return Math.max(...[...processes].filter(([pid, { renders }]) => renders && ours(pid)).map(([, { size }]) => size))
}

const devtools = await page.context().newCDPSession(page)
for (let hour = 1; hour <= hours; hour++) {
  const [from, began] = [await passed(), performance.now()]
  await run(1000)
  while ((await passed()) < hour * 3_600_000) await setTimeout(100)
  const [speed, most] = [((await passed()) - from) / (performance.now() - began), await memory()]
  await run(0)
  await setTimeout(2000) // the page compresses the last copy of the simulator
  await devtools.send('HeapProfiler.collectGarbage')
  await setTimeout(1000)
  console.log(
    `hour ${hour}: ${speed.toFixed(0)} times real time, ${most.toFixed(0)} MB; ${(await memory()).toFixed(0)} MB without garbage`,
  )
}
await browser.close()
await rm(folder, { recursive: true })
