// Tests that the lab's page, the nodes' pages, the terminal and `cairn tx` show the same depths, during a split with a
// double spend and after it. Nobody mines, so that the true depths follow from the blocks that the test generates.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual, promisify } from 'node:util'
import { assertNoErrors, launchForTests, open, patience } from '../helpers/browser'
import { cairn, cairnPath, labLink } from '../helpers/cairn'
import { chartedDepths, listedDepths, parseDepths, type Depths } from '../helpers/homePage'
import { tempFolder } from '../helpers/tempFolder'

const folder = tempFolder('agreement')
const dir = join(folder, 'lab')
const nodes = ['node1', 'node2', 'node3']
const at = (node: string) => ['--data-dir', join(dir, node)]
const generate = (node: string, blocks: number) => cairn('mine', 'generate', String(blocks), ...at(node))
const tmux = async (...args: string[]) =>
  (await promisify(execFile)('tmux', ['-u', '-f', '/dev/null', '-S', join(folder, 'tmux'), ...args])).stdout

const browser = await launchForTests()
const pages = { lab: await open(browser), node1: await open(browser), node3: await open(browser) }

interface Payment {
  id: string
  to: string
}

before(async () => {
  await pages.lab.goto(labLink(await cairn('lab', 'up', '--detach', '--dir', dir, '--hashrate', '10k')))
  await Promise.all(nodes.map((node) => cairn('mine', 'stop', ...at(node))))
  await generate('node1', 2) // decides any fork
  const status = await cairn('lab', 'status', '--dir', dir)
  for (const node of ['node1', 'node3'] as const)
    await pages[node].goto(new RegExp(`${node} +pid .*\\s+(http:\\S+token=\\S+)`).exec(status)![1])
  await tmux('new', '-d', '-x', '100', '-y', '30', '-e', 'LC_ALL=C.UTF-8', cairnPath, 'watch', '--dir', dir)
})

after(async () => {
  await tmux('kill-server').catch(() => {}) // it is not running if the lab did not start
  await cairn('lab', 'down', '--dir', dir)
})

/** Returns the depths that `cairn tx` reports from a node's view. It fails if the node does not know the payment. */
async function commandDepths(node: string, { id }: Payment): Promise<Depths> {
  const { self, peers } = JSON.parse(await cairn('tx', id, '--json', ...at(node))).convergence
  return parseDepths([self, ...peers].map((o) => [/\((.+)\)/.exec(o.agent)?.[1] ?? node, String(o.depth)]))
}

/** Returns the depths in a payment's row of the terminal. */
async function terminalDepths({ to }: Payment): Promise<Depths> {
  const lines = (await tmux('capture-pane', '-p')).split('\n')
  const names = lines.find((l) => l.includes('PAYMENTS'))?.match(/node\d/g) ?? []
  const cells = lines.find((l) => new RegExp(`node1 → ${to} +9.000 CRN`).test(l))?.split('CRN')[1]
  const texts = [...(cells ?? '').matchAll(/[■·]{6} (\d+)|excluded|not seen|unknown/g)].map((m) => m[1] ?? m[0])
  return parseDepths(names.map((name, i) => [name, texts[i] ?? '']))
}

/** Waits until a view shows the expected depths, for the given nodes. */
async function expectView(view: string, read: () => Promise<Depths>, truth: Depths, known: string[]): Promise<void> {
  const only = (depths: Depths) => known.map((node) => [node, depths[node]])
  let shown = await read()
  for (const end = Date.now() + patience; Date.now() < end; shown = await read()) {
    if (isDeepStrictEqual(only(shown), only(truth))) break
    await setTimeout(100)
  }
  assert.deepEqual(only(shown), only(truth), view)
}

/** Compares all views of a payment with the truth. During a cut, a node knows only the depths on its own side. */
async function expectDepths(payment: Payment, depths: number[], sides: { node1?: string[]; node3?: string[] }) {
  const truth = Object.fromEntries(nodes.map((node, i) => [node, depths[i]]))
  const expect = (view: string, read: () => Promise<Depths>, known: string[]) =>
    expectView(`${view}, payment to ${payment.to}`, read, truth, known)
  await expect('terminal', () => terminalDepths(payment), nodes)
  for (const [name, known] of Object.entries({ lab: nodes, ...sides })) {
    const page = pages[name as keyof typeof pages]
    await expect(`list of ${name}`, () => listedDepths(page, payment.id), known)
    await expect(`chart of ${name}`, () => chartedDepths(page, payment.id), known)
    if (name !== 'lab') await expect(`cairn tx on ${name}`, () => commandDepths(name, payment), known)
  }
}

async function pay(to: string, via: string): Promise<Payment> {
  const sent = await cairn('lab', 'send', '9000', '--to', to, '--via', via, '--dir', dir, '--json')
  return { id: JSON.parse(sent).txid, to }
}

test('all views agree on the depths during a split with a double spend, after ten minutes of it, and after the heal', async () => {
  await cairn('lab', 'heal', '--wait', '--dir', dir)
  await cairn('lab', 'cut', 'node3', '--dir', dir)
  const [first, second] = [await pay('node2', 'node1'), await pay('node3', 'node3')] // only one coin is this large
  const expectSplit = async (large: number, small: number) => {
    await expectDepths(first, [large, large, -1], { node1: ['node1', 'node2'] })
    await expectDepths(second, [-1, -1, small], { node3: ['node3'] })
  }
  await Promise.all([generate('node1', 3), generate('node3', 1)])
  await expectSplit(3, 1)
  await Promise.all([generate('node1', 200), generate('node3', 100)]) // ten minutes, at a block every two seconds
  await expectSplit(203, 101)
  await cairn('lab', 'heal', '--wait', '--dir', dir)
  await expectDepths(first, [203, 203, 203], { node1: nodes, node3: nodes })
  await expectDepths(second, [-1, -1, -1], { node1: nodes, node3: nodes })
  Object.values(pages).forEach(assertNoErrors)
})
