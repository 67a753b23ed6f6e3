// Chapter 5, and the exercise "Undo it six deep" of saved work: a secret branch races against that of all other nodes.
import { useLayoutEffect } from 'preact/hooks'
import { Tree } from '../../components/Tree'
import type { LessonAttempts, LessonOutcome } from '../../sources/goTypes'
import { t, tn } from '../../text/catalogue'
import { divided, Frame } from '../Frame'
import { Action, Bet, Learnt, NextChapter, Onward, Outcome, Rows, Sentence, type Row } from '../parts'
import { useChapter, useFinish } from '../useChapter'
import { useRun, type Speed } from '../useRun'
import { hopeless, inTen, published, raceBranches, raceOf, type Race } from './race'
import { RaceDrawing } from './RaceDrawing'

interface Data extends LessonAttempts {
  attempt: number // number of the current attempt, from 1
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
  useFinish(state === 'won')
  const betting = run.step === 0 && chapter.choices !== null && attempt === 1
  const action = {
    ready: { text: t('Pay, and mine in secret'), act: run.next },
    racing: { text: t('Publish'), act: run.next },
    ahead: { text: t('Publish'), act: run.next },
    publishing: { text: t('Publish'), act: run.next },
    lost: { text: t('Try again'), act: () => save({ step: 0, data: { attempt: attempt + 1, attempts } }) },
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
        ) : chapter.choices ? (
          <Onward to="dial" />
        ) : (
          <NextChapter />
        )
      }
    >
      {state !== 'won' && <Sentence />}
      {betting ? <Bet /> : <Outcome wording={inTen} />}
      {state === 'won' && <Learnt />}
      {!betting && <AttemptRows before={attempts.slice(0, attempt - 1)} race={race} />}
    </Frame>
  )
}

function standing({ you, others }: Race): string {
  if (you === others) return t('You are level with the others.')
  return you > others
    ? tn('You are {n} block ahead.', 'You are {n} blocks ahead.', you - others)
    : tn('You are {n} block behind.', 'You are {n} blocks behind.', others - you)
}

function narrate(race: Race, isPublic: boolean) {
  const { state, served, depth, share, convinced } = race
  switch (state) {
    case 'ready':
      return {
        headline: tn(
          'ben serves a coffee once your payment is {n} block deep.',
          'ben serves a coffee once your payment is {n} blocks deep.',
          depth,
        ),
        detail: t(
          'You do {share} % of the mining, with no head start. To get your coin back, your secret branch must become the longer one.',
          { share },
        ),
      }
    case 'racing':
      return divided(
        standing(race),
        served
          ? t('The coffee is served. You need to get ahead; at {behind} behind, you give up.', { behind: hopeless })
          : tn(
              'No coffee yet: ben waits until your payment is {n} block deep.',
              'No coffee yet: ben waits until your payment is {n} blocks deep.',
              depth,
            ),
      )
    case 'ahead':
      return divided(
        t('The coffee is served, and your branch is longer.'),
        t('Publish your branch to undo your payment to ben. The race has paused for you.'),
      )
    case 'publishing':
      return divided(
        t('Your branch is public.'),
        tn('{n} of the 11 other nodes follows it so far.', '{n} of the 11 other nodes follow it so far.', convinced),
      )
    case 'lost':
      return isPublic
        ? divided(
            t('The others caught up while your branch was on its way.'),
            t('Their branch won, so your payment stays.'),
          )
        : divided(
            tn('You are {n} block behind, and give up.', 'You are {n} blocks behind, and give up.', hopeless),
            t('You made no mistake: with {share} % of the mining, the others usually find blocks faster.', {
              share: 100 - share,
            }),
          )
    case 'won':
      return {
        headline: t('Your payment is undone: you have the coffee and the coin.'),
        detail: t('Your branch had more work, so all 11 other nodes switched to it.'),
      }
  }
}

function AttemptRows({ before, race: { state, others, you } }: { before: LessonOutcome[]; race: Race }) {
  const verdicts = { lost: ['bad', t('lost')], won: ['good', t('won')], now: ['amber', t('now')] }
  const row = (number: number, score: Omit<LessonOutcome, 'won'>, verdict: keyof typeof verdicts): Row => [
    verdict === 'now' ? (
      <b>{t('Attempt {number}', { number })}</b>
    ) : (
      <span class="soft">{t('Attempt {number}', { number })}</span>
    ),
    <>
      {t('others {others}, you {you}', { others: score.others, you: score.you })}{' '}
      <b class={verdicts[verdict][0]}>{verdicts[verdict][1]}</b>
    </>,
  ]
  const rows = [
    ...before.map((a, i) => row(i + 1, a, a.won ? 'won' : 'lost')),
    row(before.length + 1, { others, you }, state === 'won' || state === 'lost' ? state : 'now'),
  ]
  return <Rows rows={rows.slice(state === 'won' ? -3 : -4)} />
}
