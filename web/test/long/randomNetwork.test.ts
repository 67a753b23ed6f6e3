// Holds the pages of a node and of a lab to their nodes. Each seed draws faults on real nodes. Whenever these are at
// rest, a page that was open all the time, and one that has just been opened, must say what RPC says. In Chromium, the
// page's own server also stops and hangs, the user reloads and goes Back, and every route and the search are
// checked after each step. A lab also loses all its nodes, is opened in a second tab at a past moment, and is wiped.
// SEEDS selects the seeds for the page's model, BROWSER_SEEDS those for a node in Chromium, and LAB_SEEDS those for a
// lab, such as 7,12..15.
import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { suite, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import type { RpcConvergenceInfo, RpcStatus, RpcTimeline } from '../../src/sources/goTypes'
import { launchForTests, open, type TestPage } from '../helpers/browser'
import { assertNoNull, lookIntoCut, payInVain, waitForCleanSlate } from '../helpers/leftovers'
import { browserView, modelView, type NodeView, type Shown, type ShownPayment } from '../helpers/nodeViews'
import { Random } from '../helpers/random'
import { RealLab } from '../helpers/realLab'
import { areForked, createTemplates, RealNetwork } from '../helpers/realNetwork'
import { until, type NodeClient, type RealNode } from '../helpers/realNode'
import { checkRoutes, compare, falselyGivenUp, firstWindow, visit } from '../helpers/routes'
import { checkSearch } from '../helpers/search'
import { compareSecondTab } from '../helpers/secondTab'
import { parseSeeds } from '../helpers/seeds'
import { lookAtForgotten, lookBack, reload, startFromMenu, stayOnList } from '../helpers/user'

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
  const { txs, earlier = [], undone = [] } = await net.home.rpc<RpcTimeline>('gettimeline', '', 100)
  const ids = [...new Set([...earlier, ...undone, ...txs].map((tx) => tx.txid))]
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
  private block = '' // as in Truth

  constructor(
    private readonly net: RealNetwork,
    private readonly random: Random,
    private readonly user: Random, // draws apart, so that a seed has the same faults with and without a browser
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

  /** Stops and suspends the page's own node, reloads, and goes Back, in some order. A payment waits meanwhile. */
  async disturb(page: Page): Promise<void> {
    const { net, user } = this
    const steps = [
      async () => {
        const before = Date.now()
        await this.restart(net.home)
        await lookAtForgotten(page, before, /^That time is not recorded\.$/)
      },
      () => net.suspend(net.home, () => this.checkOutage(page)),
      () => reload(page, user),
      () => lookBack(page),
    ]
    await net.pay([net.home])
    for (const step of user.shuffle(steps)) {
      await step()
      await this.checkRoutes(page, [net.home])
    }
    await this.check()
  }

  private async checkOutage(page: Page): Promise<void> {
    await this.checkRoutes(page, [])
    await stayOnList(page, this.user)
  }

  private async checkRoutes(page: Page, nodes: RealNode[]): Promise<void> {
    const { home, payments } = this.net
    if (nodes.length > 0) this.block = await home.tip()
    const address = templates.addresses.savings
    await checkRoutes(page, { isLab: false, nodes, stopped: [], payments, address, block: this.block }, maxDelay)
    if (nodes.length > 0) await checkSearch(page, this.user)
  }

  private async restart(node: RealNode): Promise<void> {
    const { page } = this.early
    await this.net.restart(node, page && node === this.net.home ? () => this.checkOutage(page) : undefined)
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
    if (this.early.page) await this.checkRoutes(this.early.page, [net.home])
  }
}

async function runSeed(seed: number, openView: Opener): Promise<void> {
  const random = new Random(seed)
  const net = new RealNetwork(templates, random.pick([['ben'], ['ben'], ['ben', 'cat']]))
  let early: NodeView | undefined
  try {
    await net.start()
    early = await openView(net.home)
    const trial = new Trial(net, random, new Random(-seed), openView, early)
    const long = random.below(episodes)
    for (let i = 0; i < episodes; i++) await trial.episode(i === long ? longStretch(seed, random) : random.pick(few))
    if (early.page) await trial.disturb(early.page)
  } catch (cause) {
    throw new Error(`after: ${net.story.join('; ')}`, { cause })
  } finally {
    await early?.close()
    await net.stop()
    await rm(net.folder, { recursive: true })
  }
}

class LabTrial {
  private block = '' // as in Truth
  private checkedAt = 0 // the last time at which the page was found to be right, in ms

  constructor(
    private readonly lab: RealLab,
    private readonly random: Random,
    private readonly page: TestPage,
  ) {}

  /** Makes a reorganisation on one node, disturbs the lab and its page in some order, and ends with a wipe. */
  async run(): Promise<void> {
    const { lab, random, page } = this
    await page.goto(lab.link)
    await this.check()
    const loser = lab.nodes.length > 1 ? await this.fork() : lab.nodes[0]
    const steps = [
      () => this.restart(random.pick([loser, loser, ...lab.nodes])),
      () => this.restartAll(),
      () => this.continueLab(),
      () => lab.suspend(() => this.checkOutage()),
      () => reload(page, random),
      () => lookBack(page),
      () => this.openSecondTab(),
    ]
    const drawn = lab.nodes.length < 3 ? [() => this.restartAll()] : random.shuffle(steps) // a small lab is kept short
    for (const step of [() => this.watchBranches(), ...drawn, () => this.wipe()]) {
      await step()
      await this.check()
    }
  }

  /** Lets one node confirm a payment beyond a cut, whose coin the others may spend too. Returns that node. */
  private async fork(): Promise<NodeClient> {
    const { lab, random, page } = this
    const [loser, winner, third = loser] = random.shuffle(lab.nodes)
    await lab.apply('cut', loser.name)
    await lab.pay(loser, third)
    await lab.pay(random.pick([loser, winner]), winner, winner)
    await lab.mine(loser, random.pick([1, 2]))
    await lab.mine(winner, (await loser.height()) - (await winner.height()) + random.pick([3, 8]))
    for (const node of [loser, winner]) await page.locator(`[data-block="${await node.tip()}"]`).waitFor()
    await checkSearch(page, random)
    const beforeHeal = Date.now()
    await lab.apply('heal')
    await lab.agree()
    await lab.pay(third, winner)
    await this.check()
    await lookIntoCut(page, beforeHeal)
    return loser
  }

  /** Looks at the list of branches just after each new block, when the nodes' answers have different ages. */
  private async watchBranches(): Promise<void> {
    const { lab, random, page } = this
    await visit(page, 'nodes')
    await page
      .getByText(/^followed by node/)
      .first()
      .waitFor()
    for (let i = 0; i < 4; i++) {
      const miner = random.pick(lab.nodes)
      await lab.mine(miner, random.pick([1, 2]))
      const tip = await miner.tip()
      const followers = page.locator('main table').first().locator(`a[title="${tip}"]`)
      await followers.nth(lab.nodes.length - 1).waitFor()
      assert.deepEqual(await falselyGivenUp(page, lab.nodes), [])
    }
  }

  /** A page that is opened after a node's restart cannot know what that node did before. */
  private async restart(node: NodeClient): Promise<void> {
    const { lab, random, page } = this
    const before = Date.now()
    await lab.stop(node)
    await this.check()
    await stayOnList(page, random)
    await lab.start([node])
    await this.check()
    await reload(page, random)
    await lookAtForgotten(page, before, new RegExp(`^That time is not recorded for ${node.name}\\.$`))
  }

  /** A lab whose nodes are all stopped can be started from its page, also from one that has never seen them run. */
  private async restartAll(): Promise<void> {
    const { lab, random, page } = this
    for (const node of random.shuffle(lab.nodes)) await lab.stop(node, random.pick(['stop', 'kill']))
    await this.check()
    await reload(page, random)
    await this.check()
    if (lab.nodes.length > 1) await payInVain(page, lab.nodes[1].name)
    lab.story.push('the page starts all nodes')
    await lab.start(random.shuffle(lab.nodes), (name) => startFromMenu(page, name))
    await waitForCleanSlate(page, maxDelay)
  }

  /** Wipes one node or all. In the second case, the page must forget the payments. */
  private async wipe(): Promise<void> {
    const { lab, random, page } = this
    if (lab.nodes.length > 1 && random.below(3) === 0) return lab.wipe(random.pick(lab.nodes))
    await lab.wipeAll()
    await until(async () => compare('payments', await page.locator('[data-payment]').count(), 0).join(), maxDelay)
  }

  /** Lets the payments get their verdicts, and then compares that moment in two tabs. */
  private async openSecondTab(): Promise<void> {
    const { lab, random, page } = this
    await lab.mine(random.pick(lab.nodes), 7)
    await lab.agree()
    await until(async () => {
      const { finality, height } = await lab.nodes[0].rpc<RpcStatus>('getstatus')
      return !finality || finality.final.height > height - 7 ? '' : 'the new blocks are not final yet'
    })
    await this.check()
    lab.story.push('a second tab opens')
    await compareSecondTab(page, this.checkedAt, ['', ...lab.payments.map((id) => `payment/${id}`)], maxDelay)
  }

  private async continueLab(): Promise<void> {
    const { lab, page } = this
    const before = Date.now()
    await lab.down()
    await this.checkOutage()
    assert.match(await page.locator('.banner').innerText(), /cairn lab status/)
    await lab.up()
    await page.goto(lab.link)
    await lookAtForgotten(page, before, /^That time is not recorded\.$/)
  }

  private async checkOutage(): Promise<void> {
    await this.checkRoutes([], [])
    await stayOnList(this.page, this.random)
  }

  private async check(): Promise<void> {
    const nodes = this.lab.running()
    const stopped = this.lab.nodes.filter((n) => !nodes.includes(n)).map((n) => n.name)
    if (nodes.length > 0) this.block = await nodes[0].tip()
    await this.checkRoutes(nodes, stopped)
    this.checkedAt = Date.now()
    await checkSearch(this.page, this.random)
    assertNoNull(await this.page.evaluate(async () => (await fetch('network')).text()))
    const isOfOutage = (error: string) => error.startsWith('Failed to load resource') // or of a refused event
    assert.deepEqual(
      this.page.errors.filter((error) => !isOfOutage(error)),
      [],
    )
  }

  private async checkRoutes(nodes: NodeClient[], stopped: string[]): Promise<void> {
    const { lab, page } = this
    const address = lab.address(lab.nodes.at(1) ?? lab.nodes[0])
    await checkRoutes(
      page,
      { isLab: true, nodes, stopped, payments: lab.payments, address, block: this.block },
      maxDelay,
    )
  }
}

/** Labs with odd seeds have three nodes, which are validators. The others have one, two or three nodes in turn. */
const labOf = (seed: number): RealLab =>
  seed % 2 ? new RealLab(['--validators', '3']) : new RealLab([], [3, 1, 2][(seed / 2) % 3])

async function runLabSeed(seed: number): Promise<void> {
  const lab = labOf(seed)
  const page = await open(browser, { viewport: { width: 800, height: 600 } })
  try {
    await lab.up()
    await new LabTrial(lab, new Random(seed), page).run()
  } catch (cause) {
    throw new Error(`after: ${lab.story.join('; ')}`, { cause })
  } finally {
    await page.context().close()
    await lab.down().catch(() => {}) // it may have ended already
  }
}

const templates = await createTemplates()
const browser = await launchForTests()

suite('the model says what its node knows', { concurrency: 4 }, () => {
  for (const seed of parseSeeds(process.env.SEEDS ?? '2,7,13,37,39'))
    test(`seed ${seed}`, () => runSeed(seed, modelView))
})

// The default seeds draw a peer beyond the window, a spent reward that is abandoned, and a stuck peer.
suite('the page in Chromium says what its nodes know', { concurrency: 2 }, () => {
  for (const seed of parseSeeds(process.env.LAB_SEEDS ?? '1,4')) test(`lab, seed ${seed}`, () => runLabSeed(seed))
  for (const seed of parseSeeds(process.env.BROWSER_SEEDS ?? '14,17,33'))
    test(`seed ${seed}`, () => runSeed(seed, (node) => browserView(browser, node)))
})
