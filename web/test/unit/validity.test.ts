// Tests how the page compares branches whose work or validity it knows, as in the report of a student's node.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { beliefsOf } from '../../src/model/beliefs'
import type { Block } from '../../src/model/timeline'
import { describePosition, describeSwitch } from '../../src/text/validity'

const root: Block = { number: 0, id: 'root', prev: '', height: 0, seen: 0, at: 0, work: 1 }
const on = (parent: Block, work?: number, invalid?: string): Block => ({
  ...root,
  id: `${parent.id} ${work} ${invalid}`,
  height: parent.height + 1,
  parent,
  work,
  invalid,
})
const heavy = on(root, 5)
const long = on(on(root, 2), 2)
const invalid = on(heavy, 5, 'bad-cb-amount')

test('describePosition calls a node behind only if its tip is an ancestor of a valid one', () => {
  assert.equal(describePosition(root, long), '2 behind')
  assert.equal(describePosition(long, root), '2 ahead')
  assert.equal(describePosition(heavy, long), 'more work')
  assert.equal(describePosition(long, heavy), 'less work')
  assert.equal(describePosition(heavy, invalid), '')
  assert.equal(describePosition(invalid, heavy), 'invalid')
  assert.equal(describePosition(on(root), on(on(root))), 'other branch')
})

test('describeSwitch does not claim more work for a wrong switch', () => {
  assert.equal(describeSwitch(long, heavy), 'with more work')
  assert.equal(describeSwitch(heavy, long), 'with less work')
  assert.equal(describeSwitch(long, invalid), 'on an invalid branch')
})

test('beliefsOf never makes an invalid branch the common one', () => {
  const nodes = [heavy, invalid].map((tip, i) => ({ name: ['correct', 'yours'][i], tip, moves: [{ at: 0, tip }] }))
  const moment = { now: 0, blocks: [root, heavy, invalid], nodes, links: [], hops: () => [], blocksWith: () => [] }
  for (const viewpoint of ['correct', 'yours'])
    assert.equal(
      beliefsOf(moment, { common: [viewpoint] })
        .nodes.map((n) => n.face)
        .join(),
      'common,rival',
    )
})
