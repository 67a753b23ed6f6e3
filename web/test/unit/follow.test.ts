// Tests which payments the page lists and follows.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { depthHistory } from '../../src/model/depthHistory'
import { followPayment, nextFollowed } from '../../src/model/follow'
import { PaymentQuota } from '../../src/model/paymentQuota'
import { latestDoubleSpend, listedPayments, maxListed, paymentText, userPayments } from '../../src/model/payments'
import type { Store } from '../../src/model/store'
import { paymentVerdict } from '../../src/model/verdict'
import type { TimelineUpdate, Traffic } from '../../src/sources/rpcTypes'
import { describeTraffic } from '../../src/text/format'
import { settled } from '../helpers/recordings'
import { storeOfStory, storyStart } from '../helpers/story'

interface Cases {
  cases: {
    name: string
    current: string
    want: string
    payments: { id: string; own?: boolean; doubleSpend?: boolean; settledFor?: number }[]
  }[]
  summaries: (Traffic & { text: string })[]
}

const file = new URL('../../../cmd/internal/tui/testdata/follow.json', import.meta.url)
const { cases, summaries } = JSON.parse(await readFile(file, 'utf8')) as Cases

test('nextFollowed chooses the payment that the terminal follows', () => {
  for (const { name, current, payments, want } of cases) {
    const candidates = payments.map(({ id, own = false, doubleSpend = false, settledFor }) => ({
      ...{ id, own, doubleSpend },
      settledFor: () => settledFor && settledFor * 1000,
    }))
    assert.equal(nextFollowed(current, candidates.reverse()), want, name)
  }
})

test('describeTraffic has the words of the terminal', () => {
  for (const summary of summaries) assert.equal(describeTraffic(summary).replaceAll('\u202f', ','), summary.text)
})

const chain = Array.from({ length: 30 }, (_, i) => `a${i + 1}`).join(' ')

/** Returns a store in which block a(n) arrives after n − 1 seconds. The test announces the payments by their indexes. */
function busyStore({ blockOf = (i: number) => `a${i + 2}`, own = -1, rivals = false }): Store {
  const payments = Array.from({ length: 300 }, (_, i) => ({
    from: i === own ? 'you' : 'ann',
    to: 'ben',
    coin: i < 2 && rivals ? 'same' : `c${i}`,
    block: blockOf(i),
  }))
  const store = storeOfStory({ branches: [`g ${chain}`], nodes: [`ann ${chain}`, `ben ${chain}`], payments })
  store.timeline.payments = []
  store.timeline.seen.clear()
  return store
}

function announce({ timeline }: Store, update: Partial<TimelineUpdate>): void {
  const nodes = timeline.peers.map(({ id }) => ({ id, connected: true, counted: true, ping: 0 }))
  timeline.apply({
    cursor: '',
    whole: false,
    now: timeline.now(),
    first: 0,
    nodes,
    blocks: [],
    moves: [],
    txs: [],
    ...update,
  })
}

/** Announces payment i after i seconds, and returns the payment that is followed after each second. */
async function followedBySecond(store: Store, seconds: number): Promise<string> {
  const followed = []
  for (let i = 0; i < seconds; i++) {
    const seen = storyStart + 1000 * i
    announce(store, { txs: [{ txid: String(i), seen }] })
    store.seekExact(seen)
    await settled(store, () => paymentVerdict(store, String(i))) // as the payment's row does
    followed.push(await settled(store, () => followPayment(store)))
  }
  return followed.join(' ')
}

test('followPayment shows each followed payment at depth 6, and then takes the newest', async () => {
  const store = busyStore({})
  assert.equal(await followedBySecond(store, 16), '0 0 0 0 0 0 0 7 7 7 7 7 7 7 14 14')
})

test('followPayment takes an own payment at once', async () => {
  const store = busyStore({ own: 2 })
  assert.equal(await followedBySecond(store, 5), '0 0 2 2 2')
})

test('followPayment takes a new own payment before its depths have loaded', async () => {
  const store = busyStore({ own: 2 })
  await followedBySecond(store, 2)
  const others = Array.from({ length: 9 }, (_, i) => ({ txid: String(10 + i), seen: store.time() }))
  announce(store, { txs: [{ txid: '2', seen: store.time(), own: true }, ...others] })
  await settled(store, () => userPayments(store))
  assert.equal(followPayment(store), '2')
})

test('listedPayments keeps an own payment that is not followed before newer ones', async () => {
  const store = busyStore({ own: 2 })
  await followedBySecond(store, 9)
  const listed = listedPayments(store, userPayments(store), 3, '0', '0')
  assert.deepEqual(
    listed.map((p) => p.id),
    ['0', '2', '8'],
  )
})

test('userPayments lists payments from before the start of the node', async () => {
  const store = busyStore({})
  announce(store, { earlier: [{ txid: '0', seen: storyStart - 60_000 }] })
  assert.equal((await settled(store, () => userPayments(store))).length, 1)
})

test('paymentText gives the lower limit if the change is unknown', async () => {
  const store = busyStore({})
  const summary = await settled(store, () => store.timeline.summary('0'))
  summary!.to = [
    { address: 'first', value: 9999.79999552 },
    { address: 'second', value: 0.10009999 },
  ]
  const { to, sum } = paymentText(store.timeline, '0')
  assert.deepEqual([to, sum], ['someone', '≥ 0.1 CRN'])
})

test('followPayment gives up a payment that 20 blocks have left out', async () => {
  const store = busyStore({ blockOf: (i) => (i === 0 ? 'never' : `a${i + 2}`) })
  assert.equal(await followedBySecond(store, 22), '0 '.repeat(21) + '21')
})

test('userPayments keeps the followed, the picked, own payments and double spends among many newer ones', async () => {
  const store = busyStore({ blockOf: () => 'never', rivals: true })
  const tx = (i: number) => ({ txid: String(i), seen: storyStart })
  announce(store, { txs: [tx(2), tx(3), tx(4), { ...tx(5), own: true }], conflicts: [{ txid: '0', by: '1' }] })
  announce(store, { txs: Array.from({ length: 200 }, (_, i) => tx(100 + i)) })
  store.picked = '2'
  store.followed.id = '3'
  const listed = await settled(store, () => userPayments(store))
  assert.deepEqual(
    listed.slice(maxListed).map((p) => p.id),
    ['5', '3', '2', '1', '0'],
  )
  assert.deepEqual(latestDoubleSpend(store, listed)?.toSorted(), ['0', '1'])
})

test('userPayments lists a payment to oneself on a single node, but not in a lab, where it is a probe', async () => {
  for (const lab of [false, true]) {
    const payments = [{ from: 'ann', to: 'ann', coin: 'c', block: 'a1' }]
    const store = storeOfStory({ lab, branches: ['g a1'], nodes: ['ann a1'], payments })
    assert.equal((await settled(store, () => userPayments(store))).length, lab ? 0 : 1)
  }
})

test('PaymentQuota admits a burst, and then about eight payments a second', () => {
  const quota = new PaymentQuota()
  const admitted = Array.from({ length: 241 }, (_, i) => {
    const n = quota.available(250 * i)
    quota.spend(n)
    return n
  })
  assert.equal(admitted[0], 100)
  assert.equal(
    admitted.slice(1).reduce((sum, n) => sum + n),
    8 * 60,
  )
})

test('the chart of the followed payment includes a distant node', async () => {
  const payments = [{ from: 'you', to: 'cat', coin: 'c', block: 'a1' }]
  const store = storeOfStory({ branches: ['g a1'], nodes: ['ann a1', 'ben a1', 'cat a1'], distant: ['cat'], payments })
  const { periods } = await settled(store, () => depthHistory(store, '0'))
  const [{ depth, peers }] = periods.at(-1)!.levels
  assert.deepEqual([depth, peers.map((p) => p.name)], [1, ['ann', 'ben', 'cat']])
})
