// Plots the share of undone payments at each depth that the student has tried, beside the theory.
import { useNarrow } from '../../hooks/common'
import type { LessonShop } from '../../sources/goTypes'
import { t } from '../../text/catalogue'

interface Props {
  shop: LessonShop
  wins: { [depth: number]: number } // of 100 races
  depth?: number
  tryDepth?: (depth: number) => void
}

const width = 344

export function RiskChart({ shop: { risks }, wins, depth, tryDepth }: Props) {
  const height = useNarrow() ? 104 : 330
  const most = Math.max(100 * risks[0] + 6, ...Object.values(wins).map((n) => n + 4)) // in percent
  const x = (depth: number) => ((depth - 0.5) * width) / risks.length
  const y = (percent: number) => height - 2 - ((height - 4) * percent) / most
  const tried = Object.keys(wins).map(Number)
  const theory = (depth: number) => y(100 * risks[depth - 1])
  const spoken = tried.map((d) => t('{count} at {depth} deep', { count: wins[d], depth: d })).join(', ')
  return (
    <figure class="risk-chart">
      <figcaption>
        <b>{t('Undone')}</b> <span class="seen">{t('your races')}</span> <span class="theory">{t('theory')}</span>
      </figcaption>
      <svg
        preserveAspectRatio="xMidYMax"
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={spoken ? t('Payments undone: {counts}', { counts: spoken }) : t('No races yet')}
      >
        <rect class="safe" y={y(1)} width={width} height={y(0) - y(1)} />
        <path class="floor" d={`M0 ${y(0)}H${width}`} />
        {[10, 20, 30, 40].map((percent) => y(percent) > 16 && <GridLine key={percent} y={y(percent)} text={percent} />)}
        <path class="theory" d={tried.map((d, i) => `${i ? 'L' : 'M'}${x(d)} ${theory(d)}`).join('')} />
        {tried.map((d) => (
          <g key={d} class={d === depth ? 'current' : ''}>
            <circle class="theory" cx={x(d)} cy={theory(d)} r={3} />
            <circle class="seen" cx={x(d)} cy={y(wins[d])} r={d === depth ? 7 : 5.5} />
            <text class="seen" x={x(d) + 9} y={y(wins[d]) - 9}>
              {wins[d]}
            </text>
          </g>
        ))}
      </svg>
      <div role="group" aria-label={t('Try a depth')}>
        {risks.map((_, i) => (
          <button
            key={i}
            class={i + 1 in wins ? 'tried' : ''}
            aria-pressed={i + 1 === depth}
            disabled={!tryDepth}
            onClick={() => tryDepth!(i + 1)}
          >
            {i + 1}
          </button>
        ))}
      </div>
      <p>
        {t('blocks that you wait for')} <span class="safe">{t('safe: at most 1 %')}</span>
      </p>
    </figure>
  )
}

function GridLine({ y, text }: { y: number; text: number }) {
  return (
    <g class="grid-line">
      <path d={`M0 ${y}H${width}`} />
      <text x={width} y={y - 5}>
        {t('{share} %', { share: text })}
      </text>
    </g>
  )
}
