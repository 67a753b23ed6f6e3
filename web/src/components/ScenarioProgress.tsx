// The progress of the running scenario: its title, the next event, and the verdict of each expectation.
import { useStore } from '../hooks/common'
import type { Expectation, ScenarioState } from '../sources/source'
import { formatDuration, formatTime } from '../text/format'
import { ScenarioEditor } from './ScenarioEditor'

const verdicts: { [v in Expectation['verdict']]: string } = {
  open: '○ open',
  pass: '✓ passed',
  fail: '✕ failed',
  unknown: '? unknown',
}

export function ScenarioProgress({ scenario: { title, zero, until, next, claims } }: { scenario: ScenarioState }) {
  const store = useStore()
  const now = Math.min(store.time(), until)
  const since = (at: number) => formatTime(Math.max(zero, at))
  const open = now < until // until the scenario ends, an unknown verdict is shown as open
  return (
    <div class="plot">
      <header>
        <h2>{title}</h2>
        {store.source.editing && <ScenarioEditor edit={store.source.editing} />}
        <span class="soft">
          {since(now)} of {since(until)}
        </span>
      </header>
      {next && next.at > now && (
        <p class="next">
          <span>Next: {next.text}</span>
          <b>in {formatDuration(next.at - now)}</b>
        </p>
      )}
      <ul class="claims" aria-label="Claims">
        {claims
          .map((c) => (open && c.verdict === 'unknown' ? { ...c, verdict: 'open' as const, detail: '' } : c))
          .map((c) => (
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
    </div>
  )
}
