// Tests that the heading and the payments take all their facts from the selected moment, and from a lab's faults.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { followPayment } from '../../src/model/follow'
import { leadingState, paymentState } from '../../src/model/paymentState'
import { recentReorgs } from '../../src/model/reorg'
import type { Store } from '../../src/model/store'
import { noFaults } from '../../src/model/topology'
import type { Faults } from '../../src/sources/source'
import { narrate } from '../../src/text/narration'
import { labelListedState } from '../../src/text/paymentState'
import { settled } from '../helpers/recordings'
import { storeOfStory, storyStart, watchStory, type Story } from '../helpers/story'

const heading = (store: Store) => narrate(store, store.source.network).text
const watched = (story: Story): Store => [...watchStory(story)].at(-1)!
const statesOf = (store: Store, id: string) =>
  settled(store, () => store.timeline.nodes().map((p) => paymentState(store, id, p)))

function addFaults(store: Store, faults: Partial<Faults>): void {
  const network = store.source.network!
  network.faults = { ...network.faults, ...faults }
}

test('the heading says nothing about the behaviour of a node that does not run', () => {
  for (const faults of [{ down: ['ben'] }, { paused: ['ben'], behaviours: { ben: 'selfish' } }]) {
    const store = storeOfStory({ lab: true, branches: ['g a1'], nodes: ['ann a1', 'ben a1 -', 'cat a1'] })
    store.source.network!.told = [{ at: storyStart, text: 'ben is selfish.', nodes: ['ben'] }]
    addFaults(store, faults)
    assert.equal(heading(store), '2 nodes of 3 agree up to block 1.')
  }
})

test('a side of a cut counts only while one of its nodes runs', () => {
  const store = storeOfStory({ lab: true, cut: ['ann'], branches: ['g a1'], nodes: ['ann a1 -', 'ben a1 -'] })
  addFaults(store, { down: ['ann', 'ben'] })
  assert.equal(heading(store), 'ann and ben do not answer.')
})

test('a wipe or a new Byzantine node ends the story of an earlier reorganisation', () => {
  const selfish = { ...noFaults, behaviours: { ann: 'selfish' } }
  for (const [action, faults, stories] of [
    ['skew', noFaults, 1],
    ['wipe', noFaults, 0],
    ['turn', selfish, 0],
  ] as const) {
    const store = storeOfStory({ lab: true, branches: ['g a1 a2 a3', 'g b1 b2'], nodes: ['ann a3', 'ben b2 a3 a3'] })
    store.source.network!.past = [{ at: storyStart + 2000, text: '', effect: { action, nodes: ['ann'] }, faults }]
    assert.equal(recentReorgs(store).length, stories, action)
  }
})

test('a lost payment is not followed again when all nodes stop', async () => {
  const payments = [
    { from: 'ann', to: 'ben', coin: 'c', block: 'b1' },
    { from: 'ann', to: 'cat', coin: 'c', block: 'a1' },
    { from: 'ben', to: 'cat', coin: 'd', block: 'a2' },
  ]
  const nodes = ['ann a8 a8 a8 -', 'ben a8 a8 a8 -']
  for (const store of watchStory({ lab: true, branches: ['g a1 a2 a3 a4 a5 a6 a7 a8', 'g b1'], nodes, payments }))
    assert.equal(await settled(store, () => followPayment(store)), '2')
})

test('a payment that only a silent node has keeps its last state', async () => {
  const payments = [{ from: 'ben', to: 'ann', coin: 'c', block: 'b1' }]
  const store = watched({ lab: true, branches: ['g a1', 'g b1 b2'], nodes: ['ann a1', 'ben b2 -'], payments })
  store.source.lacksPayment = (peer) => peer === 'ann'
  const states = await statesOf(store, '0')
  assert.deepEqual(states.map(labelListedState), ['not heard of', '(2 deep)'])
  assert.equal(leadingState(states), states[1])
})

test('a payment that has lost on the page’s node may still wait on a peer', async () => {
  const payments = ['none', 'a1'].map((block) => ({ from: 'you', to: 'ben', coin: 'c', block }))
  const store = storeOfStory({ branches: ['g a1', 'g b1'], nodes: ['ann a1', 'ben b1'], payments })
  store.timeline.isReplaced = (id) => id === '0'
  await settled(store, () => store.timeline.summary('1'))
  assert.deepEqual((await statesOf(store, '0')).map(labelListedState), ['excluded', 'waiting'])
})

test('a payment is replaced from the arrival of its rival on, until it takes its place back', async () => {
  const payment = { from: 'you', to: 'ben', coin: 'c', block: 'none' }
  const store = storeOfStory({ branches: ['g a1'], nodes: ['ann a1 a1 a1'], payments: [payment, payment] })
  const { timeline } = store
  const labels = async () => [...(await statesOf(store, '0')), ...(await statesOf(store, '1'))].map(labelListedState)
  const nodes = [{ id: 'ann', connected: true, counted: true, ping: 0 }]
  const update = { cursor: '', whole: false, now: timeline.now(), first: 0, nodes, blocks: [], moves: [], txs: [] }
  timeline.seen.set('1', storyStart + 2000)
  timeline.apply({ ...update, conflicts: [{ txid: '0', by: '1' }] })
  assert.deepEqual(await labels(), ['replaced', 'waiting'])
  store.seekExact(storyStart + 1000)
  assert.equal((await labels())[0], 'waiting')
  store.goLive()
  timeline.apply({ ...update, conflicts: [{ txid: '1', by: '0' }] })
  assert.deepEqual(await labels(), ['waiting', 'replaced'])
})
