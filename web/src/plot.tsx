// A scenario that is under way: its title, the next event, and each claim as open, passed or failed.
import { Editor } from './edit'
import { useStore } from './hooks'
import type { Claim, Plot } from './source'
import { clock, span } from './words'

const verdicts: { [v in Claim['verdict']]: string } = {
  open: '○ open',
  pass: '✓ passed',
  fail: '✕ failed',
  unknown: '? unknown',
}

export function Claims({ plot: { title, zero, until, next, claims } }: { plot: Plot }) {
  const store = useStore()
  const now = Math.min(store.moment(), until)
  const since = (at: number) => clock(Math.max(zero, at))
  const open = now < until // what cannot be decided yet may still come true
  return (
    <div class="plot">
      <header>
        <h2>{title}</h2>
        {store.source.edit && <Editor edit={store.source.edit} />}
        <span class="soft">
          {since(now)} of {since(until)}
        </span>
      </header>
      {next && next.at > now && (
        <p class="next">
          <span>Next: {next.text}</span>
          <b>in {span(next.at - now)}</b>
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
