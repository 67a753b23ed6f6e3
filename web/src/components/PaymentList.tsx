// The payments panel of a home page: each payment's depth on each node, and the two sides of a double spend.
import { Fragment, type ComponentChildren } from 'preact'
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { pageScale, StoreContext, useNarrow, useStore } from '../hooks/common'
import { faceOf, type Beliefs } from '../model/beliefs'
import { hasLongDepths, listedDepth } from '../model/lastDepth'
import {
  blockWith,
  latestDoubleSpend,
  listedPayments,
  maxListed,
  paymentName,
  paymentText,
  userPayments,
} from '../model/payments'
import { leadingState, paymentState, type PaymentState } from '../model/paymentState'
import type { Store } from '../model/store'
import type { Payment, Peer } from '../model/timeline'
import { goalDepth, paymentVerdict } from '../model/verdict'
import type { Traffic } from '../sources/rpcTypes'
import { rich, t, tn } from '../text/catalogue'
import { describeTraffic, formatColumnDepth, formatList } from '../text/format'
import { describeState, labelState, missingDepthSymbol } from '../text/paymentState'
import { depthClass } from './colour'
import { NodeName } from './Face'
import { NoPayments } from './NoPayments'
import { describeVerdict, VerdictLabel } from './VerdictLabel'

interface Props {
  peers: Peer[]
  beliefs: Beliefs
  sides: Peer[][] // has several entries while the network is partitioned
  respend?: (payment: string) => void // spends the payment's coin again; undefined if the network is read-only
  selected: string // ID of the payment that the chart shows, or ''
  followed: string // ID of the payment that stays listed until it is settled, or ''
  children?: (cramped: boolean) => ComponentChildren // drawn above the payments
}

const maxColumns = 8 // with more nodes, nodes with equal depth share a cell

const maxBars = 4 // with more nodes, nodes with equal depth share a bar

const cramped = -2

/**
 * Returns how many payment rows fit into the panel: -1 if the payments must be drawn compactly, and `cramped` if even
 * that is not enough. It adds or removes one row per layout pass, before the browser paints.
 */
function useRowCount(box: { current: HTMLElement | null }, payments: number, nodes: number): number {
  const narrow = useNarrow()
  const [rows, set] = useState(3)
  const full = useRef(0) // time of the last overflow, by performance.now()
  // eslint-disable-next-line react-hooks/exhaustive-deps -- it measures after every render, and the row count converges
  useLayoutEffect(() => {
    const last = box.current?.lastElementChild
    if (narrow || !box.current || !last) return
    const free = (box.current.getBoundingClientRect().bottom - last.getBoundingClientRect().bottom) / pageScale()
    const claims = box.current.querySelectorAll('.claims li').length
    const next = rows === cramped ? (claims - 1) * 24 : rows < 0 ? nodes * 30 : 62 // approximate height of the next step
    if (free < 0 && rows > cramped) {
      full.current = performance.now()
      set(rows - 1)
    } else if (free > next && rows < payments && performance.now() - full.current > 3000) set(rows + 1)
  })
  return narrow ? 8 : rows
}

export function PaymentList({ peers, beliefs, sides, selected, followed, respend, children }: Props) {
  const store = useStore()
  const box = useRef<HTMLElement>(null)
  const payments = store.isBeforeRecord() ? [] : userPayments(store)
  const pair = shownDoubleSpend(store, payments, peers)
  const groups = sides.length > 1 ? sides : [peers]
  const others = payments.filter((p) => !pair?.includes(p.id))
  const rows = useRowCount(box, others.length, peers.length)
  const room = Math.max(leastRows(store, payments, pair), rows)
  const listed = listedPayments(store, others, room, followed, selected)
  const isWide = peers.some((p) => p.name.length > 5) || hasLongDepths(store, listed, peers)
  const newest = payments.find((p) => paymentName(store.timeline, p.id))
  const all = others.length > room && <LinkToAll count={payments.length} />
  const traffic = overflowingTraffic(store, listed.length + (pair?.length ?? 0))
  return (
    <section ref={box} class="pay" aria-label={t('Payments')}>
      {children?.(rows === cramped)}
      {pair ? (
        <DoubleSpend {...{ pair, peers, beliefs, selected, respend }} sides={groups} tight={rows < 0}>
          {rows <= 0 && store.isLiveAndReal() && all}
        </DoubleSpend>
      ) : (
        <header>
          <h2>{t('Payments')}</h2>
          {all}
        </header>
      )}
      {traffic && <p class="traffic soft">{describeTraffic(traffic)}</p>}
      {payments.length === 0 && <NoPayments class="soft">{invitation(store, !!respend)}</NoPayments>}
      {others.length > 0 && room > 0 && (
        <div
          class={peers.length > maxColumns ? 'rows many' : 'rows'}
          role="table"
          aria-label={t('Blocks deep on each node')}
          style={{ '--nodes': Math.min(peers.length, maxColumns), '--column': isWide ? '4.8rem' : undefined }}
        >
          {peers.length <= maxColumns && listed.some((p) => p.id !== selected) && (
            <Header peers={peers} beliefs={beliefs} />
          )}
          {listed.map((p) => (
            <Row
              key={p.id}
              {...{ payment: p, peers, beliefs, selected, sides: groups }}
              respend={p === newest ? respend : undefined}
              namesFinder={!traffic}
            />
          ))}
        </div>
      )}
      {others.length > 0 && rows > 0 && (
        <p class="key">
          {t('The deeper a payment lies, the harder it is to undo.')}{' '}
          {!selected && t('Select one to see its depth over time.')}{' '}
          {store.timeline.hasValidators() && t('✓ means final.')} {pair && all}
        </p>
      )}
    </section>
  )
}

/** A double spend may fill the panel. But a crash can leave it undecided for good, so a newer payment gets a row. */
function leastRows(store: Store, [newest]: Payment[], pair?: string[]): number {
  if (!pair) return 1
  return store.isLiveAndReal() && !pair.includes(newest.id) ? 1 : 0
}

/** Returns the node's count of all payments, if more of them are unconfirmed than are shown. */
function overflowingTraffic({ timeline: { traffic }, view }: Store, shown: number): Traffic | undefined {
  return traffic && view.at === 'live' && traffic.waiting + traffic.confirming > shown ? traffic : undefined
}

const LinkToAll = ({ count }: { count: number }) => (
  <a href="#/payments">{count < maxListed ? t('All payments ({count})', { count }) : t('Latest payments')}</a>
)

function invitation({ source, timeline }: Store, canPay: boolean): ComponentChildren {
  if (canPay) return t('None yet. Send one, and see how many blocks deep it lies on each node.')
  if (source.network) return t('None yet.')
  return (
    <>
      None yet. Send one with <code>cairn send{timeline.status?.node_flags}</code>, and see how many blocks deep it lies
      on each node.
    </>
  )
}

/** A payment's name, which selects it for the chart. */
function Select({ id, selected, children }: { id: string; selected: string; children: ComponentChildren }) {
  const store = useContext(StoreContext)!
  return (
    <button class="link-like what" data-payment={id} aria-pressed={id === selected} onClick={() => store.pick(id)}>
      {children}
    </button>
  )
}

/**
 * Returns the latest double spend. It is hidden once it is decided on all nodes and a newer payment exists, except
 * during an exercise, where it may be the evidence that the student needs.
 */
function shownDoubleSpend(store: Store, payments: Payment[], peers: Peer[]): [string, string] | undefined {
  const pair = latestDoubleSpend(store, payments)
  if (store.source.exercises?.current()) return pair
  if (!pair || pair.includes(payments[0].id)) return pair
  const isExcluded = (id: string) => peers.every((p) => listedDepth(store, id, p) === -1)
  const isRuledOut = (id: string) => store.isLiveAndReal() && paymentVerdict(store, id).outcome === 'ruled out'
  return pair.some(isExcluded) || pair.some(isRuledOut) ? undefined : pair
}

const Header = ({ peers, beliefs }: { peers: Peer[]; beliefs: Beliefs }) => (
  <div class="row" role="row">
    <span class="soft" role="columnheader">
      {t('blocks deep on')}
    </span>
    {peers.map((p) => (
      <span key={p.id} role="columnheader" class="column">
        <NodeName face={faceOf(beliefs, p.name)} title={p.name}>
          <Name name={p.name} peers={peers} />
        </NodeName>
      </span>
    ))}
  </div>
)

/** Shows a node's name as a column header. With more than three columns, "node12" is shortened to "12". */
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

const statesOf = (store: Store, id: string, peers: Peer[]) => peers.map((p) => paymentState(store, id, p))

interface StatusProps {
  id: string
  states: PaymentState[]
  namesFinder: boolean
}

/** Shows a payment's verdict and its place. The past and simulations omit the verdicts that the depths imply. */
function PaymentStatus({ id, states, namesFinder }: StatusProps) {
  const store = useStore()
  const verdict = paymentVerdict(store, id)
  const isLive = store.isLiveAndReal()
  if (verdict.outcome === 'ruled out') return isLive ? <VerdictLabel id={id} /> : <>{describeVerdict(verdict)}</>
  const place = <PaymentPlace id={id} states={states} namesFinder={namesFinder && !verdict.alone} />
  if (isLive)
    return (
      <>
        <VerdictLabel id={id} /> · {place}
      </>
    )
  if (verdict.outcome === 'final' || verdict.alone || verdict.mayBeFinal)
    return (
      <>
        <b>{describeVerdict(verdict)}, </b>
        {place}
      </>
    )
  return place
}

/** Links to the block that contains a payment, or says why there is none. */
function PaymentPlace({ id, states, namesFinder }: StatusProps) {
  const store = useStore()
  const { timeline } = store
  const block = blockWith(store, id)
  const state = leadingState(states)
  if (block === undefined || !state) return <>…</>
  if (state.depth === -1) return <>{t('excluded for now')}</>
  if (!block) return <>{labelState(state)}</>
  const recorded = timeline.byID.get(block.id ?? '')
  const finder = namesFinder && recorded && timeline.finder(recorded)
  const name = t('block {height}', { height: block.height })
  const link = block.id ? <a href={`#/block/${block.id}`}>{name}</a> : name
  return (
    <>
      {finder ? rich('found by {node} in {block}', { node: finder, block: link }) : rich('in {block}', { block: link })}
    </>
  )
}

interface RowProps {
  payment: Payment
  peers: Peer[]
  beliefs: Beliefs
  sides: Peer[][]
  selected: string
  respend?: (payment: string) => void
  namesFinder: boolean // false on a busy network, because a block's miner comes with the IDs of all its payments
}

function Row({ payment: { id }, peers, beliefs, sides, selected, respend, namesFinder }: RowProps) {
  const store = useStore()
  const states = statesOf(store, id, peers)
  const text = paymentText(store.timeline, id)
  return (
    <div class={id === selected ? 'row selected' : 'row'} role="row">
      <div role="rowheader">
        <Select id={id} selected={selected}>
          {text.memo && (
            <>
              <q>{text.memo}</q>{' '}
            </>
          )}
          {text.from} → {text.to}
          {!text.memo && (
            <>
              {' '}
              <span class="sum">{text.sum}</span>
            </>
          )}
        </Select>
        <small>
          {text.memo && <>{text.sum} · </>}
          {/* The button precedes the status, whose changes would move it from under the pointer. */}
          {respend && (
            <>
              <button class="link-like" onClick={() => respend(id)}>
                {t('spend the coin again')}
              </button>{' '}
              ·{' '}
            </>
          )}
          <PaymentStatus {...{ id, states, namesFinder }} />
        </small>
      </div>
      {id === selected ? (
        <div class="bars" role="cell">
          {rowsOf(peers, sides, [states], peers.length > maxBars).map((row) => (
            <Fragment key={row.names}>
              <RowNames row={row} beliefs={beliefs} />
              <DepthBar row={row} index={0} />
            </Fragment>
          ))}
        </div>
      ) : peers.length > maxColumns ? (
        <GroupedDepths states={states} peers={peers} />
      ) : (
        states.map((state, i) => <DepthCell key={peers[i].id} state={state} peer={peers[i]} />)
      )}
    </div>
  )
}

/** Shows a depth as a number above a small bar, which is full at the depth that confirms a payment. */
function DepthCell({ state, peer }: { state: PaymentState; peer: Peer }) {
  const store = useStore()
  const { text, title } = describeCell(store, state)
  const d = state.depth
  return (
    <span
      role="cell"
      class={d === -1 ? 'meter out' : 'meter'}
      style={{ '--full': Math.max(0, Math.min(1, (d ?? 0) / goalDepth(store))) }}
      title={`${peer.name}: ${title}`}
    >
      {text}
    </span>
  )
}

function describeCell(store: Store, state: PaymentState): { text: string; title: string } {
  const { depth, hearsay } = state
  const title = describeState(state)
  if (depth == null) return { text: depth === null ? missingDepthSymbol(state) : '', title }
  const text = depth < 0 ? '✕' : formatColumnDepth(depth, store.timeline.shownNodes().length)
  return { text: hearsay ? `(${text})` : text, title }
}

/** Shows one cell per distinct state, with the number of nodes. Clicking a cell shows their names. */
function GroupedDepths({ states, peers }: { states: PaymentState[]; peers: Peer[] }) {
  const [open, setOpen] = useState(false)
  const depthOf = (group: BarRow) => group.states[0].depth
  return (
    <div class="shares" role="cell">
      {rowsOf(peers, [peers], [states], true)
        .sort((a, b) => (depthOf(b) ?? -9) - (depthOf(a) ?? -9))
        .slice(0, 4)
        .map((group) => {
          const state = labelState(group.states[0])
          return (
            <button key={state} class={`deep d${depthClass(depthOf(group))}`} onClick={() => setOpen(!open)}>
              {open ? group.names : t('{state} on {count}', { state, count: group.peers.length })}
            </button>
          )
        })}
    </div>
  )
}

interface DoubleSpendProps {
  pair: [string, string]
  peers: Peer[]
  beliefs: Beliefs
  sides: Peer[][]
  selected: string
  tight: boolean
  children: ComponentChildren // drawn beside the heading
  respend?: (payment: string) => void
}

function DoubleSpend({ pair, peers, beliefs, sides, selected, tight, respend, children }: DoubleSpendProps) {
  const [a, b] = pair
  const store = useStore()
  const states = pair.map((id) => statesOf(store, id, peers))
  const lost = pair.map((id, i) => {
    const isRuledOut = paymentVerdict(store, id).outcome === 'ruled out'
    return states[i].every(({ depth, hearsay }) => depth === -1 || (isRuledOut && (depth === null || hearsay)))
  })
  const both = states.every((list) => list.some(({ depth }) => (depth ?? 0) > 0))
  const bet = store.betOn(pair)
  const result = bet && lost.some(Boolean) ? (lost[bet === a ? 0 : 1] ? t('✕ your bet lost') : t('✓ your bet won')) : ''
  const groups = rowsOf(peers, sides, states, tight || peers.length > maxColumns)
  return (
    <>
      <header>
        <h2>{t('One coin, two payments')}</h2>
        {result && (
          <span class="soft" role="status">
            {result}
          </span>
        )}
        {children}
      </header>
      <div class={peers.length > maxColumns ? 'double-spend many' : 'double-spend'}>
        <Contender id={a} side="l" lost={lost[0]} selected={selected} />
        <span class="soft or">{t('or')}</span>
        <Contender id={b} side="r" lost={lost[1]} selected={selected} />
        {groups.map((g, n) => (
          <>
            {n > 0 && groups[n - 1].side !== g.side && <div key={`gap ${g.names}`} class="gap" />}
            <DepthBar row={g} index={0} side="l" key={`l ${g.names}`} />
            <RowNames row={g} beliefs={beliefs} key={`n ${g.names}`} />
            <DepthBar row={g} index={1} key={`r ${g.names}`} />
          </>
        ))}
      </div>
      {both && sides.length > 1 && store.source.network && !tight && <Bet pair={pair} />}
      {respend && !tight && lost.some(Boolean) && paymentName(store.timeline, lost[0] ? b : a) && (
        <p class="key">
          {whichLasts(store)}{' '}
          <button class="link-like" onClick={() => respend(lost[0] ? b : a)}>
            {t('Spend it once more')}
          </button>
        </p>
      )}
    </>
  )
}

const whichLasts = (store: Store): string =>
  store.timeline.hasValidators()
    ? t('At most one payment of a coin can last: the one that becomes final.')
    : t('At most one payment of a coin can last: the one on the branch with more work.')

/** The column heading for one payment of a double spend. It is struck through once the payment has lost. */
function Contender({ id, side, lost, selected }: { id: string; side: 'l' | 'r'; lost: boolean; selected: string }) {
  const store = useStore()
  const { from, to, memo, sum } = paymentText(store.timeline, id)
  const { outcome, alone } = paymentVerdict(store, id)
  const parties = `${from} → ${to}`
  return (
    <div class={`${side} head`}>
      <Select id={id} selected={selected}>
        {lost ? <s>{parties}</s> : parties}
      </Select>
      <span class="soft">
        {memo} {sum}
        {store.isLiveAndReal() ? (
          <>
            {' '}
            · <VerdictLabel id={id} />
          </>
        ) : (
          alone && outcome === 'confirmed' && <b>, {t('confirmed on this node only')}</b>
        )}
      </span>
    </div>
  )
}

function RowNames({ row, beliefs }: { row: BarRow; beliefs: Beliefs }) {
  const faces = row.peers.map((p) => faceOf(beliefs, p.name))
  return (
    <span class="node-names" title={row.names}>
      {row.peers.length > 3 || (row.peers.length > 1 && row.names.length > 24) ? (
        <NodeName face={faces.find((f) => f === 'common' || f === 'rival') ?? faces[0]}>
          {tn('{n} node', '{n} nodes', faces.length)}
        </NodeName>
      ) : (
        row.peers.map((p, i) => (
          <NodeName key={p.id} face={faces[i]}>
            {p.name}
          </NodeName>
        ))
      )}
    </span>
  )
}

/** Lets the user bet on the payment that will survive the heal. */
function Bet({ pair }: { pair: [string, string] }) {
  const store = useStore()
  const button = (id: string) => {
    const { from, to } = paymentText(store.timeline, id)
    return (
      <button aria-pressed={store.betOn(pair) === id} onClick={() => store.placeBet(pair, id)}>
        {from} → {to}
      </button>
    )
  }
  return (
    <div class="bet" role="group" aria-labelledby="bet">
      <p id="bet">{t('Which one will last?')}</p>
      {button(pair[0])}
      <span class="soft">{t('or')}</span>
      {button(pair[1])}
    </div>
  )
}

interface BarRow {
  side: number
  names: string
  peers: Peer[]
  states: PaymentState[] // one for each payment
}

/** Returns one row per node, ordered by side. If `grouped`, nodes on one side with equal states share a row. */
function rowsOf(peers: Peer[], sides: Peer[][], states: PaymentState[][], grouped: boolean): BarRow[] {
  const groups = new Map<string, BarRow>()
  for (const [side, nodes] of sides.entries()) {
    for (const peer of nodes) {
      const own = states.map((list) => list[peers.indexOf(peer)])
      const key = grouped ? `${side} ${own.map(labelState)}` : peer.id
      const group = groups.get(key) ?? { side, names: '', peers: [], states: own }
      group.peers.push(peer)
      group.names = formatList(group.peers.map((p) => p.name))
      groups.set(key, group)
    }
  }
  return [...groups.values()]
}

/** Shows the depth of one of a row's payments as a labelled bar. A bar on the left side grows to the left. */
function DepthBar({ row, index, side = 'r' }: { row: BarRow; index: number; side?: 'l' | 'r' }) {
  const goal = goalDepth(useStore())
  const d = row.states[index].depth
  const state = labelState(row.states[index])
  if (!d) return <span class={`${side} soft`}>{state}</span>
  if (d < 0) return <span class={`${side} out`}>✕ {state}</span>
  return (
    <span class={`${side} depth-bar d${depthClass(d)}`} style={{ '--full': d >= goal ? 1 : (d - 1) / (goal - 1) }}>
      {state}
    </span>
  )
}
