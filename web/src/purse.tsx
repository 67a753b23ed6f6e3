// What the nodes believe of the payments: a row for each, and two payments of one coin side by side.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { depthName } from './colour'
import { unit, useNarrow, useStore } from './hooks'
import { duel, made, nameOf, words } from './payments'
import type { Depth, Payment, Peer } from './record'
import type { Store } from './view'
import { depthSentence, depthWord, list } from './words'

interface Props {
  peers: Peer[]
  sides: Peer[][] // more than one while the network is cut
  again?: (payment: string) => void // spends its coin once more; none: the network is read-only
  children?: ComponentChildren
}

const wide = 8 // nodes that have a column of their own; more are counted together

/**
 * How many payments there is room for, beside what must always be visible; −1 if even two rivals need less room. It is
 * found by trying, before anything is painted.
 */
function useRoom(box: { current: HTMLElement | null }, payments: number, nodes: number): number {
  const narrow = useNarrow()
  const [rows, set] = useState(3)
  const full = useRef(0) // when there was no room for as many rows as were drawn
  useLayoutEffect(() => {
    const last = box.current?.lastElementChild
    if (narrow || !box.current || !last) return
    const free = (box.current.getBoundingClientRect().bottom - last.getBoundingClientRect().bottom) / unit()
    const next = rows < 0 ? nodes * 30 : 62 // about the height of what the next row adds
    if (free < 0 && rows >= 0) {
      full.current = performance.now()
      set(rows - 1)
    } else if (free > next && rows < payments && performance.now() - full.current > 3000) set(rows + 1)
  })
  return narrow ? 8 : rows
}

export function Payments({ peers, sides, again, children }: Props) {
  const store = useStore()
  const box = useRef<HTMLElement>(null)
  const payments = made(store)
  const pair = current(store, payments, peers)
  const others = payments.filter((p) => !pair?.includes(p.id))
  const rows = useRoom(box, others.length, peers.length)
  const room = Math.max(pair ? 0 : 1, rows)
  const newest = payments.find((p) => nameOf(store.record, p.id))
  return (
    <section ref={box} class="pay" aria-label="Payments">
      {children}
      {pair ? <Duel pair={pair} peers={peers} sides={sides} tight={rows < 0} again={again} /> : <h2>Payments</h2>}
      {others.length === 0 && !pair && (
        <p class="soft">None yet.{again && ' Send one, and see how many blocks deep it lies on each node.'}</p>
      )}
      {others.length > 0 && room > 0 && (
        <div
          class={peers.length > wide ? 'rows many' : 'rows'}
          role="table"
          aria-label="Blocks deep on each node"
          style={{ '--nodes': Math.min(peers.length, wide) }}
        >
          {peers.length <= wide && (
            <div class="row" role="row">
              <span class="soft" role="columnheader">
                blocks deep on
              </span>
              {peers.map((p, i) => (
                <span key={p.id} role="columnheader" class={`who n${i % 8}`} title={p.name}>
                  <Name name={p.name} peers={peers} />
                </span>
              ))}
            </div>
          )}
          {others.slice(0, room).map((p) => (
            <Row key={p.id} payment={p} peers={peers} again={p === newest ? again : undefined} />
          ))}
        </div>
      )}
      {others.length > 0 && room > 0 && (
        <p class="key">
          The deeper a payment lies, the harder it is to undo.
          {others.length > room && (
            <>
              {' '}
              <a href="#/payments">All {payments.length} payments</a>
            </>
          )}
        </p>
      )}
    </section>
  )
}

/**
 * The newest two payments of one coin, until one of them has lost on every node and another payment is made. During an
 * exercise they remain, because they can be the evidence that it asks for.
 */
function current(store: Store, payments: Payment[], peers: Peer[]): [string, string] | undefined {
  const pair = duel(store, payments)
  if (store.source.exercises?.current()) return pair
  const lost = pair?.some((id) =>
    peers.every((p) => store.record.depth(id, store.record.tip(p, store.moment())) === -1),
  )
  return lost && !pair!.includes(payments[0].id) ? undefined : pair
}

/** A name, or what distinguishes it from the others where columns are narrow: "node12" becomes "12". */
function Name({ name, peers }: { name: string; peers: Peer[] }) {
  const number = /^\D+(\d+)$/.exec(name)?.[1]
  return (
    <>
      {peers.length > 3 && number ? (
        <>
          <span aria-hidden="true">{number}</span>
          <span class="hidden">{name}</span>
        </>
      ) : (
        name
      )}
    </>
  )
}

/** The depth of a payment on a node now, or a moment ago while the newest is on its way. */
function useDepths(id: string, peers: Peer[]): Depth[] {
  const store = useStore()
  const { record, source } = store
  const moment = store.moment()
  const depths = peers.map((n) => {
    const tip = record.tip(n, moment)
    const d = record.depth(id, tip)
    return d === undefined ? record.depth(id, tip?.parent) : d
  })
  const arrivals = depths.includes(0) ? source.arrivals?.(id) : undefined
  // Any node that knows a branch can say that a payment is not in it. The payment waits only where it has arrived.
  return depths.map((d, i) =>
    d === 0 && arrivals?.size && !((arrivals.get(peers[i].id) ?? Infinity) <= moment) ? null : d,
  )
}

/** Where a payment is, in a few words. */
function Found({ id, depths }: { id: string; depths: Depth[] }) {
  const { record } = useStore()
  const blocks = record.about(id).blocks.flatMap((b) => record.byID.get(b) ?? [])
  if (depths.length > 0 && depths.every((d) => (d ?? -1) < 0))
    return <>{depths.every((d) => d != null) ? 'ruled out' : 'on its way'}</>
  const block = depths.some((d) => (d ?? 0) > 0) ? blocks[blocks.length - 1] : undefined
  if (!block) return <>waiting</>
  const finder = record.finder(block)
  return (
    <>
      {finder ? `found by ${finder} in` : 'in'} <a href={`#/block/${block.id}`}>block {block.height}</a>
    </>
  )
}

function Row({
  payment: { id },
  peers,
  again,
}: {
  payment: Payment
  peers: Peer[]
  again?: (payment: string) => void
}) {
  const store = useStore()
  const depths = useDepths(id, peers)
  const said = words(store.record, id)
  return (
    <div class="row" role="row">
      <div role="rowheader">
        <a class="what" href={`#/payment/${id}`}>
          {said.memo && <>{said.memo} </>}
          {said.from} → {said.to}
          {!said.memo && <> {said.sum}</>}
        </a>
        <small>
          {said.memo && <>{said.sum} · </>}
          <Found id={id} depths={depths} />
          {again && (
            <>
              {' '}
              ·{' '}
              <button class="link-like" onClick={() => again(id)}>
                spend the coin again
              </button>
            </>
          )}
        </small>
      </div>
      {peers.length > wide ? (
        <Shares depths={depths} />
      ) : (
        depths.map((d, i) => (
          <span
            key={peers[i].id}
            role="cell"
            class={`deep d${depthName(d)}`}
            title={`${peers[i].name}: ${d == null ? 'has not heard of it' : depthSentence(d)}`}
          >
            {d === undefined ? '' : d === null ? '–' : depthWord(d)}
          </span>
        ))
      )}
    </div>
  )
}

/** Nodes that say the same share one cell. A click names them. */
function Shares({ depths }: { depths: Depth[] }) {
  const peers = useStore().record.counted()
  const [open, setOpen] = useState(false)
  const groups = new Map<Depth, string[]>()
  depths.forEach((d, i) => groups.set(d, [...(groups.get(d) ?? []), peers[i]?.name ?? '']))
  return (
    <div class="shares" role="cell">
      {[...groups]
        .sort(([a], [b]) => (b ?? -9) - (a ?? -9))
        .slice(0, 4)
        .map(([d, names]) => (
          <button key={String(d)} class={`deep d${depthName(d)}`} onClick={() => setOpen(!open)}>
            {open
              ? list(names)
              : `${d == null ? 'not heard of' : d < 0 ? 'ruled out' : d === 0 ? 'waiting' : `${d} deep`} on ${names.length}`}
          </button>
        ))}
    </div>
  )
}

export const bets = new Map<string, string>() // the payment that was bet on, by both

function Duel({
  pair: [a, b],
  peers,
  sides,
  tight,
  again,
}: {
  pair: [string, string]
  peers: Peer[]
  sides: Peer[][]
  tight: boolean
  again?: (payment: string) => void
}) {
  const store = useStore()
  const [, draw] = useState(0)
  const depths = [useDepths(a, peers), useDepths(b, peers)]
  const said = [a, b].map((id) => words(store.record, id))
  const lost = depths.map((d) => d.every((n) => n === -1))
  const both = depths.every((d) => d.some((n) => (n ?? 0) > 0))
  const bet = bets.get(a + b)
  const result = bet && lost.some(Boolean) ? (lost[bet === a ? 0 : 1] ? '✕ your bet lost' : '✓ your bet won') : ''
  const place = (i: number) => ({ l: i === 0, r: i === 1 })
  const head = (i: number) => (
    <div class={place(i).l ? 'l head' : 'r head'}>
      <a class="what" href={`#/payment/${i ? b : a}`}>
        {lost[i] ? (
          <s>
            {said[i].from} → {said[i].to}
          </s>
        ) : (
          <>
            {said[i].from} → {said[i].to}
          </>
        )}
      </a>
      <span class="soft">
        {said[i].memo} {said[i].sum}
      </span>
    </div>
  )
  const groups = rowsOf(peers, sides, depths, tight || peers.length > wide)
  return (
    <>
      <header>
        <h2>One coin, two payments</h2>
        {result && (
          <span class="soft" role="status">
            {result}
          </span>
        )}
      </header>
      <div class={peers.length > wide ? 'duel many' : 'duel'}>
        {head(0)}
        <span class="soft or">or</span>
        {head(1)}
        {groups.map((g, n) => (
          <>
            {n > 0 && groups[n - 1].side !== g.side && <div key={`gap ${g.names}`} class="gap" />}
            <Pull depth={g.depths[0]} side="l" key={`l ${g.names}`} />
            <span class="whos" key={`n ${g.names}`} title={g.names}>
              {g.peers.length > 3 ? (
                <span class="who crowd">{g.peers.length} nodes</span>
              ) : (
                g.peers.map((p) => (
                  <span key={p.id} class={`who n${peers.indexOf(p) % 8}`}>
                    {p.name}
                  </span>
                ))
              )}
            </span>
            <Pull depth={g.depths[1]} side="r" key={`r ${g.names}`} />
          </>
        ))}
      </div>
      {both && sides.length > 1 && !tight && (
        <div class="bet" role="group" aria-labelledby="bet">
          <p id="bet">Which one will last?</p>
          {[a, b].map((id, i) => (
            <>
              {i > 0 && (
                <span class="soft" key="or">
                  or
                </span>
              )}
              <button
                key={id}
                aria-pressed={bet === id}
                onClick={() => {
                  bets.set(a + b, id)
                  draw((n) => n + 1)
                }}
              >
                {said[i].from} → {said[i].to}
              </button>
            </>
          ))}
        </div>
      )}
      {again && !tight && lost.some(Boolean) && nameOf(store.record, lost[0] ? b : a) && (
        <p class="key">
          At most one payment of a coin can last: the one on the branch with more work.{' '}
          <button class="link-like" onClick={() => again(lost[0] ? b : a)}>
            Spend it once more
          </button>
        </p>
      )}
    </>
  )
}

interface DuelRow {
  side: number
  names: string
  peers: Peer[]
  depths: Depth[]
}

/** A row for each node, by sides; if grouped, one for all nodes of a side that say the same. */
function rowsOf(peers: Peer[], sides: Peer[][], depths: Depth[][], grouped: boolean): DuelRow[] {
  const groups = new Map<string, DuelRow>()
  for (const [side, nodes] of (sides.length > 1 ? sides : [peers]).entries()) {
    for (const peer of nodes) {
      const own = depths.map((d) => d[peers.indexOf(peer)])
      const key = grouped ? `${side} ${own}` : peer.id
      const group = groups.get(key) ?? { side, names: '', peers: [], depths: own }
      group.peers.push(peer)
      group.names = list(group.peers.map((p) => p.name))
      groups.set(key, group)
    }
  }
  return [...groups.values()]
}

function Pull({ depth: d, side }: { depth: Depth; side: 'l' | 'r' }) {
  if (d != null && d < 0) return <span class={`${side} out`}>✕ ruled out</span>
  if (d == null) return <span class={`${side} soft`}>not heard of</span>
  if (d === 0) return <span class={`${side} soft`}>waiting</span>
  return (
    <span class={`${side} pull d${depthName(d)}`} style={{ '--n': d }}>
      {d} deep
    </span>
  )
}
