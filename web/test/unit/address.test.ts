// Tests the balance and the history on the page of an address.
import assert from 'node:assert/strict'
import { test } from 'node:test'

import { addressBalance, addressRows } from '../../src/model/address'

const entry = (height: number, position: number) => ({
  txid: `${height}:${position}`,
  received: 50,
  spent: 0,
  confirmations: 100 - height,
  time: height,
  height,
  position,
})

test('addressRows keeps payments below rewards, and says what it omits', () => {
  const history = [99, 98, 97, 96, 95].map((height) => entry(height, 0))
  const payments = [entry(9, 1), entry(8, 2), entry(7, 1)]
  for (const [known, want] of [
    [2, 'rewards'],
    [3, 'payments'],
  ] as const) {
    const { rows, omitted } = addressRows(history, payments.slice(0, known), 2)
    const shown = rows.map((r) => `${r.txid} ${r.received} ${r.rewards}`)
    assert.deepEqual([shown, omitted], [['99:0 100 2', '9:1 50 0', '8:2 50 0'], want])
  }
  assert.equal(addressRows([history[0], payments[0]], [payments[0]], 2).omitted, undefined)
})

test('addressBalance counts a listed reward of the sum once', () => {
  const coin = { txid: '', vout: 0, amount: 50, coinbase: true, confirmations: 1, mature: true }
  const coins = [0, 5, 11].map((height) => ({ ...coin, height }))
  const rewards = { height: 10, count: 10, total: 500, least: 50, anchor: '' }
  assert.deepEqual(addressBalance({ rewards, coins, payments: [], continued: false, partial: false, spent: [] }), {
    total: 600,
    coins: 12,
  })
})

test('addressRows does not count the coins of the genesis as a reward', () => {
  const { rows } = addressRows([entry(2, 0), entry(1, 0), entry(0, 0)], [], 10)
  assert.deepEqual(
    rows.map((r) => r.rewards),
    [2, 0],
  )
})
