// Tests SimSource and Driver with the real WebAssembly simulator.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { search } from '../../src/model/search'
import { Store } from '../../src/model/store'
import { Timeline } from '../../src/model/timeline'
import { paymentVerdict } from '../../src/model/verdict'
import { decodeRun, encodeRun } from '../../src/sim/runLink'
import type { SimSource } from '../../src/sim/simSource'
import type { TimelineUpdate, TxDepths } from '../../src/sources/rpcTypes'
import { cairnPath, historyHash } from '../helpers/cairn'
import { settled } from '../helpers/recordings'
import { simulatorPath, startSimulator } from '../helpers/simulator'

const file = (name: string) => new URL(`../../../${name}`, import.meta.url).pathname
assert.ok(existsSync(simulatorPath) && existsSync(cairnPath), 'run make build first')

const scenario = `title "By hand"
nodes ann ben cat dan eve fay
blocks every 5s
links 50ms
topology random 2
until 2h
expect within 2m of the heal: all agree
`

const start = () => startSimulator({ scenario, seed: 7 })

/** Saves the run as a scenario. Returns the history hash that `cairn sim run` computes, and the one in the file. */
async function histories(sim: SimSource): Promise<[string, string]> {
  const text = await (await sim.share.scenario!()).text()
  return [await historyHash(text, sim.seed), /history ([0-9a-f]{64})/.exec(text)![1]]
}

test('cairn sim run reproduces an interactive run from its saved scenario, also after a rewind', async () => {
  const { sim, pass } = await start()
  await pass(30_000)
  await sim.applyEvent('cut ann ben cat | dan eve fay')
  await sim.applyEvent('ann pays ben 5 as LEFT')
  await sim.applyEvent('ann pays dan 5 as RIGHT with the coin of LEFT via dan')
  await assert.rejects(sim.applyEvent('ann pays nobody 5'), /nobody/)
  await pass(60_000)
  const cut = (await sim.call([['gettimeline', '']])) as TimelineUpdate[]
  assert.ok(sim.network!.faults.links.some((l) => l.cut))
  const [left] = cut[0].txs
  const depths = (await sim.call([
    ['getdepths', [left.txid], sim['update']!.nodes.map((n) => cut[0].blocks[n.tip].hash)],
  ])) as TxDepths[][]
  assert.ok(
    depths[0][0].depths.some((d) => d! > 0) && depths[0][0].depths.includes(-1),
    `one side confirms it, the other its rival: ${depths[0][0].depths}`,
  )
  await sim.applyEvent('heal')
  await pass(60_000)
  const [computed, claimed] = await histories(sim)
  assert.equal(claimed, computed)
  assert.equal(sim.network!.scenario!.claims[0].when, 'within 2m of the heal')

  const before = sim['blocks'].map((b) => b.hash)
  await sim.time.rewind(sim['past'][0].at - 5000)
  assert.equal(sim['past'].length, 0)
  assert.ok(sim['blocks'].length > 0 && sim['blocks'].length < before.length)
  await sim.applyEvent('kill eve')
  await pass(90_000)
  assert.notDeepEqual(sim['blocks'].map((b) => b.hash).slice(0, 20), before.slice(0, 20))
  assert.equal(...(await histories(sim)))
})

test('the search finds a payment by its name, which a wipe of all nodes makes unheard of', async () => {
  const { sim } = await start()
  const events = 'at 10s ann pays ben 5 as P1\nat 11s ann pays cat 5 as P2\nat 40s wipe all\n'
  await sim.begin({ scenario: scenario + events, seed: 7, until: 60_000 })
  const store = new Store(sim)
  await store.timeline.update()
  const { id } = store.timeline.payments[1]
  assert.deepEqual((await search(store, 'p2')).matches, [{ kind: 'payment', id }])
  assert.deepEqual((await search(store, 'P3')).matches, [])
  const lacks = (seconds: number) => sim.lacksPayment('ann', id, sim.info!.zero + 1000 * seconds)
  assert.deepEqual([5, 30, 50].map(lacks), [true, false, true])
})

test('the simulator confirms a payment at the depth of the scenario', async () => {
  const text = 'nodes ann ben\nblocks every 5s\nconfirmed 40 deep\nuntil 100s\nat 1s ann pays ben 5\n'
  const { sim } = await startSimulator({ scenario: text, seed: 7, until: 100_000 })
  const store = new Store(sim)
  await store.timeline.update()
  const { id } = store.timeline.payments[0]
  const depth = await settled(store, () => store.timeline.depthOn(id, store.timeline.peers[0], store.time()))
  assert.ok(depth! > 6 && depth! < 40, `the depth is ${depth}`)
  assert.equal(await settled(store, () => paymentVerdict(store, id).outcome), 'not yet')
})

test('the waiting payments include those on the far side of a cut', async () => {
  const { sim } = await start()
  for (const event of ['cut ann ben cat | dan eve fay', 'dan pays eve 5', 'ann pays ben 5']) await sim.applyEvent(event)
  const [pool, timeline] = (await sim.call([['getrawmempool'], ['gettimeline', '']])) as [object, TimelineUpdate]
  assert.equal(timeline.txs.length, 2)
  assert.deepEqual(Object.keys(pool).sort(), timeline.txs.map((tx) => tx.txid).sort())
})

test('the editor refuses a seed that the page would round', async () => {
  const { sim } = await start()
  const check = (seed: string) => sim.editing.check(`nodes 2\nseed ${seed}\nuntil 1m\n`)
  assert.equal((await check('9007199254740991')).seed, Number.MAX_SAFE_INTEGER)
  const { errors } = await check('9007199254740993')
  assert.deepEqual(
    errors.map((e) => e.line),
    [2],
  )
  await assert.rejects(sim.editing.start('nodes 2\nseed 9007199254740993\nuntil 1m\n', 7), /seeds up to/)
})

test('a run reports its end, even if the last time slice has judged it', async () => {
  const { sim, pass, driver } = await start()
  await sim.begin({ scenario: 'nodes 2\nuntil 1s\n', seed: 7 })
  driver['judged'] = -Infinity
  await pass(1000)
  driver.tick()
  assert.ok(sim.network!.scenario!.ended)
})

test('decodeRun reverses encodeRun', async () => {
  const run = { scenario, seed: 3, acts: [{ at: 12_345, text: 'cut ann | ben' }], until: 60_000 }
  assert.deepEqual(await decodeRun(await encodeRun(run)), run)
})

test('the compressed page and simulator total at most 4 MB', () => {
  const dist = file('rpc/web/dist')
  const page = readdirSync(dist, { recursive: true, withFileTypes: true })
    .filter((f) => f.isFile())
    .map((f) => gzipSync(readFileSync(join(f.parentPath, f.name))).length)
  const all = page.reduce((sum, size) => sum + size, readFileSync(simulatorPath).length)
  assert.ok(all <= 4_000_000, `${all} bytes`)
})

test('a simulation answers with a whole moment while it rewinds, or begins with more nodes', async () => {
  const { sim, pass, worker } = await start()
  await pass(20_000)
  const answers: Promise<unknown[]>[] = []
  const deliver = worker.onmessage!.bind(worker)
  worker.onmessage = (message) => {
    deliver(message)
    answers.push(sim.call([['gettimeline', '']]))
  }
  await sim.time.rewind(sim.info!.zero + 10_000)
  await sim.begin({ scenario: scenario.replace('fay', 'fay gus'), seed: 7, until: 10_000 })
  for (const [timeline] of await Promise.all(answers)) assert.notEqual((timeline as TimelineUpdate).moves.length, 0)
})

test('a shared run knows the names of its refused payments, and the parts of its claims', async () => {
  const { sim, pass } = await start()
  await sim.applyEvent('ann pays ben 5 as P1')
  await pass(30_000)
  await assert.rejects(sim.applyEvent('ann pays dan 5 as P2 with the coin of P1'), /missingorspent|conflict/)
  await pass(1000)
  const { sim: shared } = await start()
  await shared.begin(await sim.currentRun())
  assert.equal(await shared.reservePaymentName(), 'P3')
  const [{ when, text }] = sim.network!.scenario!.claims
  assert.deepEqual([when, text], ['within 2m of the heal', 'all agree'])
})

test('a simulation has the finality of every moment, whether watched, shared or rewound', async () => {
  const run = { scenario: `${scenario}validators ann ben cat dan\nat 40s kill eve\nat 60s start eve\n`, seed: 7 }
  const finalHeights = async (sim: SimSource) => {
    const timeline = new Timeline(sim)
    await timeline.update()
    const times = Array.from({ length: 100 }, (_, second) => sim.info!.zero + 1000 * second)
    return timeline.peers.map((p) =>
      times.map((at) =>
        timeline.isFinalityUnrecorded(p, at) ? 'unrecorded' : timeline.finalityAt(p, at)!.final.height,
      ),
    )
  }
  const { sim, pass } = await start()
  await sim.begin(run)
  await pass(120_000)
  const watched = await finalHeights(sim)
  for (const heights of watched) assert.ok(new Set(heights).size > 3 && !heights.includes('unrecorded'), heights.join())
  await sim.time.rewind(sim.info!.zero + 100_000)
  assert.deepEqual(await finalHeights(sim), watched)
  await sim.begin({ ...run, until: 100_000 })
  assert.deepEqual(await finalHeights(sim), watched)
})

test('a scenario with too many links opens in the editor, which names the cure', async () => {
  const { sim } = await start()
  const text = 'until 10s\nnodes 10000\n'
  await sim.begin({ scenario: text, seed: 1 })
  assert.match(sim.info!.title, /too many links/)
  assert.equal(sim.editing.text(), text)
  const { errors } = await sim.editing.check(text)
  assert.equal(errors[0].line, 2)
  assert.match(errors[0].text, /topology random 8/)
})

test('each run names its payments from P1 on', async () => {
  const { sim } = await start()
  const unplayed = await sim.currentRun()
  assert.deepEqual([await sim.reservePaymentName(), await sim.reservePaymentName()], ['P1', 'P2'])
  await sim.begin(unplayed)
  assert.equal(await sim.reservePaymentName(), 'P1')
})
