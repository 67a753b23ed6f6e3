// The card of an exercise on Play. It marks a solution in the browser. The lesson's extra exercises are saved with the
// student's work; an exercise that was opened from a link gives a link to hand in.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { CopyField } from '../components/CopyField'
import { ErrorMessage } from '../components/ErrorMessage'
import { Form } from '../components/Form'
import { TextWithTerms } from '../components/TextWithTerms'
import { useStore } from '../hooks/common'
import type { ApplyEvents } from '../hooks/useControls'
import type {
  Answer,
  Exercise,
  ExerciseProgress,
  ExerciseSource,
  MarkResult,
  Network,
  RunningExercise,
} from '../sources/source'
import { say, t, type Phrase } from '../text/catalogue'

const speedAfterTool = 10 // simulation speed after the student has used a tool, such as starting an attack

/** Shows the current exercise, if one is running. */
export function ExercisePanel({ network, applyEvents }: { network: Network; applyEvents: ApplyEvents }) {
  const { exercises, time } = useStore().source
  const now = exercises?.current()
  const isQuestion = !!now?.exercise.asks?.length
  // A question is about the past, and new blocks could answer it.
  useEffect(() => {
    if (isQuestion) void time?.setSpeed(0)
  }, [isQuestion, time])
  if (!exercises || !now) return null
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

interface ExerciseCardProps extends RunningExercise {
  exercises: ExerciseSource
  network: Network
  applyEvents: ApplyEvents
}

function ExerciseCard({ exercises, network, applyEvents, ...running }: ExerciseCardProps) {
  const { exercise, student, attempt, progress, isExtra } = running
  const { title, hint, lesson, asks, tools } = exercise
  const store = useStore()
  const [error, setError] = useState('')
  const { answer, mark, toolsUsed } = progress
  const { busy, update, check } = useProgress(exercises, progress, setError)
  const card = useRef<HTMLElement>(null)
  useLayoutEffect(() => card.current?.focus({ preventScroll: true }), [])
  const fail = (e: Error) => setError(e.message)
  // `answer` is stale if another field has changed since the last render.
  const edit = (change: Answer) => update({ answer: { ...progress.answer, ...change }, mark: undefined })
  const runTool = (events: string[], i: number) =>
    void applyEvents(...events).then((refused) => {
      setError(refused)
      if (refused) return
      update({ toolsUsed: i + 1 })
      void store.source.time?.setSpeed(speedAfterTool)
    })
  const another = () => void exercises.tryAgain().catch(fail)
  const leave = () => void exercises.leave().then(() => isExtra && (location.hash = '#/lesson'), fail)
  return (
    <section ref={card} class="exercise" tabIndex={-1} aria-label={t('Exercise: {title}', { title: say(title) })}>
      <Form onSubmit={check}>
        <div class="text" tabIndex={0}>
          <h2>
            {say(title)}{' '}
            <small>
              {[!isExtra && student, attempt > 1 && t('attempt {number}', { number: attempt })]
                .filter(Boolean)
                .join(', ')}
            </small>
          </h2>
          {!mark?.solved && <Task exercise={exercise} isOver={!!network.scenario?.ended} />}
          <div role="status">
            {mark && <Result mark={mark} more={mark.solved ? lesson : (mark.hint ?? hint)} saved={isExtra} />}
          </div>
        </div>
        <div class="answer">
          <Tools tools={tools} used={toolsUsed} run={runTool} />
          <AnswerFields asks={asks} answer={answer} network={network} update={edit} />
        </div>
        <ErrorMessage text={error} />
        <footer>
          <button type="button" class="bare" onClick={leave}>
            {t('Leave')}
          </button>
          <button type="button" onClick={another}>
            {mark?.solved ? t('Once more') : t('Try again')}
          </button>
          <CheckButton {...{ busy, asks }} isNext={!mark?.solved && toolsUsed >= (tools?.length ?? 0)} />
        </footer>
      </Form>
    </section>
  )
}

/** It is not disabled while it is busy, because it would lose the focus. */
const CheckButton = ({ busy, asks, isNext }: { busy: boolean; asks: Exercise['asks']; isNext: boolean }) => (
  <button type="submit" class={isNext ? 'strong' : ''} aria-disabled={busy}>
    {busy ? t('Checking …') : asks?.includes('depth') ? 'Simulate attacks' : t('Check')}
  </button>
)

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
    if (busy) return
    setError('')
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
      {tools?.map(({ name, events }, i) => (
        <button key={name} type="button" class={i + used === 0 ? 'strong' : ''} onClick={() => run(events, i)}>
          {name}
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
          {t('Node')}{' '}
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
          {t('Proof')}{' '}
          <input
            required
            size={10}
            value={answer.proof ?? ''}
            placeholder={t('such as 17')}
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

/** Shows the task. Once the scenario is over, only a question can still be answered. */
function Task({ exercise: { wording, task, asks }, isOver }: { exercise: Exercise; isOver: boolean }) {
  if (isOver && !asks?.length) return <p role="status">{t('The time is up. Check your result, or try again.')}</p>
  return <Paragraph text={wording ?? task} />
}

const Paragraph = ({ text }: { text: Phrase | string }) => (
  <p>
    <TextWithTerms text={say(text)} />
  </p>
)

/** A condition is a statement, such as "cat is Byzantine", so one that is not met is only quoted. */
function conditionOf(check: MarkResult['checks'][number]): string {
  const condition = say(check.wording?.text ?? check.condition ?? check.text)
  return check.verdict === 'pass' ? condition : t('the condition “{condition}” is not met', { condition })
}

function Result({ mark: { solved, checks, link }, more, saved }: { mark: MarkResult; more: string; saved: boolean }) {
  const heading = useRef<HTMLHeadingElement>(null)
  // On a phone, the card's text scrolls, and the result appears below its visible part.
  useLayoutEffect(() => heading.current!.closest('.text')!.scrollTo(0, heading.current!.offsetTop - 8), [])
  return (
    <>
      <h3 ref={heading} class={solved ? 'solved' : ''}>
        {solved ? t('Solved') : t('Not solved yet')}
      </h3>
      <ul class="checks">
        {checks.map((c) => (
          <li key={c.text} class={c.verdict}>
            <b>{c.verdict === 'pass' ? '✓' : '✕'}</b> {conditionOf(c)}
            {c.detail && !c.claim && <small>: {say(c.wording?.detail ?? c.detail)}</small>}
          </li>
        ))}
      </ul>
      <Paragraph text={more} />
      {saved ? (
        <p class="soft">{solved && t('This result is saved with your lesson.')}</p>
      ) : (
        <CopyField label={t('Hand in this link')} text={link} strong={solved} />
      )}
    </>
  )
}
