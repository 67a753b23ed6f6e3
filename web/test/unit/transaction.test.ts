// Tests how transactions are described as payer, recipients and amounts.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { labelChange, transferOf } from '../../src/model/transaction'
const pay = (from: string, ...to: [string, number][]) => ({
  coins: [],
  from: [from],
  to: to.map(([address, value]) => ({ address, value })),
  memo: '',
})

test('transferOf omits change, even if it goes to a new address', () => {
  const labels = new Map([
    ['a', 'node1'],
    ['b', 'node2'],
  ])
  for (const [from, change] of [
    ['a', 'fresh'],
    ['fresh', 'fresher'],
  ]) {
    const summary = pay(from, [change, 9000], ['b', 7])
    labelChange(summary, labels)
    assert.deepEqual(transferOf(summary, labels), { amounts: [7], from: 'node1', to: ['node2'] })
  }
})

test('transferOf lists both outputs if the change cannot be identified', () => {
  assert.deepEqual(transferOf(pay('dcrn1payer', ['dcrn1other', 9000], ['dcrn1third', 7]), new Map()), {
    amounts: [7, 9000],
    from: '…payer',
    to: ['…other', '…third'],
  })
})

test('transferOf sums the outputs of a payment to oneself', () => {
  assert.deepEqual(transferOf(pay('a', ['a', 5], ['a', 994]), new Map([['a', 'cat']])), {
    amounts: [999],
    from: 'cat',
    to: ['cat'],
  })
})

test('Timeline.conflicts links the two payments of a double spend', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { payments } = store.timeline
  const rivals = await settled(store, () => payments.map((p) => store.timeline.conflicts(p.id)))
  assert.deepEqual(rivals, [[], [payments[2].id], [payments[1].id]])
})
