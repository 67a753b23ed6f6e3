// Tests the status text and the tree layout with a recorded partition. node3 was cut off after block 10 and mined 3
// blocks, while the others mined 4. After the heal, node3 reorganised to the heavier branch.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Store } from '../../src/model/store'
import type { Recording } from '../../src/sources/replaySource'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { conflictedBy, findReorgs } from '../../src/model/reorg'
import { layOutTree } from '../../src/model/treeLayout'
import { chainStatus } from '../../src/text/status'
const files: Record<string, Recording> = {
  node1: await readRecording('split-node1'),
  node3: await readRecording('split-node3'),
}
const began = (file: Recording) => file.timeline.blocks[1].seen
const peer = (store: Store, name: string) => store.timeline.peers.find((p) => p.name === name)!

/** Returns a store with the whole recording, and selects the time `seconds` after block 1. */
async function later(name: string, seconds: number) {
  const store = await storeOf(files[name])
  store.seekExact(began(files[name]) + seconds * 1000)
  return store
}

/** Returns a store with only what the node knew `seconds` after block 1. */
const live = (name: string, seconds: number) => storeOf(files[name], began(files[name]) + seconds * 1000)

test('chainStatus on the isolated node says that it is cut off', async () => {
  for (const store of [await live('node3', 30), await later('node3', 30)]) {
    assert.equal(chainStatus(store).text, 'node3 is cut off. It has built 3 blocks alone since block 10.')
    assert.equal(chainStatus(store).severity, 'split')
  }
  assert.equal(chainStatus(await live('node3', 30)).detail, 'node1 and node2 were last heard at block 10.')
})

test('chainStatus names the isolated peer, and counts its blocks once it has reconnected', async () => {
  assert.equal(chainStatus(await live('node1', 30)).text, 'node3 is cut off. It was last heard at block 10.')
  const store = await later('node1', 30)
  assert.equal(chainStatus(store).text, 'node3 is cut off. It has built 3 blocks alone since block 10.')
  assert.equal(chainStatus(store).detail, 'node1 and node2 have built 3 blocks since block 10.')
})

test('chainStatus says "seems cut off" if a peer is silent but still connected', async () => {
  for (const [name, text] of [
    ['node1', 'It was last heard at block 10.'],
    ['node3', 'It has built 3 blocks alone since block 10.'],
  ]) {
    const moves = files[name].timeline.moves.filter(([, , tip]) => tip >= 0)
    const file = { ...files[name], timeline: { ...files[name].timeline, moves } }
    assert.equal(chainStatus(await storeOf(file, began(file) + 30_000)).text, 'node3 seems cut off. ' + text)
    const store = await storeOf(file)
    store.seekExact(began(file) + 30_000)
    assert.equal(chainStatus(store).text, 'node3 seems cut off. It has built 3 blocks alone since block 10.')
  }
})

test('chainStatus reports agreement before and after the partition', async () => {
  for (const name of ['node1', 'node3']) {
    for (const seconds of [13, 34])
      assert.match(chainStatus(await later(name, seconds)).text, /^All 3 nodes agree up to block \d+\.$/)
  }
})

test('the depth on a silent peer is unknown at first, and inferred once it has reconnected', async () => {
  const [lost] = files.node3.txs.filter((t) => t.conflict)
  const now = await live('node1', 30)
  const then = await later('node1', 30)
  const depth = (store: Store) =>
    settled(store, () => store.timeline.depth(lost.txid, store.timeline.tip(peer(store, 'node3'), store.time())))
  assert.equal(now.timeline.stateAt(peer(now, 'node3'), now.time()).known, false)
  assert.equal(await depth(now), null)
  assert.equal(then.timeline.stateAt(peer(then, 'node3'), then.time()).known, false)
  assert.equal(await depth(then), 3)
})

test('layOutTree never merges branches or overlaps blocks, at any time and from any viewpoint', async () => {
  let branches = 0
  for (const name of ['node1', 'node3']) {
    const store = await storeOf(files[name])
    const { timeline } = store
    const x = (t: number) => t / 100
    for (let at = timeline.startTime; at <= timeline.now(); at += 250) {
      for (const viewpoint of timeline.peers) {
        const { blocks, lanes } = layOutTree(timeline, { from: 0, to: Infinity, at, viewpoint, x, minGap: 10 })
        const place = new Map(blocks.map((s) => [s.block, s]))
        branches = Math.max(branches, lanes)
        for (const s of blocks) {
          const before = place.get(s.block.parent!)
          if (!before) continue
          assert.ok(s.lane === before.lane || s.lane > 0, `block ${s.block.height} comes back to the main line`)
          assert.ok(s.x - before.x > 9.99, `block ${s.block.height} covers the one before`)
        }
        const main = blocks.filter((s) => s.main).map((s) => s.block)
        main.forEach((b, i) => assert.ok(i === 0 || b.parent === main[i - 1], 'the main line is one chain'))
      }
    }
  }
  assert.equal(branches, 1)
})

test('findReorgs finds the reorganisation and its conflicted payment from both sides', async () => {
  for (const name of ['node1', 'node3']) {
    const store = await storeOf(files[name])
    const [lost] = files[name].txs.filter((t) => t.conflict)
    const found = findReorgs(store, store.time() - 60_000, store.time())
    const change = found.find((c) => c.undone > 1)!
    assert.deepEqual(
      change.peers.map((p) => p.name),
      ['node3'],
    )
    assert.equal(change.undone, 3)
    assert.ok(change.applied >= 4)
    assert.deepEqual(await settled(store, () => conflictedBy(store, change)), [lost.txid])
  }
})
