// Tests what the timeline derives from transactions.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecording, settled, storeOf } from '../helpers/recordings'

test('Timeline.conflicts links the two payments of a double spend', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { payments } = store.timeline
  const rivals = await settled(store, () => payments.map((p) => store.timeline.conflicts(p.id)))
  assert.deepEqual(rivals, [[], [payments[2].id], [payments[1].id]])
})
