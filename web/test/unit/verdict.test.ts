// Tests how the page collects the facts of a verdict. sharedCases.test.ts tests the rule.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { paymentVerdict } from '../../src/model/verdict'
import { settled } from '../helpers/recordings'
import { storeOfStory } from '../helpers/story'

const branch = (name: string, blocks: number) =>
  'g ' + Array.from({ length: blocks }, (_, i) => name + (i + 1)).join(' ')

/** Returns the verdict on a payment that is 6 deep at height 15, while an idle node on another branch is silent. */
function verdictBeside(height: number, work_height?: number) {
  const tip = `b${height}`
  const store = storeOfStory({
    branches: [branch('a', 15), branch('b', height)],
    nodes: ['ann a15 a15', `ben ${tip} -`],
    payments: [{ from: 'ann', to: 'ben', coin: 'c', block: 'a10' }],
  })
  store.timeline.peers[1].stated = { tip, height, work_height, hashrate: 0 }
  return settled(store, () => {
    const { outcome, awayRisk } = paymentVerdict(store, '0')
    return `${outcome} ${awayRisk?.toPrecision(2)}`
  })
}

test('paymentVerdict measures the head start of a silent node in work', async () => {
  assert.equal(await verdictBeside(3), 'confirmed 0.00059')
  assert.equal(await verdictBeside(3, 13), 'not yet 0.056')
  assert.equal(await verdictBeside(40), 'not yet undefined')
  assert.equal(await verdictBeside(40, 9), 'confirmed 0.00059')
})
