// Walks through every state of the lesson, in any language.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { cairn } from './cairn'
import { ready, studentAt, type Options, type Student } from './lesson'

/** Completes the lesson from its first screen to the overview. `options.inspect` is called in each state. */
export async function walkLesson(page: Page, options: Options): Promise<Student> {
  const student = studentAt(page, options)
  await page.locator('svg.tree').waitFor()
  await student.see(/./, '01-first')
  await student.press('Start: mine a block')
  for (const [chapter, walk] of Object.entries(walks)) {
    await walk(student)
    await close(student, chapter)
  }
  await student.see('You have finished {n} of {total} chapters.', '11-lesson')
  return student
}

/** The answer that the walk gives to each closing question. Whether it is right depends on the student. */
const answers: { [chapter: string]: string } = {
  mine: 'about 250',
  forge: 'nearly all: 17 to 20',
  split: 'nearly always the left',
  generals: 'ATTACK',
  undo: 'hardly any: 0 to 3',
  deep: 'no depth is enough',
  final: 'only A',
  traitors: 'on one',
}

async function close({ page, press, bet, see, midway }: Student, chapter: string): Promise<void> {
  await press('Closing question')
  await bet(answers[chapter])
  await see(/./, `${chapter}-closing`)
  await press('Give this answer')
  await page.locator('.verdict-line').waitFor()
  const isInView = (e: Element) => e.getBoundingClientRect().bottom <= innerHeight + 1
  assert.ok(await page.locator('.lesson-card footer').evaluate(isInView), 'the way to the next chapter is out of view')
  await see(/./, `12-${chapter}-closed`)
  if (chapter === 'generals' || chapter === 'undo') await midway()
  await press(chapter === 'traitors' ? 'Finish' : 'Next chapter')
}

/** Runs the dial's setting twenty times, and returns the number of marked runs. */
async function tally({ page, press, see }: Student, picture?: string): Promise<number> {
  await press('Run 20 times')
  await page.locator('.tally:not(:has(.unrun))').waitFor()
  await page.locator(`.lesson-card footer > :last-child${ready}`).waitFor()
  await see(/./, picture)
  return page.locator('.tally p.marked').count()
}

/** Selects a value of a dial by its position. */
async function turn({ page, bet }: Student, index: number): Promise<void> {
  await bet((await page.getByRole('radio').nth(index).getAttribute('aria-label'))!)
}

async function race(student: Student, chapter: string): Promise<void> {
  await student.press('Your turn')
  await student.page.locator('.tally').waitFor()
  await student.see(/./, `${chapter}-dial`)
  assert.ok((await tally(student, `${chapter}-minority`)) < 10, 'a minority usually loses')
  if (chapter === 'forge') {
    await student.read('Now try it with {share} % of the mining.')
    await turn(student, 4)
    assert.ok((await tally(student, 'forge-nearly-half')) > 3, 'the dial shows what the closing question asks')
  }
  await turn(student, 5)
  assert.ok((await tally(student, `13-${chapter}-majority`)) > 17, 'a majority wins')
}

/** Attacks until a race is won, and publishes the secret branch. Returns the number of attempts. */
export async function attack({ press, see, shows, midway }: Student): Promise<number> {
  const [ahead, lost] = ['The coffee is served, and your branch is longer.', 'You are {n} block behind, and give up.']
  const undone = 'Your payment is undone: you have the coffee and the coin.'
  for (let attempt = 1; ; attempt++) {
    await press('Pay, and mine in secret')
    await see([ahead, lost], `07-undo-${attempt}`)
    if (await shows(ahead)) {
      await midway()
      await press('Publish')
      await see([undone, 'The others caught up while your branch was on its way.'], 'undo-published')
      if (await shows(undone)) return attempt
    }
    await press('Try again')
  }
}

const digits = (text: string) => (text.match(/\d+/g) ?? []).map(Number)

/** Each walk begins on the first screen of its chapter, and ends before its closing question. */
const walks: { [chapter: string]: (student: Student) => Promise<void> } = {
  mine: async ({ page, press, bet, type, see, shows, midway }) => {
    const hash = () => page.locator('.mine-hash p').first().innerText()
    const [searching, found] = ['{n} try, and no hash starts with 000 yet.', 'You found block {height}, after {n} try.']
    await bet('a hundred')
    await see('Block {height} needs a hash that starts with 000.', 'mine-bet')
    assert.equal(await page.locator('.lesson-card footer button').count(), 2, 'no button hints at thousands')
    const before = await hash()
    await type('amount', '7')
    assert.notEqual(await hash(), before, 'the amount does not change the hash')
    for (let i = 0; i < 3; i++) await press('Try the next nonce')
    assert.equal(await page.locator('.mine input').count(), 0, 'typing cannot discard the tries')
    for (let thousands = 1; !(await shows(found)); thousands++) {
      await press('Try {count}')
      await see([searching, found], thousands === 1 ? 'mine-search' : undefined)
      if (thousands === 1) await midway()
    }
    await page.locator('.lesson-clock .waiting').waitFor({ state: 'attached' })
    await see(found, '02-mined')
    assert.match((await hash()).replace(/\s/g, ''), /000[\da-f]{61}$/)
  },
  forge: async (student) => {
    const { press, bet, see, read, shows, midway } = student
    await bet('yes')
    await see('Suppose you paid ben 5, and that payment now lies 4 blocks deep.', 'forge-bet')
    await press('Make it 1')
    await see('One changed number broke block {height}, and every block after it.', 'forge-broken')
    do {
      await press('Mine block {height} again')
      await see('You mined {n} block again. Meanwhile, the others found {found}.', '03-forge')
    } while (!(await shows('Give up')) && !(await shows('Your turn')))
    await midway()
    if (await shows('Give up')) await press('Give up')
    await read('No node would switch to your copy, because it does not have more work than theirs.')
    await see(/./, 'forge-over')
    await race(student, 'forge')
    await midway()
  },
  split: async (student) => {
    const { press, bet, see, midway } = student
    await see('All 12 nodes agree, up to block {height}.', 'split-whole')
    await press('Cut the network')
    assert.deepEqual(
      digits(await see('The network is cut: {n} node on one side, {right} on the other.', 'split-cut')),
      [5, 7],
    )
    await press('Spend it twice')
    await bet('the one with more nodes')
    await see('The network is split, and ann’s coin is spent on both sides.', '04-split')
    await midway()
    await press('Heal, and see')
    const healed = 'The branch with more work wins, {n} block to {right}: ann’s payment to kim is undone.'
    assert.deepEqual(digits(await see(healed, '05-heal')), [4, 3])
    await press('Your turn')
    await see('Choose where to cut. Which side will win?', 'split-dial')
    assert.ok((await tally(student, 'split-small')) > 10, 'the larger side usually wins')
    await turn(student, 4)
    assert.ok((await tally(student, '13-split-large')) < 10, 'the larger side usually wins')
  },
  generals: async ({ press, bet, see, midway }) => {
    await see('Twelve generals must obey the same order, and can only send messengers.', 'generals-calm')
    await press('Crash eve')
    await see('eve has crashed, and the other 11 agree on block {height}.', 'generals-crash')
    await press('Start eve again')
    await see('eve is back, and has fetched the block that she missed.', 'generals-back')
    await press('Let eve give two orders')
    await bet('the next block’s')
    const ordered = 'eve is a traitor: ATTACK has reached {attack} of the generals, and RETREAT {retreat}.'
    assert.deepEqual(digits(await see(ordered, '06-generals')), [5, 6])
    await midway()
    await press('Let time run, and see')
    await see('All 11 loyal generals obey {order}, because block {height} contains it.', 'generals-decided')
  },
  undo: async (student) => {
    await student.bet('five')
    await student.see('ben serves a coffee once your payment is {n} block deep.', 'undo-bet')
    assert.ok((await attack(student)) <= 3, 'one of the first three attempts wins')
    await race(student, 'undo')
  },
  deep: async ({ page, press, bet, see, shows, midway }) => {
    const [early, right] = [
      'Depth {depth} is too early: the risk is {risk}.',
      'Depth {depth} is the first with a risk of at most 1 %.',
    ]
    await bet('2')
    await see('An attacker pays you 100 times, and tries to undo each payment.', 'deep-bet')
    for (let depth = 2; !(await shows(right)); depth++) {
      await press('Try {depth} deep')
      await page.locator('.race-grid:not(:has(.unrun))').waitFor()
      await see('At depth {depth}, {n} of {races} payments was undone.', depth === 3 ? '08-deep' : undefined)
      assert.equal(await page.locator('.race-grid path.head-start').count(), 100)
      await press('Answer {depth}')
      await see([early, right], depth === 3 ? 'deep-early' : undefined)
      if (depth === 2) await midway()
    }
    await see(right, 'deep-answered')
  },
  final: async ({ page, press, bet, see, midway }) => {
    const queues = () =>
      page
        .locator('.shops svg')
        .evaluateAll((shops) => shops.map((s) => [...s.children].map((c) => c.getAttribute('data-state')).join()))
    const five = (state: string, cheat = state) => [state, state, state, state, cheat].join()
    await bet('B')
    await see('The validators have made block {height} final: no honest node will give it up.', 'final-bet')
    await press('Cut, and open the shops')
    await see('Shop A has served all 5 customers. Shop B has served none.', '09-final')
    assert.deepEqual(await queues(), [five('served'), five('waiting')])
    assert.ok(await page.locator('.net-drawing .vote.stopped').count(), 'votes have stopped at the cut')
    await midway()
    await press('Heal, and see')
    await see('Shop A lost a coffee. Shop B kept its honest customers waiting for {seconds} s.', 'final-healed')
    assert.deepEqual(await queues(), [five('served', 'undone'), five('served', 'refused')])
  },
  traitors: async (student) => {
    const { page, press, bet, see, midway } = student
    await bet('two')
    await see('An honest validator votes at most once per round. A traitor votes twice.', 'traitors-bet')
    await press('Cut, and let eve cheat')
    await see('One traitor is not enough: only one side gets three votes.', 'traitors-one')
    await press('Let fay cheat too')
    await see('Two traitors are enough: each side has made its own branch final.', 'traitors-two')
    await midway()
    await press('Heal, and see')
    await see('Two rival blocks are final: eve and fay voted for both.', '10-traitors')
    assert.deepEqual(await page.locator('.seat:has([data-face=traitor])').allTextContents(), ['eve', 'fay'])
    const [download] = await Promise.all([page.waitForEvent('download'), press('Save the evidence')])
    const { convicted } = JSON.parse(await cairn('finality', 'verify', '--json', await download.path()))
    assert.deepEqual(convicted.map((c: { validator: string }) => c.validator).sort(), ['eve', 'fay'])
    await press('Your turn')
    await see('Now there are seven validators, and five votes are needed.', 'traitors-dial')
    for (const name of ['ann', 'gus']) await press(name)
    assert.equal(await tally(student, 'traitors-too-few'), 0)
    await press('dan')
    assert.equal(await tally(student, '13-traitors-enough'), 20)
  },
}
