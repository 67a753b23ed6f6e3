// Measures how fast the lesson starts and draws, and the speed and memory use of a simulation with twenty nodes in a
// browser tab. PAYMENTS (default 10) is the number of payments per block, and HOURS (6) is the simulated duration.
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { laptop, launch, open, type TestPage } from '../test/helpers/browser'
import { cairn } from '../test/helpers/cairn'
import { studentAt } from '../test/helpers/lesson'
import { tempFolder } from '../test/helpers/tempFolder'

const payments = Number(process.env.PAYMENTS ?? 10)
const hours = Number(process.env.HOURS ?? 6)
const names = 'ann ben cat dan eve fay gus hal ida joe kim leo mia ned ola pia quy ray sue tom'.split(' ')
const paid = Array.from(
  { length: payments },
  (_, i) => `every 15s from ${60 + i}s until 12h ${names[(2 * i) % 20]} pays ${names[(2 * i + 1) % 20]} 1\n`,
)
const folder = tempFolder('tab')
await writeFile(
  join(folder, 'tab.scenario'),
  `nodes ${names.join(' ')}\npurses 6\nblocks every 15s\nlinks 50ms\ntopology random 2\nuntil 12h\nexpect all agree\n${paid.join('')}`,
)
await cairn('lab', 'page', folder, join(folder, 'tab.scenario'))

const median = (list: number[]) => list.sort((a, b) => a - b)[list.length >> 1]
const browser = await launch()
let page!: TestPage

/** Opens a page five times, and prints the median times at which two selectors first match. */
async function measureStart(what: string, file: string, drawing: string, running: string) {
  const [drawn, live]: number[][] = [[], []]
  const painted = (selector: string) =>
    new Promise<number>(function look(done) {
      const found = document.querySelector(selector)
      requestAnimationFrame(() => (found ? done(performance.now()) : look(done)))
    })
  for (let i = 0; i < 5; i++) {
    await page?.context().close()
    page = await open(browser, { ...laptop, reducedMotion: 'no-preference' })
    await page.addInitScript(`window.marks = ${JSON.stringify([drawing, running])}.map(${painted})`)
    await page.goto(`file://${file}`, { waitUntil: 'commit' })
    const [first, second] = await page.evaluate<number[]>('Promise.all(window.marks)')
    drawn.push(first)
    live.push(second)
  }
  const [first, second] = [drawn, live].map((times) => median(times).toFixed(0))
  console.log(`${what}: drawn after ${first} ms, running after ${second} ms (medians of ${live.length})`)
}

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

async function measureLesson() {
  await cairn('lab', 'page', join(folder, 'lesson'))
  await measureStart('the lesson', join(folder, 'lesson/network.html'), '.net-drawing', '.tree')
  const report = async (what: string, ms: number) =>
    console.log(`${what}: ${(await frames(ms)).toFixed(0)} frames per second`)
  await report('the first screen', 8000)
  const { press, bet } = studentAt(page, { input: 'mouse' })
  await page.evaluate("location.hash = '#/lesson/split'")
  await press('Cut the network')
  await press('Spend it twice')
  await report('chapter 3, mining in a cut', 5000)
  await page.evaluate("location.hash = '#/lesson/deep'")
  await bet('3')
  await press('Try 3 deep')
  await report('chapter 6, a hundred races', 2000)
}

await measureLesson()
await measureStart(
  `${names.length} nodes, ${payments} payments per block`,
  join(folder, 'network.html'),
  '.net-drawing',
  '.axis',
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
