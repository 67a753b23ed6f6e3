// Two students take turns at one browser. Each seed draws what they do, and the test keeps its own books of their work.
// Every screen, every file and its marks must show the work in the books: nothing is lost, and nothing is passed on.
// LESSON_SEEDS selects the seeds, such as 7,12..15.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import type { Work } from '../../src/model/work'
import { assertNoErrors, laptop, type TestPage } from '../helpers/browser'
import { cairn } from '../helpers/cairn'
import { handIn, ready, repair, studentAt, type Student } from '../helpers/lesson'
import { Random } from '../helpers/random'
import { parseSeeds } from '../helpers/seeds'
import { startSite } from '../helpers/site'

const turns = 3
const stepsPerTurn = 3 // besides the work that begins a turn, and the fresh start that ends it
const faults = ['heal', 'start', 'skew'] as const
const chapterTitles = { generals: 'The generals', final: 'Wait for a vote' } // these need no luck
const exerciseTitles = { heal: 'Heal the network', traitor: 'Find the Byzantine node' }
const chapterNames = ['generals', 'final'] as const

type ExerciseName = keyof typeof exerciseTitles

type Step = ExerciseName | 'chapter' | 'handIn' | 'continueFromFile' | 'afresh' | 'back' | 'play' | 'reload'

interface Attempt {
  entries: string[] // the repairs, or the answer's node and proof
  solved?: boolean // what Check has said about these entries
}

interface Books {
  name: string
  number: number
  chapters: { [name: string]: 'question open' | 'answered right' | 'answered wrong' }
  exercises: { [name: string]: Attempt }
}

const entriesOf = (acts: { text: string }[] = [], { node = '', proof = '' } = {}) =>
  [...acts.map(({ text }) => text.split(' ')[0]), node, proof].filter(Boolean)

const mapValues = <A, B>(table: { [key: string]: A }, f: (value: A) => B) =>
  Object.fromEntries(Object.entries(table).map(([key, value]) => [key, f(value)]))

const answersIn = ({ chapters }: Books) => Object.entries(chapters).filter(([, status]) => status !== 'question open')

class Classroom {
  readonly story: string[] = []
  private readonly student: Student
  private readonly files: { path: string; books: Books; json: string }[] = []
  private books!: Books
  private turn = 'Ada'

  constructor(
    private readonly page: TestPage,
    private readonly random: Random,
  ) {
    this.student = studentAt(page, { input: 'mouse' })
  }

  async run(): Promise<void> {
    await this.page.goto(site.url('site/index.html#/lesson'))
    await this.openBooks()
    const work = ['chapter', 'heal', 'heal', 'traitor'] as const
    const moves = ['back', 'play', 'reload'] as const
    const files = ['handIn', 'handIn', 'continueFromFile', 'continueFromFile', 'continueFromFile'] as const
    for (let turn = 1; turn <= turns; turn++) {
      await this.step(work)
      for (let i = 0; i < stepsPerTurn; i++) await this.step([...work, ...moves, ...files])
      await this.step([turn < turns ? 'afresh' : 'handIn'])
      await this.step(moves)
    }
  }

  private async step(choices: readonly Step[]): Promise<void> {
    const step = this.random.pick(choices)
    this.story.push(step)
    await this[step]()
    await this.checkScreen()
  }

  private async openBooks(): Promise<void> {
    await this.page.locator('.marks').waitFor()
    const number = await this.page.evaluate(() => (JSON.parse(localStorage['cairn lesson 1']) as Work).student)
    assert.notEqual(number, this.books?.number, 'a new student has the number of the previous one')
    this.books = { name: '', number, chapters: {}, exercises: {} }
  }

  private async overview(): Promise<void> {
    if (!this.page.url().endsWith('#/lesson')) await this.student.press('Lesson')
    await this.page.locator('.marks').waitFor()
    await this.checkScreen()
  }

  /** Plays a chapter up to its result, and perhaps answers its closing question. */
  private async chapter(): Promise<void> {
    const { page, student, random } = this
    const name = random.pick(chapterNames)
    if (this.books.chapters[name]?.startsWith('answered')) return
    await this.overview()
    await student.press(new RegExp(`^${chapterTitles[name]}`))
    const next = page.locator('.lesson-card footer .strong')
    const choose = () => page.getByRole('radio').nth(random.below(2)).press('Space')
    while ((await next.innerText()) !== 'Closing question') {
      if (await page.getByRole('radio').count()) await choose()
      await next.and(page.locator(ready)).press('Enter')
    }
    this.books.chapters[name] = 'question open'
    if (random.below(3) === 0) return
    await student.press('Closing question')
    await choose()
    await student.press('Give this answer')
    const verdict = await page.locator('.verdict-line').innerText()
    this.books.chapters[name] = verdict.includes('You are right') ? 'answered right' : 'answered wrong'
  }

  private heal(): Promise<void> {
    return this.exercise('heal', async (done) => {
      const open = faults.filter((fault) => !done.includes(fault))
      const repairs = open.slice(this.random.below(open.length || 1))
      for (const fault of repairs) await repair(this.page, fault)
      return [...done, ...repairs]
    })
  }

  private traitor(): Promise<void> {
    return this.exercise('traitor', async () => {
      const answer = [this.random.pick(['ann', 'ben', 'cat']), `block ${this.story.length}`]
      await this.page.locator('.exercise select').selectOption(answer[0])
      await this.page.getByLabel('Proof').fill(answer[1])
      return answer
    })
  }

  /** Works on an extra exercise unless it is solved, and then perhaps presses Check or Leave. */
  private async exercise(name: ExerciseName, work: (entries: string[]) => Promise<string[]>): Promise<void> {
    const { page, student, random } = this
    await this.overview()
    await student.press(new RegExp(exerciseTitles[name]))
    await page.getByRole('heading', { level: 2, name: exerciseTitles[name] }).waitFor()
    await this.checkScreen()
    const before = this.books.exercises[name] ?? { entries: [] }
    if (before.solved) return
    const entries = await work(before.entries)
    const attempt: Attempt = entries.join() === before.entries.join() ? before : { entries }
    this.books.exercises[name] = attempt
    const ending = random.pick(['Check', 'Leave', 'stay'])
    this.story.push(`(${entries.join(', ')}; ${ending})`)
    if (ending === 'stay') return
    await student.press(ending)
    if (ending === 'Leave') return page.locator('.marks').waitFor()
    await page.getByRole('button', { name: 'Check', exact: true }).and(page.locator(ready)).waitFor()
    attempt.solved = (await page.locator('.exercise h3').innerText()) === 'Solved'
  }

  private async handIn(): Promise<void> {
    await this.overview()
    this.books.name ||= this.turn
    const path = await handIn(this.student, this.books.name, site.folder)
    const work = await workIn(path)
    checkFile(work, this.books)
    await checkMarks(path, this.books)
    this.files.push({ path, books: structuredClone(this.books), json: JSON.stringify(work) })
  }

  private hasWork(): boolean {
    return Object.keys({ ...this.books.chapters, ...this.books.exercises }).length > 0
  }

  private async afresh(): Promise<void> {
    if (!this.hasWork()) await this.heal()
    await this.overview()
    await this.student.press('Not you? Start afresh')
    await this.student.press('Yes')
    await this.openBooks()
    this.turn = this.turn === 'Ada' ? 'Ben' : 'Ada'
  }

  private async continueFromFile(): Promise<void> {
    if (!this.files.length) return this.handIn()
    const { path, books, json } = this.random.pick(this.files)
    await this.overview()
    await this.page.locator('input[type=file]').setInputFiles(path)
    if (this.hasWork()) {
      const question = await this.page.locator('.replace[role=alert]').innerText()
      for (const work of [this.books, books])
        assert.ok(question.includes(`${work.name || 'no name'} · ${answersIn(work).length} of 8`), question)
      const answer = this.random.pick(['Yes', 'Yes', 'No'])
      this.story.push(`(${answer})`)
      await this.student.press(answer)
      if (answer === 'No') return
    }
    await this.page.waitForFunction((json) => localStorage['cairn lesson 1'] === json, json)
    this.books = structuredClone(books)
    this.turn = books.name
  }

  private async reload(): Promise<void> {
    await this.page.reload()
  }

  private async back(): Promise<void> {
    if (await this.page.evaluate('navigation.canGoBack')) await this.page.goBack()
  }

  private async play(): Promise<void> {
    await this.page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Play' }).click()
  }

  /** Compares the screen with the books, without leaving it. */
  private async checkScreen(): Promise<void> {
    const { page, books } = this
    const route = await page.evaluate(() => location.hash)
    if (route === '#/lesson') return checkOverview(page, books)
    if (route.startsWith('#/lesson/')) {
      await page.locator('.lesson-card footer').waitFor()
      const isAnswered = answersIn(books).some(([name]) => route.endsWith(name))
      return assert.equal(await this.student.shows('Your answer'), isAnswered, `the answer in ${route}`)
    }
    await page.locator('.play').waitFor()
    if (await page.locator('.exercise').count()) await checkExercise(page, books)
  }
}

async function checkOverview(page: TestPage, books: Books): Promise<void> {
  assert.equal(await page.getByLabel('Your name').inputValue(), books.name)
  assert.match(await page.locator('h1').innerText(), new RegExp(`finished ${answersIn(books).length} of 8`))
  for (const name of chapterNames) {
    const status = await page.locator(`.tile[href$="${name}"] .tile-status`).innerText()
    assert.ok(status.endsWith(books.chapters[name] ?? 'not begun'), `${name} is "${status}"`)
  }
  for (const [name, title] of Object.entries(exerciseTitles)) {
    const label = await page.locator('.extras button', { hasText: title }).textContent()
    const attempt = books.exercises[name]
    assert.equal(label!.split(title)[1].trim(), !attempt ? '' : attempt.solved ? 'solved' : 'begun')
  }
}

async function checkExercise(page: TestPage, books: Books): Promise<void> {
  const { scenario, acts } = await page.evaluate(() => window.sim.currentRun())
  const [, name, number] = /^exercise (\w+)@\d+ 1 #(\d+)$/.exec(scenario)!
  assert.equal(Number(number), books.number, 'the owner of the exercise on the screen')
  const [node, proof] = await page
    .locator('.exercise :is(select, input[required])')
    .evaluateAll((fields) => fields.map((field) => (field as HTMLInputElement).value))
  assert.deepEqual(entriesOf(acts, { node, proof }), books.exercises[name]?.entries ?? [], `${name} on the screen`)
}

async function workIn(path: string): Promise<Work> {
  const [, packed] = /\?run=(\S+)/.exec(await readFile(path, 'utf8'))!
  return (JSON.parse(gunzipSync(Buffer.from(packed, 'base64url')).toString()) as { lesson: Work }).lesson
}

function checkFile(lesson: Work, books: Books): void {
  assert.deepEqual([lesson.name, lesson.student], [books.name, books.number])
  assert.deepEqual(Object.keys(lesson.chapters).sort(), Object.keys(books.chapters).sort())
  assert.deepEqual(
    mapValues(lesson.exercises, (s) => [entriesOf(s!.acts, s!.answer), s!.solved]),
    mapValues(books.exercises, (a) => [a.entries, a.solved]),
    'the exercises in the file',
  )
}

async function checkMarks(path: string, books: Books): Promise<void> {
  type Row = { exercise: string; result: string; progress?: object }
  const rows = JSON.parse(await cairn('lab', 'mark', path, '--json')) as Row[]
  const rowOf = (name: string) => rows.find((row) => row.exercise === name)
  assert.equal(rows.length, 1 + Object.keys(books.exercises).length)
  const { finished, closing_right } = rowOf('lesson')!.progress as { finished: number; closing_right: object }
  const answers = answersIn(books).map(([name, status]) => [name, status === 'answered right'])
  assert.deepEqual([finished, closing_right], [answers.length, Object.fromEntries(answers)], 'the marks of the lesson')
  for (const [name, { solved }] of Object.entries(books.exercises)) {
    const marks = solved === undefined ? ['solved', 'not solved'] : [solved ? 'solved' : 'not solved']
    assert.ok(marks.includes(rowOf(name)!.result), `${name} is marked as "${rowOf(name)!.result}"`)
  }
}

/** Returns a script that gives the students the numbers from `first` on, also across reloads. */
const numberStudents = (first: number) =>
  `crypto.getRandomValues = (list) => list.fill(localStorage.last = Number(localStorage.last ?? ${first}) + 1)`

const site = await startSite()

for (const seed of parseSeeds(process.env.LESSON_SEEDS ?? '1,2'))
  test(`two students keep their own work, seed ${seed}`, async (t) => {
    const page = await site.open(t, laptop)
    await page.addInitScript(numberStudents(100 * seed))
    const classroom = new Classroom(page, new Random(seed))
    await classroom.run().catch((cause) => {
      throw new Error(`after: ${classroom.story.join(' ')}`, { cause })
    })
    t.diagnostic(classroom.story.join(' '))
    assertNoErrors(page)
  })
