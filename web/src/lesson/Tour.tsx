// The guided tour, which teaches one idea per step on the displayed network. A step ends when the timeline shows the
// expected action, whether the user took it with the tour's button or with the page's own controls.
import { useEffect, useRef, useState } from 'preact/hooks'
import { ErrorMessage } from '../components/ErrorMessage'
import { TextWithTerms } from '../components/TextWithTerms'
import { useStore, useWindowEvent } from '../hooks/common'
import type { ApplyEvents } from '../hooks/useControls'
import { latestDoubleSpend, newPaymentName, paymentName, paymentText, userPayments } from '../model/payments'
import type { Store } from '../model/store'
import { sidesOf, splitInHalves } from '../model/topology'
import type { Network } from '../sources/source'

/** The state of the network, reduced to what the tour's steps depend on. */
interface TourState {
  names: string[] // names of the running nodes
  sides: string[][]
  paid: boolean // true if a payment was made in this section of the tour
  pair?: [string, string] // IDs of a double spend made in this section of the tour
  bet?: string // the payment of `pair` that the user has bet on
  spread: boolean // true if both payments of `pair` are in blocks
  lost?: string // the payment of `pair` that is conflicted on every honest node
  byzantineNode?: string
}

interface Step {
  title: string
  text: (s: TourState, store: Store) => string
  next?: string // shortcut key of the page's button for this step, which gets highlighted
  button?: string // label; undefined if the user can only wait or bet
  events?: (s: TourState, store: Store) => string[]
  inProgress?: (s: TourState) => boolean // the user has acted, but the nodes have not reacted yet
  finished?: (s: TourState) => boolean // undefined if pressing the button ends the step
}

const describePayment = (store: Store, id: string) =>
  `${paymentText(store.timeline, id).from} → ${paymentText(store.timeline, id).to}`

/**
 * Returns the events for two payments that spend one coin. `near` and `far` are the nodes that they are submitted to.
 * `far` must accept the second payment, so it must be Byzantine or not know the first.
 */
function doubleSpendEvents(
  store: Store,
  from: string,
  [one, other]: [string, string],
  [near, far]: [string, string],
  [first, second] = [newPaymentName(store.timeline), newPaymentName(store.timeline)],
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
    finished: (s) => s.paid,
    text: () =>
      'Every node keeps the same list of payments: that is state machine replication. Send one, and all will hear of it.',
    events: (s, store) => [`${s.names[1]} pays ${s.names[0]} 5 as ${newPaymentName(store.timeline)}`],
  },
  {
    title: 'Cut the network in two',
    next: 'x',
    button: 'Cut it',
    finished: (s) => s.sides.length > 1,
    text: () =>
      'Nodes learn of payments only by messages. Cut the links between two halves: that is a network partition.',
    events: (s) => [
      `cut ${splitInHalves(s.names)
        .map((h) => h.join(' '))
        .join(' | ')}`,
    ],
  },
  {
    title: 'Spend one coin twice',
    button: 'Spend it twice',
    finished: (s) => s.pair !== undefined,
    text: () => 'Neither side hears the other. So one coin can be spent on both sides: a double spend.',
    events: (s, store) => {
      const [[payer, ...near], far] = s.sides
      return doubleSpendEvents(store, payer, [near[0] ?? far[1], far[0]], [payer, far[0]])
    },
  },
  {
    title: 'Which payment will survive?',
    finished: (s) => s.bet !== undefined || s.sides.length < 2,
    text: (s) =>
      s.spread
        ? 'Both sides answered: that is availability. But they contradict each other: consistency is lost. The CAP theorem says that a network that is cut must give up one of the two. Place your bet.'
        : 'Nodes add payments to their list in blocks. Wait until a block on each side contains its payment.',
  },
  {
    title: 'Heal the network',
    next: 'h',
    button: 'Heal it',
    inProgress: (s) => s.sides.length < 2,
    finished: (s) => s.sides.length < 2 && (!s.pair || s.lost !== undefined),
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
        `${s.bet ? `You ${s.bet === s.lost ? 'lost' : 'won'} your bet: ` : ''}${describePayment(store, s.lost)} is undone. That was the price of availability. `
      return `${lost ?? ''}All nodes agree again: that is eventual consistency. Each further block on top of a payment is a confirmation. But a long cut can undo even deep payments: finality is never certain.`
    },
  },
  {
    title: 'Make a node Byzantine',
    button: 'Make it Byzantine',
    finished: (s) => s.byzantineNode !== undefined,
    text: (s) =>
      `A cut link is only a fault, but spending one coin twice is a lie. A Byzantine node may do anything, even tell different nodes different things. Let ${s.names.at(-1)} be one.`,
    events: (s) => [`turn ${s.names.at(-1)} equivocating`],
  },
  {
    title: 'The Byzantine generals',
    button: 'Give two orders',
    inProgress: (s) => s.pair !== undefined,
    finished: (s) => s.lost !== undefined || !s.byzantineNode,
    text: (s) =>
      s.pair
        ? 'Some nodes received one order first, and the others the other one. The next block decides between them.'
        : `${s.byzantineNode} is a traitor among generals: it orders some to attack and others to retreat, with payments of one coin. Will the honest nodes agree?`,
    events: (s, store) => {
      const others = s.names.filter((n) => n !== s.byzantineNode)
      const free = userPayments(store).every((p) => !orders.includes(paymentName(store.timeline, p.id)))
      const two: [string, string] = [others[0], others.at(-1)!]
      const names = free ? orders : undefined
      if (store.source.time)
        // A simulated equivocating node sends a different payment to each half of its peers.
        return doubleSpendEvents(store, s.byzantineNode!, two, [s.byzantineNode!, s.byzantineNode!], names)
      // Slow the links, or real nodes would relay the first payment before the second is submitted.
      return ['slow by 5s', ...doubleSpendEvents(store, s.byzantineNode!, two, two, names), 'heal']
    },
  },
  {
    title: 'All honest nodes obey one order',
    button: 'Play on',
    text: () =>
      'Proof of work solves the problem of the Byzantine generals, as long as honest nodes do most of the mining. Now try what you like, or solve an exercise.',
    events: (s) => (s.byzantineNode ? [`turn ${s.byzantineNode} honest`] : []),
  },
]

/** Computes the tour's state, considering only payments seen at or after `since`. */
function tourState(store: Store, network: Network, since: number): TourState {
  const { timeline } = store
  const { down, paused, behaviours } = network.faults
  const up = network.nodes.filter((n) => !down.includes(n.name) && !paused.includes(n.name))
  const recent = userPayments(store).filter((p) => p.seen >= since)
  const pair = latestDoubleSpend(store, recent)
  const tips = timeline
    .nodes()
    .filter((p) => !behaviours[p.name])
    .map((p) => timeline.tip(p, store.time()))
  const depths = pair?.map((id) => tips.map((t) => timeline.depth(id, t)))
  return {
    names: up.map((n) => n.name),
    sides: sidesOf(network, network.faults).map((s) => s.map((i) => network.nodes[i].name)),
    paid: recent.length > 0,
    pair,
    bet: pair && store.betOn(pair),
    spread: depths?.every((d) => d.some((n) => (n ?? 0) > 0)) ?? false,
    lost: pair?.find((_, i) => depths![i].every((n) => n === -1)),
    byzantineNode: Object.keys(behaviours).find((n) => behaviours[n] === 'equivocating'),
  }
}

/** The steps that begin a new section. Each section ignores the payments made before it. */
const sectionStarts = [0, 2, 7]

/**
 * The simulation speed to set on entering a step. Time is paused between the cut and the double spend, because the
 * other side knows only coins from before the cut, and the simulator's own payments would replace them. It is also
 * paused until both orders are submitted, so that neither propagates first.
 */
const stepSpeeds: { [step: number]: number } = { 0: 1, 2: 0, 3: 10, 7: 0 }

const savedProgress = { at: -1, since: 0 } // outlives the component, so that the tour survives navigation

/** Runs the tour's state machine. `at` is the index of the current step, or -1 outside the tour. */
function useTour(store: Store, network: Network, applyEvents: ApplyEvents) {
  const [at, setAt] = useState(savedProgress.at)
  const [since, setSince] = useState(savedProgress.since)
  const [error, setError] = useState('')
  const [busy, setBusy] = useState(false)
  const step = steps[at]
  const state = tourState(store, network, since)
  const enter = (to: number) => {
    if (sectionStarts.includes(to)) setSince((userPayments(store)[0]?.seen ?? 0) + 1)
    if (to in stepSpeeds) void store.source.time?.setSpeed(stepSpeeds[to])
    setError('')
    setBusy(false)
    setAt(to < steps.length && (to !== 6 || network.behaviours) ? to : -1)
  }
  const stop = () => {
    if (store.source.time?.speed === 0) void store.source.time.setSpeed(1)
    setAt(-1)
  }
  const press = () => {
    if (busy || !step?.button) return
    const events = step.events?.(state, store) ?? []
    setBusy(true)
    void (events.length ? applyEvents(...events) : Promise.resolve('')).then((refused) => {
      setError(refused)
      if (refused) setBusy(false)
      else if (!step.finished) enter(at + 1)
      else if (step.inProgress && store.source.time?.speed === 0) void store.source.time.setSpeed(10)
    })
  }
  const waiting = step?.inProgress?.(state) ?? false
  Object.assign(savedProgress, { at, since })
  useEffect(() => {
    if (store.view.at !== 'live') return
    if (step?.finished?.(state)) enter(at + 1)
    else if (at === 2 && state.sides.length < 2) enter(1) // the user healed the cut before spending the coin
  })
  return { at, step, state, error, busy, waiting, enter, stop, press }
}

export function Tour({ network, applyEvents }: { network: Network; applyEvents: ApplyEvents }) {
  const store = useStore()
  const { at, step, state, error, busy, waiting, enter, stop, press } = useTour(store, network, applyEvents)
  const card = useRef<HTMLElement>(null)
  useEffect(() => {
    if (at >= 0) card.current?.focus({ preventScroll: true })
  }, [at])
  useAnyKey(at >= 0 && !waiting ? press : undefined)
  if (!step && network.scenario?.next) return null // the scenario's own events would disturb the tour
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
      data-next={waiting ? undefined : step.next}
    >
      <Progress at={at} />
      <h2>{step.title}</h2>
      <p aria-live="polite">
        <TextWithTerms text={step.text(state, store)} />
      </p>
      <footer>
        {step !== steps.at(-1) && (
          <button class="bare" onClick={stop}>
            Stop and play
          </button>
        )}
        {step.button && (
          <button class="strong" disabled={waiting || busy} onClick={press}>
            {step.button}
          </button>
        )}
        {!step.button && state.spread && state.pair && <BetButtons pair={state.pair} />}
      </footer>
      <ErrorMessage text={error} />
    </section>
  )
}

function Progress({ at }: { at: number }) {
  return (
    <p class="progress">
      <span aria-hidden="true">
        {steps.map((s, i) => (
          <i key={s.title} class={i < at ? 'past' : i === at ? 'here' : ''} />
        ))}
      </span>{' '}
      {at + 1} of {steps.length}
    </p>
  )
}

function BetButtons({ pair }: { pair: [string, string] }) {
  const store = useStore()
  return (
    <>
      {pair.map((id) => (
        <button key={id} class="choice" onClick={() => store.placeBet(pair, id)}>
          {describePayment(store, id)}
        </button>
      ))}
    </>
  )
}

const reservedKeys = /^(Tab|Escape|Shift|Control|Alt|Meta|Arrow.*|Page.*|Home|End|F\d+|[sxhwpl/?+-])$/
const interactiveElements = 'input, select, textarea, button, a, summary, dialog, [role=dialog], [data-at], .tree'

/** Calls `press` when the user presses a key that is not a shortcut or a navigation key. */
function useAnyKey(press?: () => void): void {
  useWindowEvent('keydown', (e) => {
    if (reservedKeys.test(e.key) || e.repeat || e.ctrlKey || e.metaKey || e.altKey) return
    if ((e.target as Element).closest(interactiveElements)) return
    e.preventDefault()
    press?.()
  })
}
