// Builds a store from a short description of blocks, tips and payments. The key "about" in
// cmd/internal/tui/testdata/headlines.json explains the notation.
import { Store } from '../../src/model/store'
import { noFaults } from '../../src/model/topology'
import type { RpcLosses } from '../../src/sources/goTypes'
import type { Status, TimelineUpdate } from '../../src/sources/rpcTypes'
import type { Faults, Network, RpcCall } from '../../src/sources/source'

export interface Story {
  lab?: boolean
  off?: boolean
  cut?: string[]
  healed?: { cut: string[]; at: number }
  distant?: string[]
  branches: string[]
  nodes: string[]
  payments?: { from: string; to: string; coin: string; block: string; memo?: string }[]
}

export const storyStart = 1_000_000 // time of the first tips, in ms

type Blocks = TimelineUpdate['blocks']

function blocksOf({ branches }: Story): Blocks {
  const block = (hash: string, prev: string, height: number) => ({ hash, prev, height, time: 999, seen: 0 })
  const blocks = [block('g', '', 0)]
  for (const names of branches.map((b) => b.split(' ')))
    names.slice(1).forEach((name, i) => {
      blocks.push(block(name, names[i], blocks.find((b) => b.hash === names[i])!.height + 1))
    })
  return blocks
}

function networkOf({ cut = [], healed }: Story, names: string[]): Network {
  const links = names.flatMap((_, a) => names.slice(0, a).map((_, b): [number, number] => [b, a]))
  const cutting = (side: string[]): Faults => ({
    ...noFaults,
    links: links
      .map(([a, b]) => ({ from: names[a], to: names[b], cut: true, slow_ms: 0, lost_percent: 0 }))
      .filter(({ from, to }) => side.includes(from) !== side.includes(to)),
  })
  const past = healed && [
    { at: storyStart + 1000 * healed.at, text: 'cut', effect: { action: 'cut' }, faults: cutting(healed.cut) },
    { at: storyStart + 1000 * healed.at + 1, text: 'heal', effect: { action: 'heal' }, faults: noFaults },
  ]
  return { nodes: names.map((name) => ({ name, peer: name })), links, faults: cutting(cut), past }
}

/** Returns the IDs of a block and its ancestors, newest first. */
function chainOf(blocks: Blocks, tip: string): string[] {
  const parents = new Map(blocks.map((b) => [b.hash, b.prev]))
  const ids = []
  for (; tip; tip = parents.get(tip)!) ids.push(tip)
  return ids
}

/** Answers the calls for payments, whose IDs are their indexes, and for blocks. */
function answer({ payments = [] }: Story, blocks: Blocks, [method, id, tips]: RpcCall): unknown {
  if (method === 'getblock') return {}
  const payment = payments[Number(id)]
  if (method === 'getrawtransaction')
    return {
      memo_text: payment.memo,
      vin: [{ txid: payment.coin, vout: 0, address: payment.from, label: payment.from }],
      vout: [{ value: 1, label: payment.to, scriptPubKey: { address: payment.to } }],
    }
  const depths = (tips as string[]).map((tip) => chainOf(blocks, tip).indexOf(payment.block) + 1)
  return [{ blocks: [payment.block], depths }]
}

/** Answers getlosses as a node with the given chain: a payment is lost once that chain has a rival. */
function lossesAt({ payments = [] }: Story, chain: string[], ids: string[]): RpcLosses {
  const isLost = (id: string) => {
    const payment = payments[Number(id)]
    return payments.some((rival) => rival !== payment && rival.coin === payment.coin && chain.includes(rival.block))
  }
  return { text: 'Someone lost 50 CRN in rewards.', losers: [], payments: ids.filter(isLost) }
}

const movesOf = (story: Story): string[][] => story.nodes.map((n) => n.split(' ').slice(1))
const namesOf = (story: Story): string[] => story.nodes.map((n) => n.split(' ')[0])
const secondsOf = (story: Story): number => Math.max(...movesOf(story).map((tips) => tips.length))

/** Returns the update that a page gets for the seconds from `from` to just before `to`. */
function updateOf(story: Story, from: number, to: number): TimelineUpdate {
  const blocks = blocksOf(story)
  const whole = from === 0
  const number = (tip: string) => blocks.findIndex((b) => b.hash === tip)
  return {
    ...{ cursor: '', whole, now: storyStart + 1000 * to, first: 0, blocks: whole ? blocks : [] },
    nodes: namesOf(story).map((id) => {
      const distant = story.distant?.includes(id)
      return { id, agent: `(${id})`, connected: !distant, counted: !distant, distant, ping: 0, own: story.lab }
    }),
    moves: movesOf(story).flatMap((tips, node) =>
      tips.map((tip, i): [number, number, number] => [storyStart + 1000 * i, node, number(tip)]).slice(from, to),
    ),
    txs: (story.payments ?? []).map((_, i) => ({ txid: String(i), seen: storyStart })),
  }
}

function emptyStore(story: Story, now: () => number): Store {
  const blocks = blocksOf(story)
  const store = new Store({
    call: (calls) => Promise.resolve(calls.map((c) => answer(story, blocks, c))),
    subscribe: () => () => {},
    now,
    network: story.lab ? networkOf(story, namesOf(story)) : undefined,
  })
  if (story.off) store.timeline.status = { network_active: false } as Status
  return store
}

/** Returns the store of a page that opens at the end of a story. */
export function storeOfStory(story: Story): Store {
  const update = updateOf(story, 0, secondsOf(story))
  const store = emptyStore(story, () => update.now)
  store.timeline.apply(update)
  return store
}

/** Yields the store of a page that watches real nodes, after each second of a story. They answer only getlosses. */
export function* watchStory(story: Story): Generator<Store> {
  let seconds = 0
  const store = emptyStore(story, () => storyStart + 1000 * seconds)
  const chainOfNode = (name: string) => {
    const tips = movesOf(story)[namesOf(story).indexOf(name)].slice(0, seconds)
    return chainOf(
      blocksOf(story),
      tips.findLast((tip) => tip !== '-')!,
    )
  }
  store.source.real = {
    statuses: new Map(story.lab ? [] : [[namesOf(story)[0], { mempool: {} } as Status]]),
    call: (name, [method, , ids]) =>
      Promise.resolve(method === 'getlosses' ? lossesAt(story, chainOfNode(name), ids as string[]) : undefined),
  }
  while (seconds < secondsOf(story)) {
    seconds++
    store.timeline.apply(updateOf(story, seconds - 1, seconds))
    yield store
  }
}
