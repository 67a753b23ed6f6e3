// Tests the rules that both Go and the page implement, with the cases that Go's tests read too.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { blockDepth, paymentDepth, type Ledger } from '../../src/model/depth'
import { updateMoney } from '../../src/model/moneyRequests'
import type { Verdict } from '../../src/model/nodeVerdicts'
import type { Store } from '../../src/model/store'
import { transferOf } from '../../src/model/transaction'
import { verdictOf, type Facts, type NodeFacts } from '../../src/model/verdict'
import type { RpcBalanceSum } from '../../src/sources/goTypes'
import { narrate } from '../../src/text/narration'
import { termsOf } from '../../src/text/sum'
import { settled } from '../helpers/recordings'
import { storeOfStory, watchStory, type Story } from '../helpers/story'

const read = async <T>(path: string) =>
  JSON.parse(await readFile(new URL('../../../' + path, import.meta.url), 'utf8')) as T

interface DepthCases {
  blocks: { name: string; parent: string; payments: string[] }[]
  payments: { [name: string]: string[] }
  tips: string[]
  depths: { [name: string]: number[] }
}

interface Block {
  height: number
  parent?: Block
  payments: string[]
}

test('depths are those of package converge', async () => {
  const cases = await read<DepthCases>('converge/testdata/depths.json')
  const blocks = new Map<string, Block>([['root', { height: 0, payments: [] }]])
  for (const { name, parent, payments } of cases.blocks)
    blocks.set(name, { height: blocks.get(parent)!.height + 1, parent: blocks.get(parent), payments })
  const coins = (id: string) => cases.payments[id] ?? []
  const ledger: Ledger<Block> = {
    ancestor: (tip, height) => (tip.height > height ? ledger.ancestor(tip.parent!, height) : tip),
    blocksWith: (id) => [...blocks.values()].filter((b) => b.payments.includes(id)),
    rivals: (id) => Object.keys(cases.payments).filter((o) => o !== id && coins(o).some((c) => coins(id).includes(c))),
    rewards: (id) => coins(id).flatMap((c) => (blocks.has(c) ? [[blocks.get(c)!]] : [])),
    parents: coins,
  }
  for (const [name, expected] of Object.entries(cases.depths)) {
    const block = blocks.get(name)
    const depthAt = (tip: Block) => (block ? blockDepth(ledger, block, tip) : paymentDepth(ledger, name, tip))
    assert.deepEqual(
      cases.tips.map((tip) => depthAt(blocks.get(tip)!)),
      expected,
      name,
    )
  }
})

test('verdicts are those of package verdict', async () => {
  type Word = number | string | null // as in the Go test: "!3@5" is a silent node with the depth 3 and the hash rate 5
  type Case = Omit<Facts, 'nodes' | 'distant'> & Verdict & { depths: Word[]; distant?: Word[] }
  const parse = (word: Word): NodeFacts => {
    const pattern = /^(!?)(-?\d+)?.*?(?:@(\d+))?(?:~(\d+)-(\d+))?(?:=(\d+))?$/
    const [, mark, digits, ...numbers] = pattern.exec(String(word)) ?? []
    const [rate, minPace, pace, workHeight] = numbers.map((r) => (r ? Number(r) : undefined))
    const depth = digits ? Number(digits) : null
    return { depth, silent: !!mark, height: 99 + Math.abs(depth ?? 0), workHeight, rate, minPace, pace }
  }
  for (const c of await read<Case[]>('converge/verdict/testdata/usual.json')) {
    const got = verdictOf({ ...c, nodes: c.depths.map(parse), distant: c.distant?.map(parse) })
    const awayRisk = got.awayRisk && Number(got.awayRisk.toPrecision(3))
    assert.deepEqual([got.outcome, got.hasRisk, awayRisk], [c.outcome, c.hasRisk, c.awayRisk], JSON.stringify(c))
    if (c.alone !== undefined) assert.equal(got.alone, c.alone, JSON.stringify(c))
  }
})

interface TransferCases {
  labels: { [address: string]: string }
  change: string[]
  cases: { name: string; from: string[]; to: [string, number][]; transfer: unknown }[]
}

test('transfers are those of package rpc', async () => {
  const { labels, change, cases } = await read<TransferCases>('rpc/testdata/transfers.json')
  for (const { name, from, to, transfer } of cases) {
    const summary = {
      coins: [],
      from,
      to: to.map(([address, value]) => ({ address, value, change: change.includes(address) })),
      memo: '',
    }
    assert.deepEqual(transferOf(summary, new Map(Object.entries(labels))), transfer, name)
  }
})

const headlines = await read<{ cases: (Story & { text: string })[] }>('cmd/internal/tui/testdata/headlines.json')
const headlineOf = (store: Store) => settled(store, () => narrate(store, store.source.network).text)

test('headlines are those of the terminal', async () => {
  for (const story of headlines.cases) assert.equal(await headlineOf(storeOfStory(story)), story.text)
})

test('headlines are the same on a page that has watched every second, and has asked about losses', async () => {
  for (const story of headlines.cases) {
    let text = ''
    for (const store of watchStory(story)) {
      await headlineOf(store) // loads the depths
      await updateMoney(store)
      text = await headlineOf(store)
    }
    assert.equal(text, story.text, `${story.nodes.join(', ')}: ${text}`)
  }
})

test('sums are those of the terminal', async () => {
  const { cases } = await read<{ cases: { sum: Partial<RpcBalanceSum>; text: string }[] }>(
    'cmd/internal/tui/testdata/sums.json',
  )
  for (const { sum, text } of cases) {
    const t = termsOf({ since: 0, start: 0, got: 0, paid: 0, fees: 0, mined: 0, total: 0, ...sum })
    const written = [t.start, t.payment, t.fee, t.mined, '=', t.total].filter(Boolean).join(' ')
    assert.equal(written.replace(/(\d)\s(?=\d{3})/g, '$1,'), text)
  }
})
