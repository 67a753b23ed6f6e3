// Draws validators in a row, with a band for the votes of each side. The bands overlap in the traitors.
import { FaceShape, Shield } from '../../components/Face'
import './cases.css'

export interface Seats {
  left: string[]
  traitors: string[]
  right: string[]
}

interface Props {
  seats: Seats
  labels: [left: string, right: string]
  toggle?: (name: string) => void // makes the validators buttons
  locked?: (name: string) => boolean
}

export function Council({ seats: { left, traitors, right }, labels, toggle, locked }: Props) {
  const row = [...left, ...traitors, ...right]
  const percent = (seats: number) => `${(100 * seats) / row.length}%`
  const Seat = toggle ? 'button' : 'span'
  return (
    <div class="council">
      <b class="good">{labels[0]}</b>
      <div>
        <i class="teal" style={{ width: percent(left.length + traitors.length) }} />
        <i class="square" style={{ width: percent(right.length + traitors.length) }} />
        {row.toSorted().map((name) => (
          <Seat
            key={name}
            class="seat"
            style={{ left: percent(row.indexOf(name)), width: percent(1) }}
            {...(toggle && {
              'aria-pressed': traitors.includes(name),
              disabled: locked?.(name),
              onClick: () => toggle(name),
            })}
          >
            <svg viewBox="0 0 48 48" aria-hidden="true">
              <FaceShape
                face={left.includes(name) ? 'common' : right.includes(name) ? 'rival' : 'traitor'}
                x={24}
                y={26}
                r={19}
              />
              <Shield x={38} y={11} scale={0.7} />
            </svg>
            {name}
          </Seat>
        ))}
      </div>
      <b class="amber">{labels[1]}</b>
    </div>
  )
}
