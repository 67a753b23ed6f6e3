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
