// Tests what the page concludes from a chain with gaps.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { forkPoint, landmarks, link } from '../../src/model/ancestry'
import type { ChainBlock } from '../../src/model/moment'
import { currentBeliefs } from '../../src/model/storeMoment'
import { chainStatus } from '../../src/text/status'
import { Random } from '../helpers/random'
import { storeOfStory } from '../helpers/story'

test('forkPoint is right or unknown whichever parents are missing, and known once the landmarks are linked', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new Random(seed)
    const whole: ChainBlock[] = [{ id: '0', height: 0 }]
    while (whole.length < 30) {
      const parent = random.pick(whole.slice(-3))
      whole.push({ id: String(whole.length), height: parent.height + 1, parent })
    }
    const copies = new Map(whole.map((b): [ChainBlock, ChainBlock] => [b, { id: b.id, height: b.height }]))
    for (const [b, copy] of copies) if (random.below(2)) copy.parent = copies.get(b.parent!)
    const found = (a: ChainBlock, b: ChainBlock) => forkPoint(copies.get(a), copies.get(b))?.id
    const told = [0, 1, 2].map(() => [random.pick(whole), random.pick(whole)])
    for (const marks of told.map(([a, b]) => landmarks(a, b)))
      for (const a of marks) for (const b of marks) if (forkPoint(a, b) === b) link(copies.get(a), copies.get(b))
    for (const [a, b] of told) assert.equal(found(a, b), forkPoint(a, b)!.id, `seed ${seed}`)
    for (const a of whole)
      for (const b of whole) assert.ok([undefined, forkPoint(a, b)!.id].includes(found(a, b)), `seed ${seed}`)
  }
})

test('a missing parent is no fork', () => {
  const store = storeOfStory({ branches: ['g 1 2 3 4 5 6'], nodes: ['ann 6', 'ben 1 3'] })
  for (const id of ['3', '5']) store.timeline.byID.get(id)!.parent = undefined
  assert.equal(chainStatus(store).text, 'ann is at block 6 and ben is at block 3.')
  const { face, turned } = currentBeliefs(store).nodes[1]
  assert.deepEqual([face, turned], ['behind', false])
})

test('the timeline keeps an old fork when it drops its oldest blocks', () => {
  const store = storeOfStory({ branches: ['g 1 2 3', '1 b2 b3 b4'], nodes: ['ann 3', 'ben b4'] })
  const { timeline } = store
  const now = timeline.now()
  const blocks = Array.from({ length: 20_000 }, (_, i) => ({
    hash: `${i + 4}`,
    prev: `${i + 3}`,
    height: i + 4,
    time: 999,
    seen: 0,
  }))
  const nodes = ['ann', 'ben'].map((id) => ({ id, connected: true, counted: true, ping: 0 }))
  timeline.apply({ cursor: '', whole: false, now, nodes, first: 7, blocks, moves: [[now, 0, 20_006]], txs: [] })
  assert.ok(timeline.blocks.size < 16_000)
  assert.match(chainStatus(store).text, /ann follows a branch of 20.002 blocks and ben follows a branch of 3 blocks/)
})
