// The sentence that says whether the nodes agree, and what the network is like.
import { useMemo } from 'preact/hooks'
import { useStore, useTitle } from './hooks'
import { tell } from './payment'
import { changes, ruledOut, type Change } from './reorg'
import { saying } from './sentence'
import type { Store } from './view'
import { amount, clock, count, list, rate, short, span } from './words'

const told = 60_000 // ms that a reorganisation stays on the first page

export function Headline() {
  const store = useStore()
  const { record } = store
  const { status, mining } = record
  const { text, more, mood } = saying(store)
  const live = store.view.at === 'live'
  const spoken = useMemo(() => text.replace(/( up to block|[.:]).*/, '.'), [mood]) // not every block is worth a word
  const at = store.moment()
  const { run } = record.source
  const Title = run ? 'h2' : 'h1' // a report begins with a title of its own
  useTitle(run ? `${run.title}: ${run.verdict}` : text)
  return (
    <header class={`headline ${record.lost ? 'quiet' : mood}`}>
      <Title>
        {record.lost && 'Last known: '}
        {text}
      </Title>
      <p class="hidden" role="status">
        {spoken}
      </p>
      <p class="aside">
        {(!live || record.lost) && (
          <strong class="past">
            {run ? `At ${clock(at)}.` : `${clock(at)}, ${span(record.source.now() + record.ahead - at)} ago.`}{' '}
          </strong>
        )}
        {more}
      </p>
      {worthTelling(store, at).map((c) => (
        <Told key={c.at + c.from.id} store={store} c={c} />
      ))}
      {live && !run && status && mining && (
        <p class="facts">
          <span>{pace(store)}</span>
          <span>{rate(mining.networkhashps)}</span>
          <span>difficulty {mining.difficulty.toPrecision(3)}</span>
          <a href="#/waiting">{count(status.mempool.count, 'payment waits', 'payments wait')}</a>
          <a href="#/reorganisations">
            {count(status.reorgs.count, 'reorganisation', 'reorganisations')} here
            {status.reorgs.count > 0 && `, deepest ${status.reorgs.deepest}`}
          </a>
        </p>
      )}
      {live &&
        status?.warnings.map((w) => (
          <p class="warning" key={w}>
            {w}
          </p>
        ))}
    </header>
  )
}

/** The latest reorganisations; at the end of a report the deepest of the run. */
function worthTelling(store: Store, at: number): Change[] {
  const { run } = store.source
  const whole = run && store.view.at === 'live'
  const list = changes(store, whole ? run.zero : at - told, at)
  return (whole ? list.sort((a, b) => b.undone - a.undone) : list).slice(0, 2)
}

/** A reorganisation, where it is seen. */
function Told({ store, c }: { store: Store; c: Change }) {
  const lost = ruledOut(store, c)
  return (
    <p class="change">
      {list(c.peers.map((p) => p.name))} gave up {count(c.undone, 'block', 'blocks')} for {c.applied} with more work.{' '}
      {lost.map((id) => {
        const face = store.record.face(id)
        const said = face && tell(face, store.record.labels)
        return (
          <span key={id}>
            {said ? `${said.amounts.map(amount).join(' + ')} ${said.from} → ${list(said.to)}` : 'Payment'} (
            <a class="id" href={'#/payment/' + id}>
              {short(id)}
            </a>
            ) is ruled out.{' '}
          </span>
        )
      })}
      {store.view.at === 'live' && (
        <button class="quiet" onClick={() => store.visit(c.at - 1)}>
          see it happen
        </button>
      )}
    </p>
  )
}

/** How fast blocks came lately. */
function pace(store: Store): string {
  const from = store.viewpoint()
  let b = from && store.record.tip(from, store.moment())
  const last = b
  let n = 0
  while (b?.parent && n < 20 && b.parent.height > 0) {
    b = b.parent
    n++
  }
  if (!last || !b || n === 0) return ''
  return `a block every ${span((last.at - b.at) / n)}`
}
