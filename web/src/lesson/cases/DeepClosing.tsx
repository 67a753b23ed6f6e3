// The closing question of chapter 6: the safe depth against another attacker, by the formula that the races follow.
import { useState } from 'preact/hooks'
import { useNarrow } from '../../hooks/common'
import type { LessonShop } from '../../sources/goTypes'
import { t, tn } from '../../text/catalogue'
import { useChapter } from '../useChapter'
import { ClosingFrame, useProblem } from './Closing'
import { Shares } from './Tally'

const deepest = 24

export function DeepClosing() {
  const { simulator, student } = useChapter()
  const { variant, answered } = useProblem()
  const share = variant.share!
  const [{ own, curves }] = useState(() => {
    const own = simulator.call<LessonShop>('shop', undefined, BigInt(student))
    return { own, curves: [own.share, share].map((s) => simulator.call<number[]>('risks', undefined, s, deepest)) }
  })
  const safe = 1 + curves[1].findIndex((risk) => risk <= 0.01)
  const seen = safe
    ? tn('Against {share} %, you must wait for {n} block.', 'Against {share} %, you must wait for {n} blocks.', safe, {
        share,
      })
    : t('Against {share} %, the risk stays at 100 %, however long you wait.', { share })
  return (
    <ClosingFrame
      brief={t('A new attacker comes to your shop, with {share} % of the mining.', { share })}
      hint={tn(
        'Against {share} %, you had to wait for {n} block.',
        'Against {share} %, you had to wait for {n} blocks.',
        own.safe,
        { share: own.share },
      )}
      seen={answered && seen}
      why={t(
        'The stronger the attacker, the longer you must wait. From half of the mining on, waiting no longer helps.',
      )}
      stage={
        <div class="case">
          <Shares share={share} names={[t('others'), t('attacker')]} />
          <figure class="curves">
            <figcaption>
              <b>{t('Risk in the long run')}</b>
              <span class="teal">{t('against {share} %', { share: own.share })}</span>
              <span class="square">{t('against {share} %', { share })}</span>
            </figcaption>
            <Curves curves={answered ? curves : curves.slice(0, 1)} />
            <p>{t('blocks that you wait for')}</p>
          </figure>
        </div>
      }
    />
  )
}

/** Plots risks by depth on a logarithmic scale, and marks the first depth of each curve that is safe. */
function Curves({ curves }: { curves: number[][] }) {
  const [width, height] = useNarrow() ? [358, 220] : [797, 380]
  const x = (depth: number) => 62 + ((depth - 1) * (width - 76)) / (deepest - 1)
  const y = (risk: number) => 14 - (Math.log10(risk) * (height - 44)) / 3
  return (
    <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={t('Risk in the long run')}>
      <rect class="safe" x={x(1)} y={y(0.01)} width={x(deepest) - x(1)} height={y(0.001) - y(0.01)} />
      {[100, 10, 1, 0.1].map((share) => (
        <g key={share} class="level">
          <path d={`M${x(1)} ${y(share / 100)}H${x(deepest)}`} />
          <text x={x(1) - 8} y={y(share / 100)}>
            {t('{share} %', { share })}
          </text>
        </g>
      ))}
      {[1, 4, 8, 12, 16, 20, 24].map((depth) => (
        <text key={depth} x={x(depth)} y={height - 12}>
          {depth}
        </text>
      ))}
      {curves.map((risks, i) => {
        const safe = 1 + risks.findIndex((risk) => risk <= 0.01)
        const points = risks.flatMap((risk, d) => (risk >= 0.001 ? `${x(d + 1)},${y(risk)}` : []))
        return (
          <g key={i} class={i ? 'square' : 'teal'}>
            <polyline points={points.join(' ')} />
            {safe > 0 && <circle cx={x(safe)} cy={y(risks[safe - 1])} r={12} />}
            {safe > 0 && (
              <text x={x(safe)} y={y(risks[safe - 1])}>
                {safe}
              </text>
            )}
          </g>
        )
      })}
    </svg>
  )
}
