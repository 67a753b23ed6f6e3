// Time: the fork tree, which one drags to go back, its axis, and the controls beside it.
import type { ComponentChildren } from 'preact'
import { keys } from './controls'
import { unit, useStore, useWidth } from './hooks'
import type { Parted } from './scene'
import { roomFor, Tree } from './tree'
import { speeds } from './view'
import { clock, span, zero } from './words'

export function Time({ parted, coins }: { parted: Parted[]; coins: string[] }) {
  const store = useStore()
  const [box, pixels] = useWidth<HTMLDivElement>()
  const scale = unit()
  store.fit(pixels / scale, roomFor(store.record.counted(), pixels / scale))
  return (
    <section class="time" aria-label="Time" onKeyDown={(e) => keys(e, store)}>
      <Play />
      <div class="course" ref={box}>
        {pixels > 0 && (
          <>
            <Tree width={pixels} unit={scale} parted={parted} coins={coins} />
            <Axis width={pixels / scale} unit={scale} parted={parted} />
          </>
        )}
      </div>
      <Live />
    </section>
  )
}

/** A simulation can be stopped and run at any speed; of real nodes only the past can be played. */
function Play() {
  const store = useStore()
  const {
    view,
    source: { time },
  } = store
  const live = view.at === 'live'
  const own = live ? time : undefined
  const still = own ? own.speed === 0 : !live && view.playing === 0
  const fast = own ? own.speed : view.playing
  const list = own ? own.speeds : speeds
  const turn = (speed: number) => (own ? void own.run(speed) : store.play(speed))
  return (
    <div>
      <button onClick={() => turn(still ? 1 : 0)}>{still ? 'Play' : 'Pause'}</button>
      {(own || !live) && (
        <select aria-label="Speed" value={fast || 1} onChange={(e) => turn(Number(e.currentTarget.value))}>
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

function Live() {
  const store = useStore()
  if (store.record.lost)
    return (
      <div>
        <span class="soft">no answer</span>
      </div>
    )
  const live = store.view.at === 'live'
  return (
    <div>
      <button class="bare live" aria-pressed={live} onClick={() => store.live()}>
        {live ? '● live' : 'back to live'}
      </button>
    </div>
  )
}

function Axis({ width, unit, parted }: { width: number; unit: number; parted: Parted[] }) {
  const store = useStore()
  const { record, view } = store
  const left = store.left()
  const at = store.moment()
  const x = (t: number) => ((t - left) * width) / view.width
  const step = store.step(width)
  const now = x(at)
  const words: { x: number; text: string; kind: string }[] = [{ x: now, text: clock(at), kind: 'tip' }]
  const put = (x: number, text: string, kind: string) => {
    if (x > 16 && x < width - 16 && !words.some((w) => Math.abs(w.x - x) < 44)) words.push({ x, text, kind })
  }
  for (const p of parted) {
    put(x(p.from), 'cut', 'event')
    if (p.until && p.until <= at) put(x(p.until), 'healed', 'event good')
  }
  const marks: ComponentChildren[] = []
  for (let t = zero + Math.ceil((left - zero) / step) * step; t < at; t += step) if (t >= zero) put(x(t), clock(t), '')
  for (const w of words)
    marks.push(
      <text key={`${w.kind} ${w.text}`} class={w.kind} x={w.x} y={22}>
        {w.text}
      </text>,
    )
  const begin = record.began || at
  return (
    <div
      class="axis"
      role="slider"
      tabIndex={0}
      aria-label="The moment looked at"
      aria-valuemin={0}
      aria-valuemax={Math.ceil((record.now() - begin) / 1000)}
      aria-valuenow={Math.max(0, Math.round((at - begin) / 1000))}
      aria-valuetext={view.at === 'live' ? `${clock(at)}, live` : `${clock(at)}, ${span(record.now() - at)} ago`}
      onClick={(e) =>
        store.go(left + ((e.clientX - e.currentTarget.getBoundingClientRect().left) / unit / width) * view.width)
      }
    >
      <svg aria-hidden="true" width={width * unit} height={26 * unit} viewBox={`0 0 ${width} 26`}>
        <line x1={0} x2={width} y1={7} y2={7} />
        {marks}
        <circle class="knob" cx={now} cy={7} r={6} />
      </svg>
    </div>
  )
}
