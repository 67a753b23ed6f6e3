// The bottom panel of a home page: the fork tree, and below it the controls of time.
import { pageScale, useStore, useWidth } from '../hooks/common'
import type { Beliefs } from '../model/beliefs'
import type { PartitionPeriod } from '../model/topology'
import { t, tc } from '../text/catalogue'
import { formatTime } from '../text/format'
import { ForkTree } from './ForkTree'
import { describeTime, handleTimeKey, LiveButton, PlayButton } from './TimeControls'

interface Props {
  beliefs: Beliefs
  partitions: PartitionPeriod[]
  markedPayments: string[]
  named?: number[] // as in ForkTree
}

export function TimePanel({ beliefs, partitions, markedPayments, named }: Props) {
  const store = useStore()
  const [box, pixels] = useWidth<HTMLDivElement>()
  store.fit(pixels / pageScale())
  return (
    <section class="time" aria-label={t('Time')} onKeyDown={(e) => handleTimeKey(e, store)}>
      <div class="tree-area" ref={box}>
        <ForkTree beliefs={beliefs} marked={markedPayments} named={named} />
      </div>
      <div class="player">
        <PlayButton />
        <Slider partitions={partitions} />
        <span class="clock">{formatTime(store.time())}</span>
        <LiveButton />
      </div>
    </section>
  )
}

/** Selects a time in the whole history. It has no ticks, because the tree above it has another scale. */
function Slider({ partitions }: { partitions: PartitionPeriod[] }) {
  const store = useStore()
  const [at, now] = [store.time(), store.timeline.now()]
  const begin = store.timeline.startTime || at
  const share = (time: number) => (now > begin ? Math.max(0, Math.min(1, (time - begin) / (now - begin))) : 1)
  const percent = (part: number) => `${(100 * part).toFixed(2)}%`
  const seek = (e: PointerEvent & { currentTarget: Element }) => {
    const { left, width } = e.currentTarget.getBoundingClientRect()
    store.seek(begin + ((e.clientX - left) / width) * (now - begin))
  }
  return (
    <div
      class="axis"
      role="slider"
      tabIndex={0}
      aria-label={t('The moment looked at')}
      aria-valuemin={0}
      aria-valuemax={Math.ceil((now - begin) / 1000)}
      aria-valuenow={Math.max(0, Math.round((at - begin) / 1000))}
      aria-valuetext={describeTime(store)}
      onPointerDown={(e) => {
        e.currentTarget.setPointerCapture(e.pointerId)
        seek(e)
      }}
      onPointerMove={(e) => e.currentTarget.hasPointerCapture(e.pointerId) && seek(e)}
    >
      <i class="played" style={{ width: percent(share(at)) }} />
      {partitions.map(({ from, until = now }) => (
        <i
          key={from}
          class="was-cut"
          title={tc('event', 'cut')}
          style={{ left: percent(share(from)), width: percent(share(until) - share(from)) }}
        />
      ))}
      <i class="knob" style={{ left: percent(share(at)) }} />
    </div>
  )
}
