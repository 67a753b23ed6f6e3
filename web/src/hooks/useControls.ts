// The state behind the play page's controls: the open menu, the payment being made, and the last error.
import { useRef, useState } from 'preact/hooks'
import { paymentName } from '../model/payments'
import type { Store } from '../model/store'
import { faultsAt, isStopped, ownNodes, sidesOf } from '../model/topology'
import { NoAnswerError, type Faults, type Network } from '../sources/source'
import { useScopedState } from './useScopedState'

/** Applies scenario events. Resolves to an error message, or to '' on success. */
export type ApplyEvents = (...events: string[]) => Promise<string>

/** A node or a link that the user has clicked, identified by node names. */
export type Target = { node: string } | { link: [string, string] }

/** A payment whose payer has been chosen. The next click on a node chooses the recipient. */
export interface PendingPayment {
  from: string
  again: string // ID of the payment whose coin is spent again, or '' for an ordinary payment
}

export type Controls = ReturnType<typeof useControls>

export function useControls(store: Store, network: Network) {
  const [selected, setSelected] = useScopedState<Target>(() => store.restarts)
  const [paying, setPaying] = useScopedState<PendingPayment>(() => store.restarts)
  const [amount, setAmount] = useState('5')
  const [error, setError] = useActionError(store)
  const opener = useRef<Element | null>(null) // gets the focus back when the menu closes
  const faults = faultsAt(network, store.actionTime())
  const { asks, tools, start = 0 } = store.source.exercises?.current()?.exercise ?? {}
  const payments = useRepeatGuard(store)
  const applyUnrestricted = store.source.applyEvent && payments.guard(eventApplier(store, network, start))
  // Exercises with questions or tools forbid all other actions.
  const applyEvents = asks?.length || tools?.length ? undefined : applyUnrestricted
  const run = (...events: string[]) => void applyEvents?.(...events).then(setError)
  return {
    faults,
    selected,
    paying,
    amount,
    setAmount,
    error,
    applyUnrestricted,
    applyEvents,
    canPay: !!applyEvents && ownNodes(network).length > 1, // a single node has nobody to pay
    run,
    /** Handles a click on a node or link: completes the pending payment, or else opens a menu. */
    select: (target: Target, by: Element) => {
      opener.current = by
      if (!paying) return setSelected(target)
      if (!('node' in target) || target.node === paying.from) return
      run(paymentEvent(store, network, faults, paying, target.node, amount))
      setPaying(undefined)
    },
    closeMenu: () => {
      setSelected(undefined)
      ;(opener.current as SVGElement | null)?.focus()
    },
    startPayment: (from = defaultPayer(store, network), again = '') => {
      setSelected(undefined)
      setError('')
      payments.allowRepeat()
      setPaying({ from, again })
    },
    cancelPayment: () => setPaying(undefined),
  }
}

/** Keeps the reason why an action has failed, until another run begins, or the lab or a node stops or comes back. */
export function useActionError(store: Store): [string, (error: string) => void] {
  const [error = '', setError] = useScopedState<string>(() => {
    const { down, paused } = store.source.network!.faults
    return JSON.stringify([store.restarts, store.timeline.lost, down, paused])
  })
  return [error, setError]
}

const repeatTime = 1500 // in ms; covers a slow double click, and the update that removes a used button

/**
 * Keeps every control from paying twice for a double click, or for a key that is held down. Events that pay are not
 * applied again while they are under way, or for `repeatTime` afterwards: the repeat gets the result of the first call.
 */
function useRepeatGuard(store: Store) {
  const last = useRef<{ key: string; result: Promise<string>; until: number } | undefined>(undefined)
  const guard =
    (apply: ApplyEvents): ApplyEvents =>
    (...events) => {
      const key = [store.restarts, ...events].join('\n')
      const pays = events.some((event) => event.split(' ')[1] === 'pays')
      if (pays && last.current?.key === key && performance.now() < last.current.until) return last.current.result
      const action = { key, result: apply(...events), until: Infinity }
      last.current = action
      return action.result.finally(() => (action.until = performance.now() + repeatTime))
    }
  return { guard, allowRepeat: () => (last.current = undefined) }
}

/** Returns a function that applies events, but not before `start`: earlier actions in an exercise are not marked. */
function eventApplier(store: Store, network: Network, start: number): ApplyEvents {
  return async (...events) => {
    try {
      if (start && store.view.at !== 'live') store.seekExact(Math.max(store.view.at, network.scenario!.zero + start))
      await store.applyEvents(...events)
      return ''
    } catch (e) {
      if (e instanceof NoAnswerError) return 'The lab does not answer.'
      return explainRejection((e as Error).message, sidesOf(network, network.faults).length > 1)
    }
  }
}

/** Replaces a reject code that users run into, and the details that follow it, with a plain explanation. */
function explainRejection(message: string, isCut: boolean): string {
  const advice = isCut
    ? 'Both sides know a payment from before a cut, so make a new one during the cut.'
    : 'Cut the network first, and then make both payments.'
  return message
    .replace(/\S*(missingorspent|txn-mempool-conflict).*/s, `it knows that the coin is spent. ${advice}`)
    .replace(/\S*premature-spend-of-coinbase.*/s, 'the coin is too new. Try again after the next blocks.')
}

/** Returns the viewpoint node if it is running, and otherwise the first running node. */
function defaultPayer(store: Store, network: Network): string {
  const up = network.nodes.filter((n) => !isStopped(network.faults, n.name))
  return (up.find((n) => n.peer === store.view.from) ?? up[0] ?? network.nodes[0]).name
}

/**
 * Returns the scenario event for a payment. A double spend is submitted to a node that will accept it: one on the other
 * side of a partition, or a Byzantine node.
 */
function paymentEvent(
  store: Store,
  network: Network,
  faults: Faults | undefined,
  { from, again }: PendingPayment,
  to: string,
  amount: string,
): string {
  const { timeline } = store
  const event = `${from} pays ${to} ${amount} as #1`
  const first = again && paymentName(timeline, again)
  if (!first) return event
  const name = (i: number) => network.nodes[i].name
  const other = (faults ? sidesOf(network, faults) : [])
    .filter((side) => !side.some((i) => name(i) === from))
    .flat()
    .map(name)
  const behaviours = faults?.behaviours ?? {}
  const helper =
    behaviours[from] === 'double-spending'
      ? from // such a node takes only its own payment for a refund
      : Object.keys(behaviours).find((node) => behaviours[node] === 'equivocating')
  return `${event} with the coin of ${first} via ${other.includes(to) ? to : (other[0] ?? helper ?? to)}`
}
