// What the page says and draws of a recorded split: node3 was cut off above block 10 and built 3 blocks, the
// others 4; then the split healed, and node3 went over to the heavier branch.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { chainStatus } from '../../src/text/status'
import { layOutTree } from '../../src/model/treeLayout'
import { findReorgs, conflictedBy } from '../../src/model/reorg'
const files = { node1: await readRecording('split-node1'), node3: await readRecording('split-node3') }
const began = (file) => file.timeline.blocks[1].seen
const peer = (store, name) => store.timeline.peers.find((p) => p.name === name)

/** The whole record, looked at some seconds after the first block. */
async function later(name, seconds) {
  const store = await storeOf(files[name])
  store.seekExact(began(files[name]) + seconds * 1000)
  return store
}

/** What was known when it was so many seconds. */
const live = (name, seconds) => storeOf(files[name], began(files[name]) + seconds * 1000)

test('while node3 is cut off, its page says so', async () => {
  for (const store of [await live('node3', 30), await later('node3', 30)]) {
    assert.equal(chainStatus(store).text, 'node3 is cut off. It has built 3 blocks alone since block 10.')
    assert.equal(chainStatus(store).severity, 'split')
  }
  assert.equal(chainStatus(await live('node3', 30)).detail, 'node1 and node2 were last heard at block 10.')
})

test('node1 says who is cut off, and later what it built', async () => {
  assert.equal(chainStatus(await live('node1', 30)).text, 'node3 is cut off. It was last heard at block 10.')
  const store = await later('node1', 30)
  assert.equal(chainStatus(store).text, 'node3 is cut off. It has built 3 blocks alone since block 10.')
  assert.equal(chainStatus(store).detail, 'node1 and node2 have built 3 blocks since block 10.')
})

test('a node that only stays behind seems cut off: links may swallow words and stay up', async () => {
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

test('before and after the split all agree', async () => {
  for (const name of ['node1', 'node3']) {
    for (const seconds of [13, 34])
      assert.match(chainStatus(await later(name, seconds)).text, /^All 3 nodes agree up to block \d+\.$/)
  }
})

test('a node that is not heard of is told so, with the depth that its branch showed later', async () => {
  const [lost] = files.node3.txs.filter((t) => t.conflict)
  const now = await live('node1', 30)
  const then = await later('node1', 30)
  const depth = (store) =>
    settled(store, () => store.timeline.depth(lost.txid, store.timeline.tip(peer(store, 'node3'), store.time())))
  assert.equal(now.timeline.stateAt(peer(now, 'node3'), now.time()).known, false)
  assert.equal(await depth(now), null)
  assert.equal(then.timeline.stateAt(peer(then, 'node3'), then.time()).known, false)
  assert.equal(await depth(then), 3)
})

test('the tree never draws a merge, whenever and from whichever node it is looked at', async () => {
  let branches = 0
  for (const name of ['node1', 'node3']) {
    const store = await storeOf(files[name])
    const { timeline } = store
    const x = (t) => t / 100
    for (let at = timeline.startTime; at <= timeline.now(); at += 250) {
      for (const viewpoint of timeline.peers) {
        const { blocks, lanes } = layOutTree(timeline, { from: 0, to: Infinity, at, viewpoint, x, minGap: 10 })
        const place = new Map(blocks.map((s) => [s.block, s]))
        branches = Math.max(branches, lanes)
        for (const s of blocks) {
          const before = place.get(s.block.parent)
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

test('a reorganisation is told on both sides, with the payment that it ruled out', async () => {
  for (const name of ['node1', 'node3']) {
    const store = await storeOf(files[name])
    const [lost] = files[name].txs.filter((t) => t.conflict)
    const found = findReorgs(store, store.time() - 60_000, store.time())
    const change = found.find((c) => c.undone > 1)
    assert.deepEqual(
      change.peers.map((p) => p.name),
      ['node3'],
    )
    assert.equal(change.undone, 3)
    assert.ok(change.applied >= 4)
    assert.deepEqual(await settled(store, () => conflictedBy(store, change)), [lost.txid])
  }
})
