// Visits every route of a node's or a lab's page, and compares its counts and lists with RPC. What cannot be asked must
// be marked as unknown, and nothing else may be.
import { isDeepStrictEqual } from 'node:util'
import type { Page } from 'playwright-core'
import type * as Go from '../../src/sources/goTypes'
import { parseDepths } from './homePage'
import { until, type NodeClient } from './realNode'

/** What a page is compared with. */
export interface Truth {
  isLab: boolean
  nodes: NodeClient[] // those that the page can ask
  stopped: string[] // names of a lab's other nodes; during an outage, both lists are empty
  payments: string[] // all that the test has made
  address: string // has received some of them
  block: string // any block of the best chain
}

/** What one route shows. */
interface Screen {
  heading: string
  text: string
  hasBanner: boolean
  rows: string[][] // for each table, the ID or name at the beginning of each row
  depths: string[][] // as for parseDepths
  outcome?: string
}

type Check = (screen: Screen, truth: Truth) => Promise<string[]> | string[]

export const firstWindow = 500 // number of blocks that a node sends after its start
const marked = /^Last known: |: unknown$/

/** Returns a line about a difference, or none. */
export const compare = (what: string, shown: unknown, wanted: unknown): string[] =>
  isDeepStrictEqual(shown, wanted) ? [] : [`${what}: ${JSON.stringify(shown)} instead of ${JSON.stringify(wanted)}`]

const distinct = (list: string[]): string[] => [...new Set(list)].sort()
const countIn = (heading: string): number => parseInt(heading.replace(/\s/g, '')) || 0

const askAll = async <T>({ nodes }: Truth, method: string): Promise<T[]> =>
  (await Promise.all(nodes.map((n) => n.rpc<T[]>(method)))).flat()

/** A list of the whole lab must name the nodes that have not contributed to it. */
const namesStopped = ({ text }: Screen, { stopped }: Truth): string[] =>
  compare('nodes without an answer', /(node\d) does not run/.exec(text)?.slice(1) ?? [], stopped)

/** Returns the payments that wait or are in a recent block, also in one that a reorganisation has undone. */
async function recentPayments({ nodes, payments }: Truth): Promise<string[]> {
  const recent: string[] = []
  for (const node of nodes) {
    const lowest = (await node.height()) - firstWindow + 1
    const undone = (await node.rpc<Go.RpcReorgRecord[]>('getreorgs')).filter((r) => r.ancestor.height > lowest)
    recent.push(
      ...undone.flatMap((r) => r.transactions.map((t) => t.txid)),
      ...(await node.rpc<string[]>('getrawmempool')),
    )
    for (const id of payments) {
      const tx = await node.attempt<Go.RpcTx>('getrawtransaction', id, 1)
      if (tx?.in_active_chain && tx.blockheight! > lowest) recent.push(id)
    }
  }
  return distinct(recent)
}

const deniesPayments = async ({ text }: Screen, truth: Truth): Promise<string[]> => {
  const known = await Promise.all(truth.payments.map((id) => truth.nodes[0].attempt('getrawtransaction', id)))
  return compare('denies payments', /None yet|No payments yet/.test(text) && known.some(Boolean), false)
}

const checks: { [route: string]: Check } = {
  '': deniesPayments,
  payments: async (screen, truth) => {
    const lacking = (await recentPayments(truth)).filter((id) => !screen.rows.flat().includes(id))
    return [...compare('unlisted payments', lacking, []), ...(await deniesPayments(screen, truth))]
  },
  waiting: async (screen, truth) => {
    const ids = distinct(await askAll<string>(truth, 'getrawmempool'))
    const shown = [countIn(screen.heading), distinct(screen.rows.flat())]
    return [...compare('waiting', shown, [ids.length, ids]), ...namesStopped(screen, truth)]
  },
  reorganisations: async (screen, truth) => {
    const steps = (await askAll<Go.RpcReorgRecord>(truth, 'getreorgs')).map((r) => r.from.hash + r.to.hash)
    return [...compare('count', countIn(screen.heading), distinct(steps).length), ...namesStopped(screen, truth)]
  },
  nodes: async (screen, truth) => {
    const { isLab, nodes, stopped } = truth
    const count = isLab ? nodes.length + stopped.length : (await askAll(truth, 'getpeerinfo')).length
    const tips = distinct((await askAll<Go.RpcTip>(truth, 'getchaintips')).map((t) => t.hash))
    return [
      ...compare('count', [countIn(screen.heading), screen.rows[0]?.length], [count, count]),
      ...compare('tips', distinct(screen.rows[1] ?? []), tips),
      ...namesStopped(screen, truth),
    ]
  },
  agreement: async ({ text }, truth) => {
    if (truth.isLab) return [] // its page does not link to this route
    const [, count, sinceStart] = /(\d+) reorganisations? (since the node started)?/.exec(text) ?? []
    const { reorgs, mempool } = await truth.nodes[0].rpc<Go.RpcStatus>('getstatus')
    return [
      ...compare(
        'reorganisations',
        Number(count),
        sinceStart ? reorgs.count : (await askAll(truth, 'getreorgs')).length,
      ),
      ...compare('waiting', Number(/(\d+) payments? waits?/.exec(text)?.[1]), mempool.count),
    ]
  },
  risk: ({ rows }) => compare('has a table', rows.flat().length > 0, true),
  send: () => [],
}

const checkPayment =
  (id: string): Check =>
  async ({ heading, depths, outcome }, { nodes, stopped, isLab }) => {
    const answers = await Promise.all(nodes.map((n) => n.attempt<Go.RpcConvergenceInfo>('getconvergence', id)))
    if (!answers.some(Boolean))
      return compare('heading', heading.replace(/.*: unknown/, 'unknown'), stopped.length ? 'unknown' : 'Not found')
    const shown = parseDepths(depths)
    const faults = nodes.flatMap((n, i) =>
      answers[i] ? compare(`depth on ${n.name}`, shown[n.name], answers[i].self.depth) : [],
    )
    const verdicts = distinct(answers.flatMap((a) => a?.verdict?.outcome ?? []))
    const isDisputed = isLab && (stopped.length > 0 || verdicts.length > 1) // a lab also counts dismissed nodes
    return [
      ...faults,
      ...(isDisputed ? compare('has a verdict', !!outcome, true) : compare('verdict', outcome, verdicts[0])),
    ]
  }

const checkBlock: Check = async ({ heading, rows }, { nodes: [node], block }) => {
  const { height, tx } = await node.rpc<{ height: number; tx: string[] }>('getblock', block, 1)
  return compare('block', [heading.replace(/\s/g, ''), rows.at(-1)], [`Block${height}`, tx])
}

const checkAddress: Check = async ({ rows, text }, { nodes: [node], address }) => {
  const { payments } = await node.rpc<Go.RpcAddressSummary>('getaddresssummary', address)
  const lacking = payments.map((p) => p.txid).filter((id) => !rows.flat().includes(id))
  return [...compare('unlisted', lacking, []), ...compare('node', /under the tip of (\w+)/.exec(text)?.[1], node.name)]
}

/** Runs in the browser. */
function readScreen(): Screen {
  const all = (selector: string, root: ParentNode = document) => [...root.querySelectorAll<HTMLElement>(selector)]
  const nameOf = (cell: HTMLElement) => cell.querySelector('a')?.href.split('/').at(-1) ?? cell.innerText
  return {
    heading: all('main h1').at(0)?.innerText ?? '',
    text: all('main').at(0)?.innerText ?? '',
    hasBanner: all('.banner').length > 0,
    rows: all('main table').map((table) => all('tbody tr > :first-child', table).map(nameOf)),
    depths: all('.depths li').map((li) => [li.children[1].textContent, li.children[0].textContent.replace('−', '-')]),
    outcome: all('.facts-list .outcome').at(0)?.dataset.outcome,
  }
}

/** While all nodes are stopped, the lab still shows them, and denies nothing but payments that were never made. */
function stoppedLabFaults({ heading, text, rows, outcome }: Screen, route: string, truth: Truth): string[] {
  const { stopped, payments } = truth
  const denials = ['Not found', 'Nothing waits', ...(payments.length > 0 ? ['None yet', 'No payments yet'] : [])]
  const faults = compare(
    'denials',
    denials.filter((denial) => text.includes(denial)),
    [],
  )
  if (route === '') return [...faults, ...compare('marked', marked.test(heading), false)]
  if (route === 'nodes') return [...faults, ...compare('nodes', rows[0], stopped)]
  const isFromTimeline = ['payments', 'agreement', 'send'].includes(route) || (route === 'risk' && rows.length > 0)
  return [
    ...faults,
    ...compare('marked', isFromTimeline || marked.test(heading), true),
    ...compare('verdict', outcome, undefined),
  ]
}

async function screenFaults(page: Page, route: string, check: Check, truth: Truth): Promise<string[]> {
  const screen = await page.evaluate(readScreen)
  const isOutage = truth.nodes.length + truth.stopped.length === 0
  const faults = compare('banner', screen.hasBanner, isOutage)
  if (isOutage) {
    const isTimeless = route === 'send' || (route === 'risk' && screen.rows.length > 0)
    faults.push(...compare('marked', isTimeless || marked.test(screen.heading), true))
    faults.push(...compare('live', screen.text.includes('● live'), false))
  } else if (truth.nodes.length === 0) {
    faults.push(...stoppedLabFaults(screen, route, truth))
  } else {
    const mayBeUnknown = truth.stopped.length > 0 && route.startsWith('payment/')
    if (!mayBeUnknown) faults.push(...compare('marked', marked.test(screen.heading), false))
    faults.push(
      ...compare('past', /not recorded|back to live/.test(screen.text.replace(/others are not recorded/g, '')), false),
    )
    faults.push(...(await check(screen, truth)))
  }
  return faults.map((fault) => `#/${route}, headed "${screen.heading}": ${fault}`)
}

/** Returns the blocks that the open list of branches calls given up, although they are on the best chain of a node. */
export async function falselyGivenUp(page: Page, nodes: NodeClient[]): Promise<string[]> {
  const links = page.locator('main tr', { hasText: 'given up' }).locator('a')
  const ids = await links.evaluateAll((all) => all.map((a) => a.getAttribute('title')!))
  const faults: string[] = []
  for (const id of ids)
    for (const node of nodes) {
      const header = await node.attempt<{ confirmations: number }>('getblockheader', id)
      if (header && header.confirmations > 0) faults.push(`${node.name} follows ${id}, which is called given up`)
    }
  return faults
}

/** Opens a route as a pasted address does, and waits until it is drawn. */
export async function visit(page: Page, route: string): Promise<void> {
  await page.evaluate(async (hash) => {
    location.hash = hash
    for (let i = 0; i < 2; i++) await new Promise(requestAnimationFrame)
  }, `#/${route}`)
}

/** Waits until each route is right, for at most `limit` ms each. It begins with the open one, and ends at home. */
export async function checkRoutes(page: Page, truth: Truth, limit: number): Promise<void> {
  const all: typeof checks = {
    ...checks,
    [`block/${truth.block}`]: checkBlock,
    [`address/${truth.address}`]: checkAddress,
  }
  for (const id of truth.payments.slice(-2)) all[`payment/${id}`] = checkPayment(id)
  const settle = (route: string) =>
    until(async () => (await screenFaults(page, route, all[route], truth)).join('\n'), limit)
  const open = new URL(page.url()).hash.replace(/^#\/?|\?.*/g, '')
  if (open in all) await settle(open)
  for (const route of Object.keys(all).filter((r) => r !== open)) {
    await visit(page, route)
    await settle(route)
  }
  await visit(page, '')
}
