// Tests that the tree draws the fork that the heading describes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { branchesOf, stonesOf } from '../../src/model/branches'
import { currentBeliefs } from '../../src/model/storeMoment'
import { columnOf, layOutTree } from '../../src/model/treeLayout'
import { storyRange } from '../../src/model/treeRange'
import { narrate } from '../../src/text/narration'
import { storeOfStory } from '../helpers/story'

const blocks = (prefix: string, n: number) => Array.from({ length: n }, (_, i) => prefix + (i + 1)).join(' ')

const rooms = { phone: { width: 338, step: 46 }, laptop: { width: 1190, step: 72 } }

/** Returns the tree after ann and ben have forked at block 5, and ann has followed these tips. */
function treeOf(lost: number, won: number, tips: string, room: typeof rooms.phone, bensTips = `b${won}`) {
  const branches = ['g 1 2 3 4 5', `5 ${blocks('a', lost)}`, `5 ${blocks('b', won)}`]
  const store = storeOfStory({ branches, nodes: [`ann ${tips}`, `ben ${bensTips}`] })
  const beliefs = currentBeliefs(store)
  const { heights, keep } = storyRange(store, beliefs, narrate(store).heights ?? [])
  return layOutTree(branchesOf(beliefs, { heights }), { ...room, keep })
}

for (const [screen, room] of Object.entries(rooms))
  for (const lost of [2, 20, 2000])
    test(`layOutTree shows a fork of ${lost} blocks on a ${screen}, before and after the heal`, () => {
      const won = lost + 9
      for (const tips of [`a${lost}`, `a${lost} b${won}`]) {
        const { branches, step, columns } = treeOf(lost, won, tips, room)
        const drawn = branches.flatMap((b) => b.stones.map((s) => s.id))
        for (const id of ['5', 'a1', 'b1', `a${lost}`, `b${won}`]) assert.ok(drawn.includes(id), `${id} after ${tips}`)
        assert.equal(branches[1].parentLane, 0)
        assert.ok(step >= 30, `the heights do not fit into stones that are ${step} apart`)
        assert.ok(columnOf(columns, 5 + won) * step < room.width)
      }
    })

test('layOutTree leaves nothing out if all blocks fit, or if no fork is named', () => {
  assert.deepEqual(treeOf(2, 3, 'a2 b3', rooms.laptop).columns.gaps, [])
  const { branches, columns } = treeOf(2, 60, 'b60', rooms.laptop)
  assert.deepEqual([branches.length, columns.gaps], [1, []])
})

test('layOutTree omits a longer abandoned branch, unless the heading names it', () => {
  const { branches, step } = treeOf(600, 150, 'b150', rooms.laptop)
  assert.deepEqual([branches.length, step], [1, rooms.laptop.step])
  assert.ok(branches[0].stones.length > 10)
  assert.equal(treeOf(600, 150, 'a600 b150', rooms.laptop).branches[1].length, 600)
})

test('layOutTree shows the block at which a peer was cut off', () => {
  assert.equal(treeOf(300, 1, 'a300', rooms.phone, '5 -').branches[0].stones[0].id, '5')
})

test('branchesOf draws an abandoned branch in one piece, also if its tip arrived first', () => {
  const beliefs = currentBeliefs(storeOfStory({ branches: ['g b1 b2 b3 b4', 'g a1 a2 a3'], nodes: ['ann b4'] }))
  beliefs.moment.blocks.reverse()
  assert.deepEqual(
    branchesOf(beliefs).map((b) => b.stones.length),
    [5, 3],
  )
})

test('layOutTree does not leave out the last final block', () => {
  const stones = stonesOf(0, 97, 'common').map((s) => ({ ...s, final: s.height <= 54 }))
  const { branches, columns } = layOutTree([{ stones }], { ...rooms.laptop, keep: [10] })
  assert.equal(columns.gaps.length, 2)
  assert.equal(branches[0].stones.findLast((s) => s.final)!.height, 54)
})
