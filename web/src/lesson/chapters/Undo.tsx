// Chapter 5, and the extra exercise "Undo it six deep": a secret branch races against that of all other nodes.
import { useLayoutEffect } from 'preact/hooks'
import { Tree } from '../../components/Tree'
import { plural } from '../../text/format'
import { Frame } from '../Frame'
import { Action, Bet, Learnt, NextChapter, Outcome, Rows, Sentence, type Row } from '../parts'
import { useChapter, useFinish } from '../useChapter'
import { useRun, type Speed } from '../useRun'
import { hopeless, published, raceBranches, raceOf, type Race } from './race'
import { RaceDrawing } from './RaceDrawing'

/** Package cmd/internal/class/lesson documents the fields. */
interface Attempt {
  others: number
  you: number
  won: boolean
}

interface Data {
  attempt: number // number of the current attempt, from 1
  attempts: Attempt[] // those that have ended
}

/** Lets `perSecond` blocks appear in a second, however long the nodes needed to find them. */
const steadyPace =
  (perSecond: number): Speed =>
  ({ scene, step }) =>
    step === published ? 1.2 : scene.now - scene.blocks.at(-1)!.seen < 800 ? 0.9 * perSecond : 300

export const Undo = () => <Attack depth={2} speed={steadyPace(1)} />
export const Six = () => <Attack depth={6} speed={steadyPace(2.5)} />

function Attack({ depth, speed }: { depth: number; speed: Speed }) {
  const { chapter, work, save } = useChapter<Data>()
  const { attempt, attempts } = work.data ?? { attempt: 1, attempts: [] }
  const run = useRun({ speed, attempt })
  const race = raceOf(run, depth)
  const { state, others, you } = race
  const ended = state === 'lost' || state === 'won'
  useLayoutEffect(() => {
    if (ended && attempts.length < attempt)
      save({ data: { attempt, attempts: [...attempts, { others, you, won: state === 'won' }] } })
  })
  useFinish(state === 'won', `won at attempt ${attempt}`)
  const betting = run.step === 0 && chapter.choices !== null && attempt === 1
  const action = {
    ready: { text: 'Pay, and mine in secret', act: run.next },
    racing: { text: 'Publish', act: run.next },
    ahead: { text: `Publish my ${you} blocks`, act: run.next },
    publishing: { text: `Publish my ${you} blocks`, act: run.next },
    lost: { text: 'Try again', act: () => save({ step: 0, data: { attempt: attempt + 1, attempts } }) },
    won: undefined,
  }[state]
  return (
    <Frame
      run={run}
      {...narrate(race, run.step === published)}
      stage={<RaceDrawing race={race} />}
      tree={<Tree branches={raceBranches(run)} />}
      actions={
        action ? (
          <Action onClick={action.act} ready={run.waiting && (!betting || work.bet !== undefined)}>
            {action.text}
          </Action>
        ) : (
          <NextChapter />
        )
      }
    >
      {state !== 'won' && <Sentence />}
      {betting ? <Bet /> : <Outcome wording={inTen} result={state === 'won' ? rightAnswer(chapter) : undefined} />}
      {state === 'won' && <Learnt />}
      {!betting && <AttemptRows before={attempts.slice(0, attempt - 1)} race={race} />}
    </Frame>
  )
}

const inTen = (choice: string) => (choice === 'none' ? 'no attack wins' : `${choice} attacks in ten win`)

const rightAnswer = ({ choices, answer }: { choices: string[] | null; answer: number }) =>
  choices ? `about ${choices[answer]} in ten` : undefined

function narrate({ state, others, you, served, depth, share, convinced }: Race, isPublic: boolean) {
  const say = (headline: string, detail: string) => ({ headline, detail, mood: 'two' as const })
  const lead = plural(Math.abs(you - others), 'block', 'blocks')
  const standing = you === others ? 'you are level' : `you are ${lead} ${you > others ? 'ahead' : 'behind'}`
  switch (state) {
    case 'ready':
      return {
        headline: `ben serves a coffee once your payment is ${depth} blocks deep.`,
        detail: `You do ${share} % of the mining. To get your coin back, your secret branch must become the longer one.`,
      }
    case 'racing':
      return served
        ? say(`The coffee is served, and ${standing}.`, `You need to get ahead. At ${hopeless} behind, you give up.`)
        : say(`No coffee yet, and ${standing}.`, `ben waits until your payment is ${depth} blocks deep.`)
    case 'ahead':
      return say(
        `The coffee is served, and ${standing}.`,
        'Publish your branch to undo your payment to ben. The race has paused for you.',
      )
    case 'publishing':
      return say('Your branch is public.', `${convinced} of the 11 other nodes follow it so far.`)
    case 'lost':
      return isPublic
        ? say('The others caught up while your branch was on its way.', 'Their branch won, so your payment stays.')
        : say(
            `You are ${lead} behind, and give up.`,
            `You made no mistake: with ${100 - share} % of the mining, the others usually find blocks faster.`,
          )
    case 'won':
      return {
        headline: 'Your payment is undone: you have the coffee and the coin.',
        detail: 'Your branch had more work, so all 11 other nodes switched to it.',
      }
  }
}

function AttemptRows({ before, race: { state, others, you } }: { before: Attempt[]; race: Race }) {
  const verdicts = { lost: 'bad', won: 'good', now: 'amber' }
  const row = (number: number, score: Omit<Attempt, 'won'>, verdict: keyof typeof verdicts): Row => [
    verdict === 'now' ? <b>Attempt {number}</b> : <span class="soft">Attempt {number}</span>,
    <>
      others {score.others}, you {score.you} <b class={verdicts[verdict]}>{verdict}</b>
    </>,
  ]
  const rows = [
    ...before.map((a, i) => row(i + 1, a, a.won ? 'won' : 'lost')),
    row(before.length + 1, { others, you }, state === 'won' || state === 'lost' ? state : 'now'),
  ]
  return <Rows rows={rows.slice(state === 'won' ? -3 : -4)} />
}
