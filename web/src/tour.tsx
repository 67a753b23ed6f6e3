// The guided tour: one idea per step, on the network that the page shows. A step ends once the record contains the
// reader's action, made with the tour's button or with the page's own controls.
import { useEffect, useRef, useState } from 'preact/hooks'
import { useStore } from './hooks'
import type { Act } from './menus'
import { duel, freeName, made, nameOf, words } from './payments'
import { bets } from './purse'
import { halves, sidesOf } from './scene'
import type { Network } from './source'
import { Defined } from './terms'
import type { Store } from './view'

/** What the tour reads from the record. */
interface Seen {
  names: string[] // running nodes
  sides: string[][]
  paid: boolean // a payment was made since this part of the tour began
  pair?: [string, string] // IDs of two payments of one coin, made since this part of the tour began
  spread: boolean // both are in blocks
  lost?: string // the payment of the pair that is ruled out on every honest node
  traitor?: string
}

interface Step {
  title: string
  text: (s: Seen, store: Store) => string
  next?: string // key of the page's own control for this step
  button?: string // absent if the reader can only wait or bet
  events?: (s: Seen, store: Store) => string[]
  under?: (s: Seen) => boolean // the reader has acted, and the nodes have yet to react
  over?: (s: Seen) => boolean // absent if the button ends the step
}

const bet = (s: Seen) => s.pair && bets.get(s.pair.join(''))
const told = (store: Store, id: string) => `${words(store.record, id).from} → ${words(store.record, id).to}`

/** Two payments of one coin. Each is handed to a node that accepts it: one without the other payment, or a traitor. */
function twice(
  store: Store,
  from: string,
  [one, other]: [string, string],
  [near, far]: [string, string],
  [first, second] = [freeName(store.record), freeName(store.record)],
): string[] {
  return [
    `${from} pays ${one} 5 as ${first} via ${near}`,
    `${from} pays ${other} 5 as ${second} with the coin of ${first} via ${far}`,
  ]
}

const orders: [string, string] = ['ATTACK', 'RETREAT']

const steps: Step[] = [
  {
    title: 'Send a payment',
    next: 's',
    button: 'Pay',
    over: (s) => s.paid,
    text: () =>
      'Every node keeps the same list of payments: that is state machine replication. Send one, and all will hear of it.',
    events: (s, store) => [`${s.names[1]} pays ${s.names[0]} 5 as ${freeName(store.record)}`],
  },
  {
    title: 'Cut the network in two',
    next: 'x',
    button: 'Cut it',
    over: (s) => s.sides.length > 1,
    text: () =>
      'Nodes learn of payments only by messages. Cut the links between two halves: that is a network partition.',
    events: (s) => [
      `cut ${halves(s.names)
        .map((h) => h.join(' '))
        .join(' | ')}`,
    ],
  },
  {
    title: 'Spend one coin twice',
    button: 'Spend it twice',
    over: (s) => s.pair !== undefined,
    text: () => 'Neither side hears the other. So one coin can be spent on both sides: a double spend.',
    events: (s, store) => {
      const [[payer, ...near], far] = s.sides
      return twice(store, payer, [near[0] ?? far[1], far[0]], [payer, far[0]])
    },
  },
  {
    title: 'Which payment will survive?',
    over: (s) => bet(s) !== undefined || s.sides.length < 2,
    text: (s) =>
      s.spread
        ? 'Both sides answered: that is availability. But they contradict each other: consistency is lost. The CAP theorem says that a network that is cut must give up one of the two. Place your bet.'
        : 'Nodes add payments to their list in blocks. Wait until a block on each side contains its payment.',
  },
  {
    title: 'Heal the network',
    next: 'h',
    button: 'Heal it',
    under: (s) => s.sides.length < 2,
    over: (s) => s.sides.length < 2 && (!s.pair || s.lost !== undefined),
    text: (s) =>
      s.sides.length > 1
        ? 'Messages arrive again once the links are healed. Then every node follows the branch with more proof of work.'
        : 'The nodes compare their branches. All will follow the one with more proof of work.',
    events: () => ['heal'],
  },
  {
    title: 'One history again',
    button: 'Continue',
    text: (s, store) => {
      const lost =
        s.lost &&
        `${bet(s) ? `You ${bet(s) === s.lost ? 'lost' : 'won'} your bet: ` : ''}${told(store, s.lost)} is undone. That was the price of availability. `
      return `${lost ?? ''}All nodes agree again: that is eventual consistency. Each further block on top of a payment is a confirmation. But a long cut can undo even deep payments: finality is never certain.`
    },
  },
  {
    title: 'Make a node Byzantine',
    button: 'Make it Byzantine',
    over: (s) => s.traitor !== undefined,
    text: (s) =>
      `A cut link is only a fault, but spending one coin twice is a lie. A Byzantine node may do anything, even tell different nodes different things. Let ${s.names.at(-1)} be one.`,
    events: (s) => [`turn ${s.names.at(-1)} equivocating`],
  },
  {
    title: 'The Byzantine generals',
    button: 'Give two orders',
    under: (s) => s.pair !== undefined,
    over: (s) => s.lost !== undefined || !s.traitor,
    text: (s) =>
      s.pair
        ? 'Some nodes received one order first, and the others the other one. The next block decides between them.'
        : `${s.traitor} is a traitor among generals: it orders some to attack and others to retreat, with payments of one coin. Will the honest nodes agree?`,
    events: (s, store) => {
      const others = s.names.filter((n) => n !== s.traitor)
      const free = made(store).every((p) => !orders.includes(nameOf(store.record, p.id)))
      const two: [string, string] = [others[0], others.at(-1)!]
      const names = free ? orders : undefined
      if (store.source.time) return twice(store, s.traitor!, two, [s.traitor!, s.traitor!], names) // it tells each half of the nodes another one
      return ['slow by 5s', ...twice(store, s.traitor!, two, two, names), 'heal'] // real nodes would relay the first order before the second is given
    },
  },
  {
    title: 'All honest nodes obey one order',
    button: 'Play on',
    text: () =>
      'Proof of work solves the problem of the Byzantine generals, as long as honest nodes do most of the mining. Now try what you like, or solve an exercise.',
    events: (s) => (s.traitor ? [`turn ${s.traitor} honest`] : []),
  },
]

/** Summarises the events since a time. */
function look(store: Store, network: Network, since: number): Seen {
  const { record } = store
  const { down, paused, behaviours } = network.faults
  const up = network.nodes.filter((n) => !down.includes(n.name) && !paused.includes(n.name))
  const recent = made(store).filter((p) => p.seen >= since)
  const pair = duel(store, recent)
  const tips = record
    .counted()
    .filter((p) => !behaviours[p.name])
    .map((p) => record.tip(p, store.moment()))
  const depths = pair?.map((id) => tips.map((t) => record.depth(id, t)))
  return {
    names: up.map((n) => n.name),
    sides: sidesOf(network, network.faults).map((s) => s.map((i) => network.nodes[i].name)),
    paid: recent.length > 0,
    pair,
    spread: depths?.every((d) => d.some((n) => (n ?? 0) > 0)) ?? false,
    lost: pair?.find((_, i) => depths![i].every((n) => n === -1)),
    traitor: Object.keys(behaviours).find((n) => behaviours[n] === 'equivocating'),
  }
}

/** Each part of the tour looks at payments made since it began: the first, the double spend, and the two orders. */
const parts = [0, 2, 7]

/**
 * The speed of a simulation from the given step on. Time is paused between the cut and the double spend: the simulator
 * keeps making payments while the network is cut, and the other side knows only coins from before the cut. It is also
 * paused until both orders are given, so that neither arrives before the other.
 */
const paces: { [step: number]: number } = { 0: 1, 2: 0, 3: 10, 7: 0 }

const kept = { at: -1, since: 0 } // the tour continues after a visit to another page

export function Tour({ network, act }: { network: Network; act: Act }) {
  const store = useStore()
  const [at, go] = useState(kept.at)
  const [since, begin] = useState(kept.since)
  const [trouble, setTrouble] = useState('')
  const [busy, setBusy] = useState(false)
  const card = useRef<HTMLElement>(null)
  const step = steps[at]
  const seen = look(store, network, since)
  const enter = (to: number) => {
    if (parts.includes(to)) begin((made(store)[0]?.seen ?? 0) + 1)
    if (to in paces) void store.source.time?.run(paces[to])
    setTrouble('')
    setBusy(false)
    go(to < steps.length && (to !== 6 || network.behaviours) ? to : -1)
  }
  const stop = () => {
    if (store.source.time?.speed === 0) void store.source.time.run(1)
    go(-1)
  }
  const press = () => {
    if (busy || !step?.button) return
    const events = step.events?.(seen, store) ?? []
    setBusy(true)
    void (events.length ? act(...events) : Promise.resolve('')).then((refused) => {
      setTrouble(refused)
      if (refused) setBusy(false)
      else if (!step.over) enter(at + 1)
      else if (step.under && store.source.time?.speed === 0) void store.source.time.run(10)
    })
  }
  const waits = step?.under?.(seen) ?? false
  Object.assign(kept, { at, since })
  useEffect(() => {
    if (store.view.at !== 'live') return
    if (step?.over?.(seen)) enter(at + 1)
    else if (at === 2 && seen.sides.length < 2) enter(1) // healed before the coin was spent
  })
  useEffect(() => {
    if (at >= 0) card.current?.focus({ preventScroll: true })
  }, [at])
  useAnyKey(at >= 0 && !waits ? press : undefined)
  if (!step && network.scenario?.next) return null // the scenario's events would interfere
  if (!step)
    return (
      <p class="tour-offer">
        <button onClick={() => enter(0)}>Take the tour</button>{' '}
        <span class="soft">{steps.length} steps, from a payment to the Byzantine generals</span>
      </p>
    )
  return (
    <section
      ref={card}
      class="tour"
      tabIndex={-1}
      aria-label={`Tour, step ${at + 1} of ${steps.length}`}
      data-next={waits ? undefined : step.next}
    >
      <p class="progress">
        <span aria-hidden="true">
          {steps.map((s, i) => (
            <i key={s.title} class={i < at ? 'past' : i === at ? 'here' : ''} />
          ))}
        </span>{' '}
        {at + 1} of {steps.length}
      </p>
      <h2>{step.title}</h2>
      <p aria-live="polite">
        <Defined text={step.text(seen, store)} />
      </p>
      <footer>
        {step !== steps.at(-1) && (
          <button class="bare" onClick={stop}>
            Stop and play
          </button>
        )}
        {step.button && (
          <button class="strong" disabled={waits || busy} onClick={press}>
            {step.button}
          </button>
        )}
        {!step.button &&
          seen.spread &&
          seen.pair?.map((id) => (
            <button
              key={id}
              class="choice"
              onClick={() => {
                bets.set(seen.pair!.join(''), id)
                store.tell()
              }}
            >
              {told(store, id)}
            </button>
          ))}
      </footer>
      <p class="refused" role="alert">
        {trouble}
      </p>
    </section>
  )
}

/** Calls press on any key that has no other function. */
function useAnyKey(press?: () => void): void {
  const latest = useRef(press)
  latest.current = press
  useEffect(() => {
    const key = (e: KeyboardEvent) => {
      const own = /^(Tab|Escape|Shift|Control|Alt|Meta|Arrow.*|Page.*|Home|End|F\d+|[sxhwpl/?+-])$/.test(e.key)
      if (
        own ||
        e.repeat ||
        e.ctrlKey ||
        e.metaKey ||
        e.altKey ||
        (e.target as Element).closest(
          'input, select, textarea, button, a, summary, dialog, [role=dialog], [data-at], .tree',
        )
      )
        return
      e.preventDefault()
      latest.current?.()
    }
    addEventListener('keydown', key)
    return () => removeEventListener('keydown', key)
  }, [])
}
