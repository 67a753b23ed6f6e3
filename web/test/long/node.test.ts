// Tests a single node's page in a lab of three real nodes: a payment, a partition with a double spend, and the heal.
import assert from 'node:assert/strict'
import { spawn, type ChildProcess } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import {
  assertAccessible,
  assertNoErrors,
  assertNoHorizontalScroll,
  launchForTests,
  open,
  patience,
  resize,
  screenshot,
} from '../helpers/browser'
import { cairn, cairnPath } from '../helpers/cairn'
import { chartedDepths, listedDepths } from '../helpers/homePage'
import { tempFolder } from '../helpers/tempFolder'

const short = (id: string) => '…' + id.slice(-8) // the same abbreviation as in the CLI
const folder = tempFolder('page')
const lab = join(folder, 'lab')
const dir = (node: string) => ['--data-dir', join(lab, node)]

const browser = await launchForTests()
const page = await open(browser)

let up: ChildProcess
let links: Record<string, string> // by node name
let first: string, second: string // IDs of the two payments that spend one coin
let moment: string // a time during the partition, as it appears in the URL
let split: string // the headline at that time

/** Runs cairn with --json and parses its output. */
const cairnJson = async (...args: string[]) => JSON.parse(await cairn(...args, '--json'))

const labNodes = async () => JSON.parse(await readFile(join(lab, 'lab.json'), 'utf8')).nodes

const pay = async (amount: string, from: string, to: string, via = from) =>
  (await cairnJson('lab', 'send', amount, '--dir', lab, '--from', from, '--to', to, '--via', via)).txid

/** Starts a lab of three nodes, and returns the link to each node's page. */
async function startLab() {
  up = spawn(cairnPath, ['lab', 'up', '--no-watch', '--dir', lab, '--nodes', '3'], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  await new Promise<void>((resolve, reject) => {
    const onData = (text: string) => /stop it with Ctrl-C/.test((output += text)) && resolve()
    up.stdout!.on('data', onData)
    up.stderr!.on('data', onData)
    up.on('exit', () => reject(new Error(`the lab ended: ${output}`)))
  })
  return Object.fromEntries([...output.matchAll(/(node\d) +pid .*\s+(http:\S+token=\S+)/g)].map((m) => [m[1], m[2]]))
}

before(async () => {
  links = await startLab()
})

after(async () => {
  if (up?.exitCode === null) {
    const ended = new Promise((resolve) => up.once('exit', resolve))
    up.kill('SIGINT')
    await ended
  }
})

const row = (id: string) => page.locator(`tr:has(a.what[href="#/payment/${id}"])`)

/** Polls until a payment's depths on the three nodes satisfy `fits`. */
async function waitForDepths(id: string, fits: (depths: number[]) => boolean, what: string) {
  let seen
  for (const end = Date.now() + patience; Date.now() < end; await setTimeout(100)) {
    const shown = await listedDepths(page, id)
    seen = ['node1', 'node2', 'node3'].map((name) => shown[name] ?? NaN)
    if (fits(seen)) return
  }
  assert.fail(`${what}: ${seen} never fitted ${fits}`)
}

/** Waits for a headline that contains one of the texts, and returns the whole headline. */
async function headline(...texts: string[]) {
  try {
    const found = await page.waitForFunction(
      (texts) => {
        const output = document.querySelector('h1')?.textContent
        return texts.some((t) => output?.includes(t)) && output
      },
      texts,
      { polling: 100 },
    )
    return (await found.jsonValue()) as string
  } catch (e) {
    throw new Error(`the headline is "${(await page.locator('h1').textContent())!}", not "${texts.join('" or "')}"`, {
      cause: e,
    })
  }
}

test('the page returns 401 without the token', async () => {
  const stranger = await open(browser)
  const answer = await stranger.goto(new URL('/', links.node3).href)
  assert.equal(answer!.status(), 401)
  await stranger.close()
})

test('the link opens the page, and the token is removed from the URL', async () => {
  await page.goto(links.node3)
  assert.equal(new URL(page.url()).search, '')
  await headline('All 3 nodes agree')
})

test('a payment gains confirmations on all nodes', async () => {
  await cairn('mine', 'generate', '3', ...dir('node1'))
  const id = await pay('2.5', 'node1', 'node2')
  await waitForDepths(id, (d) => d.every((n) => n >= 2), 'the first payment')
})

test('an isolated node confirms its side of a double spend', async () => {
  await cairn('peers', 'off', ...dir('node3'))
  first = await pay('9000', 'node1', 'node2') // only one coin is this large, so both payments spend it
  second = await pay('9000', 'node1', 'node3', 'node3')
  await cairn('mine', 'stop', ...dir('node3'))
  await cairn('mine', 'generate', '1', ...dir('node3'))
  await waitForDepths(
    second,
    (d) => d[2] >= 1 && Number.isNaN(d[0]),
    'the loser, on its own side; of the other nothing is known',
  )
  await headline('node3 is cut off. It is at block')
  await page.getByText(`cairn peers on --node node3 --dir ${lab}`).waitFor()
  await screenshot(page, 'split')
  const { height } = await cairnJson('status', ...dir('node3'))
  while ((await cairnJson('status', ...dir('node1'))).height < height + 2)
    await cairn('mine', 'generate', '1', ...dir('node1'))
  await cairn('wait', first, '--confirmations', '1', '--nodes', '1', ...dir('node1'))
})

test('after the heal, the losing payment is conflicted on all nodes', async () => {
  await cairn('peers', 'on', ...dir('node3'))
  await waitForDepths(second, (d) => d.every((n) => n === -1), 'the loser')
  await waitForDepths(first, (d) => d.every((n) => n >= 2), 'the winner')
  await headline('node1’s payment to node3 is undone.')
  assert.deepEqual(await chartedDepths(page, second), { node1: -1, node2: -1, node3: -1 })
  await page.locator('.depth-chart .line.rival').first().waitFor({ state: 'attached' })
  for (const [name, width, height, colorScheme] of [
    ['desktop', 1440, 900, 'light'],
    ['dark', 1440, 900, 'dark'],
    ['phone', 390, 844, 'light'],
  ] as const) {
    await resize(page, { width, height })
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    await waitForDepths(second, (d) => d.every((n) => n === -1), 'the loser')
    await screenshot(page, `healed-${name}`)
    await assertNoHorizontalScroll(page)
  }
  await resize(page, { width: 1440, height: 900 })
  await page.emulateMedia({ colorScheme: 'light' })
})

test('the reorganisation log lists the conflicted payment', async () => {
  await page.getByRole('link', { name: 'Details', exact: true }).click()
  await page.getByRole('link', { name: 'Reorganisations', exact: true }).click()
  const entry = page.locator('.reorg', { hasText: short(second) })
  await entry.getByText('excluded').waitFor()
  await entry
    .getByRole('link', { name: short(first) })
    .first()
    .waitFor()
  await screenshot(page, 'reorganisations')
})

test('the time before a reorganisation can be selected and stepped through', async () => {
  await page
    .locator('.reorg', { hasText: short(second) })
    .getByRole('button', { name: 'see it happen' })
    .click()
  await waitForDepths(second, (d) => d[2] >= 1, 'the loser, before it was undone')
  // Just before the reorganisation, node3 may already have reconnected, so either headline is correct.
  split = await headline('Nothing is heard of', 'The network is split')
  await page.waitForURL(/#\/\?at=/)
  moment = new URL(page.url()).hash.split('at=')[1].split('&')[0]
  await screenshot(page, 'past')
  await page.getByRole('slider').focus()
  for (let i = 0; i < 3; i++) await page.keyboard.press('ArrowRight')
  await waitForDepths(second, (d) => d.every((n) => n === -1), 'the loser, some blocks later')
  await page.keyboard.press('End')
  await page.getByRole('button', { name: 'live', pressed: true }).waitFor()
})

test('a URL restores the selected time and payment', async () => {
  const other = await page.context().newPage()
  await other.goto(new URL(`/#/?at=${moment}&pick=${second}`, links.node3).href)
  await other.getByRole('heading', { name: split }).waitFor()
  await other.getByRole('heading', { name: /^Depth of node1 → node3 9.000 CRN$/ }).waitFor()
  await other.close()
})

test('the details show each payment with payer, recipient, lowest depth and the conflicting payment', async () => {
  await page.getByRole('link', { name: 'Details', exact: true }).click()
  await row(second).locator('.sum', { hasText: '−1' }).waitFor()
  await row(second)
    .getByText(/^9.000 CRN node1 → node3/)
    .waitFor()
  await row(second)
    .locator('.rival', { hasText: short(first) })
    .waitFor()
})

test('the fork tree is a single tab stop, with arrow keys between blocks', async () => {
  await page.getByRole('link', { name: 'Watch', exact: true }).click()
  await page.locator('.play .tree').waitFor()
  const block = () => page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? '')
  assert.equal(await page.locator('.tree [tabindex="0"]').count(), 1)
  await page.getByRole('button', { name: 'Pause' }).click()
  await page.locator('.tree [tabindex="0"]').focus()
  const [, tip] = /^Block (\d+), /.exec(await block())!
  await page.keyboard.press('ArrowLeft')
  await page.waitForFunction(
    (b) => document.activeElement?.getAttribute('aria-label')?.startsWith(`Block ${b}, `),
    Number(tip) - 1,
  )
  await page.keyboard.press('Tab')
  assert.ok(await page.evaluate(() => !document.activeElement!.closest('.tree')))
  await page.getByRole('button', { name: 'back to live' }).click()
})

test('the payment page explains a conflict, and shows the time to agreement', async () => {
  await page.goto(new URL('/#/payment/' + second, links.node3).href)
  await page.locator('.reason', { hasText: 'spends the same coin' }).waitFor()
  assert.match(await page.locator('.reason').first().innerText(), /\w\. See \S+\.$/)
  await page.goto(new URL('/#/payment/' + first, links.node3).href)
  await page.getByRole('cell', { name: / s$/ }).first().waitFor()
  await screenshot(page, 'payment')
})

test('the search finds heights, addresses and shortened IDs', async () => {
  const field = page.getByRole('searchbox')
  await page.goto(new URL('/#/', links.node3).href)
  await page.locator('.bar .search').waitFor()
  await page.keyboard.press('/')
  await page.waitForFunction(() => document.activeElement?.matches('.search input'))
  const search = async (text: string) => {
    await field.fill(text)
    await field.press('Enter')
  }
  await search('2')
  await page.getByRole('heading', { name: 'Block 2' }).waitFor()
  await page.getByText(/found by node\d/).waitFor()
  await page.getByRole('cell', { name: /^newly made → node\d$/ }).waitFor()
  await screenshot(page, 'block')
  await resize(page, { width: 390, height: 844 })
  await screenshot(page, 'block-phone')
  await assertNoHorizontalScroll(page)
  await resize(page, { width: 1440, height: 900 })
  const nodes = await labNodes()
  await search(nodes[0].address)
  await page.getByRole('heading', { name: 'CRN' }).waitFor()
  await search(short(second))
  await page.getByRole('heading', { name: 'Payment ' + short(second) }).waitFor()
  await search('no such thing')
  await page.getByText('nothing is known by that name').waitFor()
})

test('the send page validates and submits a signed transaction, and the page cannot call stop', async () => {
  await page.getByRole('link', { name: 'Details', exact: true }).click()
  await page.getByRole('link', { name: 'Send', exact: true }).click()
  const check = async (hex: string, answer: string) => {
    await page.getByLabel('transaction in hex').fill(hex)
    await page.getByRole('button', { name: 'check' }).click()
    await page.getByText(answer).waitFor()
  }
  await check('00ff', 'TX decode failed')
  assert.ok(await page.getByRole('button', { name: 'send' }).isDisabled())
  const { hex } = await cairnJson('rpc', 'getrawtransaction', first, '1', ...dir('node1'))
  await check(hex, 'The node would refuse it')
  const nodes = await labNodes()
  const signed = await cairnJson(
    'send',
    nodes[1].address,
    '0.75',
    '--sign-only',
    '--wallet',
    nodes[0].wallet,
    '--network-file',
    join(lab, 'network.json'),
    ...dir('node3'), // the page's node, because another one may select a coin from a block that it lacks
  )
  await check(signed.hex, 'The node would take it')
  await page.getByText('0.75 CRN').waitFor()
  await page.getByRole('button', { name: 'send' }).click()
  await page.getByRole('status').getByRole('link').click()
  await page.getByText('on more than half').waitFor()
  const refused = await page.evaluate(() =>
    fetch('/', {
      method: 'POST',
      headers: { 'X-Cairn-Page': '1' },
      body: '{"jsonrpc":"2.0","id":1,"method":"stop"}',
    }).then((r) => r.text()),
  )
  assert.match(refused, /must not call stop/)
})

test('all pages are accessible in both themes', async () => {
  const nodes = await labNodes()
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    const views = [
      '#/',
      `#/?at=${moment}&pick=${first}`,
      '#/agreement',
      '#/payments',
      '#/waiting',
      '#/nodes',
      '#/reorganisations',
      '#/risk',
      '#/send',
      '#/payment/' + first,
      '#/block/2',
      '#/address/' + nodes[0].address,
    ]
    for (const hash of views) {
      await page.goto(new URL('/' + hash, links.node3).href)
      await page.locator('h1').waitFor()
      await assertAccessible(page, `${colorScheme} ${hash}`)
    }
  }
})

test('the page keeps its data while the node restarts, and resumes once the new link is opened', async () => {
  const old = await open(browser)
  await old.goto(links.node1)
  await old
    .getByText(/All 3 nodes agree/)
    .first()
    .waitFor()
  await cairn('lab', 'stop', 'node1', '--dir', lab)
  await old.getByText('The node does not answer').waitFor()
  await old.getByRole('heading', { name: /^Last known: / }).waitFor()
  await cairn('lab', 'start', 'node1', '--dir', lab)
  await old.getByText('The node started again').waitFor()
  const stdout = await cairn('lab', 'status', '--dir', lab)
  const other = await old.context().newPage()
  await other.goto(/node1 +pid .*\s+(http:\S+token=\S+)/.exec(stdout)![1])
  await old
    .getByText(/All 3 nodes agree/)
    .first()
    .waitFor()
  await old.locator('.banner').waitFor({ state: 'detached' })
  await old.context().close()
})

test('the page logged no errors and made no external requests', () => {
  assertNoErrors(page)
})
