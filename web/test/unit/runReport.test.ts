import assert from 'node:assert/strict'
import { test } from 'node:test'
import { departure } from '../../src/sources/runReport'

test('departure lets no message leave during a cut that it arrived after', () => {
  const cuts = [
    { at: 30, until: 85, text: 'cut ann' },
    { at: 100, until: 120, text: 'cut ben' },
    { at: 200, text: 'cut cat' },
  ]
  for (const [made, arrived, left] of [
    [40, 41, 40], // on the same side
    [40, 85, 85],
    [20, 86, 85],
    [40, 121, 120],
    [90, 91, 90],
    [210, 211, 210],
  ])
    assert.equal(departure({ cuts }, made, arrived), left)
})
