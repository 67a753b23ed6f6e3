// Tests what the timeline derives from transactions.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { learnLabels, summarizeTx, transferOf } from '../../src/model/transaction'
import type { Tx } from '../../src/sources/rpcTypes'
import { readRecording, settled, storeOf } from '../helpers/recordings'

test('Timeline.conflicts links the two payments of a double spend', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { payments } = store.timeline
  const rivals = await settled(store, () => payments.map((p) => store.timeline.conflicts(p.id)))
  assert.deepEqual(rivals, [[], [payments[2].id], [payments[1].id]])
})

test('Timeline.rivals omits a conflict that spends another coin', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { timeline } = store
  const [child, winner, loser] = timeline.payments.map((p) => p.id)
  await settled(store, () => timeline.payments.map((p) => timeline.summary(p.id)))
  timeline.placement = (id) => ({ blocks: [], conflict: id === child ? winner : undefined })
  assert.deepEqual(
    [timeline.conflicts(child), timeline.rivals(child), timeline.rivals(loser)],
    [[winner], [], [winner]],
  )
})

test("learnLabels keeps a classmate's name only while the node sends it, and prefers the user's labels", () => {
  const vout = ['a', 'b'].map((address, n) => ({ n, value: 1, scriptPubKey: { address } }))
  const tx: Tx = { txid: '1', size: 1, vin: [], vout }
  const labels = new Map([['b', 'Grandma']])
  learnLabels({ ...tx, peer_names: { a: 'peer:sam', b: 'peer:kim' } }, labels)
  assert.deepEqual(Object.fromEntries(labels), { a: 'peer:sam', b: 'Grandma' })
  learnLabels(tx, labels)
  assert.deepEqual(Object.fromEntries(labels), { b: 'Grandma' })
})

test('transferOf names a classmate who spends her change, and leaves out the new change', () => {
  const vout = ['a', 'b'].map((address, n) => ({ n, value: n + 1, scriptPubKey: { address } }))
  const traced_names = { c: 'peer:rosa', b: 'peer:rosa' }
  for (const payee of ['peer:sam', 'peer:rosa']) {
    const tx: Tx = { txid: '1', size: 1, vin: [{ address: 'c' }], vout, peer_names: { a: payee }, traced_names }
    const labels = new Map<string, string>()
    learnLabels(tx, labels)
    assert.deepEqual(transferOf(summarizeTx(tx), labels), { from: 'peer:rosa', to: [payee], amount: 1 })
  }
})
