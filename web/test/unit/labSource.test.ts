// Tests LabSource with a fake server, whose nodes can miss a request.
import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { lastTip } from '../../src/model/lastDepth'
import { cleanInput, search } from '../../src/model/search'
import { Store } from '../../src/model/store'
import { linksOf, noFaults } from '../../src/model/topology'
import type { RpcTimelineTx } from '../../src/sources/goTypes'
import { LabSource } from '../../src/sources/labSource'
import { denialCodes, type FaultChange } from '../../src/sources/source'

type Call = { method: string; params: unknown[] }

const names = ['ann', 'ben']
const tip = { hash: 'b1', prev: 'b0', height: 1, time: 1, seen: 1000 }
const address = 'dcrn1qk7m2pw9x4e8z3v5n6t0yuhdsa34fe2' // has received the old payment
const guest = { name: 'ada', via: 'ben', address: 'dcrn1', hashrate: 0, found: 0, tips: [tip] }
const oldPayment = 'abcd'.repeat(16) // is in block 1, but not in the timeline

/** A lab of two connected nodes and a guest of ben. Only ann has the payment "new". */
class FakeLab {
  now = 10_000
  faults = noFaults
  past: FaultChange[] = [] // changes that the page has yet to fetch
  txs: { [node: string]: RpcTimelineTx[] } = { ann: [{ txid: 'new', seen: 2000 }] }
  delay = 0 // time that the nodes' answers take to reach the page, in ms
  ahead = 0 // of the nodes' clocks, in ms
  misses = '' // no node answers a request that contains this method

  respond(path: string, body: string): object {
    const nodes = names.map((name) => ({ name, peer: name, power: 1 }))
    if (path !== 'ask')
      return {
        start: 1,
        hashrate: 1,
        nodes,
        links: [[0, 1]],
        faults: this.faults,
        past: this.past.splice(0),
        guests: [guest],
      }
    const batches = Object.entries(JSON.parse(body) as { [name: string]: Call[] })
    if (batches.some(([, calls]) => calls.some((c) => c.method === this.misses))) return {}
    const replies = batches.map(([name, calls]) => [name, calls.map((c) => this.reply(name, c))])
    this.now += this.delay
    return Object.fromEntries(replies)
  }

  private reply(name: string, { method, params }: Call): object {
    const seen = tip.seen + this.ahead
    const scriptPubKey = params[0] === oldPayment ? { address } : { address: 'dcrn1ann' }
    const results: { [method: string]: unknown } = {
      gettimeline: {
        ...{ cursor: '1', whole: !params[0], now: this.now + this.ahead, first: 0 },
        ...{ blocks: [{ ...tip, seen }], moves: [[seen, 0, 0]] },
        nodes: [name, ...names.filter((n) => n !== name)].map((id) => ({
          id,
          connected: true,
          tip: tip.hash,
          height: 1,
        })),
        txs: this.txs[name] ?? [],
      },
      getstatus: { tip: tip.hash, height: 1 },
      getreorgs: [],
      getrawmempool: {},
      getblockhash: params[0] === 1 ? tip.hash : undefined,
      getblock: { tx: [oldPayment] },
      getrawtransaction: { vin: [{ coinbase: '' }], vout: [{ label: 'ann', scriptPubKey }] },
    }
    return results[method] ? { result: results[method] } : { error: { code: denialCodes.notFound, message: 'none' } }
  }
}

/** Returns a page that has polled a FakeLab once. Each further `poll` comes a second later. */
async function openLab(t: TestContext, state: Partial<FakeLab> = {}) {
  const lab = Object.assign(new FakeLab(), state)
  const source = new LabSource()
  t.mock.method(source, 'now', () => lab.now)
  t.mock.method(globalThis, 'fetch', (path: string, { body }: { body: string }) =>
    Promise.resolve(Response.json(lab.respond(path, body))),
  )
  const store = new Store(source)
  const poll = (misses = '') => {
    Object.assign(lab, { misses, now: lab.now + 1000 })
    return store.timeline.update()
  }
  await poll()
  return { lab, source, store, poll }
}

test('the search denies nothing if no node has answered a request for blocks', async (t) => {
  const { lab, store } = await openLab(t)
  assert.deepEqual((await search(store, 'abcdabcd')).matches, [{ kind: 'payment', id: oldPayment }])
  assert.deepEqual(await search(store, 'ffff'), { matches: [], missing: [], failure: undefined })
  for (lab.misses of ['getblockhash', 'getblock'])
    assert.equal((await search(store, 'abcdabcd')).failure?.message, 'No node of the lab answers.', lab.misses)
})

test('the search finds an address in each form in which it is shortened', async (t) => {
  const { store } = await openLab(t)
  const find = async (text: string) => (await search(store, cleanInput(text))).matches
  const [head, tail] = [address.slice(0, 16), address.slice(-5)] // the tail could also end an ID
  for (const text of [`${head}…`, `${head}...`, head, `…${tail}`, tail, `${address.slice(0, 11)}…${address.slice(-6)}`])
    assert.deepEqual(await find(text), [{ kind: 'address', id: address }], text)
  for (const text of ['dcrn1…', 'dcrn1qqqqqqqqqqq…', '…qqqqq']) assert.deepEqual(await find(text), [], text)
})

test('the history has the same times however late the first answer comes, and however wrong a clock is', async (t) => {
  const skewed = (ms: number) => {
    const faults = { ...noFaults, skew_ms: { ann: ms, ben: ms } }
    return { ahead: ms, faults, past: [{ at: -5000, text: '', effect: { action: 'skew' }, faults }] }
  }
  const browserIsBehind = { ahead: 7000 }
  for (const state of [
    { delay: 3000 },
    { delay: 3000, ...skewed(40_000) },
    { delay: 3000, ...skewed(-900) },
    browserIsBehind,
  ]) {
    const { store } = await openLab(t, state)
    const times = store.timeline.peers.filter((p) => names.includes(p.id)).map((p) => p.tipChanges[0].at)
    assert.deepEqual(times, [tip.seen, tip.seen], JSON.stringify(state))
  }
})

test('the last tip of a node that stopped before the page opened is kept when the others stop', async (t) => {
  const { lab, store, poll } = await openLab(t, { faults: { ...noFaults, down: ['ben'] } })
  const tipOfBen = () => lastTip(store, store.timeline.peers[1])?.id
  assert.equal(tipOfBen(), tip.hash)
  lab.faults = { ...noFaults, down: names }
  await poll()
  assert.equal(tipOfBen(), tip.hash)
})

for (const method of ['getblock', 'getrawtransaction'])
  test(`the timeline asks again for a miner if no node has answered ${method}`, async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] })
    const { lab, store } = await openLab(t)
    const { timeline } = store
    const finder = async () => {
      timeline.finder(timeline.byID.get(tip.hash)!)
      await timeline.fetchPending()
      return timeline.finder(timeline.byID.get(tip.hash)!)
    }
    lab.misses = method
    assert.equal(await finder(), undefined)
    lab.misses = ''
    t.mock.timers.tick(60_000)
    assert.equal(await finder(), 'ann')
  })

test('a link whose ends miss a poll is not called disconnected, unless one is stopped', async (t) => {
  const { lab, source, poll } = await openLab(t)
  const states = (at: number | 'live') => linksOf(source.network!, noFaults, at).map((link) => link.state)
  await poll('gettimeline')
  assert.deepEqual(states('live'), ['whole', 'whole'])
  await poll()
  assert.deepEqual(states(lab.now - 1000), ['unrecorded', 'unrecorded'])
  assert.deepEqual(states(lab.now), ['whole', 'whole'])
  lab.faults = { ...noFaults, down: ['ben'] }
  await poll('gettimeline')
  assert.deepEqual(states('live'), ['off', 'off'])
  assert.deepEqual(states(lab.now), ['off', 'off'])
})

test('a payment leaves for the other side of a cut only at the heal', async (t) => {
  const { lab, source, poll } = await openLab(t)
  const cut = { ...noFaults, links: [{ from: 'ann', to: 'ben', cut: true, slow_ms: 0, lost_percent: 0 }] }
  const change = (at: number, action: string, faults = noFaults) => ({ at, text: '', effect: { action }, faults })
  lab.past = [change(1000, 'cut', cut), change(8000, 'heal'), change(9000, 'cut', cut)]
  lab.faults = cut
  lab.txs.ben = [{ txid: 'new', seen: 8100 }]
  await poll()
  assert.deepEqual(source.hops('new'), [{ from: 'ann', to: 'ben', sent: 8000, arrives: 8100 }])
})

test('the timeline forgets its payments once all nodes are wiped', async (t) => {
  const { lab, store, poll } = await openLab(t)
  lab.txs = {}
  for (const [nodes, payments] of [
    [['ann'], 1],
    [names, 0],
  ] as const) {
    lab.past = [{ at: lab.now, text: '', effect: { action: 'wipe', nodes: [...nodes] }, faults: noFaults }]
    await poll()
    assert.equal(store.timeline.payments.length, payments)
  }
})

test('a guest lacks a payment that its peer lacks', async (t) => {
  const { lab, source } = await openLab(t)
  const lacking = source.network!.nodes.filter((n) => source.lacksPayment(n.peer, 'new', lab.now))
  assert.equal(lacking.map((n) => n.name).join(), 'ben,ada')
})
