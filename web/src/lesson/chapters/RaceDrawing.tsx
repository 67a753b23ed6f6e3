// Draws an attack as two cairns on one stone. The taller one wins.
import { Cup, FaceShape } from '../../components/Face'
import { useNarrow } from '../../hooks/common'
import { t, tn } from '../../text/catalogue'
import type { Race } from './race'
import './race.css'

/** Sizes in SVG units. `left` and `right` are the centres of the cairns, and `room` is their greatest height. */
const sizes = {
  wide: { width: 797, height: 430, left: 300, right: 500, radius: 88, floor: 366, room: 250, stone: 75 },
  narrow: { width: 358, height: 378, left: 92, right: 268, radius: 78, floor: 334, room: 190, stone: 63 },
}

type Size = typeof sizes.wide
type Props = { race: Race; size: Size }

export function RaceDrawing({ race }: { race: Race }) {
  const narrow = useNarrow()
  const base = narrow ? sizes.narrow : sizes.wide
  const { others, you, depth, paidAt, fork } = race
  const size = { ...base, stone: Math.min(base.stone, base.room / Math.max(others, you, paidAt - 1 + depth)) }
  const { width, height, left, right, radius, floor } = size
  const middle = (left + right) / 2
  const thick = narrow ? 36 : 46
  return (
    <svg
      class="race"
      viewBox={`0 0 ${width} ${height}`}
      role="img"
      aria-label={t('others {others}, you {you}', { others, you })}
    >
      <rect
        class="shared"
        x={left - radius - 8}
        y={floor + 1}
        width={right - left + 2 * radius + 16}
        height={thick}
        rx={thick / 2}
      />
      <text x={middle} y={floor + 1 + thick / 2}>
        {t('block {height}, which all share', { height: fork })}
      </text>
      <Score x={left} name="others" blocks={others} />
      <text class="colon" x={middle} y={66}>
        :
      </text>
      <Score x={right} name="you" blocks={you} />
      <Coffee race={race} size={size} narrow={narrow} />
      <Cairn race={race} size={size} />
      <Cairn race={race} size={size} yours />
      {!narrow && <Miners race={race} />}
      {!narrow && you > others && <Lead race={race} size={size} />}
    </svg>
  )
}

/** Returns the style of a text that must fit a width, in any language. */
const fit = (text: string, width: number, size = 14) => ({ fontSize: Math.min(size, width / (0.6 * text.length)) })

function Score({ x, name, blocks }: { x: number; name: string; blocks: number }) {
  return (
    <g class={`score of-${name}`}>
      <text class="who" x={x} y={26}>
        {name === 'you' ? t('you') : t('others')}
      </text>
      <text class="count" x={x} y={68}>
        {blocks}
      </text>
    </g>
  )
}

function Cairn({ race, size: { left, right, radius, floor, stone }, yours }: Props & { yours?: boolean }) {
  const count = yours ? race.you : race.others
  const [theirs, mine] = race.state === 'won' ? ['lost', 'common'] : ['common', race.secret ? 'secret' : 'public']
  const look = yours ? mine : theirs
  const noteAt = yours ? 1 : race.paid ? race.paidAt : 0
  const stones = Array.from({ length: count }, (_, i) => {
    const x = (yours ? right : left) + [0, 3, -2][i % 3]
    const y = floor - (i + 0.5) * stone
    const [rx, ry] = [radius - 3 - Math.min(i * 7, (i * 36) / count), stone / 2 - Math.min(1.5, stone / 16)]
    const note = i + 1 === noteAt && (yours ? t('you keep the coin') : t('you pay ben'))
    const twoLines = note && stone >= 50
    return (
      <g key={i} class={`dropped ${look} deep-${Math.min(3, count - i)}`}>
        {yours && look !== 'common' ? (
          <rect x={x - rx} y={y - ry} width={2 * rx} height={2 * ry} rx={Math.min(9, ry / 2)} />
        ) : (
          <ellipse cx={x} cy={y} rx={rx} ry={ry} />
        )}
        {stone >= 17 && (twoLines || !note) && (
          <text class={stone >= 30 ? 'height' : ''} x={x} y={twoLines ? y - 11 : y}>
            {race.fork + i + 1}
          </text>
        )}
        {stone >= 17 && note && (
          <text x={x} y={twoLines ? y + 11 : y} style={fit(note, 2 * rx)}>
            {note}
          </text>
        )}
      </g>
    )
  })
  return <g>{stones}</g>
}

/** Marks the height at which the shop serves. */
function Coffee({ race: { served, depth, paidAt, others }, size, narrow }: Props & { narrow: boolean }) {
  const { left, floor, stone } = size
  const level = floor - (paidAt - 1 + depth) * stone
  const y = narrow ? Math.min(level, floor - others * stone) : Math.min(level, 240) // above the stones or the miners
  const [cup, text] = narrow ? [26, 56] : [48, 92]
  const title = served ? t('Coffee served') : t('Coffee comes')
  const when = tn('at {n} block deep', 'at {n} blocks deep', depth)
  const room = (narrow ? size.right : left) - size.radius - text + (narrow ? 0 : 16)
  return (
    <g class={`coffee ${served ? 'served' : ''}`}>
      <path d={narrow ? `M4 ${level}H${left + 80}` : `M20 ${y}H186L206 ${level}H${left + 20}`} />
      <Cup x={cup} y={y - (narrow ? 19 : 28)} scale={narrow ? 0.8 : 1.3} />
      <text class="title" x={text} y={y - (narrow ? 30 : 39)} style={fit(title, room * 0.9)}>
        {title}
      </text>
      <text class="soft" x={text} y={y - (narrow ? 13 : 18)} style={fit(when, room)}>
        {when}
      </text>
    </g>
  )
}

function Miners({ race: { share, convinced, secret, state } }: { race: Race }) {
  const yours = state === 'won' ? 'common' : 'rival' // once all agree, the winner is the common branch
  return (
    <g>
      {Array.from({ length: 11 }, (_, i) => (
        <FaceShape
          key={i}
          face={i < convinced ? yours : 'common'}
          x={44 + 32 * (i < 3 ? i + 0.5 : (i - 3) % 4)}
          y={282 + (i < 3 ? 0 : i < 7 ? 30 : 60)}
          r={13}
        />
      ))}
      <Team x={92} name={tn('{n} node', '{n} nodes', 11)} share={100 - share} />
      <FaceShape face={yours} x={704} y={326} r={30} />
      <text class={`height on-${yours}`} x={704} y={325} style={fit(t('you'), 46, 17)}>
        {t('you')}
      </text>
      <Team
        x={704}
        name={secret && state !== 'ready' ? t('in secret') : tn('{n} node', '{n} nodes', 1)}
        share={share}
      />
    </g>
  )
}

function Team({ x, name, share }: { x: number; name: string; share: number }) {
  return (
    <>
      <text class="title" x={x} y={380}>
        {name}
      </text>
      <text class="soft" x={x} y={400}>
        {t('{share} % of the mining', { share })}
      </text>
    </>
  )
}

function Lead({ race: { you, others }, size: { right, radius, floor, stone } }: Props) {
  const [top, bottom] = [floor - you * stone + 2, floor - others * stone - 2]
  return (
    <g class="lead">
      <path d={`M${right + radius + 4} ${top}h8V${bottom}h-8`} />
      <text x={right + radius + 24} y={Math.min(270, (top + bottom) / 2)}>
        {tn('{n} block ahead', '{n} blocks ahead', you - others)}
      </text>
    </g>
  )
}
