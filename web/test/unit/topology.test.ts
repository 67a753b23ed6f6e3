// Tests the geometry that decides whether the backgrounds of two sides overlap.
import assert from 'node:assert/strict'
import { test } from 'node:test'

import { convexHull, hullDistance } from '../../src/model/topology'
const side = (...points: [number, number][]) => convexHull(points.map(([x, y]) => ({ x, y })))

test('hullDistance measures the gap between two hulls, and detects overlap', () => {
  const square = side([0, 0], [0, 10], [10, 0], [10, 10])
  assert.equal(hullDistance(square, side([14, 13])), 5, 'from corner to corner')
  assert.equal(hullDistance(side([5, 12]), square), 2, 'from a corner to an edge')
  assert.ok(hullDistance(square, side([5, 5])) <= 0, 'one inside of the other')
  assert.ok(hullDistance(side([0, 0], [10, 10]), side([0, 10], [10, 0])) <= 0, 'two lines that cross')
})
