// Going through time: the slider, its buttons, and their keys.
import { useStore } from './hooks'
import { speeds, type Store } from './view'
import { clock, span } from './words'

export function Controls() {
  const store = useStore()
  const { record, view } = store
  const now = record.now()
  const first = Math.min(record.began || now, now)
  const live = view.at === 'live'
  const end = store.source.run ? 'the end' : 'now'
  return (
    <div class="controls" role="group" aria-label="Time">
      <button class="hold" onClick={() => store.play(view.playing ? 0 : 1)} aria-pressed={view.playing > 0}>
        {live ? 'hold' : view.playing ? 'pause' : 'play'}
      </button>
      <label class="speed">
        <span class="hidden">speed</span>
        <select value={view.playing || 1} disabled={live} onChange={(e) => store.play(Number(e.currentTarget.value))}>
          {speeds.map((s) => (
            <option key={s} value={s}>
              {s}×
            </option>
          ))}
        </select>
      </label>
      <input
        type="range"
        min={Math.floor(first / 1000)}
        max={Math.ceil(now / 1000)}
        step={1}
        value={live ? Math.ceil(now / 1000) : Math.floor(store.moment() / 1000)}
        aria-label="The moment looked at"
        aria-valuetext={live ? end : `${clock(store.moment())}, ${span(now - store.moment())} before ${end}`}
        onInput={(e) => store.go(Number(e.currentTarget.value) * 1000)}
      />
      {record.lost ? (
        <span class="live">no answer</span>
      ) : (
        <button class={live ? 'live on' : 'live'} aria-pressed={live} onClick={() => store.live()}>
          {live ? (store.source.run ? end : 'live') : `back to ${end}`}
        </button>
      )}
      <span class="zoom">
        <button aria-label="Show less time" onClick={() => store.zoom(1 / 1.6)}>
          +
        </button>
        <button aria-label="Show more time" onClick={() => store.zoom(1.6)}>
          −
        </button>
      </span>
    </div>
  )
}

/** Arrows go through time, plus and minus show less and more of it. */
export function keys(e: KeyboardEvent, store: Store): void {
  if (e.ctrlKey || e.metaKey || e.altKey || (e.target as Element).closest('input, select, textarea')) return
  const step = store.record.spacing * 1000 * (e.shiftKey ? 10 : 1)
  const act: { [key: string]: () => void } = {
    ArrowLeft: () => store.go(store.moment() - step),
    ArrowRight: () => store.go(store.moment() + step),
    Home: () => store.go(0),
    End: () => store.live(),
    '+': () => store.zoom(1 / 1.6),
    '=': () => store.zoom(1 / 1.6),
    '-': () => store.zoom(1.6),
    l: () => store.live(),
    p: () => store.play(store.view.playing ? 0 : 1),
  }
  if (!act[e.key]) return
  e.preventDefault()
  act[e.key]()
}
