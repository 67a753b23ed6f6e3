// Tests the nodes' shares of the hash power, and the geometry that decides whether the backgrounds of two sides overlap.
import assert from 'node:assert/strict'
import { test } from 'node:test'

import { behaviourOf, convexHull, hullDistance, isWipedAfter, noFaults, powerShare } from '../../src/model/topology'
import type { Network } from '../../src/sources/source'

const side = (...points: [number, number][]) => convexHull(points.map(([x, y]) => ({ x, y })))

test('hullDistance measures the gap between two hulls, and detects overlap', () => {
  const square = side([0, 0], [0, 10], [10, 0], [10, 10])
  assert.equal(hullDistance(square, side([14, 13])), 5, 'from corner to corner')
  assert.equal(hullDistance(side([5, 12]), square), 2, 'from a corner to an edge')
  assert.ok(hullDistance(square, side([5, 5])) <= 0, 'one inside of the other')
  assert.ok(hullDistance(side([0, 0], [10, 10]), side([0, 10], [10, 0])) <= 0, 'two lines that cross')
})

test('powerShare counts the nodes that ran at the time, and is unknown before a power has changed', () => {
  const faults = { ...noFaults, down: ['cat'] }
  const network: Network = {
    nodes: ['ann', 'ben', 'cat'].map((name, i) => ({ name, peer: name, power: i === 2 ? 2 : 1 })),
    links: [],
    faults,
    past: [
      { at: 10, text: '', effect: { action: 'power', nodes: ['cat'] }, faults: noFaults },
      { at: 20, text: '', effect: { action: 'stop', nodes: ['cat'] }, faults },
    ],
  }
  const shares = ([5, 15, 25, 'live'] as const).map((at) => powerShare(network, 'ann', at))
  assert.deepEqual(shares, [undefined, 25, 50, 50])
  assert.equal(powerShare(network, 'cat', 'live'), 0)
  const withPower = (power?: number) => ({ ...network, nodes: network.nodes.map((n) => ({ ...n, power })) })
  assert.equal(powerShare(withPower(0), 'ann', 'live'), 0)
  assert.equal(powerShare(withPower(undefined), 'ann', 'live'), undefined)
})

test('a wipe and a victim are read from the effect of an event, whatever its text', () => {
  const faults = { ...noFaults, behaviours: { ann: 'censoring' } }
  const turn = { action: 'turn', nodes: ['ann'], others: ['ben'] }
  const network: Network = {
    nodes: [],
    links: [],
    faults,
    past: [
      { at: 10, text: 'wipe all', effect: { action: 'wipe', nodes: ['ann', 'ben'] }, faults: noFaults },
      { at: 20, text: 'turn ann censoring ben', effect: turn, faults },
    ],
  }
  assert.ok(isWipedAfter(network, 'ben', 5))
  assert.ok(!isWipedAfter(network, 'ben', 15))
  assert.deepEqual(behaviourOf(network, 'ann', 'censoring'), ['censoring', 'ben'])
})
