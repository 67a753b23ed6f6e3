// The exercises panel. It marks a solution in the browser, and encodes it in a link that the student hands in.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { CopyField } from '../components/CopyField'
import { ErrorMessage } from '../components/ErrorMessage'
import { Form } from '../components/Form'
import { TextWithTerms } from '../components/TextWithTerms'
import { useStore } from '../hooks/common'
import type { ApplyEvents } from '../hooks/useControls'
import { getSetting, setSetting } from '../model/storage'
import type { Answer, Exercise, ExerciseProgress, ExerciseSource, MarkResult, Network } from '../sources/source'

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
  const [student, setStudent] = useState(getSetting('student'))
  const [error, setError] = useState('')
  const field = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => field.current?.focus(), [list])
  const start = (name: string) => {
    const known = student.trim()
    if (!known) {
      setError('Write your name first.')
      return field.current?.focus()
    }
    setSetting('student', known)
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
          maxLength={100}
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
  progress: ExerciseProgress
  network: Network
  applyEvents: ApplyEvents
}

function ExerciseCard({ exercises, exercise, student, attempt, progress, network, applyEvents }: ExerciseCardProps) {
  const { name, title, task, hint, lesson, asks, tools } = exercise
  const store = useStore()
  const [error, setError] = useState('')
  const { answer, mark, toolsUsed } = progress
  const { busy, update, check } = useProgress(exercises, progress, setError)
  const card = useRef<HTMLElement>(null)
  useEffect(() => card.current?.focus({ preventScroll: true }), [])
  const fail = (e: Error) => setError(e.message)
  const runTool = (events: string[], i: number) =>
    void applyEvents(...events).then((refused) => {
      setError(refused)
      if (refused) return
      update({ toolsUsed: i + 1 })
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
      <Form onSubmit={check}>
        <Tools tools={tools} used={toolsUsed} run={runTool} />
        <AnswerFields
          asks={asks}
          answer={answer}
          network={network}
          update={(change) => update({ answer: { ...answer, ...change }, mark: undefined })}
        />
        <div role="status">{mark && <Result mark={mark} more={mark.solved ? lesson : hint} />}</div>
        <ErrorMessage text={error} />
        <footer>
          <button type="button" class="bare" onClick={() => void exercises.leave().catch(fail)}>
            Leave
          </button>
          <button type="button" onClick={another}>
            {mark?.solved ? 'Once more' : 'Try again'}
          </button>
          <button
            type="submit"
            class={mark?.solved || toolsUsed < (tools?.length ?? 0) ? '' : 'strong'}
            disabled={busy}
          >
            {busy ? 'Checking …' : asks?.includes('depth') ? 'Simulate attacks' : 'Check'}
          </button>
        </footer>
      </Form>
    </section>
  )
}

/** Updates the progress, which the source keeps so that it outlives this component and a reload. */
function useProgress(exercises: ExerciseSource, progress: ExerciseProgress, setError: (message: string) => void) {
  const store = useStore()
  const [busy, setBusy] = useState(false)
  const update = (change: Partial<ExerciseProgress>) => {
    Object.assign(progress, change)
    store.notify()
    exercises.saveProgress()
  }
  const check = () => {
    const answer = { ...progress.answer, bet: progress.answer.bet ?? progress.answer.depth }
    update({ answer, mark: undefined })
    setBusy(true)
    exercises
      .mark(answer)
      .then(
        (mark) => update({ mark }),
        (e: Error) => setError(e.message),
      )
      .finally(() => setBusy(false))
  }
  return { busy, update, check }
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
      <CopyField label="Hand in this link" text={link} strong={solved} />
    </>
  )
}
