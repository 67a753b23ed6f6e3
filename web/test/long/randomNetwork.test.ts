// Holds a node's page to its node. Each seed draws faults on real nodes. Whenever these are at rest, a page that was
// open all the time, and one that has just been opened, must say what RPC says.
// SEEDS selects the seeds for the page's model, and BROWSER_SEEDS those for Chromium, such as 7,12..15.
import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { suite, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { RpcConvergenceInfo, RpcTimeline } from '../../src/sources/goTypes'
import { launchForTests } from '../helpers/browser'
import { browserView, modelView, type NodeView, type Shown, type ShownPayment } from '../helpers/nodeViews'
import { Random } from '../helpers/random'
import { areForked, createTemplates, RealNetwork } from '../helpers/realNetwork'
import { until, type RealNode } from '../helpers/realNode'

const firstWindow = 500 // number of blocks that a node sends after its start
const episodes = 2
const few = [1, 2, 5, 6, 7, 9]
const maxDelay = 25_000 // in ms; after 30 s, a node's own timeouts could make a wrong page right
const lasting = 3500 // in ms; a fault may outlast three block intervals
const saysForked = /is split|Two blocks stand/

/**
 * Returns the length of a seed's one long stretch. A node records 4,096 blocks of one step, and keeps 16,384, and the
 * page keeps 20,000. These take long to mine, so only few seeds exceed them.
 */
function longStretch(seed: number, random: Random): number {
  if (seed % 100 === 0) return 20_100
  return seed % 50 === 0 ? 4200 : random.pick([20, 120, firstWindow - 15, firstWindow + 10, firstWindow + 30])
}

/** Returns a line about a difference, or none. */
const compare = (what: string, shown: unknown, wanted: unknown): string[] =>
  isDeepStrictEqual(shown, wanted) ? [] : [`${what}: ${JSON.stringify(shown)} instead of ${JSON.stringify(wanted)}`]

async function headingFaults(net: RealNetwork, { heading, hasRival }: Shown): Promise<string[]> {
  const { peers } = await net.home.rpc<RpcConvergenceInfo>('getconvergence')
  const heard = net.heard()
  const isHeard = (id: string) => heard.some((n) => n.id === id)
  const anySilent = peers.some((p) => p.counted && !isHeard(p.peer))
  const faults = compare('silence', /Nothing (is|was) heard|is cut off/.test(heading), anySilent)
  if (peers.every((p) => p.tip)) faults.push(...compare('never heard', /Nothing was heard/.test(heading), false))
  // A node refuses the headers of a branch that it rejects, and then cannot place a peer's tip either.
  const isUnknown =
    peers.some((p) => isHeard(p.peer) && p.depth === null) && (anySilent || /not known yet/.test(heading))
  const forked = await areForked(heard)
  if (!isUnknown || !forked) faults.push(...compare("a rival's colour", hasRival, forked))
  if (!isUnknown && !anySilent) {
    faults.push(...compare('split', saysForked.test(heading), forked))
    const lowest = Math.min(...(await Promise.all(heard.map((n) => n.height()))))
    const agreed = /(?:agree up to|stands at) block ([\d\s]+)/.exec(heading)?.[1].replace(/\s/g, '')
    if (!forked) faults.push(...compare('agreed height', Number(agreed), lowest))
  }
  return faults.map((fault) => `${fault}, in "${heading}"`)
}

async function paymentFaults(net: RealNetwork, shown: ShownPayment): Promise<string[]> {
  const info = await net.home.attempt<RpcConvergenceInfo>('getconvergence', shown.id)
  if (!info) return [] // the node has forgotten it
  const opinions = [info.self, ...info.peers].filter((o) => o.counted && o.depth !== null)
  // The page also follows the claimed headers that its node refuses. It must then show the peer's own depth.
  for (const node of net.heard())
    if (node.name in shown.depths && !opinions.some((o) => o.peer === node.id))
      opinions.push((await node.rpc<RpcConvergenceInfo>('getconvergence', shown.id)).self)
  const depths = opinions.map((o) => [net.nodes.find((n) => n.id === o.peer)!.name, o.depth])
  const confirming = opinions.filter((o) => o.connected && o.depth! > 0)
  const heights = confirming.length > 0 ? confirming.map((o) => o.height + 1 - o.depth!) : [0]
  return [
    ...compare('verdict', [shown.outcome, shown.alone], [info.verdict!.outcome, !!info.verdict!.alone]),
    ...compare('depths', shown.depths, Object.fromEntries(depths)),
    ...(shown.height === undefined || heights.includes(shown.height) ? [] : compare('block', shown.height, heights[0])),
  ].map((fault) => `payment ${shown.id.slice(-8)}, ${fault}`)
}

/** Checks the counts that the page and the terminal print. Payments up to the height `old` may be missing in them. */
async function trafficFaults({ home, payments }: RealNetwork, old: number): Promise<string[]> {
  const { traffic } = await home.rpc<RpcTimeline>('gettimeline', '', 0)
  const heights = { confirming: [] as number[], confirmed: [] as number[] }
  for (const id of payments) {
    const { self } = (await home.attempt<RpcConvergenceInfo>('getconvergence', id)) ?? {}
    if (!self?.depth || self.depth < 0) continue
    const height = self.height + 1 - self.depth
    const { peers, basis } = await home.rpc<RpcConvergenceInfo>(
      'getconvergence',
      await home.rpc('getblockhash', height),
    )
    const depths = [self, ...peers.filter((p) => p.counted)].map((o) => o.depth ?? 0)
    if (basis?.isolated) depths.push((basis.shared_height ?? 0) + 1 - height)
    heights[Math.min(...depths) >= 6 ? 'confirmed' : 'confirming'].push(height)
  }
  const faults = compare('waiting', traffic!.waiting, (await home.rpc<string[]>('getrawmempool')).length)
  for (const kind of ['confirming', 'confirmed'] as const) {
    const [least, most] = [heights[kind].filter((h) => h > old).length, heights[kind].length]
    faults.push(...compare(kind, traffic![kind], Math.min(Math.max(least, traffic![kind]), most)))
  }
  return faults
}

async function viewFaults(net: RealNetwork, view: NodeView): Promise<string[]> {
  const shown = await view.read()
  const { txs, earlier = [] } = await net.home.rpc<RpcTimeline>('gettimeline', '', 100)
  const ids = [...new Set([...earlier, ...txs].map((tx) => tx.txid))]
  // The node cannot describe a payment that has lost before any block contained it.
  const sent = (await Promise.all(ids.map((id) => net.home.attempt('getrawtransaction', id)))).filter(Boolean).length
  return [
    ...(shown.payments.length < Math.min(sent, 8) ? compare('payments', shown.payments.length, sent) : []),
    ...(await headingFaults(net, shown)),
    ...(await Promise.all(shown.payments.map((p) => paymentFaults(net, p)))).flat(),
  ]
}

type Opener = (node: RealNode) => NodeView | Promise<NodeView>

class Trial {
  private old = 0 // as in trafficFaults

  constructor(
    private readonly net: RealNetwork,
    private readonly random: Random,
    private readonly openView: Opener,
    private readonly early: NodeView,
  ) {}

  /** Parts one node from the others, lets both sides pay and mine, and joins them again. */
  async episode(stretch: number): Promise<void> {
    const { net, random } = this
    const one = random.pick([...net.nodes, ...net.nodes.slice(1)])
    const other = random.pick(net.nodes.filter((n) => n !== one))
    await net.pay([other])
    await net.mine(other, random.pick(few))
    await (random.below(2) ? net.cut(one) : net.stick(one))
    const action = random.pick(['none', 'none', 'rivals', 'reward'])
    if (action === 'rivals') await net.pay([one, other])
    if (action === 'reward') await net.spendReward(one)
    if (action !== 'none') await net.mine(one, random.pick([...few, Math.min(stretch, 2 * firstWindow)]))
    await net.mine(other, stretch)
    await setTimeout(random.pick([0, lasting]))
    await this.check()
    if (random.below(3)) await this.restart(random.pick([net.home, net.home, one]))
    await this.repair()
    await net.mine(other, random.pick(few))
    await this.check()
    if (random.below(3)) return
    await net.fall(random.pick([...few, stretch, stretch + 20]))
    await this.check()
  }

  private async restart(node: RealNode): Promise<void> {
    await this.net.restart(node)
    if (node === this.net.home) await this.early.reconnect()
    await this.check()
  }

  /** A node that only has to catch up is no split, not even for a moment. */
  private async repair(): Promise<void> {
    const neverSplit = async () => assert.doesNotMatch((await this.early.read()).heading, saysForked)
    await this.net.repair((await areForked(this.net.nodes)) ? undefined : neverSplit)
  }

  private async check(): Promise<void> {
    const { net } = this
    this.old = Math.max(this.old, (await net.home.height()) - firstWindow)
    const late = await this.openView(net.home)
    const faults = async () => [
      ...(await viewFaults(net, this.early)).map((fault) => `open page: ${fault}`),
      ...(await viewFaults(net, late)).map((fault) => `new page: ${fault}`),
      ...(await trafficFaults(net, this.old)),
    ]
    await until(async () => (await faults()).join('\n'), maxDelay).finally(() => late.close())
  }
}

async function runSeed(seed: number, openView: Opener): Promise<void> {
  const random = new Random(seed)
  const net = new RealNetwork(templates, random.pick([['ben'], ['ben'], ['ben', 'cat']]))
  let early: NodeView | undefined
  try {
    await net.start()
    early = await openView(net.home)
    const trial = new Trial(net, random, openView, early)
    const long = random.below(episodes)
    for (let i = 0; i < episodes; i++) await trial.episode(i === long ? longStretch(seed, random) : random.pick(few))
  } catch (cause) {
    throw new Error(`after: ${net.story.join('; ')}`, { cause })
  } finally {
    await early?.close()
    await net.stop()
    await rm(net.folder, { recursive: true })
  }
}

function parseSeeds(text: string): number[] {
  assert.match(text, /^(\d+(\.\.\d+)?(,|$))*$/, 'seeds are written like 7,12..15')
  return [...text.matchAll(/(\d+)(?:\.\.(\d+))?/g)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => Number(first) + i),
  )
}

const templates = await createTemplates()
const browser = await launchForTests()

suite('the model says what its node knows', { concurrency: 4 }, () => {
  for (const seed of parseSeeds(process.env.SEEDS ?? '2,7,13,37,39'))
    test(`seed ${seed}`, () => runSeed(seed, modelView))
})

// The default seeds draw a peer beyond the window, a spent reward that is abandoned, and a stuck peer.
suite('the page in Chromium says what its node knows', () => {
  for (const seed of parseSeeds(process.env.BROWSER_SEEDS ?? '14,17,33'))
    test(`seed ${seed}`, () => runSeed(seed, (node) => browserView(browser, node)))
})
