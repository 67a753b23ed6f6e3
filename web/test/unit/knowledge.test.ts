// Tests that a missing answer, or missing history, is never taken for an empty one.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { logFinality } from '../../src/model/finalityLog'
import { afterFailure, afterResult, certaintyAt, nothingKnown } from '../../src/model/knowledge'
import { currentBeliefs } from '../../src/model/storeMoment'
import { paymentVerdict } from '../../src/model/verdict'
import { denialCodes, NoAnswerError, RpcError } from '../../src/sources/source'
import { narrate } from '../../src/text/narration'
import { settled } from '../helpers/recordings'
import { storeOfStory, storyStart } from '../helpers/story'

const everyNode = { answered: ['ann'], missing: [] }

test('a value outlasts a failure as last known, and only a denial of all nodes removes it', () => {
  const known = afterResult(nothingKnown, 7, everyNode)
  const denial = new RpcError('no such block', denialCodes.notFound)
  const states = [
    known,
    afterFailure(known, new NoAnswerError()),
    afterResult(known, new RpcError('shutting down', -1), everyNode),
    afterResult(known, denial, { answered: ['ann'], missing: ['ben'] }),
    afterResult(known, denial, everyNode),
    afterFailure(afterResult(known, denial, everyNode), new NoAnswerError()),
  ]
  assert.deepEqual(
    states.map((k) => [k.certainty, k.value ?? k.denial]),
    [
      ['known', 7],
      ['last known', 7],
      ['last known', 7],
      ['last known', 7],
      ['known', 'no such block'],
      ['unknown', undefined],
    ],
  )
})

test('a polled state is unknown before its first record, and last known in a long gap between two polls', () => {
  const changes = [
    { after: -Infinity, at: 10_000 },
    { after: 11_000, at: 11_500 },
    { after: 20_000, at: 60_000 },
  ]
  assert.deepEqual(
    [9000, 11_200, 20_000, 30_000, 60_000].map((at) => certaintyAt(changes, at)),
    ['unknown', 'known', 'known', 'last known', 'known'],
  )
})

test('before the first record of finality, a payment is not final, but may be if that record has its block', async () => {
  const store = storeOfStory({
    lab: true,
    branches: ['g a1 a2 a3'],
    nodes: ['ann a3 a3 a3', 'ben a3 a3 a3'],
    payments: ['a2', 'a3'].map((block) => ({ from: 'ann', to: 'ben', coin: block, block })),
  })
  const status = { validators: ['ann'], final: { hash: 'a2', height: 2, voters: [] } }
  for (const p of store.timeline.peers) logFinality(p.finality, storyStart + 2000, status)
  const verdictsAt = (at: number) => {
    store.seekExact(storyStart + at)
    return settled(store, () =>
      ['0', '1'].map((id) => paymentVerdict(store, id)).map((v) => `${v.outcome} ${!!v.mayBeFinal}`),
    )
  }
  assert.deepEqual(await verdictsAt(1000), ['not yet true', 'not yet false'])
  assert.deepEqual(await verdictsAt(2000), ['final false', 'not yet false'])
})

test('the timeline asks again for a payment whose request has failed', async () => {
  const payments = [{ from: 'ann', to: 'ben', coin: 'c', block: 'a1' }]
  const store = storeOfStory({ branches: ['g a1'], nodes: ['ann a1'], payments })
  const { source, timeline } = store
  const { call } = source
  source.call = () => Promise.reject(new NoAnswerError())
  timeline.summary('0')
  await assert.rejects(timeline.fetchPending())
  source.call = call
  assert.deepEqual(await settled(store, () => timeline.summary('0')?.from), ['ann'])
})

test('a verdict stands if the viewpoint node stops', async () => {
  const store = storeOfStory({
    lab: true,
    branches: ['g a1 a2 a3 a4 a5 a6 a7'],
    nodes: ['ann a7 a7', 'ben a7 a7', 'cat a7 -'],
    payments: [{ from: 'ann', to: 'ben', coin: 'c', block: 'a1' }],
  })
  store.setViewpoint('cat')
  assert.equal(await settled(store, () => paymentVerdict(store, '0').outcome), 'confirmed')
})

test('a time before the timeline stays selected, and has neither silent nodes nor links', () => {
  const store = storeOfStory({ lab: true, branches: ['g a1'], nodes: ['ann a1', 'ben a1'] })
  store.seekExact(storyStart - 5000)
  const { nodes, links } = currentBeliefs(store).moment
  assert.equal(narrate(store, store.source.network).text, 'That time is not recorded.')
  assert.deepEqual([nodes.map((n) => n.stopped), links], [['unrecorded', 'unrecorded'], []])
  store.seek(0)
  assert.equal(store.time(), storyStart)
})

test('the heading calls the links whole only if the nodes are connected', () => {
  const store = storeOfStory({ lab: true, branches: ['g a1 a2 a3', 'g b1 b2'], nodes: ['ann a3', 'ben a3', 'cat b2'] })
  const network = store.source.network!
  const detail = (...connected: [number, number][]) => narrate(store, { ...network, connected }).detail
  assert.equal(detail([0, 1]), 'cat is not connected to them.')
  assert.equal(detail([0, 1], [1, 2]), 'Each node follows the branch with the most work that it knows.')
  assert.match(detail([0, 1], [0, 2], [1, 2]), /^The links are whole/)
})
