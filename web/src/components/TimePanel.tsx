// The bottom panel of the play page: the fork tree, its time axis, and the playback buttons.
import { pageScale, useStore, useWidth } from '../hooks/common'
import type { Beliefs } from '../model/beliefs'
import type { PartitionPeriod } from '../model/topology'
import { t, tc } from '../text/catalogue'
import { formatTime, timeOrigin } from '../text/format'
import { ForkTree } from './ForkTree'
import { describeTime, handleTimeKey, LiveButton, PlayButton } from './TimeControls'

interface Props {
  beliefs: Beliefs
  partitions: PartitionPeriod[]
  markedPayments: string[]
}

export function TimePanel({ beliefs, partitions, markedPayments }: Props) {
  const store = useStore()
  const [box, pixels] = useWidth<HTMLDivElement>()
  const scale = pageScale()
  store.fit(pixels / scale)
  return (
    <section class="time" aria-label={t('Time')} onKeyDown={(e) => handleTimeKey(e, store)}>
      <PlayButton />
      <div class="tree-area" ref={box}>
        <ForkTree beliefs={beliefs} marked={markedPayments} />
        {pixels > 0 && <Axis width={pixels / scale} unit={scale} partitions={partitions} />}
      </div>
      <LiveButton />
    </section>
  )
}

function Axis({ width, unit, partitions }: { width: number; unit: number; partitions: PartitionPeriod[] }) {
  const store = useStore()
  const { timeline, view } = store
  const left = store.leftEdge()
  const at = store.time()
  const x = (time: number) => ((time - left) * width) / view.width
  const step = store.tickInterval(width)
  const now = x(at)
  const half = (text: string) => 4 * text.length + 2 // half the width of a label
  const labels = [{ x: Math.min(now, width - half(formatTime(at))), text: formatTime(at), kind: 'tip' }]
  const put = (x: number, text: string, kind: string) => {
    const free = labels.every((w) => Math.abs(w.x - x) >= half(w.text) + half(text))
    if (x > half(text) && x < width - half(text) && free) labels.push({ x, text, kind })
  }
  for (const p of partitions) {
    put(x(p.from), tc('event', 'cut'), 'event')
    if (p.until && p.until <= at) put(x(p.until), tc('event', 'healed'), 'event good')
  }
  for (let tick = timeOrigin + Math.ceil((left - timeOrigin) / step) * step; tick < at; tick += step)
    if (tick >= timeOrigin) put(x(tick), formatTime(tick), '')
  const begin = timeline.startTime || at
  return (
    <div
      class="axis"
      role="slider"
      tabIndex={0}
      aria-label={t('The moment looked at')}
      aria-valuemin={0}
      aria-valuemax={Math.ceil((timeline.now() - begin) / 1000)}
      aria-valuenow={Math.max(0, Math.round((at - begin) / 1000))}
      aria-valuetext={describeTime(store)}
      onClick={(e) =>
        store.seek(left + ((e.clientX - e.currentTarget.getBoundingClientRect().left) / unit / width) * view.width)
      }
    >
      <svg aria-hidden="true" width={width * unit} height={26 * unit} viewBox={`0 0 ${width} 26`}>
        <line x1={0} x2={width} y1={7} y2={7} />
        {partitions.map(({ from, until = at }) => (
          <line key={from} class="was-cut" x1={x(Math.min(from, at))} x2={x(Math.min(until, at))} y1={7} y2={7} />
        ))}
        {labels.map((w) => (
          <text key={`${w.kind} ${w.text}`} class={w.kind} x={w.x} y={22}>
            {w.text}
          </text>
        ))}
        <circle class="knob" cx={now} cy={7} r={6} />
      </svg>
    </div>
  )
}
