// Tests why the page says that a branch has won.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findReorgs, wonByVote } from '../../src/model/reorg'
import type { TimelineUpdate } from '../../src/sources/rpcTypes'
import { storeOf } from '../helpers/recordings'

const healedAt = 10_000

/** At the heal, ben leaves his block b for ann's block a. `finals` lists when which node has which final block. */
async function voted(...finals: [at: number, node: number, hash: string][]) {
  const block = (hash: string, prev: string, height: number) => ({ hash, prev, height, time: 1, seen: 1000 })
  const timeline: TimelineUpdate = {
    cursor: '',
    whole: true,
    now: 20_000,
    first: 0,
    nodes: ['ann', 'ben'].map((id) => ({
      id,
      agent: `cairn(${id})`,
      connected: true,
      counted: true,
      ping: 0,
      own: true,
    })),
    blocks: [block('root', '', 0), block('a', 'root', 1), block('b', 'root', 1)],
    moves: [
      [1000, 0, 1],
      [1000, 1, 2],
      [healedAt, 1, 1],
    ],
    txs: [],
  }
  const store = await storeOf({
    timeline,
    txs: [],
    answers: { getstatus: {}, getmininginfo: {}, getblockchaininfo: {} },
  })
  for (const [at, node, hash] of finals) {
    const final = { hash, height: store.timeline.byID.get(hash)!.height, voters: [] }
    store.timeline.peers[node].finality.push({ at, status: { validators: ['ann'], final } })
  }
  return wonByVote(store, findReorgs(store, 2000, store.time())[0])
}

test('wonByVote looks at the final blocks of the time of the switch', async () => {
  assert.equal(await voted(), false, 'without validators')
  assert.equal(await voted([0, 1, 'root'], [healedAt + 4000, 1, 'a']), false, 'final only afterwards')
  assert.equal(await voted([0, 1, 'root'], [healedAt + 300, 1, 'a']), true, 'heard with the next update')
  assert.equal(await voted([0, 1, 'root'], [5000, 0, 'a']), true, 'final on the winning side')
  assert.equal(await voted([healedAt + 4000, 1, 'a']), undefined, 'the page was opened later')
})
