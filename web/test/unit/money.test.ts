// Tests which nodes the page asks about money, and when.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commonStart, notableRows, paymentsDiffer, totalsDiffer, walletRows } from '../../src/model/money'
import { updateMoney } from '../../src/model/moneyRequests'
import type { Status } from '../../src/sources/rpcTypes'
import { RpcError } from '../../src/sources/source'
import { narrate, narrateLosses } from '../../src/text/narration'
import { settled } from '../helpers/recordings'
import { storeOfStory, type Story } from '../helpers/story'

/** Gives a story real nodes, on which ben has 1 CRN for each block, and records their calls. */
function withMoney(story: Story, lostPayments: string[] = []) {
  const store = storeOfStory(story)
  const tips = new Map(story.nodes.map((n) => [n.split(' ')[0], n.split(' ').at(-1)!]))
  const statuses = new Map([...tips].map(([name, tip]) => [name, { tip, mempool: { count: 0 }, peers: 2 } as Status]))
  const calls: string[] = []
  store.source.real = {
    statuses,
    call: (peer, [method, since]) => {
      calls.push(`${method} ${peer}`)
      if (method === 'getlosses')
        return Promise.resolve({ text: 'cat lost 50 CRN in rewards.', payments: lostPayments })
      const { id, height } = store.timeline.byID.get(tips.get(peer)!)!
      const wallets = [
        { name: 'ann', balance: null, unknown: 'no wallet' },
        { name: 'ben', balance: { total: height }, sum: since && { since, start: since, got: height - Number(since) } },
      ]
      return Promise.resolve({ tip: id, height, wallets })
    },
  }
  return { store, statuses, calls }
}

test('one node of each side is asked for balances, and again only after a change', async () => {
  const story = { lab: true, cut: ['cat'], branches: ['g 1 a2 a3 a4', '1 b2'], nodes: ['ann a4', 'ben a3', 'cat b2'] }
  const { store, statuses, calls } = withMoney(story)
  await updateMoney(store)
  await updateMoney(store)
  assert.deepEqual(calls.splice(0), ['getwalletbalances ann', 'getwalletbalances cat'])
  const rows = walletRows(store.money.sides())
  assert.deepEqual([commonStart(rows), ...rows.map((row) => paymentsDiffer(row, 1))], [1, false, true])
  assert.deepEqual(
    rows.map((row) => totalsDiffer(row, 1)),
    [false, true],
  )
  assert.deepEqual([notableRows(rows, [], 1), notableRows(rows, ['ann'], 1)], [[rows[1]], [rows[0]]])

  statuses.set('cat', { ...statuses.get('cat')!, mempool: { count: 0, bytes: 0, changes: 2 } })
  await updateMoney(store)
  assert.deepEqual(calls.splice(0), ['getwalletbalances cat'])

  statuses.delete('cat') // it does not respond
  await updateMoney(store)
  const asked = store.money.sides().map((side) => side.asked.name)
  assert.deepEqual([asked, calls], [['ann'], ['getwalletbalances ann']])
})

test('a request that has failed is repeated after a pause', async () => {
  const { store } = withMoney({ lab: true, branches: ['g 1'], nodes: ['ann 1'] })
  const { real } = store.source
  store.source.real = { ...real, call: () => Promise.resolve(new RpcError('the disk is busy', -1)) }
  await updateMoney(store)
  store.source.real = real
  await updateMoney(store)
  assert.equal(store.money.sides().length, 0)
  const later = store.source.now() + 3000
  store.source.now = () => later
  await updateMoney(store)
  assert.equal(store.money.sides().length, 1)
})

test('the last balances bridge ten seconds of answers that keep changing', async () => {
  const { store, statuses } = withMoney({ lab: true, branches: ['g 1'], nodes: ['ann 1'] })
  const shown: (number | undefined)[] = []
  for (const second of [1, 60, 69, 70, 71, 72]) {
    const row = second % 10 === 1 ? { balance: { total: 5 } } : { balance: null, unknown: 'keeps changing' }
    store.source.real!.call = () => Promise.resolve({ tip: '1', height: second, wallets: [{ name: 'ann', ...row }] })
    store.source.now = () => 1000 * second
    statuses.set('ann', { ...statuses.get('ann')!, mempool: { count: 0, bytes: 0, changes: second } })
    await updateMoney(store)
    shown.push(store.money.feeds.get('ann')?.answer?.height)
  }
  assert.deepEqual(shown, [1, 1, 1, 70, 71, 71])
})

test('the heading calls a payment undone only if its payee has lost it', async () => {
  const payments = [
    { from: 'ann', to: 'ben', coin: 'c', block: 'a2' },
    { from: 'ann', to: 'cat', coin: 'c', block: 'b2' },
  ]
  const story = { lab: true, branches: ['g 1 a2 a3', '1 b2'], nodes: ['ann a3', 'ben a3', 'cat b2 a3'], payments }
  for (const [lost, heading, losses] of [
    [['1'], /payment to cat is undone/, 'cat lost 50 CRN in rewards.'],
    [[], /^All 3 nodes agree/, 'Block 2 was abandoned. cat lost 50 CRN in rewards.'],
  ] as const) {
    const { store, calls } = withMoney(story, [...lost])
    await settled(store, () => narrate(store, store.source.network))
    await updateMoney(store)
    await updateMoney(store)
    assert.match(narrate(store, store.source.network).text, heading)
    assert.equal(narrateLosses(store), losses)
    assert.deepEqual(
      calls.filter((call) => call.startsWith('getlosses')),
      ['getlosses cat'],
    )
    assert.equal(commonStart(walletRows(store.money.sides())), lost.length > 0 ? 1 : undefined)
  }
})
