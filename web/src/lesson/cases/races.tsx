// The dials and closing questions of chapters 2 and 5: secret races with another share of the mining.
import type { ComponentChildren } from 'preact'
import { t, tn } from '../../text/catalogue'
import { Conclusion, Outcome } from '../parts'
import { inTen } from '../chapters/race'
import { ClosingFrame, useClosingRuns } from './Closing'
import { DialFrame, Settings, useDial, type DialState } from './Dial'
import { Shares, Tally } from './Tally'
import { winsOf } from './useExperiments'

const half = 50
const nearlyHalf = 45
const shares = [10, 20, 30, 40, nearlyHalf, 60] // at exactly half, the result would show only the rule for giving up
const patience = t('You give up only at 20 blocks behind. No luck is arranged.')

interface RaceDialProps {
  dial: DialState
  task: string // the headline before a tally
  seen: string
  won: string // labels the runs that the student won
  conclusion: string
  first?: number // a share that the student must try before the conclusion
  children?: ComponentChildren
}

function RaceDial({ dial, task, seen, won, conclusion, first, children }: RaceDialProps) {
  const { setting, scores, wins, tried, turn } = dial
  const advice = [
    first && !tried.includes(first) && t('Now try it with {share} % of the mining.', { share: first }),
    !tried.some((share) => share > half) && t('Now try it with more than half of the mining.'),
    !tried.some((share) => share < half) && t('Now try it with less than half of the mining.'),
  ].find(Boolean)
  const found = !advice
  return (
    <DialFrame
      {...{ dial, found }}
      headline={scores.length ? seen : task}
      detail={patience}
      mood={winsOf(scores) ? 'two' : 'calm'}
      stage={
        <>
          <Settings
            legend={t('Your share of the mining')}
            values={shares}
            value={setting.share!}
            label={(share) => t('{share} %', { share })}
            choose={(share) => turn({ share })}
            counts={wins}
          />
          <Tally scores={scores} legend={[t('others'), t('you'), won]} />
        </>
      }
    >
      {children}
      {found ? (
        <Conclusion text={conclusion} />
      ) : (
        <p>{tried.length ? advice : t('Choose your share of the mining, and run the race 20 times.')}</p>
      )}
    </DialFrame>
  )
}

export function ForgeDial() {
  const dial = useDial({ share: 10, depth: 4 }, (s) => s.share!)
  const values = { share: dial.setting.share!, runs: dial.scores.length }
  return (
    <RaceDial
      dial={dial}
      task={t('You start 4 blocks behind. Would more computers help?')}
      seen={tn(
        'With {share} % of the mining, you overtook the others in {n} run of {runs}.',
        'With {share} % of the mining, you overtook the others in {n} runs of {runs}.',
        winsOf(dial.scores),
        values,
      )}
      won={t('you overtook them')}
      first={nearlyHalf}
      conclusion={[
        t(
          'Below half of the mining, a forger tends to fall further behind. Above half, the forger catches up in the end.',
        ),
        t('With nearly half of the mining, a lucky forger often wins too.'),
      ].join(' ')}
    />
  )
}

export function UndoDial() {
  const usual = 30 // the share of the chapter's bet
  const dial = useDial({ share: usual, depth: 2 }, (s) => s.share!)
  const values = { share: dial.setting.share!, runs: dial.scores.length }
  const wins = dial.wins[usual] as number | undefined
  return (
    <RaceDial
      dial={dial}
      task={t('One attack says little. How many of 20 win?')}
      seen={tn(
        'With {share} % of the mining, {n} of your {runs} attacks won.',
        'With {share} % of the mining, {n} of your {runs} attacks won.',
        winsOf(dial.scores),
        values,
      )}
      won={t('payment undone')}
      conclusion={t('Below half of the mining, an attack needs luck. Above half, it needs only time.')}
    >
      <Outcome
        wording={inTen}
        result={
          wins === undefined
            ? undefined
            : t('{wins} of 20 won with 30 %. In the long run, about two in ten do.', { wins })
        }
      />
    </RaceDial>
  )
}

function useRaceCase(attacker: string, won: string) {
  const { variant, scores, ended, tallied } = useClosingRuns()
  const stage = (
    <div class="case">
      <Shares share={variant.share!} names={[t('others'), attacker]} />
      {tallied && <Tally scores={scores} legend={[t('others'), attacker, won]} />}
    </div>
  )
  return { share: variant.share!, depth: variant.depth!, wins: winsOf(scores), ended, stage }
}

export function ForgeClosing() {
  const { share, depth, wins, ended, stage } = useRaceCase(t('forger'), t('caught up'))
  return (
    <ClosingFrame
      stage={stage}
      brief={tn(
        'A forger with {share} % of the mining starts {n} block behind.',
        'A forger with {share} % of the mining starts {n} blocks behind.',
        depth,
        { share },
      )}
      hint={t('The forger must overtake the others, and gives up at 20 blocks behind.')}
      seen={ended && tn('{n} of 20 forgers caught up.', '{n} of 20 forgers caught up.', wins)}
      why={
        share > half
          ? t('With more than half of the mining, the forger gains ground, however far behind.')
          : t(
              'With less than half of the mining, only luck helps: close to half and close behind, that is often enough.',
            )
      }
    />
  )
}

export function UndoClosing() {
  const { share, depth, wins, ended, stage } = useRaceCase(t('attacker'), t('payment undone'))
  return (
    <ClosingFrame
      stage={stage}
      brief={tn(
        'An attacker has {share} % of the mining, and the shop waits for {n} block.',
        'An attacker has {share} % of the mining, and the shop waits for {n} blocks.',
        depth,
        { share },
      )}
      hint={t('The attacker has no head start, and gives up at 20 blocks behind.')}
      seen={ended && tn('{n} of 20 attacks won.', '{n} of 20 attacks won.', wins)}
      why={
        share > half
          ? t(
              'With more than half of the mining, the secret branch grows faster. Waiting longer does not help the shop.',
            )
          : t(
              'With less than half of the mining, an attack needs luck: the smaller the share and the deeper the payment, the more.',
            )
      }
    />
  )
}
