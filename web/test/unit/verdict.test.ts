// Tests how the page collects the facts of a verdict. sharedCases.test.ts tests the rule.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { logFinality } from '../../src/model/finalityLog'
import { NodeVerdicts } from '../../src/model/nodeVerdicts'
import { paymentVerdict } from '../../src/model/verdict'
import { settled } from '../helpers/recordings'
import { storeOfStory, storyStart } from '../helpers/story'

const branch = (name: string, blocks: number) =>
  'g ' + Array.from({ length: blocks }, (_, i) => name + (i + 1)).join(' ')

/** Returns the verdict on a payment that is 6 deep at height 15, while an idle node on another branch is silent. */
function verdictBeside(height: number, work_height?: number, validators?: string[]) {
  const tip = `b${height}`
  const store = storeOfStory({
    branches: [branch('a', 15), branch('b', height)],
    nodes: ['ann a15 a15', `ben ${tip} -`],
    payments: [{ from: 'ann', to: 'ben', coin: 'c', block: 'a10' }],
  })
  store.timeline.peers[1].stated = { tip, height, work_height, hashrate: 0 }
  const final = { hash: 'g', height: 0, voters: [] }
  if (validators) logFinality(store.timeline.peers[0].finality, storyStart + 3_600_000, { validators, final })
  return settled(store, () => {
    const { outcome, awayRisk } = paymentVerdict(store, '0')
    return `${outcome} ${awayRisk?.toPrecision(2)}`
  })
}

test('paymentVerdict rules out a payment of an abandoned reward once the other branch has 6 blocks', async () => {
  for (const [blocks, outcome] of [
    [5, 'not yet'],
    [6, 'ruled out'],
    [300, 'ruled out'],
  ] as const) {
    const store = storeOfStory({
      lab: true,
      branches: [branch('a', blocks)],
      nodes: [`ann a${blocks}`, `ben a${blocks}`],
    })
    const depthsAt = (tips: string[]) => [{ blocks: [], depths: tips.map((tip) => (tip === 'g' ? 0 : -1)) }]
    store.source.call = async (calls) =>
      calls.map(([method, , tips]) => (method === 'getdepths' ? depthsAt(tips as string[]) : { vin: [], vout: [] }))
    assert.equal(await settled(store, () => paymentVerdict(store, '0').outcome), outcome, `${blocks} blocks`)
  }
})

test('NodeVerdicts keeps the answer of a slow node, and does not ask again meanwhile', async () => {
  let now = 0
  const replies: ((answers: unknown[]) => void)[] = []
  const call = () => new Promise<unknown[]>((resolve) => replies.push(resolve))
  const verdicts = new NodeVerdicts({ call, now: () => now, subscribe: () => () => {} })
  assert.equal(verdicts.get('a'), undefined)
  const first = verdicts.fetchPending()
  now += 60_000
  verdicts.get('a')
  assert.equal(await verdicts.fetchPending(), false)
  replies[0]([[{ txid: 'a', verdict: { outcome: 'confirmed', risk: 0.001 } }]])
  assert.equal(await first, true)
  assert.equal(verdicts.get('a')?.outcome, 'confirmed')
})

test('paymentVerdict measures the head start of a silent node in work', async () => {
  assert.equal(await verdictBeside(3), 'confirmed 0.00059')
  assert.equal(await verdictBeside(3, 13), 'not yet 0.056')
  assert.equal(await verdictBeside(40), 'not yet undefined')
  assert.equal(await verdictBeside(40, 9), 'confirmed 0.00059')
})

test('paymentVerdict awaits a silent node on a network with validators, even before their first record', async () => {
  assert.equal(await verdictBeside(3), 'confirmed 0.00059')
  assert.equal(await verdictBeside(3, undefined, ['ben']), 'not yet undefined')
})

test('paymentVerdict waits for the depth that the scenario sets', async () => {
  for (const [depth, goal, outcome] of [
    [17, 20, 'not yet'],
    [20, 20, 'confirmed'],
    [2, 2, 'confirmed'],
    [5, undefined, 'not yet'],
    [6, undefined, 'confirmed'],
  ] as const) {
    const store = storeOfStory({
      lab: true,
      branches: [branch('a', depth)],
      nodes: [`ann a${depth}`, `ben a${depth}`],
      payments: [{ from: 'ann', to: 'ben', coin: 'c', block: 'a1' }],
    })
    Object.assign(store.source, { confirmedDepth: goal })
    assert.equal(await settled(store, () => paymentVerdict(store, '0').outcome), outcome, `${depth} of ${goal}`)
  }
})
