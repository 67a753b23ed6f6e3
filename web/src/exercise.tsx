// Exercises that are marked at once. The solution becomes a link, which the student hands in.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { useStore } from './hooks'
import type { Act } from './menus'
import type { Answer, Exercise, Exercises as Source, Mark, Network } from './source'
import { Defined } from './terms'

const pace = 10 // speed after an action of the exercise, such as the start of an attack

/** The exercise under way, or the offer of one. */
export function Exercises({ network, act }: { network: Network; act: Act }) {
  const { exercises } = useStore().source
  const now = exercises?.current()
  if (!exercises) return null
  if (!now) return <Offer exercises={exercises} />
  return (
    <Card
      key={`${now.exercise.name} ${now.attempt} ${now.student}`}
      exercises={exercises}
      {...now}
      network={network}
      act={act}
    />
  )
}

/** The student's name decides which instance of an exercise comes. */
function Offer({ exercises }: { exercises: Source }) {
  const [list, setList] = useState<Exercise[]>()
  const [student, setStudent] = useState(localStorage.getItem('student') ?? '')
  const [trouble, setTrouble] = useState('')
  const field = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => field.current?.focus(), [list])
  const start = (name: string) => {
    const known = student.trim()
    if (!known) {
      setTrouble('Write your name first.')
      return field.current?.focus()
    }
    localStorage.setItem('student', known)
    exercises.start(name, known, 1).catch((e: Error) => setTrouble(e.message))
  }
  if (!list)
    return (
      <p class="exercise-offer">
        <button onClick={() => void exercises.list().then(setList)}>Exercises</button>{' '}
        <span class="soft">marked at once, for you or your teacher</span>
      </p>
    )
  return (
    <section class="tour exercise" aria-label="Exercises">
      <h2>Exercises</h2>
      <label>
        Your name{' '}
        <input
          ref={field}
          value={student}
          maxLength={60}
          autocomplete="name"
          onInput={(e) => setStudent(e.currentTarget.value)}
        />
      </label>
      <ol class="choices">
        {list.map((e) => (
          <li key={e.name}>
            <button onClick={() => start(e.name)}>{e.title}</button>
          </li>
        ))}
      </ol>
      <p class="refused" role="alert">
        {trouble}
      </p>
      <footer>
        <button class="bare" onClick={() => setList(undefined)}>
          Close
        </button>
      </footer>
    </section>
  )
}

interface CardProps {
  exercises: Source
  exercise: Exercise
  student: string
  attempt: number
  network: Network
  act: Act
}

function Card({
  exercises,
  exercise: { name, title, task, hint, lesson, asks, tools },
  student,
  attempt,
  network,
  act,
}: CardProps) {
  const store = useStore()
  const [answer, setAnswer] = useState<Answer>({})
  const [mark, setMark] = useState<Mark>()
  const [trouble, setTrouble] = useState('')
  const [busy, setBusy] = useState(false)
  const [used, setUsed] = useState(0) // tools
  const card = useRef<HTMLElement>(null)
  useEffect(() => card.current?.focus({ preventScroll: true }), [])
  const fail = (e: Error) => setTrouble(e.message)
  const use = (events: string[], i: number) =>
    void act(...events).then((refused) => {
      setTrouble(refused)
      if (refused) return
      setUsed(i + 1)
      void store.source.time?.run(pace)
    })
  const check = (e: Event) => {
    e.preventDefault()
    const full = { ...answer, bet: answer.bet ?? answer.depth }
    setAnswer(full)
    setBusy(true)
    setMark(undefined)
    exercises
      .mark(full)
      .then(setMark, fail)
      .finally(() => setBusy(false))
  }
  const another = () => void exercises.start(name, student, attempt + 1).catch(fail)
  const write = (change: Answer) => {
    setAnswer({ ...answer, ...change })
    setMark(undefined)
  }
  return (
    <section ref={card} class="tour exercise" tabIndex={-1} aria-label={`Exercise: ${title}`}>
      <h2>
        {title}{' '}
        <small>
          {student}
          {attempt > 1 && `, attempt ${attempt}`}
        </small>
      </h2>
      <p>
        <Defined text={task} />
      </p>
      <form onSubmit={check}>
        {tools?.map((t, i) => (
          <button key={t.name} type="button" class={i + used === 0 ? 'strong' : ''} onClick={() => use(t.events, i)}>
            {t.name}
          </button>
        ))}
        {asks?.includes('node') && (
          <label>
            Node{' '}
            <select required value={answer.node ?? ''} onChange={(e) => write({ node: e.currentTarget.value })}>
              <option value="" />
              {network.nodes.map((n) => (
                <option key={n.name}>{n.name}</option>
              ))}
            </select>
          </label>
        )}
        {asks?.includes('proof') && (
          <label>
            Proof{' '}
            <input
              required
              size={12}
              value={answer.proof ?? ''}
              placeholder="17 or ORDER1"
              onInput={(e) => write({ proof: e.currentTarget.value })}
            />
          </label>
        )}
        {asks?.includes('depth') && (
          <label>
            {answer.bet ? 'Blocks deep' : 'Your bet: blocks deep'}{' '}
            <input
              required
              type="number"
              min="1"
              max="100"
              value={answer.depth ?? ''}
              onInput={(e) => write({ depth: Number(e.currentTarget.value) })}
            />
          </label>
        )}
        <div role="status">{mark && <Result mark={mark} more={mark.solved ? lesson : hint} />}</div>
        <p class="refused" role="alert">
          {trouble}
        </p>
        <footer>
          <button type="button" class="bare" onClick={() => void exercises.leave().catch(fail)}>
            Leave
          </button>
          <button type="button" onClick={another}>
            {mark?.solved ? 'Once more' : 'Try again'}
          </button>
          <button type="submit" class={mark?.solved || used < (tools?.length ?? 0) ? '' : 'strong'} disabled={busy}>
            {busy ? 'Checking …' : asks?.includes('depth') ? 'Simulate attacks' : 'Check'}
          </button>
        </footer>
      </form>
    </section>
  )
}

function Result({ mark: { solved, checks, link }, more }: { mark: Mark; more: string }) {
  const [copied, setCopied] = useState('')
  const field = useRef<HTMLInputElement>(null)
  useEffect(() => field.current?.closest('.hand-in')?.scrollIntoView({ block: 'nearest' }), []) // on a phone, it begins below the screen
  const copy = () => {
    field.current?.select()
    navigator.clipboard.writeText(link).then(
      () => setCopied('Copied.'),
      () => setCopied('Copy the selected text.'),
    )
  }
  return (
    <>
      <h3>{solved ? 'Solved' : 'Not solved yet'}</h3>
      <ul class="checks">
        {checks.map((c) => (
          <li key={c.text} class={c.verdict}>
            <b>{c.verdict === 'pass' ? '✓' : '✕'}</b> {c.text.replace(/^by \w+: /, '')}
            {c.detail && !c.claim && <small>: {c.detail}</small>}
          </li>
        ))}
      </ul>
      <p>
        <Defined text={more} />
      </p>
      <p class="hand-in">
        <label>
          Hand in this link <input ref={field} readOnly value={link} onFocus={(e) => e.currentTarget.select()} />
        </label>{' '}
        <button type="button" class={solved ? 'strong' : ''} onClick={copy}>
          Copy
        </button>{' '}
        <span role="status">{copied}</span>
      </p>
    </>
  )
}
