// Tests merging the timelines of a lab's nodes, with recordings from both sides of a partition.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TimelineUpdate, TxDepths } from '../../src/sources/rpcTypes'
import { readRecording, settled, storeOf } from '../helpers/recordings'

import { currentBeliefs } from '../../src/model/storeMoment'
import { unrecordedTip } from '../../src/model/timeline'
import { connections, mergeDepths, TimelineMerger, type NodeTimeline } from '../../src/sources/merge'
import { chainStatus } from '../../src/text/status'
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
const mergeTimelines = (parts: NodeTimeline[], now: number) => new TimelineMerger().merge(parts, now)
const answered = (timeline: TimelineUpdate) => ({
  timeline,
  txs: mergeDepths(Object.values(files).map((f) => f.txs)),
  answers: files.node1.answers,
})

test('a merged timeline contains both branches of a partition, and no node is stale', async () => {
  const store = await storeOf(answered(mergeTimelines(parts, now)), began + 30_000)
  const { timeline } = store
  assert.equal(
    chainStatus(store).text,
    'The network is split: node1 follows a branch of 3 blocks and node3 follows a branch of 3 blocks.',
  )
  assert.equal(chainStatus(store).detail, 'They share the blocks up to 10.')
  assert.ok(timeline.peers.every((p) => timeline.stateAt(p, store.time()).known))
  assert.deepEqual(
    currentBeliefs(store).nodes.map((n) => n.face),
    ['common', 'rival'],
  )
  const [lost] = files.node3.txs.filter((t) => t.conflict)
  const depths = await settled(store, () =>
    timeline.peers.map((p) => timeline.depth(lost.txid, timeline.tip(p, store.time()))),
  )
  assert.deepEqual(depths, [-1, 3])
})

test('a payment is conflicted on a branch that confirms another spend of its coin', async () => {
  // Model a partition in progress, during which neither side knows the other side's payment.
  const split = structuredClone(answered(mergeTimelines(parts, now)))
  const spends = split.txs.filter((t) => t.conflict || split.txs.some((o) => o.conflict === t.txid))
  assert.equal(spends.length, 2)
  const store = await storeOf(split, began + 30_000)
  const { timeline } = store
  const ask = timeline.source.call
  timeline.source.call = async (calls) =>
    (await ask(calls)).map((answer, i) =>
      calls[i][0] === 'getdepths'
        ? (answer as TxDepths[]).map((t) => ({
            ...t,
            conflict: undefined,
            depths: t.depths.map((d) => (d === -1 ? null : d)),
          }))
        : answer,
    )
  const depths = (id: string) =>
    settled(store, () => timeline.peers.map((p) => timeline.depth(id, timeline.tip(p, store.time()))))
  for (const { txid } of spends) await depths(txid)
  for (const { txid } of spends) assert.ok((await depths(txid)).includes(-1), txid)
})

test('mergeTimelines lists each block and payment once, and every tip is a known block', () => {
  const t = mergeTimelines(parts, now)
  for (const ids of [t.blocks.map((b) => b.hash), t.txs.map((x) => x.txid)]) assert.equal(new Set(ids).size, ids.length)
  const all = new Set(parts.flatMap((p) => p.timeline.blocks.map((b) => b.hash)))
  assert.equal(t.blocks.length, all.size)
  for (const [, node, tip] of t.moves) assert.ok(t.blocks[tip], `${parts[node].name} follows block ${tip}`)
})

test('merging incrementally gives the same result as merging at once', () => {
  const whole = mergeTimelines(parts, now)
  const merger = new TimelineMerger()
  const some = (from: number, to: number, timeline: TimelineUpdate) => ({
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
  const walk = (moves: TimelineUpdate['moves'], list: TimelineUpdate['blocks']) =>
    moves.map(([at, node, tip]) => `${at} ${node} ${list[tip].hash}`).sort()
  assert.deepEqual(
    walk(
      answers.flatMap((t) => t.moves),
      blocks,
    ),
    walk(whole.moves, whole.blocks),
  )
})

test('a killed node becomes silent, keeps its index, and resumes after a restart', () => {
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
  // A restarted node sends its whole timeline again.
  const again = merger.merge([{ ...one, timeline: undefined }, three], now + 2000)
  assert.equal(again.blocks.length + again.txs.length, 0)
  assert.equal(again.moves.length, 1)
  assert.equal(again.moves[0][1], 1)
  assert.ok(again.moves[0][2] >= 0)
})

test('the time that a node has forgotten between two updates is marked as unrecorded', () => {
  const [one] = parts
  const merger = new TimelineMerger()
  merger.merge([one], now)
  const moves: TimelineUpdate['moves'] = [[now + 60_000, 0, one.timeline.first + 3]]
  const restarted = merger.merge([{ ...one, timeline: { ...one.timeline, moves } }], now + 90_000)
  assert.deepEqual(restarted.moves, [[now, 0, unrecordedTip], ...moves])
})

test('a tip is not lost if it changes within a millisecond, or if the response is slow', () => {
  const [one] = parts
  const [at] = one.timeline.moves.findLast(([, node]) => node === 0)!
  for (const ahead of [0, 3000]) {
    const merger = new TimelineMerger()
    merger.merge([one], now)
    const first = one.timeline.first + one.timeline.blocks.length
    const blocks = [{ hash: 'new', prev: one.timeline.blocks.at(-1)!.hash, height: 99, time: at / 1000, seen: at }]
    const timeline = { ...one.timeline, whole: false, first, blocks, txs: [] }
    const update = merger.merge([{ ...one, ahead, timeline: { ...timeline, moves: [[at, 0, first]] } }], now)
    assert.deepEqual(update.moves, [[at, 0, update.first]])
  }
})

test('mergeTimelines corrects for clock skew', () => {
  const wrong = structuredClone(parts[1])
  for (const m of wrong.timeline.moves) m[0] += 40_000
  for (const b of wrong.timeline.blocks) b.seen &&= b.seen + 40_000
  for (const x of wrong.timeline.txs) x.seen += 40_000
  assert.deepEqual(mergeTimelines([parts[0], { ...wrong, ahead: 40_000 }], now), mergeTimelines(parts, now))
})

test('connections lists a pair if either node reports it', () => {
  assert.deepEqual(connections(parts), [[0, 1]])
  const apart = parts.map((p) => ({
    ...p,
    timeline: { ...p.timeline, nodes: p.timeline.nodes.map((n) => ({ ...n, connected: false })) },
  }))
  assert.deepEqual(connections([parts[0], apart[1]]), [[0, 1]])
  assert.deepEqual(connections(apart), [])
})

test('a node that catches up does not date the blocks and payments that another has had before its start', () => {
  const part = (name: string, start: number, seen: number, payments: Partial<TimelineUpdate>): NodeTimeline => ({
    ...parts[0],
    id: name,
    timeline: {
      ...parts[0].timeline,
      blocks: [{ hash: 'b', prev: 'g', height: 1, time: 1, seen }],
      moves: [[start, 0, 0]],
      txs: [],
      ...payments,
    },
  })
  const restarted = part('ann', 5000, 0, { earlier: [{ txid: 'p', seen: 1000 }] })
  const times = (at: number) => {
    const { blocks, txs } = mergeTimelines([part('ben', at, at, { txs: [{ txid: 'p', seen: at }] }), restarted], 10_000)
    return [blocks[0].time * 1000, txs[0].seen]
  }
  assert.deepEqual(times(2000), [2000, 2000])
  assert.deepEqual(times(9000), [1000, 1000])
})
