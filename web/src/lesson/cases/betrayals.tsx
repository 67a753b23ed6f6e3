// The dial and the closing question of chapter 8: other traitors, among more validators.
import type { Case } from '../../model/work'
import { t, tc, tn } from '../../text/catalogue'
import { Conclusion, Rows, type Row } from '../parts'
import { ClosingFrame, useClosingRuns } from './Closing'
import { Council, type Seats } from './Council'
import { DialFrame, useDial } from './Dial'
import { Tally } from './Tally'
import { winsOf } from './useExperiments'

// Package lab/class/lesson seats the validators in the same way. They differ only in their names.
const names = ['ann', 'ben', 'cat', 'dan', 'eve', 'fay', 'gus', 'hal', 'ida', 'joe']

function seatsOf({ validators, traitors = [] }: Case): Seats {
  const honest = names.slice(0, validators).filter((_, i) => !traitors.includes(i))
  const half = Math.floor(honest.length / 2)
  return { left: honest.slice(0, half), traitors: traitors.map((i) => names[i]), right: honest.slice(half) }
}

/** Describes the votes that each side of a cut can collect. */
export const votesOf = ({ left, traitors, right }: Seats): [string, string] => [
  tn('{n} vote on the left', '{n} votes on the left', left.length + traitors.length),
  tn('{n} vote on the right', '{n} votes on the right', right.length + traitors.length),
]

export function TraitorsDial() {
  const dial = useDial({ validators: 7, traitors: [] }, (s) => s.traitors!.length)
  const { setting, scores, wins, tried, turn } = dial
  const seats = seatsOf(setting)
  const traitors = setting.traitors!
  const toggle = (name: string) => {
    const seat = names.indexOf(name)
    turn({ traitors: traitors.includes(seat) ? traitors.filter((i) => i !== seat) : [...traitors, seat].sort() })
  }
  const locked = (name: string) => seats.left.length + seats.right.length <= 2 && !seats.traitors.includes(name)
  const found = 2 in wins && 3 in wins
  const rows = tried.map((n): Row => [
    tn('{n} traitor of 7', '{n} traitors of 7', n),
    <b class={wins[n] ? 'bad' : 'good'}>{t('rivals in {count} of 20', { count: wins[n] })}</b>,
  ])
  const seen = tn(
    'With {n} traitor, rival blocks became final in {wins} of {runs} runs.',
    'With {n} traitors, rival blocks became final in {wins} of {runs} runs.',
    traitors.length,
    { wins: winsOf(scores), runs: scores.length },
  )
  return (
    <DialFrame
      {...{ dial, found }}
      headline={scores.length ? seen : t('Now there are seven validators, and five votes are needed.')}
      detail={t('A cut divides the honest validators. Traitors vote on both sides. No luck is arranged.')}
      mood={winsOf(scores) ? 'alarm' : 'calm'}
      stage={
        <>
          <Council {...{ seats, toggle, locked }} labels={votesOf(seats)} />
          <Tally
            scores={scores}
            legend={[t('final on the left'), t('final on the right'), tc('sides of a cut', 'both')]}
          />
        </>
      }
    >
      {found ? (
        <Conclusion
          text={t(
            'Two groups of five always share at least three of the seven validators. Fewer traitors cannot fill that overlap.',
          )}
        />
      ) : (
        <p>
          {t(
            'Press a validator to make it a traitor. Find the fewest traitors that make rival blocks final, and check that one fewer fails.',
          )}
        </p>
      )}
      <Rows rows={rows} />
    </DialFrame>
  )
}

export function TraitorsClosing() {
  const { variant, scores } = useClosingRuns()
  const seats = seatsOf(variant)
  const counts = scores.at(0)?.counts
  const labels: [string, string] = counts
    ? [
        tn('{votes}: {n} new block is final', '{votes}: {n} new blocks are final', counts[0], {
          votes: votesOf(seats)[0],
        }),
        tn('{votes}: {n} new block is final', '{votes}: {n} new blocks are final', counts[1], {
          votes: votesOf(seats)[1],
        }),
      ]
    : [t('heard on the left'), t('heard on the right')]
  const results = [
    t('No new block became final.'),
    t('Only one side made its blocks final.'),
    t('Both sides made their blocks final.'),
  ]
  return (
    <ClosingFrame
      brief={tn(
        '{n} of the 10 validators is a traitor, and 7 votes are needed.',
        '{n} of the 10 validators are traitors, and 7 votes are needed.',
        seats.traitors.length,
      )}
      hint={t('A cut divides the honest validators as shown. Traitors vote on both sides.')}
      seen={!!counts && results[counts.filter(Boolean).length]}
      why={t(
        'Each side has the votes of its honest validators, and of all traitors. Two groups of seven share at least four of the ten.',
      )}
      stage={
        <div class="case">
          <Council seats={seats} labels={labels} />
        </div>
      }
    />
  )
}
