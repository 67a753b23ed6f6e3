// The customers of the two shops in chapter 7.
import type { ComponentChildren } from 'preact'
import { Cup } from '../../components/Face'
import type { Scene, SceneBlock } from '../../sim/scene'
import { t } from '../../text/catalogue'

// Package lab/class/lesson makes the payments, and has the same numbers.
export const servedAt = 2 // the depth at which shop A serves
const honestCustomers = [0, 1, 2, 3]

type State = 'away' | 'waiting' | 'served' | 'undone' | 'refused'

export interface Queue {
  honest: State[]
  cheat?: State
}

/** Returns the customers of shop A and shop B. `tipA` is the tip by which shop A has served. */
export function queuesOf(scene: Scene, tipA: SceneBlock, withCheat: boolean): [Queue, Queue] {
  const [a, b] = [scene.node('hal'), scene.node('kim')]
  const isFinal = (payment: string) => scene.depth(payment, b.tip) > b.tip.height - b.finality!.final.height
  const state = (payment: string, served: boolean): State =>
    served ? 'served' : scene.payment(payment) ? 'waiting' : 'away'
  const atA = (payment: string) => state(payment, scene.depth(payment, tipA) >= servedAt)
  const atB = (payment: string) => state(payment, isFinal(payment))
  const cheatA = atA('A') === 'served' && scene.depth('A2', a.tip) > 0 ? 'undone' : atA('A')
  const cheatB = isFinal('B2') ? 'refused' : atB('B')
  return [
    { honest: honestCustomers.map((i) => atA(`HONESTA${i}`)), cheat: withCheat ? cheatA : undefined },
    { honest: honestCustomers.map((i) => atB(`HONESTB${i}`)), cheat: withCheat ? cheatB : undefined },
  ]
}

const count = ({ honest, cheat }: Queue, ...states: State[]) =>
  [...honest, cheat].filter((s) => states.includes(s!)).length

export const servedBy = (queue: Queue): number => count(queue, 'served', 'undone')

/** `notes` are shown below each shop's customers. */
export function Queues({ queues, notes }: { queues: [Queue, Queue]; notes?: [ComponentChildren, ComponentChildren] }) {
  const shops = [
    [t('Shop A'), t('serves at 2 deep')],
    [t('Shop B'), t('waits for final')],
  ]
  return (
    <div class="shops">
      {queues.map((queue, i) => (
        <div key={i}>
          <p>
            <b>{shops[i][0]}</b> <span class="soft">{shops[i][1]}</span>
          </p>
          <svg
            viewBox="0 0 160 36"
            role="img"
            aria-label={t('served: {served}, waiting: {waiting}', {
              served: servedBy(queue),
              waiting: count(queue, 'waiting'),
            })}
          >
            {queue.honest.map((state, place) => (
              <Customer key={place} x={15 + 31 * place} state={state} />
            ))}
            {queue.cheat && <Customer x={143} state={queue.cheat} cheat />}
          </svg>
          {notes?.[i]}
        </div>
      ))}
    </div>
  )
}

function Customer({ x, state, cheat }: { x: number; state: State; cheat?: boolean }) {
  return (
    <g class={cheat ? 'customer cheat' : 'customer'} data-state={state} transform={`translate(${x} 0)`}>
      <circle cy={9} r={6.5} />
      <path d="M-11 34v-6q0-10 11-10t11 10v6z" />
      {cheat && <path class="mask" d="M-8 7h16v4h-16z" />}
      {(state === 'served' || state === 'undone') && <Cup x={6} y={26} scale={0.45} />}
    </g>
  )
}
