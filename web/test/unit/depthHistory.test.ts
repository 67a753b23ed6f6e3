// Tests the lines of the depth chart.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { depthHistory, topDepth } from '../../src/model/depthHistory'
import { userPayments } from '../../src/model/payments'
import { settled } from '../helpers/recordings'
import { storeOfStory, storyStart, type Story } from '../helpers/story'

const payments = [
  { from: 'ann', to: 'ben', coin: 'c', block: 'a2' },
  { from: 'ann', to: 'cat', coin: 'c', block: 'b2' },
]
const branches = ['g 1 a2 a3 a4', '1 b2']

async function historyOf(story: Story, payment = '0') {
  const store = storeOfStory(story)
  await settled(store, () => userPayments(store)) // as the page does, which so learns of the conflict
  const history = await settled(store, () => depthHistory(store, payment))
  const lines = history.periods.map((p) =>
    p.levels.map((l) => `${l.peers.map((n) => n.name).join('+')} ${l.depth}${l.rival ? ' rival' : ''}`).join(', '),
  )
  return { ...history, lines }
}

test('depthHistory has one line while the nodes agree, and two during a fork', async () => {
  const story = { lab: true, branches, payments, nodes: ['ann 1 a2 a3 a4', 'ben 1 a2 a3 a4', 'cat 1 1 b2 a4'] }
  assert.deepEqual((await historyOf(story)).lines, [
    'ann+ben+cat 0',
    'ann+ben 1, cat 0',
    'ann+ben 2, cat -1 rival',
    'ann+ben+cat 3',
  ])
  assert.deepEqual((await historyOf(story, '1')).lines, [
    'ann+ben+cat 0',
    'ann+ben -1, cat 0',
    'ann+ben -1, cat 1 rival',
    'ann+ben+cat -1',
  ])
})

test('depthHistory draws no line for a silent peer, and marks that time as a cut', async () => {
  const { lines, cuts } = await historyOf({ branches, payments, nodes: ['ann 1 a2 a3 a3', 'ben 1 - - a3'] })
  assert.deepEqual(lines, ['ann+ben 0', 'ann 1', 'ann 2', 'ann+ben 2'])
  assert.deepEqual(cuts, [{ from: storyStart + 1000, until: storyStart + 3000 }])
})

test('depthHistory keeps the first confirmations visible after thousands of blocks', async () => {
  const chain = Array.from({ length: 2500 }, (_, i) => `a${i + 1}`).join(' ')
  const story = { branches: [`g ${chain}`], payments: payments.slice(0, 1), nodes: [`ann ${chain}`] }
  const { periods, lines, end } = await historyOf(story)
  assert.deepEqual([lines[0], lines[topDepth], lines.at(-1)], ['ann 0', `ann ${topDepth}`, `ann ${topDepth}`])
  assert.ok(periods[topDepth].x >= 0.2 && periods[topDepth].shortened)
  assert.equal(end, 1)
})

test('depthHistory keeps a peak that lasts less than a millisecond', async () => {
  const store = storeOfStory({ branches, payments: payments.slice(0, 1), nodes: ['ann 1 a2 a4 b2'] })
  const [, , peak, fall] = store.timeline.peers[0].tipChanges
  peak.at = fall.at
  const { periods } = await settled(store, () => depthHistory(store, '0'))
  assert.deepEqual(
    periods.map((p) => p.levels[0].depth),
    [0, 1, 3, 0],
  )
})
