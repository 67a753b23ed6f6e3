// A slow-motion replay of how a block propagated through the network.
import { useEffect, useState } from 'preact/hooks'
import { useLatest } from '../hooks/common'
import type { DiagramSize, Point } from '../model/topology'
import type { Hop } from '../sources/source'
import { formatDuration, formatNumber } from '../text/format'

export interface Replay {
  height: number
  hops: Hop[]
  began: number // start of the replay, by performance.now()
}

const replayDuration = 3000 // in ms, however long the propagation really took

const bounds = ({ hops }: Replay): [number, number] => [
  Math.min(...hops.map((t) => t.sent)),
  Math.max(...hops.map((t) => t.arrives)),
]

/** Lists when each node received the block, as a sentence. */
export function describeReplay({ hops }: Replay, name: (peer: string) => string): string {
  const [begin] = bounds({ hops } as Replay)
  const order = [...hops].sort((a, b) => a.arrives - b.arrives)
  const shown = order.slice(0, 6).map((t) => `${name(t.to)} after ${formatDuration(t.arrives - begin)}`)
  return `${shown.join(', ')}${order.length > 6 ? ` and ${order.length - 6} more` : ''}.`
}

interface Props {
  replay: Replay
  nodes: (Point & { peer?: { id: string } })[]
  box: DiagramSize
  done: () => void
}

export function Propagation({ replay, nodes, box, done }: Props) {
  const [now, tick] = useState(0)
  const onDone = useLatest(done)
  useEffect(() => {
    let frame = 0
    const next = () => {
      const passed = performance.now() - replay.began
      tick(passed)
      if (passed < replayDuration + 1200) frame = requestAnimationFrame(next)
      else onDone.current()
    }
    next()
    return () => cancelAnimationFrame(frame)
  }, [replay, onDone])
  const [begin, end] = bounds(replay)
  const at = begin + (Math.min(now, replayDuration) / replayDuration) * Math.max(1, end - begin)
  const place = (peer: string) => nodes.find((s) => s.peer?.id === peer)
  return (
    <g aria-hidden="true">
      {replay.hops.map((t) => {
        const [a, b] = [place(t.from), place(t.to)]
        if (!a || !b || at < t.sent) return null
        const part = Math.min(1, (at - t.sent) / Math.max(1, t.arrives - t.sent))
        const [x, y] = [a.x + part * (b.x - a.x), a.y + part * (b.y - a.y)]
        return (
          <g key={`${t.from} ${t.to}`}>
            <line class="hop" x1={a.x} y1={a.y} x2={x} y2={y} />
            {part < 1 && (
              <>
                <ellipse class="stone d1 new" cx={x} cy={y} rx={box.nodeRadius * 0.58} ry={box.nodeRadius * 0.33} />
                <text x={x} y={y + 0.5} font-size={box.nodeRadius * 0.41}>
                  {formatNumber(replay.height)}
                </text>
              </>
            )}
          </g>
        )
      })}
    </g>
  )
}
