// Draws votes on their way through the network. A vote on a cut link stops halfway, and stays there.
import { Caption, Shield } from '../../components/Face'
import { useNarrow } from '../../hooks/common'
import { between, lessonLayout } from '../../model/layout'
import { t } from '../../text/catalogue'
import type { RunView } from '../useRun'

const barrier = 0.42 // the part of a cut link that a vote travels

export function VoteFlights({ run: { scene, votes } }: { run: RunView }) {
  const { places, radius } = lessonLayout(scene.info.names, useNarrow())
  const stopped = new Set<string>() // directions of links at which a vote is already drawn
  return (
    <g aria-hidden="true">
      {votes.map(({ from, to, sent, arrives, cut }, i) => {
        const [a, b] = [places[from], places[to]]
        const edge = Math.min(barrier, radius / Math.hypot(b.x - a.x, b.y - a.y))
        const part = edge + ((1 - 2 * edge) * (scene.now - sent)) / (arrives - sent)
        const held = cut && part >= barrier
        if (held ? stopped.has(`${from} ${to}`) : scene.now >= arrives) return null
        if (held) stopped.add(`${from} ${to}`)
        const { x, y } = between(a, b, held ? barrier : part)
        return (
          <g key={i} transform={`translate(${x} ${y}) scale(${radius / 26})`}>
            <Vote stopped={held} />
          </g>
        )
      })}
    </g>
  )
}

const Vote = ({ stopped }: { stopped: boolean }) => (
  <g class={stopped ? 'vote stopped' : 'vote'}>
    <Shield x={0} y={0} scale={0.85} empty={stopped} />
    {stopped && <path class="cross" d="M-3.5-3.5l7 7m0-7l-7 7" />}
  </g>
)

export function VoteLegend() {
  const sign = (stopped: boolean) => (
    <svg class="glyph" viewBox="-11 -11 22 22" aria-hidden="true">
      <Vote stopped={stopped} />
    </svg>
  )
  return (
    <>
      <Caption sign={sign(false)} title={t('a vote on its way')} />
      <Caption sign={sign(true)} title={t('stopped by the cut')} />
    </>
  )
}
