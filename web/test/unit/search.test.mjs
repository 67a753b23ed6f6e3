// What people type and paste into the field of the page.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { load, recording, watch } from './load.mjs'

const { find, named, pasted } = await load('search')

test('an id is found as it is copied, whole or shortened', async () => {
  const { record } = await watch(await recording('split-node1'))
  const { id } = record.payments[0]
  for (const text of [
    id,
    ` 0x${id}\n`,
    `"${id}",`,
    `${id.slice(0, 30)} ${id.slice(30)}`,
    id.slice(0, 8),
    `…${id.slice(-8)}`,
    id.toUpperCase(),
  ]) {
    assert.deepEqual(find(record, pasted(text)), { kind: 'payment', id }, text)
  }
})

test('a node is found by its name', async () => {
  const { record } = await watch(await recording('split-node1'))
  const peer = record.peers.find((p) => p.name === 'node2')
  assert.ok(peer)
  assert.equal(named(record, pasted(' Node2 ')), peer)
  assert.equal(named(record, 'nobody'), undefined)
})
