// The simulator in WebAssembly, and the source that shows it: cut and healed by hand, saved, and gone back in time.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { Driver } from '../../src/sim/driver'
import { decodeRun, encodeRun } from '../../src/sim/runLink'
import { SimSource } from '../../src/sim/simSource'

const file = (name) => new URL(`../../../${name}`, import.meta.url).pathname
const program = file('cmd/internal/labcmd/simulator.bin')
const cairn = process.env.CAIRN ?? file('bin/cairn')
const skip = existsSync(program) && existsSync(cairn) ? false : 'make build has not run'

const scenario = `title "By hand"
nodes ann ben cat dan eve fay
blocks every 5s
links 50ms
topology random 2
until 2h
expect within 2m of the heal: all agree
`

/** A source whose worker is this process. Its clock stands still, so time passes only when the test says so. */
async function start() {
  let now = 0
  const worker = {
    onmessage: null,
    postMessage: (order) =>
      void driver
        .enqueue(order)
        .then(
          (value) => ({ value }),
          (e) => ({ error: e.message }),
        )
        .then((answer) => worker.onmessage({ data: { kind: 'answer', id: order.id, ...answer } })),
  }
  const driver = new Driver(
    (data) => worker.onmessage({ data }),
    () => now,
  )
  const sim = new SimSource(worker)
  await sim.begin({ scenario, seed: 7 }, readFileSync(program))
  await sim.time.setSpeed(100)
  const pass = async (ms) => {
    // of virtual time
    const until = driver.at + ms
    while (driver.at < until) {
      await new Promise(setImmediate) // orders come first
      now += Math.min(100, (until - driver.at) / 100)
      driver.tick()
    }
  }
  return { sim, pass }
}

/** The history that `cairn sim run` gives a saved file, and the one that the file claims. */
async function histories(sim) {
  const text = await (await sim.share.scenario()).text()
  const dir = mkdtempSync(join(tmpdir(), 'cairn-sim-'))
  try {
    writeFileSync(join(dir, 'saved.scenario'), text)
    const out = execFileSync(
      cairn,
      ['sim', 'run', join(dir, 'saved.scenario'), '--seeds', String(sim.seed), '--json'],
      { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] },
    )
    return [JSON.parse(out).history_hash, /history ([0-9a-f]{64})/.exec(text)[1]]
  } catch (e) {
    if (!e.stdout) throw e
    return [JSON.parse(e.stdout).history_hash, /history ([0-9a-f]{64})/.exec(text)[1]] // a verdict other than pass
  } finally {
    rmSync(dir, { recursive: true })
  }
}

test('a run by hand has the history that cairn sim run gives its file, also after going back', { skip }, async () => {
  const { sim, pass } = await start()
  await pass(30_000)
  await sim.applyEvent('cut ann ben cat | dan eve fay')
  await sim.applyEvent('ann pays ben 5 as LEFT')
  await sim.applyEvent('ann pays dan 5 as RIGHT with the coin of LEFT via dan')
  await assert.rejects(sim.applyEvent('ann pays nobody 5'), /nobody/)
  await pass(60_000)
  const cut = await sim.call([['gettimeline', '']])
  assert.ok(sim.network.faults.links.some((l) => l.cut))
  const [left] = cut[0].txs
  const depths = await sim.call([['getdepths', [left.txid], sim.update.nodes.map((n) => cut[0].blocks[n.tip].hash)]])
  assert.ok(
    depths[0][0].depths.some((d) => d > 0) && depths[0][0].depths.includes(-1),
    `one side confirms it, the other its rival: ${depths[0][0].depths}`,
  )
  await sim.applyEvent('heal')
  await pass(60_000)
  const [computed, claimed] = await histories(sim)
  assert.equal(claimed, computed)
  assert.equal(sim.network.scenario.claims[0].when, 'within 2m of the heal')

  const before = sim.blocks.map((b) => b.hash)
  await sim.time.rewind(sim.past[0].at - 5000)
  assert.equal(sim.past.length, 0)
  assert.ok(sim.blocks.length > 0 && sim.blocks.length < before.length)
  await sim.applyEvent('kill eve')
  await pass(90_000)
  assert.notDeepEqual(sim.blocks.map((b) => b.hash).slice(0, 20), before.slice(0, 20))
  assert.equal(...(await histories(sim)))
})

test('a link repeats a run', { skip }, async () => {
  const run = { scenario, seed: 3, acts: [{ at: 12_345, text: 'cut ann | ben' }], until: 60_000 }
  assert.deepEqual(await decodeRun(await encodeRun(run)), run)
})

test('a browser downloads at most 2.2 MB', { skip }, () => {
  const dist = file('rpc/web/dist')
  const page = readdirSync(dist, { recursive: true, withFileTypes: true })
    .filter((f) => f.isFile())
    .map((f) => gzipSync(readFileSync(join(f.parentPath, f.name))).length)
  const all = page.reduce((sum, size) => sum + size, readFileSync(program).length)
  assert.ok(all <= 2_200_000, `${all} bytes`)
})
