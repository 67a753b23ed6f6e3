// The two recorded sides of a split, merged as the page of a whole lab merges what its nodes tell.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { connections, mergeTimelines, TimelineMerger, mergeDepths } from '../../src/sources/merge'
import { chainStatus } from '../../src/text/status'
import { layOutTree } from '../../src/model/treeLayout'
const files = { node1: await readRecording('split-node1'), node3: await readRecording('split-node3') }
const parts = Object.entries(files).map(([name, { timeline }]) => ({
  id: timeline.nodes[0].id,
  name,
  timeline,
  ahead: 0,
  silent: false,
}))
const began = files.node1.timeline.blocks[1].seen
const now = Math.max(...parts.map((p) => p.timeline.now))
const answered = (timeline) => ({
  timeline,
  txs: mergeDepths(Object.values(files).map((f) => f.txs)),
  answers: files.node1.answers,
})

test('both branches of a split are known at once, and no node is doubted', async () => {
  const store = await storeOf(answered(mergeTimelines(parts, now)), began + 30_000)
  const { timeline } = store
  assert.equal(
    chainStatus(store).text,
    'The network is split: node1 follows a branch of 3 blocks and node3 follows a branch of 3 blocks.',
  )
  assert.equal(chainStatus(store).detail, 'They share the blocks up to 10.')
  assert.ok(timeline.peers.every((p) => timeline.stateAt(p, store.time()).known))
  const picture = layOutTree(timeline, {
    from: 0,
    to: Infinity,
    at: store.time(),
    viewpoint: timeline.peers[0],
    x: (t) => t / 100,
    minGap: 10,
  })
  assert.equal(picture.lanes, 1)
  const [lost] = files.node3.txs.filter((t) => t.conflict)
  const depths = await settled(store, () =>
    timeline.peers.map((p) => timeline.depth(lost.txid, timeline.tip(p, store.time()))),
  )
  assert.deepEqual(depths, [-1, 3])
})

test('a payment is ruled out on the other branch as soon as a block there holds its rival', async () => {
  // While the network is split, neither side has heard of the payment on the other one.
  const split = structuredClone(answered(mergeTimelines(parts, now)))
  const spends = split.txs.filter((t) => t.conflict || split.txs.some((o) => o.conflict === t.txid))
  assert.equal(spends.length, 2)
  const store = await storeOf(split, began + 30_000)
  const { timeline } = store
  const ask = timeline.source.call
  timeline.source.call = async (calls) =>
    (await ask(calls)).map((answer, i) =>
      calls[i][0] === 'getdepths'
        ? answer.map((t) => ({ ...t, conflict: undefined, depths: t.depths.map((d) => (d === -1 ? null : d)) }))
        : answer,
    )
  const depths = (id) =>
    settled(store, () => timeline.peers.map((p) => timeline.depth(id, timeline.tip(p, store.time()))))
  for (const { txid } of spends) await depths(txid)
  for (const { txid } of spends) assert.ok((await depths(txid)).includes(-1), txid)
})

test('each block and payment is told once, and every move leads to a block', () => {
  const t = mergeTimelines(parts, now)
  for (const ids of [t.blocks.map((b) => b.hash), t.txs.map((x) => x.txid)]) assert.equal(new Set(ids).size, ids.length)
  const all = new Set(parts.flatMap((p) => p.timeline.blocks.map((b) => b.hash)))
  assert.equal(t.blocks.length, all.size)
  for (const [, node, tip] of t.moves) assert.ok(t.blocks[tip], `${parts[node].name} follows block ${tip}`)
})

test('a part at a time gives the same as all at once', () => {
  const whole = mergeTimelines(parts, now)
  const merger = new TimelineMerger()
  const some = (from, to, timeline) => ({
    ...timeline,
    whole: from === 0,
    first: from,
    blocks: timeline.blocks.slice(from, to),
    moves: timeline.moves.filter(([, , tip]) => tip >= from && tip < to),
    txs: from ? timeline.txs : [],
  })
  const answers = [
    [0, 12],
    [12, Infinity],
  ].map(([from, to]) =>
    merger.merge(
      parts.map((p) => ({ ...p, timeline: some(from, to, p.timeline) })),
      now,
    ),
  )
  assert.deepEqual(
    answers.map((t) => t.whole),
    [true, false],
  )
  const blocks = answers.flatMap((t) => t.blocks)
  assert.deepEqual(new Set(blocks.map((b) => b.hash)), new Set(whole.blocks.map((b) => b.hash)))
  const walk = (moves, list) => moves.map(([at, node, tip]) => `${at} ${node} ${list[tip].hash}`).sort()
  assert.deepEqual(
    walk(
      answers.flatMap((t) => t.moves),
      blocks,
    ),
    walk(whole.moves, whole.blocks),
  )
})

test('a node that is killed falls silent, keeps its place, and goes on when it is started again', () => {
  const merger = new TimelineMerger()
  merger.merge(parts, now)
  const [one, three] = parts
  const killed = merger.merge(
    [
      { ...one, timeline: undefined },
      { ...three, timeline: undefined, silent: true },
    ],
    now + 1000,
  )
  assert.deepEqual(killed.moves, [[now + 1000, 1, -1]])
  assert.deepEqual(
    killed.nodes.map((n) => [n.agent, n.connected, n.own]),
    [
      ['cairn(node1)', true, true],
      ['cairn(node3)', false, true],
    ],
  )
  const again = merger.merge([{ ...one, timeline: undefined }, three], now + 2000) // it tells again what it told
  assert.equal(again.blocks.length + again.txs.length, 0)
  assert.equal(again.moves.length, 1)
  assert.equal(again.moves[0][1], 1)
  assert.ok(again.moves[0][2] >= 0)
})

test('clocks that are wrong are put right', () => {
  const wrong = structuredClone(parts[1])
  for (const m of wrong.timeline.moves) m[0] += 40_000
  for (const b of wrong.timeline.blocks) b.seen &&= b.seen + 40_000
  for (const x of wrong.timeline.txs) x.seen += 40_000
  assert.deepEqual(mergeTimelines([parts[0], { ...wrong, ahead: 40_000 }], now), mergeTimelines(parts, now))
})

test('two nodes are connected as long as one of them says so', () => {
  assert.deepEqual(connections(parts), [[0, 1]])
  const apart = parts.map((p) => ({
    ...p,
    timeline: { ...p.timeline, nodes: p.timeline.nodes.map((n) => ({ ...n, connected: false })) },
  }))
  assert.deepEqual(connections([parts[0], apart[1]]), [[0, 1]])
  assert.deepEqual(connections(apart), [])
})
