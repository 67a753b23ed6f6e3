// Draws a hundred races, each as two small cairns. A click or the arrow keys pick one.
import { useNarrow } from '../../hooks/common'
import type { SimRaceScore } from '../../sources/goTypes'
import { t } from '../../text/catalogue'
import { racesPerDepth } from './shop'

const grids = {
  wide: { columns: 10, width: 41, height: 39, radius: 6.5 },
  narrow: { columns: 20, width: 17.9, height: 34, radius: 3.2 },
}

interface Props {
  races: SimRaceScore[]
  picked: number
  pick: (index: number) => void
}

export function RaceGrid({ races, picked, pick }: Props) {
  const grid = useNarrow() ? grids.narrow : grids.wide
  const { columns, width, height } = grid
  const onKeyDown = (e: KeyboardEvent) => {
    const by = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns }[e.key]
    if (!by) return
    e.preventDefault()
    if (races[picked + by]) pick(picked + by)
  }
  const race = races.at(picked)
  return (
    <figure class="race-grid">
      <figcaption>
        <span class="others">{t('others')}</span> <span class="attacker">{t('attacker')}</span>{' '}
        <span class="head-start">{t('head start')}</span> <span class="won">{t('attacker won')}</span>
      </figcaption>
      <svg
        viewBox={`-1 -1 ${columns * width} ${(racesPerDepth / columns) * height}`}
        role="slider"
        tabindex={race ? 0 : -1}
        aria-label={t('Race shown in the tree')}
        aria-valuenow={picked + 1}
        aria-valuemin={1}
        aria-valuetext={
          race &&
          t('race {number}: others {others}, attacker {attacker}', {
            number: picked + 1,
            others: race.public,
            attacker: race.attacker,
          })
        }
        onKeyDown={onKeyDown}
      >
        {Array.from({ length: racesPerDepth }, (_, i) => (
          <g
            key={i}
            class={`${!races[i] ? 'unrun' : races[i].undone ? 'won' : ''} ${race && i === picked ? 'picked' : ''}`}
            transform={`translate(${(i % columns) * width} ${Math.floor(i / columns) * height})`}
            onClick={() => races[i] && pick(i)}
          >
            <rect width={width - 2} height={height - 2} rx={grid.radius} />
            {races[i] && <Cairns score={races[i]} grid={grid} />}
          </g>
        ))}
      </svg>
    </figure>
  )
}

function Cairns({ score, grid: { width, height, radius } }: { score: SimRaceScore; grid: typeof grids.wide }) {
  const stone = Math.min(score.undone ? 6 : 4, (height - 9) / Math.max(score.public, score.attacker))
  const middle = width / 2 - 1
  const pile = (count: number, shape: (y: number) => string) =>
    Array.from({ length: count }, (_, i) => shape(height - 6 - (i + 0.5) * stone)).join('')
  const oval = (y: number) => `M${middle - 0.7} ${y}a${radius} ${stone * 0.47} 0 1 0 0 .01z`
  const slab = (y: number) => `M${middle + 1.2} ${y - stone * 0.4}h${2 * radius - 1}v${stone * 0.8}h${1 - 2 * radius}z`
  return (
    <>
      <path class="others" d={pile(score.public, oval)} />
      <path class="attacker" d={pile(score.attacker, slab)} />
      <path
        class="head-start"
        d={`M${middle + 1.2} ${height - 6 - Math.max(stone, 3)}h${2 * radius - 1}V${height - 6}h${1 - 2 * radius}z`}
      />
    </>
  )
}
