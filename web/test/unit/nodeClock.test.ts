// Tests the conversion of a node's times against a clock that is advanced millisecond by millisecond.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { noFaults } from '../../src/model/topology'
import { conversionFor } from '../../src/sources/nodeClock'
import type { FaultChange } from '../../src/sources/source'
import { Random } from '../helpers/random'

test('each reading of a clock that is set and restarted is converted to its true time', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const random = new Random(seed)
    const past: FaultChange[] = []
    const readings = new Map<number, number>() // by true time, since the last start
    let skew = 0
    let clock = 0
    for (let at = 0; at < 1000; at++) {
      clock = Math.max(clock + 0.5, at + skew)
      if (at > 0 && random.below(100) === 0) {
        const action = random.pick(['skew', 'skew', 'skew', 'cut', 'start', 'wipe'])
        if (action === 'skew') skew = random.pick([-300, -20, 0, 40, 600])
        if (action === 'start' || action === 'wipe') {
          readings.clear()
          clock = at
        }
        clock = Math.max(clock, at + skew)
        past.push({ at, text: '', effect: { action, nodes: ['ann'] }, faults: { ...noFaults, skew_ms: { ann: skew } } })
      }
      if (at > 0) readings.set(at, clock)
    }
    const convert = conversionFor(past, 'ann')
    for (const [at, reading] of readings) assert.equal(convert(reading), at, `seed ${seed}`)
  }
})
