// Tests the formatting of numbers and names.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { displayName } from '../../src/model/nodeName'
import {
  feeRate,
  formatAmount,
  formatCoins,
  formatDateTime,
  formatDuration,
  formatHashRate,
  formatProbability,
  formatRisk,
  formatSignificant,
} from '../../src/text/format'

test('formatted numbers have no exponent', () => {
  assert.deepEqual([0, 999.4, 999_499, 999_700, 1_254_000, 3e15].map(formatHashRate), [
    '0 H/s',
    '999 H/s',
    '999 kH/s',
    '1 MH/s',
    '1.25 MH/s',
    '3000 TH/s',
  ])
  assert.equal(formatDuration(99.7), '100 ms')
  assert.equal(formatSignificant(4.6565e-10, 3), '0.000000000466')
  assert.deepEqual([1.2, 0.996, 0.00059, 1e-7].map(formatRisk), ['100 %', '100 %', '0.059 %', '<0.001 %'])
  assert.equal(formatProbability(3.14e-9, 1e-9), '0.00000031 %')
})

test('amounts neither vanish nor gain digits', () => {
  assert.deepEqual([0, 0.00004, 0.00000001, 1.23456].map(formatAmount), [
    '0 CRN',
    '0.00004 CRN',
    '0.00000001 CRN',
    '1.2346 CRN',
  ])
  const amounts = ['21000000.12345678', '12345678900', '12345678901.12345678']
  assert.deepEqual(amounts.map(Number).map(formatCoins), [
    '21000000.12345678 CRN',
    '12345678900 CRN',
    '≈ 12345678901.1235 CRN',
  ])
})

test('dates are written as the commands write them', (t) => {
  const before = process.env.TZ
  t.after(() => {
    if (before === undefined) delete process.env.TZ
    else process.env.TZ = before
  })
  for (const [zone, want] of [
    ['UTC', '2027-01-02 00:22:04 UTC'],
    ['Europe/Berlin', '2027-01-02 01:22:04 +01:00'],
    ['Asia/Kathmandu', '2027-01-02 06:07:04 +05:45'],
    ['America/St_Johns', '2027-01-01 20:52:04 -03:30'],
  ]) {
    process.env.TZ = zone
    assert.equal(formatDateTime(Date.UTC(2027, 0, 2, 0, 22, 4, 999)), want)
  }
})

test('displayName shortens a long name, as package nodename does', () => {
  for (const [agent, name] of [
    ['cairn/1(student-laptop-room-101-)', 'student-laptop-room-101-'],
    ['cairn/1(student-laptop-room-101-a)', 'student-lapt…-room-101-a'],
    ['cairn/1(ann (laptop))', 'ann (laptop)'],
    ['cairn/1(cut off', 'cut off'],
    [`cairn/1(${'🪨'.repeat(25)})`, `${'🪨'.repeat(12)}…${'🪨'.repeat(11)}`],
    ['cairn/1', '…45678'],
  ])
    assert.equal(displayName('12345678', agent, false), name)
})

test('a fee rate is rounded down, but not by the inexact binary form of the fee', () => {
  assert.equal(feeRate(0.0000031, 230), 1347)
  for (let bytes = 100; bytes < 1000; bytes++) assert.equal(feeRate(bytes / 1e8, bytes), 1000)
})
