// Draws twenty runs, each as two small cairns with their numbers of blocks.
import type { LessonScore } from '../../sources/goTypes'
import { formatNumber, t } from '../../text/catalogue'
import { tallyRuns } from './useExperiments'
import './cases.css'

interface Props {
  scores: LessonScore[]
  legend: [left: string, right: string, marked: string]
  marked?: (score: LessonScore) => boolean // by default, the runs that were won
}

export function Tally({ scores, legend: [left, right, mark], marked = (s) => s.won }: Props) {
  const spoken = t('{label}: {count} of {runs}', {
    label: mark,
    count: scores.filter(marked).length,
    runs: scores.length,
  })
  return (
    <figure class="tally">
      <figcaption>
        <b>{t('20 runs')}</b> <span class="teal">{left}</span> <span class="square">{right}</span>{' '}
        <span class="marked">{mark}</span>
      </figcaption>
      <div role="img" aria-label={spoken}>
        {cells(scores).map((score, i) => (
          <p key={i} class={!score ? 'unrun' : marked(score) ? 'marked' : ''}>
            <svg viewBox="0 0 60 56" preserveAspectRatio="xMidYMax">
              {score && <Cairns counts={score.counts} />}
            </svg>
            <span>{score?.counts.join(' : ')}</span>
          </p>
        ))}
      </div>
    </figure>
  )
}

const cells = (scores: LessonScore[]) => Array.from({ length: tallyRuns }, (_, i) => scores.at(i))

function Cairns({ counts }: Pick<LessonScore, 'counts'>) {
  const stone = Math.min(9, 52 / Math.max(...counts))
  const pile = (count: number, shape: (y: number) => string) =>
    Array.from({ length: count }, (_, i) => shape(55 - (i + 0.5) * stone)).join('')
  return (
    <>
      <path class="floor" d="M5 55.5h50v1H5z" />
      <path class="teal" d={pile(counts[0], (y) => `M29 ${y}a11 ${stone * 0.5} 0 1 0 0 .01z`)} />
      <path class="square" d={pile(counts[1], (y) => `M32 ${y - stone * 0.42}h20v${stone * 0.84}h-20z`)} />
    </>
  )
}

/** Draws twenty searches for a nonce, each as a bar with its number of tries. */
export function SearchTally({ scores }: { scores: LessonScore[] }) {
  const most = Math.max(...scores.map((s) => s.counts[0]))
  return (
    <figure class="tally">
      <figcaption>
        <b>{t('20 searches')}</b> <span class="teal">{t('tries until the hash fits')}</span>
      </figcaption>
      <div>
        {cells(scores).map((score, i) => (
          <p key={i} class={score ? '' : 'unrun'}>
            <svg viewBox="0 0 60 56" preserveAspectRatio="xMidYMax" aria-hidden="true">
              {score && <path class="teal" d={`M18 56h24v${-1 - (52 * score.counts[0]) / most}H18z`} />}
            </svg>
            <span>{score && formatNumber(score.counts[0])}</span>
          </p>
        ))}
      </div>
    </figure>
  )
}

/** Draws how the mining is divided. `share` is the percentage of the right part. */
export function Shares({ share, names }: { share: number; names: [left: string, right: string] }) {
  const label = (name: string, share: number) => t('{name}: {share} % of the mining', { name, share })
  return (
    <div class="mining-shares">
      <p>
        <b class="good">{label(names[0], 100 - share)}</b> <b class="amber">{label(names[1], share)}</b>
      </p>
      <div>
        <i style={{ width: `${share}%` }} />
      </div>
    </div>
  )
}
