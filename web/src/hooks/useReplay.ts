// The time that the play page's diagram shows. It changes with every frame while a block is seen travelling.
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import type { Store } from '../model/store'
import type { Hop } from '../sources/source'
import { t, tn } from '../text/catalogue'
import { formatDuration, formatList } from '../text/format'
import { useLatest } from './common'

/** A slow-motion replay of how a block spread. */
export interface Replay {
  height: number
  hops: Hop[]
  began: number // start of the replay, by performance.now()
}

const replayDuration = 3000 // in ms, however long the propagation really took
const restDuration = 1200 // how long the end of a replay stays, in ms

const startOf = (hops: Hop[]): number => Math.min(...hops.map((h) => h.sent))

/** Lists when each node received the block, as a sentence. */
export function describeReplay({ height, hops }: Replay, name: (peer: string) => string): string {
  const order = [...hops].sort((a, b) => a.arrives - b.arrives)
  const arrivals = order
    .slice(0, 6)
    .map((h) => t('{node} after {time}', { node: name(h.to), time: formatDuration(h.arrives - startOf(hops)) }))
  if (order.length > 6) arrivals.push(tn('{n} more node', '{n} more nodes', order.length - 6))
  // Translators: {arrivals} is a list such as "ann after 0.1 s and ben after 0.2 s".
  return t('Block {height} reached {arrivals}.', { height, arrivals: formatList(arrivals) })
}

/** Returns the time of a running replay, or else the store's. It calls `done` when the replay has ended. */
export function useReplayTime(store: Store, replay: Replay | undefined, done: () => void): number {
  const onDone = useLatest(done)
  useEffect(() => {
    const timer = replay && window.setTimeout(() => onDone.current(), replayDuration + restDuration)
    return () => window.clearTimeout(timer)
  }, [replay, onDone])
  if (!replay) return store.time()
  const [start, end] = [startOf(replay.hops), Math.max(...replay.hops.map((h) => h.arrives))]
  const part = Math.min(1.1, (performance.now() - replay.began) / replayDuration)
  return Math.min(store.time(), start + part * (end - start))
}

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')

/** Renders the component again with the next frame if `moving`. With reduced motion, it does so only twice a second. */
export function useNextFrame(moving: boolean): void {
  const [, redraw] = useState(0)
  useLayoutEffect(() => {
    if (!moving) return
    const next = () => redraw((n) => n + 1)
    if (reducedMotion.matches) {
      const timer = window.setTimeout(next, 500)
      return () => window.clearTimeout(timer)
    }
    const frame = requestAnimationFrame(next)
    return () => cancelAnimationFrame(frame)
  })
}
