// The exercises panel. It marks a solution in the browser, and encodes it in a link that the student hands in.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ErrorMessage } from '../components/ErrorMessage'
import { TextWithTerms } from '../components/TextWithTerms'
import { useStore } from '../hooks/common'
import type { ApplyEvents } from '../hooks/useControls'
import type { Answer, Exercise, ExerciseSource, MarkResult, Network } from '../sources/source'

const speedAfterTool = 10 // simulation speed after the student has used a tool, such as starting an attack

/** Shows the current exercise, or the list of exercises if none is running. */
export function ExercisePanel({ network, applyEvents }: { network: Network; applyEvents: ApplyEvents }) {
  const { exercises } = useStore().source
  const now = exercises?.current()
  if (!exercises) return null
  if (!now) return <ExerciseList exercises={exercises} />
  return (
    <ExerciseCard
      key={`${now.exercise.name} ${now.attempt} ${now.student}`}
      exercises={exercises}
      {...now}
      network={network}
      applyEvents={applyEvents}
    />
  )
}

/** Lists the exercises and asks for the student's name, which determines the variant that the student gets. */
function ExerciseList({ exercises }: { exercises: ExerciseSource }) {
  const [list, setList] = useState<Exercise[]>()
  const [student, setStudent] = useState(localStorage.getItem('student') ?? '')
  const [error, setError] = useState('')
  const field = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => field.current?.focus(), [list])
  const start = (name: string) => {
    const known = student.trim()
    if (!known) {
      setError('Write your name first.')
      return field.current?.focus()
    }
    localStorage.setItem('student', known)
    exercises.start(name, known, 1).catch((e: Error) => setError(e.message))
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
      <ErrorMessage text={error} />
      <footer>
        <button class="bare" onClick={() => setList(undefined)}>
          Close
        </button>
      </footer>
    </section>
  )
}

interface ExerciseCardProps {
  exercises: ExerciseSource
  exercise: Exercise
  student: string
  attempt: number
  network: Network
  applyEvents: ApplyEvents
}

function ExerciseCard({ exercises, exercise, student, attempt, network, applyEvents }: ExerciseCardProps) {
  const { name, title, task, hint, lesson, asks, tools } = exercise
  const store = useStore()
  const [error, setError] = useState('')
  const { answer, mark, busy, updateAnswer, check } = useMarking(exercises, setError)
  const [used, setUsed] = useState(0) // number of tools used so far
  const card = useRef<HTMLElement>(null)
  useEffect(() => card.current?.focus({ preventScroll: true }), [])
  const fail = (e: Error) => setError(e.message)
  const runTool = (events: string[], i: number) =>
    void applyEvents(...events).then((refused) => {
      setError(refused)
      if (refused) return
      setUsed(i + 1)
      void store.source.time?.setSpeed(speedAfterTool)
    })
  const another = () => void exercises.start(name, student, attempt + 1).catch(fail)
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
        <TextWithTerms text={task} />
      </p>
      <form onSubmit={check}>
        <Tools tools={tools} used={used} run={runTool} />
        <AnswerFields asks={asks} answer={answer} network={network} update={updateAnswer} />
        <div role="status">{mark && <Result mark={mark} more={mark.solved ? lesson : hint} />}</div>
        <ErrorMessage text={error} />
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

/** Holds the student's answer and its mark. Changing the answer clears the mark. */
function useMarking(exercises: ExerciseSource, setError: (message: string) => void) {
  const [answer, setAnswer] = useState<Answer>({})
  const [mark, setMark] = useState<MarkResult>()
  const [busy, setBusy] = useState(false)
  const updateAnswer = (change: Answer) => {
    setAnswer({ ...answer, ...change })
    setMark(undefined)
  }
  const check = (e: Event) => {
    e.preventDefault()
    const full = { ...answer, bet: answer.bet ?? answer.depth }
    setAnswer(full)
    setBusy(true)
    setMark(undefined)
    exercises
      .mark(full)
      .then(setMark, (e: Error) => setError(e.message))
      .finally(() => setBusy(false))
  }
  return { answer, mark, busy, updateAnswer, check }
}

function Tools({
  tools,
  used,
  run,
}: {
  tools: Exercise['tools']
  used: number
  run: (events: string[], i: number) => void
}) {
  return (
    <>
      {tools?.map((t, i) => (
        <button key={t.name} type="button" class={i + used === 0 ? 'strong' : ''} onClick={() => run(t.events, i)}>
          {t.name}
        </button>
      ))}
    </>
  )
}

interface AnswerFieldsProps {
  asks: Exercise['asks']
  answer: Answer
  network: Network
  update: (change: Answer) => void
}

function AnswerFields({ asks, answer, network, update }: AnswerFieldsProps) {
  return (
    <>
      {' '}
      {asks?.includes('node') && (
        <label>
          Node{' '}
          <select required value={answer.node ?? ''} onChange={(e) => update({ node: e.currentTarget.value })}>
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
            onInput={(e) => update({ proof: e.currentTarget.value })}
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
            onInput={(e) => update({ depth: Number(e.currentTarget.value) })}
          />
        </label>
      )}
    </>
  )
}

function Result({ mark: { solved, checks, link }, more }: { mark: MarkResult; more: string }) {
  const [copied, setCopied] = useState('')
  const field = useRef<HTMLInputElement>(null)
  // On a phone, the result appears below the visible area.
  useEffect(() => field.current?.closest('.hand-in')?.scrollIntoView({ block: 'nearest' }), [])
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
        <TextWithTerms text={more} />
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
