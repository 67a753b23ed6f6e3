// The time slider of the agreement page, with its playback and zoom buttons and keyboard shortcuts.
import { useStore } from '../hooks/common'
import { replaySpeeds, type Store } from '../model/store'
import { formatDuration, formatTime } from '../text/format'

export function TimeControls() {
  const store = useStore()
  const { timeline, view } = store
  const now = timeline.now()
  const first = Math.min(timeline.startTime || now, now)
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
          {replaySpeeds.map((s) => (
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
        value={live ? Math.ceil(now / 1000) : Math.floor(store.time() / 1000)}
        aria-label="The moment looked at"
        aria-valuetext={live ? end : `${formatTime(store.time())}, ${formatDuration(now - store.time())} before ${end}`}
        onInput={(e) => store.seek(Number(e.currentTarget.value) * 1000)}
      />
      {timeline.lost ? (
        <span class="live">no answer</span>
      ) : (
        <button class={live ? 'live on' : 'live'} aria-pressed={live} onClick={() => store.goLive()}>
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

/** Handles the keys for seeking, zooming and playback. */
export function handleTimeKey(e: KeyboardEvent, store: Store): void {
  if (e.ctrlKey || e.metaKey || e.altKey || (e.target as Element).closest('input, select, textarea')) return
  const step = store.timeline.spacing * 1000 * (e.shiftKey ? 10 : 1)
  const actions: { [key: string]: () => void } = {
    ArrowLeft: () => store.seek(store.time() - step),
    ArrowRight: () => store.seek(store.time() + step),
    Home: () => store.seek(0),
    End: () => store.goLive(),
    '+': () => store.zoom(1 / 1.6),
    '=': () => store.zoom(1 / 1.6),
    '-': () => store.zoom(1.6),
    l: () => store.goLive(),
    p: () => store.play(store.view.playing ? 0 : 1),
  }
  if (!actions[e.key]) return
  e.preventDefault()
  actions[e.key]()
}
