// The progress of the running scenario: its title, the next event, and the verdict of each expectation.
import { useStore } from '../hooks/common'
import type { Expectation, ScenarioState } from '../sources/source'
import { say, t } from '../text/catalogue'
import { formatDuration, formatTime } from '../text/format'
import { ScenarioEditor } from './ScenarioEditor'

const verdicts: { [v in Expectation['verdict']]: string } = {
  open: '○ open',
  pass: '✓ passed',
  fail: '✕ failed',
  unknown: '? unknown',
}

export function ScenarioProgress({ scenario, folded }: { scenario: ScenarioState; folded: boolean }) {
  const { title, zero, until, next, claims } = scenario
  const store = useStore()
  const now = Math.min(store.time(), until)
  const since = (at: number) => formatTime(Math.max(zero, at))
  const open = now < until // until the scenario ends, an unknown verdict is shown as open
  const live = store.view.at === 'live' // the next event and the verdicts are those of the present
  const shown = claims.map((c) => (open && c.verdict === 'unknown' ? { ...c, verdict: 'open' as const } : c))
  return (
    <div class="plot">
      <header>
        <h2>{say(title)}</h2>
        {store.source.editing && <ScenarioEditor edit={store.source.editing} />}
        <span class="soft">{t('{time} of {end}', { time: since(now), end: since(until) })}</span>
      </header>
      {live && next && next.at > now && (
        <p class="next">
          <span>Next: {next.text}</span>
          <b>in {formatDuration(next.at - now)}</b>
        </p>
      )}
      {shown.length > 0 && <Expectations claims={shown} folded={folded} live={live} />}
    </div>
  )
}

function Expectations({ claims, folded, live }: { claims: Expectation[]; folded: boolean; live: boolean }) {
  if (!live) return <p class="key">{t('Expectations are shown only for the present.')}</p>
  if (!folded) return <Claims claims={claims} />
  return (
    <details>
      <summary>Expectations: {tally(claims)}</summary>
      <Claims claims={claims} />
    </details>
  )
}

/** Returns how many claims have each verdict, such as "4 open, 3 passed". */
const tally = (claims: Expectation[]): string =>
  Object.entries(verdicts)
    .flatMap(([verdict, label]) => {
      const count = claims.filter((c) => c.verdict === verdict).length
      return count ? `${count} ${label.split(' ')[1]}` : []
    })
    .join(', ')

const Claims = ({ claims }: { claims: Expectation[] }) => (
  <ul class="claims" aria-label="Claims">
    {claims.map((c) => (
      <li key={c.text + c.when}>
        <span class={`verdict ${c.verdict}`}>{verdicts[c.verdict]}</span>
        <span>
          {c.text}{' '}
          <small>
            {[c.when, c.verdict === 'fail' || c.verdict === 'unknown' ? c.detail : ''].filter(Boolean).join(': ')}
          </small>
        </span>
      </li>
    ))}
  </ul>
)
