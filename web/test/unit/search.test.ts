// Tests the lookup of search input.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecording, storeOf } from '../helpers/recordings'

import { cleanInput, findNode, search } from '../../src/model/search'
import type { Store } from '../../src/model/store'

const find = async (store: Store, text: string) => (await search(store, text)).matches

test('search accepts full, shortened and decorated IDs', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { id } = store.timeline.payments[0]
  for (const text of [
    id,
    ` 0x${id}\n`,
    `"${id}",`,
    `${id.slice(0, 30)} ${id.slice(30)}`,
    id.slice(0, 8),
    `…${id.slice(-8)}`,
    `...${id.slice(-4)}`,
    `${id.slice(0, 3)}…${id.slice(-3)}`,
    id.toUpperCase(),
  ]) {
    assert.deepEqual(await find(store, cleanInput(text)), [{ kind: 'payment', id }], text)
  }
})

test('search takes a height as the page writes it', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const height = store.timeline.firstHeight() + 1
  const blocks = await find(store, String(height))
  assert.equal(blocks.length, 1)
  assert.deepEqual(await find(store, cleanInput(`Block ${height}`)), blocks)
})

test('findNode ignores case and whitespace', async () => {
  const { timeline } = await storeOf(await readRecording('split-node1'))
  const peer = timeline.peers.find((p) => p.name === 'node2')
  assert.ok(peer)
  assert.equal(findNode(timeline, cleanInput(' Node2 ')), peer)
  peer.name = 'Ana Maria'
  assert.equal(findNode(timeline, cleanInput('ana maria')), peer)
  assert.equal(findNode(timeline, 'nobody'), undefined)
})

test('search takes a number of fewer than eight digits only for a height', async () => {
  const store = await storeOf(await readRecording('split-node1'))
  const { timeline } = store
  const id = 'a'.repeat(56) + '12345678'
  timeline.seen.set(id, 0)
  for (const height of ['345678', '2345678']) assert.deepEqual(await find(store, height), [], height)
  for (const end of ['…345678', '12345678']) assert.deepEqual(await find(store, end), [{ kind: 'payment', id }], end)
  timeline.seen.set('b' + id.slice(1), 0)
  assert.equal((await find(store, '…345678')).length, 2)
})
