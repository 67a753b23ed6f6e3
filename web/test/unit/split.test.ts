// Tests the status text and the tree layout with a recorded partition. node3 was cut off after block 10 and mined 3
// blocks, while the others mined 4. After the heal, node3 reorganised to the heavier branch.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Store } from '../../src/model/store'
import type { Recording } from '../../src/sources/replaySource'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { branchesOf } from '../../src/model/branches'
import { paymentState } from '../../src/model/paymentState'
import { conflictedBy, findReorgs } from '../../src/model/reorg'
import { currentBeliefs } from '../../src/model/storeMoment'
import { layOutTree } from '../../src/model/treeLayout'
import { markPaymentBlock } from '../../src/text/branchEnd'
import { describeState } from '../../src/text/paymentState'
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

const silences = [
  ['node1', 'Nothing is heard of node3. It was last heard at block 10.'],
  ['node3', 'Nothing is heard of node1 and node2. They were last heard at block 10.'],
]

test('chainStatus names the silent peers, also when it looks back after the heal', async () => {
  for (const [name, during] of silences) {
    const { text, detail, severity } = chainStatus(await live(name, 30))
    assert.deepEqual([text, detail, severity], [during, `${name} is at block 13.`, 'split'])
    assert.equal(chainStatus(await later(name, 30)).text, during)
  }
})

test('a look back into a split says which facts were learnt only after the heal', async () => {
  const [lost] = files.node3.txs.filter((t) => t.conflict)
  const store = await later('node1', 30)
  assert.match(chainStatus(store).detail, /It was learnt only later that node3 had reached about block 13 by then\.$/)
  const state = await settled(store, () => paymentState(store, lost.txid, peer(store, 'node3')))
  assert.equal(describeState(state), '(3 deep) as estimated later')
})

test('markPaymentBlock says which nodes follow the block of a payment that is undone', async () => {
  const [lost] = files.node3.txs.filter((t) => t.conflict)
  const [block] = lost.blocks
  assert.equal(markPaymentBlock(await live('node3', 30), {}, block), '')
  assert.equal(markPaymentBlock(await later('node1', 30), {}, block), 'only on the branch of node3')
  const healed = await storeOf(files.node3)
  assert.equal(markPaymentBlock(healed, {}, block), 'abandoned')
  const [rivalBlock] = files.node3.txs.find((t) => t.txid === lost.conflict)!.blocks
  assert.equal(markPaymentBlock(healed, {}, rivalBlock), '')
  for (const [tx, mark] of [
    [{ blockhash: 'old', confirmations: -1 }, 'abandoned'],
    [{ confirmations: 0 }, 'abandoned'],
    [{ blockhash: 'other', confirmations: 900 }, 'abandoned'],
    [{ blockhash: 'old', confirmations: 900 }, ''],
    [{}, ''],
  ] as const)
    assert.equal(markPaymentBlock(healed, tx, 'old'), mark, `a block before the timeline: ${JSON.stringify(tx)}`)
})

test('chainStatus calls no peer silent that its node still hears, however far behind it is', async () => {
  for (const [name] of silences) {
    const moves = files[name].timeline.moves.filter(([, , tip]) => tip >= 0)
    const file = { ...files[name], timeline: { ...files[name].timeline, moves } }
    assert.equal(chainStatus(await storeOf(file, began(file) + 30_000)).text, 'All 3 nodes agree up to block 10.')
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

test('layOutTree draws every block once, beside its parent, at any time and from any viewpoint', async () => {
  let mostLanes = 0
  for (const name of ['node1', 'node3']) {
    const store = await storeOf(files[name])
    const { timeline } = store
    for (let at = timeline.startTime; at <= timeline.now(); at += 250) {
      store.seekExact(at)
      for (const viewpoint of timeline.peers) {
        store.setViewpoint(viewpoint.id)
        const { branches, lanes } = layOutTree(branchesOf(currentBeliefs(store)), { width: 800, step: 72, since: 0 })
        mostLanes = Math.max(mostLanes, lanes)
        const stones = branches.flatMap((b) => b.stones.map((s) => ({ ...s, branch: b })))
        assert.equal(new Set(stones.map((s) => s.id)).size, stones.length, 'a block is drawn twice')
        assert.equal(new Set(stones.map((s) => `${s.branch.lane} ${s.height}`)).size, stones.length, 'stones overlap')
        for (const { id, height, branch } of stones) {
          const parent = stones.find((s) => s.id === timeline.byID.get(id!)!.prev)
          const lane = height === branch.stones[0].height ? branch.parentLane : branch.lane
          assert.equal(parent?.branch.lane, lane, `block ${height} is not connected to its parent`)
        }
      }
    }
  }
  assert.equal(mostLanes, 2)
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
