import assert from 'node:assert/strict'
import { test } from 'node:test'
import { noFaults, ownNodes, sidesOf } from '../../src/model/topology'
import { guestTimeline, withGuests } from '../../src/sources/guests'
import { TimelineMerger } from '../../src/sources/merge'
import type { Network } from '../../src/sources/source'

const tip = (height: number) => ({ hash: `b${height}`, prev: `b${height - 1}`, height, time: 1, seen: 1000 * height })
const ada = { name: 'ada', via: 'node1', address: 'dcrn1', hashrate: 50, found: 0, tips: [tip(1), tip(2)] }

test('withGuests links a guest to its peer, with which a cut separates it from the others', () => {
  const nodes = ['node1', 'node2'].map((name) => ({ name, peer: name, power: 1 }))
  const lab: Network = { nodes, links: [[0, 1]], faults: noFaults }
  const network = withGuests(lab, [ada], 200)
  assert.equal(network.nodes.map((n) => `${n.name} ${n.power}`).join(), 'node1 1,ada 0.5,node2 1')
  assert.deepEqual(ownNodes(network), nodes)
  const cut = { ...noFaults, links: [{ from: 'node1', to: 'node2', cut: true, slow_ms: 0, lost_percent: 0 }] }
  assert.deepEqual(sidesOf(network, cut), [[0, 1], [2]])
})

test('guestTimeline adds each tip once, although the lab repeats the current one', () => {
  const merger = new TimelineMerger()
  assert.equal(merger.merge([guestTimeline(ada, 'node1', 2000)], 2000).moves.join(' '), '1000,0,0 2000,0,1')
  const later = guestTimeline({ ...ada, tips: [tip(2), tip(3)] }, 'node1', 3000)
  assert.equal(merger.merge([later], 3000).moves.join(' '), '3000,0,2')
})

test('guestTimeline leaves no gap if the lab omits the tips that it has sent', () => {
  const merger = new TimelineMerger()
  merger.merge([guestTimeline(ada, 'node1', 2500)], 2500)
  const later = guestTimeline({ ...ada, tips: [tip(3)] }, 'node1', 3000)
  assert.equal(merger.merge([later], 3000).moves.join(' '), '3000,0,2')
})
