// Tests that the heading and the payments take all their facts from the selected moment, and from a lab's faults.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { followPayment } from '../../src/model/follow'
import { userPayments } from '../../src/model/payments'
import { leadingState, paymentState } from '../../src/model/paymentState'
import { recentReorgs } from '../../src/model/reorg'
import type { Store } from '../../src/model/store'
import { currentBeliefs } from '../../src/model/storeMoment'
import { noFaults } from '../../src/model/topology'
import { paymentVerdict } from '../../src/model/verdict'
import { votesBySide } from '../../src/model/votes'
import type { Finality } from '../../src/sources/rpcTypes'
import type { Faults } from '../../src/sources/source'
import { describeBranchEnd, type ReportedTip } from '../../src/text/branchEnd'
import { narrate } from '../../src/text/narration'
import { labelState } from '../../src/text/paymentState'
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
  assert.equal(heading(store), 'ann and ben do not run.')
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

test('the switch of a double-spending node to its secret branch is no story', () => {
  const store = storeOfStory({ lab: true, branches: ['g a1 a2', 'g b1'], nodes: ['ann a2', 'eve a2 b1 b1'] })
  assert.equal(recentReorgs(store).length, 1)
  const faults = { ...noFaults, behaviours: { eve: 'double-spending' } }
  store.source.network!.past = [{ at: storyStart, text: '', effect: { action: 'turn', nodes: ['eve'] }, faults }]
  assert.deepEqual(recentReorgs(store), [])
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
  assert.deepEqual(states.map(labelState), ['not heard of', '(2 deep)'])
  assert.equal(leadingState(states), states[1])
})

test('a payment that has lost on the page’s node may still wait on a peer', async () => {
  const payments = ['none', 'a1'].map((block) => ({ from: 'you', to: 'ben', coin: 'c', block }))
  const store = storeOfStory({ branches: ['g a1', 'g b1'], nodes: ['ann a1', 'ben b1'], payments })
  store.timeline.isReplaced = (id) => id === '0'
  await settled(store, () => store.timeline.summary('1'))
  assert.deepEqual((await statesOf(store, '0')).map(labelState), ['excluded', 'waiting'])
})

test('a payment is replaced from the arrival of its rival on, until it takes its place back', async () => {
  const payment = { from: 'you', to: 'ben', coin: 'c', block: 'none' }
  const store = storeOfStory({ branches: ['g a1'], nodes: ['ann a1 a1 a1'], payments: [payment, payment] })
  const { timeline } = store
  const labels = async () => [...(await statesOf(store, '0')), ...(await statesOf(store, '1'))].map(labelState)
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

test('a payment waits on no node before it is made', async () => {
  const payments = [{ from: 'ann', to: 'ben', coin: 'c', block: 'none' }]
  const store = storeOfStory({ branches: ['g a1'], nodes: ['ann a1 a1 a1', 'ben a1 a1 a1'], payments })
  store.timeline.seen.set('0', storyStart + 2000)
  store.seekExact(storyStart + 1000)
  assert.deepEqual((await statesOf(store, '0')).map(labelState), ['not heard of', 'unknown'])
})

test('a branch is given up only by nodes that follow a rival, however old or new the report of its end is', () => {
  const nodes = ['ann a1 a2 a3', 'ben b1 a1 a2', 'cat c1 -']
  const { timeline } = storeOfStory({ lab: true, branches: ['g a1 a2 a3', 'g b1', 'g c1'], nodes })
  const describe = (hash: string) =>
    describeBranchEnd(timeline, [{ hash, status: 'active', node: 'ben' } as ReportedTip])
  assert.deepEqual(['a1', 'a3', 'a4', 'b1', 'c1'].map(describe), [
    'followed by ann and ben',
    'followed by ann',
    'followed by ben',
    'given up by ben',
    'followed by cat when last heard',
  ])
})

test('a side has no voters from before its cut or its stall', () => {
  const validators = ['ann', 'ben', 'cat']
  const ballot = (...voters: string[]) => ({ height: 1, hash: 'a1', voters })
  const cases: [Partial<Finality>, string[]][] = [
    [{ votes: ballot(...validators) }, []],
    [{ votes: ballot('ann', 'ben') }, ['ann', 'ben']],
    [{ votes: ballot('ann', 'ben'), stall: 'no proposal since epoch 5' }, []],
    [{ votes: ballot('ann'), stall: '1 of 3 votes, 3 needed', too_few: true }, ['ann']],
  ]
  for (const [state, voters] of cases) {
    const store = storeOfStory({ lab: true, cut: ['cat'], branches: ['g a1'], nodes: ['ann a1', 'ben a1', 'cat a1'] })
    const status = { validators, final: ballot(...validators), ...state }
    store.timeline.peers[0].finality.push({ after: 0, at: storyStart, status })
    assert.deepEqual(votesBySide(currentBeliefs(store))[0].voters, voters, JSON.stringify(state))
  }
})

test('a payment keeps its last verdict when all nodes stop, or the lab ends', async () => {
  const payments = ['b1', 'a1'].map((block) => ({ from: 'ann', to: 'ben', coin: 'c', block }))
  const branches = ['g a1 a2 a3 a4 a5 a6 a7', 'g b1']
  const stopped = watched({ lab: true, branches, nodes: ['ann a7 - -', 'ben a7 a7 -'], payments })
  const ended = watched({ lab: true, branches, nodes: ['ann a7', 'ben a7'], payments })
  ended.timeline.failure = new Error('no answer')
  for (const store of [stopped, ended]) {
    await settled(store, () => userPayments(store))
    const verdicts = await settled(store, () => ['0', '1'].map((id) => paymentVerdict(store, id)))
    assert.deepEqual(
      verdicts.map((v) => [v.outcome, v.isLast, v.hasRisk]),
      [
        ['ruled out', true, false],
        ['confirmed', true, false],
      ],
    )
  }
})

test('the heading says that no node mines, once all running ones have no hash power', () => {
  const store = storeOfStory({ lab: true, branches: ['g a1'], nodes: ['ann a1', 'ben a1'] })
  const network = store.source.network!
  network.nodes.forEach((n, i) => (n.power = i))
  assert.doesNotMatch(narrate(store, network).detail, /No node mines/)
  addFaults(store, { down: ['ben'] })
  assert.match(narrate(store, network).detail, /^No node mines/)
})

test('payments with the same time are in the order of their names', async () => {
  const payments = ['P10', 'P2', 'P9'].map((memo) => ({ from: 'ann', to: 'ben', coin: memo, block: 'a1', memo }))
  const store = storeOfStory({ lab: true, branches: ['g a1'], nodes: ['ann a1'], payments })
  const listed = await settled(store, () => userPayments(store))
  assert.deepEqual(
    listed.map((p) => payments[Number(p.id)].memo),
    ['P10', 'P9', 'P2'],
  )
})
