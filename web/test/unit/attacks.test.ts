// Starts each Byzantine behaviour of the node's menu by hand in the simulator, with drawn delays between the steps. At
// every look, each sentence of the heading must be true of the nodes. ATTACK_SEEDS selects the seeds.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Store } from '../../src/model/store'
import { narrate, type Narration } from '../../src/text/narration'
import { Random } from '../helpers/random'
import { settled } from '../helpers/recordings'
import { parseSeeds } from '../helpers/seeds'
import { SimBooks } from '../helpers/simBooks'
import { startSimulator } from '../helpers/simulator'

const spacing = 2000 // mean time between blocks, in ms
const settleTime = 3000 // in this time, a block or payment reaches every node that can get it

interface Plan {
  honest: string[] // the first one is the victim; the attacker is always called eve
  scenario: string
}

interface Setting {
  power?: number // eve's percentage of the hash rate
  validators?: boolean
}

function drawPlan(random: Random, { power = random.pick([25, 45]), validators }: Setting): Plan {
  const honest = random.shuffle(['ann', 'ben', 'cat', 'dan']).slice(0, 3 + random.below(2))
  const names = random.shuffle([...honest, 'eve'])
  const lines = [
    `nodes ${names.join(' ')}`,
    `power ${names.map((n) => (n === 'eve' ? power * honest.length : 100 - power)).join(' ')}`,
    `blocks every ${spacing}ms`,
    `links ${random.pick([5, 50, 300])}ms`,
    'until 1h',
    ...(validators ? [`validators ${names.join(' ')}`, 'checkpoints 2 deep every 2s'] : []),
  ]
  return { honest, scenario: lines.join('\n') }
}

/** A user at the page of one run. It notes what it has done, and checks the heading after each step. */
class Trial {
  readonly story: string[] = []
  turnedAt = Infinity
  cutAt = Infinity
  purchase = '' // name of eve's first payment with a coin
  refund = '' // name of the payment that she has accepted as a double-spending node
  shown!: Narration
  private readonly store: Store
  private names = 0

  constructor(
    readonly plan: Plan,
    readonly random: Random,
    readonly books: SimBooks,
    private readonly simulator: Awaited<ReturnType<typeof startSimulator>>,
  ) {
    this.store = new Store(simulator.sim)
  }

  get victim(): string {
    return this.plan.honest[0]
  }

  async apply(event: string): Promise<void> {
    this.story.push(`${this.books.now - this.simulator.sim.info!.zero} ms: ${event}`)
    await this.store.applyEvents(event)
    const name = /^eve pays .* as (\w+)/.exec(event)?.[1]
    const isViaEve = !/ via (?!eve)/.test(event)
    if (name) this[isViaEve && this.turnedAt < Infinity ? 'refund' : 'purchase'] = name
    if (event.startsWith('turn')) this.turnedAt = this.books.now
    if (event.startsWith('cut')) this.cutAt = this.books.now
    await this.look()
  }

  /** Lets up to three blocks' time pass, and often none. */
  async hesitate(): Promise<void> {
    await this.pass(this.random.pick([0, 200, spacing, 3 * spacing]))
  }

  async pass(ms: number): Promise<void> {
    if (ms > 0) await this.simulator.pass(ms)
    this.simulator.driver['catchUp']()
    await this.look()
  }

  /** Presses the heading's button. `between` runs between its events. */
  async press(label: RegExp, between = () => this.hesitate()): Promise<void> {
    const { action } = this.shown
    assert.ok(action?.kind === 'do' && label.test(action.label), `no button ${label} beside "${this.heading()}"`)
    const base = this.names
    this.names += 2
    for (const [i, event] of action.events.entries()) {
      if (i > 0) await between()
      await this.apply(event.replace(/#(\d)/g, (_, n: string) => `P${base + Number(n)}`))
    }
  }

  /** Watches until the heading says something, for at most 200 blocks. */
  async watchUntil(wanted: RegExp): Promise<void> {
    await this.passUntil(() => wanted.test(this.heading()), `the heading never says ${wanted}`)
  }

  async passUntil(holds: () => boolean, complaint: string): Promise<void> {
    for (const end = this.books.now + 200 * spacing; !holds(); await this.pass(100 + this.random.below(2 * spacing)))
      assert.ok(this.books.now < end, `${complaint}; it ends with "${this.heading()}"`)
  }

  async watch(blocks: number): Promise<void> {
    for (let i = 0; i < blocks; i++) await this.pass(spacing)
  }

  private heading(): string {
    return `${this.shown.text} ${this.shown.detail}`
  }

  private async look(): Promise<void> {
    const { store } = this
    await store.timeline.update()
    this.shown = await settled(store, () => narrate(store, store.source.network))
    if (!store.source.network!.faults.behaviours.eve) return
    for (const sentence of [this.shown.text, this.shown.detail]) {
      const claim = claims.find(([pattern]) => pattern.test(sentence))
      assert.ok(claim, `no check for "${sentence}"`)
      assert.ok(claim[1](this, ...claim[0].exec(sentence)!.slice(1)), `"${sentence}" is false`)
    }
  }
}

/** Returns the blocks that eve has found since she turned. */
const evesBlocks = ({ books, turnedAt }: Trial) =>
  books.blocks.filter((b) => books.finder(b) === 'eve' && b.seen > turnedAt)

/** Returns the blocks of eve's chain that no other chain contains. */
const unshared = ({ books, plan }: Trial) =>
  books.chain('eve').filter((b) => plan.honest.every((n) => !books.chain(n).includes(b)))

const isUndone = ({ books, plan, refund }: Trial) => plan.honest.every((n) => books.blockWith(refund, n))
const isSecret = ({ books, plan, refund }: Trial) => !!refund && plan.honest.every((n) => !books.blockWith(refund, n))
const canUndo = (t: Trial) => !!t.purchase && !!t.refund && !t.books.blockWith(t.purchase, 'eve')

const isFinal = ({ books, plan, purchase }: Trial) =>
  plan.honest.some((n) => (books.blockWith(purchase, n)?.height ?? Infinity) <= books.finalHeight(n))

/** Reports whether the victim lacks all blocks that the other honest nodes have found since the cut. */
const missesBlocks = ({ books, victim, cutAt }: Trial) =>
  books.chain(victim).every((b) => b.seen <= cutAt || [victim, 'eve'].includes(books.finder(b)))

const general = () => true // for a sentence that states no fact about the run

/** Each sentence that the heading may show about eve, and when it is true. The first matching row applies. */
const claims: [RegExp, (t: Trial, ...groups: string[]) => boolean][] = [
  [/^eve is double-spending, but acts like an honest node/, (t) => !t.refund],
  [/^eve is selfish, but acts like an honest node/, (t) => evesBlocks(t).length === 0],
  [/^eve is \S+, but acts like an honest node/, general], // each story also waits for the end of this sentence
  [/^It needs /, general],
  [/^eve is double-spending: it keeps its payment secret/, isSecret],
  [/although it has heard of no purchase/, (t) => isSecret(t) && !t.books.hasReached(t.purchase || '?', 'eve')],
  [/^Its payment is no longer secret/, (t) => !!t.refund],
  [/it mines a secret branch without its purchase/, canUndo],
  [/it is withholding (\d+) blocks?/, (t, count) => Number(count) <= unshared(t).length],
  [/it has published its secret branch/, (t) => !!t.books.blockWith(t.refund, 'eve') || isFinal(t)],
  [/it has given up its secret branch/, (t) => !!t.refund],
  [
    /^If its branch wins, the purchase for \d+ CRN from \w+ is undone/,
    (t) => canUndo(t) && !isUndone(t) && !isFinal(t),
  ],
  [/^Its branch has won, and the purchase for \d+ CRN from \w+ is undone/, isUndone],
  [/^No branch can undo the purchase/, isFinal],
  [/^The attack on the purchase .*has failed/, isSecret],
  [/it relays no blocks to \w+, except/, (t) => t.books.blocks.some((b) => b.seen > t.turnedAt - settleTime)],
  [
    /^(\w+) still hears (.+), so it is not eclipsed/,
    (t, victim, list) => list.split(/,? and |, /).every((n) => n !== 'eve' && t.books.peers(victim).includes(n)),
  ],
  [/^(\w+) hears only eve/, (t, victim) => t.books.peers(victim).join() === 'eve' && missesBlocks(t)],
  [/it withholds the blocks it finds|it announces its blocks, but withholds/, (t) => evesBlocks(t).length > 0],
  [/^The others see only block (\d+)/, (t, h) => t.plan.honest.every((n) => t.books.chain(n)[0].height <= Number(h))],
  [/it sends one payment to half of its peers/, (t) => t.story.filter((e) => e.includes('eve pays')).length >= 2],
  [/it claims height (\d+)/, (t, height) => t.books.chain('eve')[0].height < Number(height)],
  [/it floods its peers/, (t) => t.books.countPayments('eve') + t.books.countWaiting('eve') > 0],
  [/ banned eve /, (t) => t.books.hasLostConnection('eve')],
  [/it neither relays (\w+)’s payments/, (t, victim) => t.books.countPayments(victim) > 0],
  [
    /it votes for the blocks of both sides|^The network is (split|cut)|^They share|^Neither side/,
    (t) => t.cutAt < Infinity,
  ],
  [/^(As soon as the others|Without that payment|Only one payment|The others count|Its peers ban)/, general],
  [/^(Other miners still include|Rival blocks can become final)/, general],
]

async function turn(t: Trial, behaviour: string): Promise<void> {
  await t.apply(`turn eve ${behaviour}`)
  await t.hesitate()
}

async function buy(t: Trial): Promise<void> {
  await turn(t, 'double-spending')
  await t.press(/^Let it buy/)
}

/** Pays from eve while she is honest, and makes her double-spending once a condition holds. */
async function payFirst(t: Trial, isReady: () => boolean): Promise<string> {
  await t.apply(`eve pays ${t.victim} 5 as GOODS`)
  await t.passUntil(isReady, 'the purchase is never ready')
  await t.apply('turn eve double-spending')
  return `eve pays ${t.plan.honest[1]} 5 as BACK with the coin of GOODS via eve`
}

function depthOfPurchase({ books }: Trial): number {
  const block = books.blockWith('GOODS', 'eve')
  return block ? books.chain('eve')[0].height + 1 - block.height : 0
}

const stories: { [title: string]: [Setting, (t: Trial) => Promise<void>] } = {
  selfish: [{}, (t) => turn(t, 'selfish').then(() => t.watchUntil(/is withholding/))],
  withholding: [{}, (t) => turn(t, 'withholding').then(() => t.watchUntil(/withholds a payment/))],
  lying: [{}, (t) => turn(t, 'lying').then(() => t.watchUntil(/claims height/))],
  spamming: [{}, (t) => turn(t, 'spamming').then(() => t.watchUntil(/banned eve/))],
  equivocating: [
    {},
    async (t) => {
      await turn(t, 'equivocating')
      await t.press(/^Let it pay/)
      // If a block has confirmed the first payment meanwhile, the button must still be there.
      if (t.shown.action?.kind === 'do') await t.press(/^Let it pay/, async () => {})
      await t.watchUntil(/it sends one payment to half/)
    },
  ],
  censoring: [
    {},
    async (t) => {
      await turn(t, `censoring ${t.victim}`)
      await t.press(/^Pay from/)
      await t.watchUntil(/it neither relays/)
    },
  ],
  eclipsing: [
    {},
    async (t) => {
      await turn(t, `eclipsing ${t.victim}`)
      await t.watchUntil(/is not eclipsed/)
      await t.press(/^Cut \w+ off/)
      await t.watchUntil(/hears only eve/)
      await t.watch(5)
      await t.apply('heal')
      await t.watchUntil(/is not eclipsed/)
      await t.press(/^Cut \w+ off/)
    },
  ],
  'double-voting': [
    { validators: true },
    async (t) => {
      await turn(t, 'double-voting')
      await t.watch(5)
    },
  ],
  'double-spending': [{ power: 80 }, (t) => buy(t).then(() => t.watchUntil(/Its branch has won/))],
  'double-spending, with little power': [
    { power: 1 },
    (t) => buy(t).then(() => t.watchUntil(/The attack on .* has failed/)),
  ],
  'double-spending, against validators': [
    { power: 70, validators: true },
    async (t) => {
      await turn(t, 'double-spending')
      await t.press(/^Let it buy/, () => t.pass(t.random.pick([0, 200])))
      await t.watchUntil(/because it is final|Its branch has won/)
    },
  ],
  'double-spending, after the purchase': [
    { power: 80 },
    async (t) => {
      const depth = t.random.below(8)
      await t.apply(await payFirst(t, () => depthOfPurchase(t) >= depth))
      await t.watchUntil(/Its branch has won/)
    },
  ],
  'double-spending, long after the purchase': [
    {},
    async (t) => {
      await assert.rejects(t.apply(await payFirst(t, () => depthOfPurchase(t) >= 40)), /the purchase is 4\d deep/)
      await t.press(/^Let it buy/)
    },
  ],
  'double-spending, without a purchase': [
    {},
    async (t) => {
      await turn(t, 'double-spending')
      await t.apply(`eve pays ${t.victim} 5 as LONE`)
      assert.match(t.shown.text, /keeps its payment secret/)
      await t.watch(t.random.below(8))
      await t.apply('turn eve honest')
      await t.passUntil(() => !!t.books.blockWith('LONE', t.victim), 'the payment never arrives')
    },
  ],
}

test('each behaviour of the menu has a story', async () => {
  const { sim } = await startSimulator({ scenario: 'nodes 2\nuntil 1s', seed: 1 })
  const untold = sim.network!.behaviours!.filter((b) => !b.strategy && !(b.name in stories))
  assert.deepEqual(untold, [])
})

for (const seed of parseSeeds(process.env.ATTACK_SEEDS ?? '1'))
  for (const [title, [setting, play]] of Object.entries(stories))
    test(`seed ${seed}: the heading is true of a node that is ${title}`, async () => {
      const random = new Random(1000 * seed + Object.keys(stories).indexOf(title))
      const plan = drawPlan(random, setting)
      const books = new SimBooks(plan.scenario.split('\n')[0].split(' ').slice(1))
      const trial = new Trial(
        plan,
        random,
        books,
        await startSimulator({ scenario: plan.scenario, seed }, books.listen),
      )
      try {
        await trial.pass(random.below(5 * spacing))
        await play(trial)
        await trial.watch(5)
      } catch (cause) {
        throw new Error(`${(cause as Error).message}, after:\n${plan.scenario}\n${trial.story.join('\n')}`, { cause })
      }
    })
