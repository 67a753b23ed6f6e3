import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Finality, Status } from '../../src/sources/rpcTypes'
import { narrate } from '../../src/text/narration'
import { storeOfStory } from '../helpers/story'

test('a node’s heading names conflicting final blocks, even while the node catches up', () => {
  const store = storeOfStory({ branches: ['g a1 a2', 'g b1'], nodes: ['ann a2', 'ben b1'] })
  const stall = { code: 'catching_up', text: 'this node is catching up', commands: [] as string[] }
  store.timeline.status = { stall } as Status
  assert.equal(narrate(store).text, 'This node is catching up.')
  const halted = { rival: { hash: 'b1', height: 1 }, stall: 'two conflicting blocks are final' }
  store.timeline.finalityAt = () => halted as Finality
  assert.equal(narrate(store).text, 'Two conflicting blocks are final.')
})

test('a node’s heading gives no hash rate for a paused miner', () => {
  const store = storeOfStory({ branches: ['g a1'], nodes: ['ann a1', 'ben a1'] })
  const detail = (mining: Status['mining']) => {
    store.timeline.status = { mining } as Status
    return narrate(store).detail
  }
  assert.equal(detail({ on: false, hashrate: 0 }), 'This node does not mine.')
  assert.match(detail({ on: true, hashrate: 5000 }), /^This node mines at 5/)
  assert.equal(detail({ on: true, hashrate: 0, why: 'no peer is connected' }), 'This node’s miner is paused.')
})
