// How a block travelled, in slow motion, from the times when the nodes received it.
import { useEffect, useState } from 'preact/hooks'
import type { Box, Point } from './scene'
import type { Trip } from './source'
import { group, span } from './words'

export interface Journey {
  height: number
  trips: Trip[]
  began: number // by performance.now()
}

const whole = 3000 // ms that the slowest way takes

const bounds = ({ trips }: Journey): [number, number] => [
  Math.min(...trips.map((t) => t.sent)),
  Math.max(...trips.map((t) => t.arrives)),
]

/** The same in words. */
export function steps({ trips }: Journey, name: (peer: string) => string): string {
  const [begin] = bounds({ trips } as Journey)
  const order = [...trips].sort((a, b) => a.arrives - b.arrives)
  const shown = order.slice(0, 6).map((t) => `${name(t.to)} after ${span(t.arrives - begin)}`)
  return `${shown.join(', ')}${order.length > 6 ? ` and ${order.length - 6} more` : ''}.`
}

export function Travel({
  journey,
  spots,
  box,
  done,
}: {
  journey: Journey
  spots: (Point & { peer?: { id: string } })[]
  box: Box
  done: () => void
}) {
  const [now, tick] = useState(0)
  useEffect(() => {
    let frame = 0
    const next = () => {
      const passed = performance.now() - journey.began
      tick(passed)
      if (passed < whole + 1200) frame = requestAnimationFrame(next)
      else done()
    }
    next()
    return () => cancelAnimationFrame(frame)
  }, [journey])
  const [begin, end] = bounds(journey)
  const at = begin + (Math.min(now, whole) / whole) * Math.max(1, end - begin)
  const place = (peer: string) => spots.find((s) => s.peer?.id === peer)
  return (
    <g aria-hidden="true">
      {journey.trips.map((t) => {
        const [a, b] = [place(t.from), place(t.to)]
        if (!a || !b || at < t.sent) return null
        const part = Math.min(1, (at - t.sent) / Math.max(1, t.arrives - t.sent))
        const [x, y] = [a.x + part * (b.x - a.x), a.y + part * (b.y - a.y)]
        return (
          <g key={`${t.from} ${t.to}`}>
            <line class="went" x1={a.x} y1={a.y} x2={x} y2={y} />
            {part < 1 && (
              <>
                <ellipse class="stone d1 new" cx={x} cy={y} rx={box.node * 0.58} ry={box.node * 0.33} />
                <text x={x} y={y + 0.5} font-size={box.node * 0.41}>
                  {group(journey.height)}
                </text>
              </>
            )}
          </g>
        )
      })}
    </g>
  )
}
