// The first page of a network that can be acted on: what just happened, the network, its payments, and time.
import { useEffect, useRef, useState } from 'preact/hooks'
import { Gain } from './gain'
import { useKeptFocus, useNarrow, useStore, useTitle } from './hooks'
import { LinkMenu, NodeMenu, type Act } from './menus'
import { Diagram, spotsOf, type Spot, type Target } from './network'
import { Exercises } from './exercise'
import { duel, freeName, made, nameOf, words } from './payments'
import { Claims } from './plot'
import { Payments } from './purse'
import { boxFor, faultsAt, halves, partings, sidesOf } from './scene'
import type { Faults, Network } from './source'
import { story, type Story } from './story'
import { Time } from './time'
import { Defined } from './terms'
import { Tour } from './tour'
import { steps, type Journey } from './travel'
import type { Store } from './view'
import { clock } from './words'

/** A payment that is being made: the next click on a node says who is paid. */
interface Paying {
  from: string
  again: string // the id of the payment whose coin it spends; '' if it takes another one
}

export function Play({ network }: { network: Network }) {
  const store = useStore()
  const narrow = useNarrow()
  const [open, setOpen] = useState<Target>()
  const [paying, setPaying] = useState<Paying>()
  const [amount, setAmount] = useState('5')
  const [trouble, setTrouble] = useState('')
  const [journey, setJourney] = useState<Journey>()
  const opener = useRef<Element | null>(null)
  const { record, source } = store
  const faults = faultsAt(network, store.view.at)
  const peers = record.counted()
  const sides = faults ? sidesOf(network, faults) : []
  const spot = (name: string): Spot =>
    spotsOf(store, network, faults, boxFor(network.nodes.length, false)).find((s) => s.name === name)!
  useEffect(() => {
    const soon = (source.time?.speed ?? 0) > 10 // a simulation as fast as this has news, which are drawn with the answers
    void record.fetch().then(
      (more) => more && !soon && store.tell(),
      () => {},
    ) // the next pull tells what is wrong
  })
  const { asks, tools, start = 0 } = source.exercises?.current()?.exercise ?? {}
  const apply: Act | undefined =
    source.act &&
    (async (...events) => {
      try {
        if (start && store.view.at !== 'live') store.visit(Math.max(store.view.at, network.scenario!.zero + start)) // earlier actions do not count
        await store.act(...events)
        return ''
      } catch (e) {
        return plain((e as Error).message)
      }
    })
  const act = asks?.length || tools?.length ? undefined : apply // where other actions are against the rules, only the exercise offers some
  const close = () => {
    setOpen(undefined)
    ;(opener.current as SVGElement | null)?.focus()
  }
  const run = (...events: string[]) => void act?.(...events).then(setTrouble)
  const begin = (from: string, again = '') => {
    setOpen(undefined)
    setTrouble('')
    setPaying({ from, again })
  }
  const choose = (target: Target, by: Element) => {
    opener.current = by
    if (!paying) return setOpen(target)
    if (!('node' in target) || target.node === paying.from) return
    run(payment(store, network, faults, paying, target.node, amount))
    setPaying(undefined)
  }
  const travel = (block: string) => {
    const trips = source.trips?.(block) ?? []
    if (trips.length) setJourney({ height: record.byID.get(block)?.height ?? 0, trips, began: performance.now() })
  }
  const newest = story(store, network)
  const say: Story = paying
    ? {
        text: `Whom does ${paying.from} pay${paying.again ? ' with the same coin' : ''}? Click a node.`,
        more: paying.again
          ? 'Only one of the two payments can last.'
          : 'A payment takes two clicks: who pays, and who is paid.',
        mood: 'calm',
      }
    : newest
  useKeys(store, {
    s: () => act && begin(payer(store, network)),
    x: () => act && sides.length < 2 && run(cutInTwo(network)),
    h: () => act && run('heal'),
    w: () => newest.see?.what === 'travel' && travel(newest.see.block),
    Escape: () => (open ? close() : setPaying(undefined)),
  })
  const pair = duel(store, made(store))
  return (
    <div class="play">
      <Said story={say} run={run} journey={journey} travel={source.trips ? travel : undefined} />
      <section class="net" aria-label="Network">
        <Diagram
          network={network}
          faults={faults}
          narrow={narrow}
          picked={open}
          ringed={paying?.from}
          journey={journey}
          done={() => setJourney(undefined)}
          choose={choose}
        />
        {act && (
          <Acts
            network={network}
            faults={faults}
            paying={paying}
            amount={amount}
            setAmount={setAmount}
            cancel={() => setPaying(undefined)}
            pay={() => begin(payer(store, network))}
            run={run}
            from={(from) => setPaying({ from, again: '' })}
            trouble={trouble}
          />
        )}
        {open && 'link' in open && act && faults && (
          <LinkMenu
            key={open.link.join()}
            ends={open.link.map(spot) as [Spot, Spot]}
            faults={faults}
            act={act}
            close={close}
          />
        )}
      </section>
      {open && 'node' in open && (
        <NodeMenu
          key={open.node}
          spot={spot(open.node)}
          network={network}
          faults={faults}
          act={act}
          pay={() => begin(open.node)}
          close={close}
        />
      )}
      <Payments
        peers={peers}
        sides={sides.map((s) => s.flatMap((i) => peers.find((p) => p.id === network.nodes[i].peer) ?? []))}
        again={act && ((id) => begin(words(record, id).from, id))}
      >
        {act && network.nodes.length > 2 && (!network.scenario || source.time) && !source.exercises?.current() && (
          <Tour network={network} act={act} />
        )}
        {apply && <Exercises network={network} act={apply} />}
        {network.scenario && <Claims plot={network.scenario} />}
        {!network.scenario && <Gain network={network} faults={faults} />}
      </Payments>
      <Time
        parted={partings(network)}
        coins={[
          ...(pair ?? []),
          ...record.payments
            .slice(-40)
            .map((p) => p.id)
            .filter((id) => words(record, id).memo && !pair?.includes(id))
            .slice(-4),
        ]}
      />
    </div>
  )
}

/** Explanations of the reasons for which a node rejects a payment, by the codes in its message. */
const reasons: [RegExp, string][] = [
  [
    /missingorspent|txn-mempool-conflict/,
    'it knows that the coin is spent. A node on the other side of a cut does not.',
  ],
  [/premature-spend-of-coinbase/, 'the coin is too new. Try again after the next blocks.'],
]

/** A refusal without error codes, where there is an explanation. Most messages are clear already. */
function plain(message: string): string {
  const reason = reasons.find(([code]) => code.test(message))
  return reason ? message.replace(/ the payment: .*/s, ` the payment: ${reason[1]}`) : message
}

/** Single keys, anywhere but in a field or menu. */
function useKeys(store: Store, keys: { [key: string]: () => unknown }): void {
  const latest = useRef(keys)
  latest.current = keys
  useEffect(() => {
    const press = (e: KeyboardEvent) => {
      if (
        e.ctrlKey ||
        e.metaKey ||
        e.altKey ||
        localStorage.getItem('keys') === 'off' ||
        (e.target as Element).closest('input, select, textarea, [role=dialog]')
      )
        return
      latest.current[e.key]?.()
    }
    addEventListener('keydown', press)
    return () => removeEventListener('keydown', press)
  }, [store])
}

/** The node that pays if none is chosen: the one that is looked from, if it runs. */
function payer(store: Store, network: Network): string {
  const up = network.nodes.filter(
    (n) => !network.faults.down.includes(n.name) && !network.faults.paused.includes(n.name),
  )
  return (up.find((n) => n.peer === store.view.from) ?? up[0] ?? network.nodes[0]).name
}

const cutInTwo = (network: Network): string =>
  `cut ${halves(network.nodes.map((n) => n.name))
    .map((h) => h.join(' '))
    .join(' | ')}`

/**
 * The event that pays a node. A coin that is spent again is handed to a node that has not heard of the first payment:
 * one on the other side of a cut, or a Byzantine node that makes use of it.
 */
function payment(
  store: Store,
  network: Network,
  faults: Faults | undefined,
  { from, again }: Paying,
  to: string,
  amount: string,
): string {
  const { record } = store
  const event = `${from} pays ${to} ${amount} as ${freeName(record)}`
  const first = again && nameOf(record, again)
  if (!first) return event
  const name = (i: number) => network.nodes[i].name
  const other = (faults ? sidesOf(network, faults) : [])
    .filter((side) => !side.some((i) => name(i) === from))
    .flat()
    .map(name)
  const helper = Object.entries(faults?.behaviours ?? {}).find(
    ([, is]) => is === 'equivocating' || is === 'double-spending',
  )?.[0]
  return `${event} with the coin of ${first} via ${other.includes(to) ? to : (other[0] ?? helper ?? to)}`
}

function Said({
  story: { text, more, mood, see },
  run,
  journey,
  travel,
}: {
  story: Story
  run: (...events: string[]) => void
  journey?: Journey
  travel?: (block: string) => void
}) {
  const store = useStore()
  const { record, view } = store
  const box = useRef<HTMLElement>(null)
  useKeptFocus(box)
  useTitle(text)
  const spoken = text.replace(/( up to block|[.:]).*/, '.') // not every block is worth a word
  const name = (peer: string) => record.peers.find((p) => p.id === peer)?.name ?? peer
  return (
    <header ref={box} tabIndex={-1} class={`said ${record.lost ? 'quiet' : mood}`}>
      <h1>
        {record.lost && 'Last known: '}
        {text}
      </h1>
      <p class="hidden" role="status">
        {spoken}
      </p>
      <p>
        {view.at !== 'live' && <strong>At {clock(store.moment())}. </strong>}
        {journey ? `Block ${journey.height} reached ${steps(journey, name)}` : <Defined text={more} />}{' '}
        {see?.what === 'travel' && travel && !journey && view.at === 'live' && (
          <button class="link-like" onClick={() => travel(see.block)}>
            Watch it travel
          </button>
        )}
        {see?.what === 'again' && view.at === 'live' && (
          <button class="link-like" onClick={() => store.visit(see.at)}>
            See it again
          </button>
        )}
        {see?.what === 'do' && (
          <button class="link-like" onClick={() => run(...see.events())}>
            {see.label}
          </button>
        )}
        {see?.what === 'from' && (
          <button class="link-like" onClick={() => store.lookFrom(see.peer.id)}>
            See what {see.peer.name} sees
          </button>
        )}
      </p>
      {record.status?.warnings.map((w) => (
        <p class="warning" key={w}>
          {w}
        </p>
      ))}
    </header>
  )
}

interface ActsProps {
  network: Network
  faults?: Faults
  paying?: Paying
  amount: string
  setAmount: (amount: string) => void
  from: (payer: string) => void
  cancel: () => void
  pay: () => void
  run: (...events: string[]) => void
  trouble: string
}

/** The buttons under the network, always in the same order. The one that is filled is the next step. */
function Acts({ network, faults, paying, amount, setAmount, from, cancel, pay, run, trouble }: ActsProps) {
  const row = useRef<HTMLDivElement>(null)
  useKeptFocus(row)
  const parted = faults ? sidesOf(network, faults).length > 1 : false
  const broken = (faults?.links.length ?? 0) > 0
  const traitors = Object.keys(faults?.behaviours ?? {})
  return (
    <div class="acts" ref={row}>
      {paying ? (
        <>
          {!paying.again && (
            <label>
              <span class="hidden">Who pays</span>
              <select value={paying.from} onChange={(e) => from(e.currentTarget.value)}>
                {network.nodes.map((n) => (
                  <option key={n.name}>{n.name}</option>
                ))}
              </select>
            </label>
          )}
          <label>
            <span class="hidden">Amount in CRN</span>
            <select value={amount} onChange={(e) => setAmount(e.currentTarget.value)}>
              {['1', '2', '5', '9'].map((a) => (
                <option key={a} value={a}>
                  {a} CRN
                </option>
              ))}
            </select>
          </label>
          <button key="cancel" onClick={cancel}>
            Cancel
          </button>
        </>
      ) : (
        <>
          <button
            key="pay"
            class={!broken && traitors.length === 0 ? 'strong' : ''}
            aria-keyshortcuts="s"
            onClick={pay}
          >
            <span class="desk">Send a payment</span>
            <span class="phone">Pay</span>
          </button>
          {!parted && network.nodes.length > 1 && (
            <button key="cut" aria-keyshortcuts="x" onClick={() => run(cutInTwo(network))}>
              Cut <span class="desk">the network</span> in two
            </button>
          )}
          {broken && (
            <button key="heal" class="strong" aria-keyshortcuts="h" onClick={() => run('heal')}>
              Heal all
            </button>
          )}
          {!broken && traitors.length > 0 && (
            <button key="honest" class="strong" onClick={() => run(...traitors.map((t) => `turn ${t} honest`))}>
              Make {traitors.length === 1 ? traitors[0] : 'all'} honest
            </button>
          )}
          {!trouble && <span class="soft desk">or click any node or link</span>}
        </>
      )}
      <p class="refused" role="alert">
        {trouble}
      </p>
    </div>
  )
}
