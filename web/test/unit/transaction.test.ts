// Who pays whom how much, as a row of the page says it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { labelChange, transferOf } from '../../src/model/transaction'
const pay = (from, ...to) => ({
  coins: [],
  from: [from],
  to: to.map(([address, value]) => ({ address, value })),
  memo: '',
})

test('change is not told as a payment, also where it goes to a new address', () => {
  const labels = new Map([
    ['a', 'node1'],
    ['b', 'node2'],
  ])
  for (const [from, change] of [
    ['a', 'fresh'],
    ['fresh', 'fresher'],
  ]) {
    const face = pay(from, [change, 9000], ['b', 7])
    labelChange(face, labels)
    assert.deepEqual(transferOf(face, labels), { amounts: [7], from: 'node1', to: ['node2'] })
  }
})

test('without names both amounts are told: nobody can know which is change', () => {
  assert.deepEqual(transferOf(pay('dcrn1payer', ['dcrn1other', 9000], ['dcrn1third', 7]), new Map()), {
    amounts: [7, 9000],
    from: '…payer',
    to: ['…other', '…third'],
  })
})

test('a payment to the payer has one amount', () => {
  assert.deepEqual(transferOf(pay('a', ['a', 5], ['a', 994]), new Map([['a', 'cat']])), {
    amounts: [999],
    from: 'cat',
    to: ['cat'],
  })
})

test('two payments that spend one coin know each other', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { payments } = store.timeline
  const rivals = await settled(store, () => payments.map((p) => store.timeline.conflicts(p.id)))
  assert.deepEqual(rivals, [[], [payments[2].id], [payments[1].id]])
})
