// Runs several drawn scenarios in one tab: networks of one, two and more nodes, with cuts and wipes. The user looks into
// the past of each cut, and leaves errors and half-made choices behind, of which the next run must show nothing.
// SIM_SEEDS selects the seeds, such as 7,12..15.
import { test } from 'node:test'
import { encodeRun } from '../../src/sim/runLink'
import { assertNoErrors, laptop, type TestPage } from '../helpers/browser'
import { assertNoNull, beginPayment, lookIntoCut, payInVain, waitForCleanSlate } from '../helpers/leftovers'
import { Random } from '../helpers/random'
import { until } from '../helpers/realNode'
import { compare, visit } from '../helpers/routes'
import { parseSeeds } from '../helpers/seeds'
import { startSite } from '../helpers/site'

const maxDelay = 25_000 // in ms
const cutAt = 30 // in s
const healAt = 50
const routes = ['nodes', 'payments', 'waiting', '']

interface Plan {
  names: string[]
  scenario: string
  seed: number
}

/** The links are slow, so that a block is usually under way when they are cut. */
function drawPlan(random: Random, size: number): Plan {
  const names = random.shuffle(['ann', 'ben', 'cat', 'dan', 'kim', 'lou', 'max', 'ned']).slice(0, size)
  const [first, ...others] = random.shuffle(names)
  const faults = [
    `at ${cutAt}s cut ${first} | ${others.join(' ')}`,
    `at ${cutAt + 5}s ${first} pays ${others[0]} 5 as P1`,
    `at ${healAt}s heal`,
  ]
  const header = [`nodes ${names.join(' ')}`, 'blocks every 2s', `links ${random.pick(['1s', '2s'])}`, 'until 90s']
  const wipe = `at ${healAt + random.pick([1, 10, 35])}s wipe ${random.pick([first, 'all'])}`
  return { names, scenario: [...header, ...(size > 1 ? faults : []), wipe, ''].join('\n'), seed: random.below(1000) }
}

class Trial {
  constructor(
    private readonly page: TestPage,
    private readonly random: Random,
  ) {}

  async run(plans: Plan[]): Promise<void> {
    for (const [i, plan] of plans.entries()) {
      await (i === 0 ? this.openLink(plan) : this.edit(plan))
      await this.check(plan)
      await this.finish(plan)
      await this.leaveSomethingBehind(plan)
    }
    await this.page.reload()
    await this.check(plans.at(-1)!)
  }

  private async openLink({ scenario, seed }: Plan): Promise<void> {
    await this.page.goto(site.url(`network.html?run=${await encodeRun({ scenario, seed })}#/`))
  }

  /** It uses the keyboard, because a click would close an open menu. */
  private async edit({ scenario, seed }: Plan): Promise<void> {
    const { page } = this
    await page.getByRole('button', { name: 'Edit' }).press('Enter')
    await page.getByLabel('Text of the scenario').fill(scenario)
    await page.getByLabel('Random seed').fill(String(seed))
    await page.locator('.editor [type=submit]').press('Enter')
    await page.locator('.editor').waitFor({ state: 'hidden' })
  }

  /** Lets the run end, and then looks at its past and at its other pages. */
  private async finish(plan: Plan): Promise<void> {
    const { page, random } = this
    await page.evaluate(() => window.sim.time.setSpeed(300))
    await page.getByRole('button', { name: '● the end' }).waitFor()
    await page.evaluate(() => window.sim.time.setSpeed(1))
    const cut = (await page.evaluate(() => window.sim.info!.zero)) + 1000 * cutAt
    const offsets = plan.names.length > 1 ? [1 + random.below(500), 1 + random.below(1000 * (healAt - cutAt) - 1)] : []
    for (const offset of offsets) await lookIntoCut(page, cut + offset)
    for (const route of routes) await visit(page, route)
    await this.check(plan)
  }

  private async leaveSomethingBehind({ names }: Plan): Promise<void> {
    const { page, random } = this
    const openMenu = () => page.locator(`.node[data-at="${names[0]}"]`).press('Enter')
    const pay = () => payInVain(page, names[1]) // the run has ended
    await random.pick(names.length > 1 ? [pay, pay, () => beginPayment(page), openMenu] : [openMenu])()
  }

  private async check({ names }: Plan): Promise<void> {
    const { page } = this
    await page.locator('.node').first().waitFor()
    const drawn = () => page.locator('.node[data-at]').evaluateAll((all) => all.map((e) => e.dataset.at))
    await until(async () => compare('nodes', await drawn(), names).join(), maxDelay)
    await waitForCleanSlate(page, maxDelay)
    assertNoNull(await page.evaluate(() => JSON.stringify([window.sim.info, window.sim['update']])))
    assertNoErrors(page)
  }
}

const site = await startSite()

for (const seed of parseSeeds(process.env.SIM_SEEDS ?? '1,2'))
  test(`seed ${seed}`, async (t) => {
    const random = new Random(seed)
    const plans = random.shuffle([1, 2, 3 + random.below(4)]).map((size) => drawPlan(random, size))
    await new Trial(await site.open(t, laptop), random).run(plans).catch((cause) => {
      throw new Error(`with: ${JSON.stringify(plans)}`, { cause })
    })
  })
