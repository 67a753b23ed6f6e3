// Reads what a node's home page says, from Chromium or from the page's model alone.
import type { Browser, Page } from 'playwright-core'
import { isRival } from '../../src/model/beliefs'
import { listedDepth } from '../../src/model/lastDepth'
import { blockWith, userPayments } from '../../src/model/payments'
import { Store } from '../../src/model/store'
import { currentBeliefs } from '../../src/model/storeMoment'
import { paymentVerdict } from '../../src/model/verdict'
import { nodeSource } from '../../src/sources/nodeSource'
import { narrate } from '../../src/text/narration'
import { chainStatus } from '../../src/text/status'
import { open } from './browser'
import { listedDepths, type Depths } from './homePage'
import type { RealNode } from './realNode'
import { settled } from './recordings'

export interface ShownPayment {
  id: string
  outcome?: string
  alone: boolean
  height?: number // of its block; 0 if it is said to be in none
  depths: Depths
}

export interface Shown {
  heading: string
  hasRival: boolean // true if some node has a rival's colour
  payments: ShownPayment[]
}

export interface NodeView {
  page?: Page // undefined for the model
  read(): Promise<Shown>
  /** Continues after the node has restarted on another port. */
  reconnect(): Promise<void>
  close(): Promise<void>
}

export function modelView(node: RealNode): NodeView {
  const store = new Store({ ...nodeSource, call: (calls) => node.call(calls) })
  const payment = (id: string): ShownPayment => {
    const { outcome, alone = false } = paymentVerdict(store, id)
    const depths = store.timeline.nodes().map((p) => [p.name, listedDepth(store, id, p)])
    const height = blockWith(store, id)?.height ?? 0
    return { id, outcome, alone, height, depths: Object.fromEntries(depths.filter(([, d]) => d != null)) }
  }
  const read = async () => {
    await store.timeline.update()
    return settled(store, () => ({
      heading: `${narrate(store).text} ${chainStatus(store).text} ${chainStatus(store).detail}`,
      hasRival: currentBeliefs(store).nodes.some((n) => isRival(n.face)),
      payments: userPayments(store).map((p) => payment(p.id)),
    }))
  }
  return { read, reconnect: async () => {}, close: async () => {} }
}

export async function browserView(browser: Browser, node: RealNode): Promise<NodeView> {
  const page = await open(browser, { viewport: { width: 800, height: 600 } }) // a narrow page lists 8 payments
  page.on('pageerror', (error) => {
    throw error
  })
  const reconnect = async () => void (await page.goto(await node.pageLink()))
  const read = async () => {
    const shown = await page.evaluate(readDocument)
    for (const p of shown.payments) p.depths = await listedDepths(page, p.id, { withLast: true })
    return shown
  }
  await reconnect()
  return { page, read, reconnect, close: () => page.context().close() }
}

/** Runs in the browser. It leaves out the depths. */
function readDocument(): Shown {
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)]
  const payments = all('[data-payment]').map((name): ShownPayment => {
    const text = name.parentElement!.textContent
    const [place, digits = '0'] = /in block ([\d\s]+)|waiting/.exec(text) ?? []
    return {
      id: name.dataset.payment!,
      outcome: name.parentElement!.querySelector<HTMLElement>('.outcome')?.dataset.outcome,
      alone: text.includes('on this node only'),
      height: place ? Number(digits.replace(/\s/g, '')) : undefined,
      depths: {},
    }
  })
  const lines = all('.narration h1, .narration > p:not([class])').map((e) => e.innerText)
  return { heading: lines.join(' '), hasRival: all('.node .disc[data-face^=rival]').length > 0, payments }
}
