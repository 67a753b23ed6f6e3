// The controls of time: the buttons that all pages share, the slider of the agreement page, and keyboard shortcuts.
import { useStore } from '../hooks/common'
import { replaySpeeds, type Store } from '../model/store'
import { t, tc } from '../text/catalogue'
import { formatDuration, formatTime } from '../text/format'

/** Controls the speed of a running simulation. In all other cases, it controls the replay of the past. */
export function PlayButton() {
  const store = useStore()
  const { view, source } = store
  const live = view.at === 'live'
  const atEnd = live && store.hasEnded()
  const own = live && !atEnd ? source.time : undefined
  const paused = own ? own.speed === 0 : live ? atEnd : view.playing === 0
  const speed = own ? own.speed : view.playing
  const list = own ? own.speeds : replaySpeeds
  const setSpeed = (speed: number) => {
    if (own) return void own.setSpeed(speed)
    if (atEnd) store.seek(0) // a run that has ended is replayed from its start
    store.play(speed)
  }
  return (
    <div>
      <button onClick={() => setSpeed(paused ? 1 : 0)}>{paused ? tc('time', 'Play') : t('Pause')}</button>
      {(own || !live) && (
        <select aria-label={t('Speed')} value={speed || 1} onChange={(e) => setSpeed(Number(e.currentTarget.value))}>
          {list.map((s) => (
            <option key={s} value={s}>
              {s}×
            </option>
          ))}
        </select>
      )}
    </div>
  )
}

export function LiveButton() {
  const store = useStore()
  if (store.timeline.lost)
    return (
      <div>
        <span class="soft">no answer</span>
      </div>
    )
  const live = store.view.at === 'live'
  const [latest, back] = store.hasEnded() ? [t('the end'), t('back to the end')] : [t('live'), t('back to live')]
  return (
    <div>
      <button class="bare live" aria-pressed={live} onClick={() => store.goLive()}>
        {live ? `● ${latest}` : back}
      </button>
    </div>
  )
}

/** Describes the selected time for screen readers. */
export function describeTime(store: Store): string {
  const time = formatTime(store.time())
  const ended = store.hasEnded()
  if (store.view.at === 'live') return ended ? t('{time}, the end', { time }) : t('{time}, live', { time })
  const duration = formatDuration(store.timeline.now() - store.time())
  return ended
    ? t('{time}, {duration} before the end', { time, duration })
    : t('{time}, {duration} ago', { time, duration })
}

/** The controls of Play, with a slider for the whole history, and zoom buttons. */
export function TimeControls() {
  const store = useStore()
  const { timeline, view } = store
  const now = timeline.now()
  const first = Math.min(timeline.startTime || now, now)
  const live = view.at === 'live'
  return (
    <div class="controls" role="group" aria-label="Time">
      <PlayButton />
      <input
        type="range"
        min={Math.floor(first / 1000)}
        max={Math.ceil(now / 1000)}
        step={1}
        value={live ? Math.ceil(now / 1000) : Math.floor(store.time() / 1000)}
        aria-label="The moment looked at"
        aria-valuetext={describeTime(store)}
        onInput={(e) => store.seek(Number(e.currentTarget.value) * 1000)}
      />
      <LiveButton />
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
