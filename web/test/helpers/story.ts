// Builds a store from a short description of blocks, tips and payments. The key "about" in
// cmd/internal/tui/testdata/headlines.json explains the notation.
import { Store } from '../../src/model/store'
import { noFaults } from '../../src/model/topology'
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
  payments?: { from: string; to: string; coin: string; block: string }[]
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
    { at: storyStart + 1000 * healed.at, text: 'cut', faults: cutting(healed.cut) },
    { at: storyStart + 1000 * healed.at + 1, text: 'heal', faults: noFaults },
  ]
  return { nodes: names.map((name) => ({ name, peer: name })), links, faults: cutting(cut), past }
}

/** Answers the calls for payments, whose IDs are their indexes, and for blocks. */
function answer({ payments = [] }: Story, blocks: Blocks, [method, id, tips]: RpcCall): unknown {
  if (method === 'getblock') return {}
  const payment = payments[Number(id)]
  if (method === 'getrawtransaction')
    return {
      vin: [{ txid: payment.coin, vout: 0, address: payment.from, label: payment.from }],
      vout: [{ value: 1, label: payment.to, scriptPubKey: { address: payment.to } }],
    }
  const parents = new Map(blocks.map((b) => [b.hash, b.prev]))
  const chain = (tip: string): string[] => {
    const ids = []
    for (; tip; tip = parents.get(tip)!) ids.push(tip)
    return ids
  }
  return [{ blocks: [payment.block], depths: (tips as string[]).map((tip) => chain(tip).indexOf(payment.block) + 1) }]
}

export function storeOfStory(story: Story): Store {
  const blocks = blocksOf(story)
  const nodes = story.nodes.map((n) => n.split(' '))
  const names = nodes.map(([name]) => name)
  const now = storyStart + 1000 * Math.max(...nodes.map((n) => n.length - 1))
  const store = new Store({
    call: (calls) => Promise.resolve(calls.map((c) => answer(story, blocks, c))),
    subscribe: () => () => {},
    now: () => now,
    network: story.lab ? networkOf(story, names) : undefined,
  })
  if (story.off) store.timeline.status = { network_active: false } as Status
  const number = (tip: string) => blocks.findIndex((b) => b.hash === tip)
  store.timeline.apply({
    ...{ cursor: '', whole: true, now, first: 0, blocks },
    nodes: names.map((id) => {
      const distant = story.distant?.includes(id)
      return { id, agent: `(${id})`, connected: !distant, counted: !distant, distant, ping: 0, own: story.lab }
    }),
    moves: nodes.flatMap(([, ...tips], node) =>
      tips.map((tip, i): [number, number, number] => [storyStart + 1000 * i, node, number(tip)]),
    ),
    txs: (story.payments ?? []).map((_, i) => ({ txid: String(i), seen: storyStart })),
  })
  return store
}
