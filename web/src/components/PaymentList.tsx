// The payments panel of the play page: each payment's depth on each node, and the two sides of a double spend.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { pageScale, useNarrow, useStore } from '../hooks/common'
import { faceOf, type Beliefs } from '../model/beliefs'
import { contains } from '../model/moment'
import { latestDoubleSpend, paymentName, paymentText, userPayments } from '../model/payments'
import type { Store } from '../model/store'
import { finalDepth, type Depth, type Payment, type Peer } from '../model/timeline'
import { paymentVerdict } from '../model/verdict'
import { rich, t, tn } from '../text/catalogue'
import { describeDepth, formatDepth, formatList } from '../text/format'
import { depthClass } from './colour'
import { NodeName } from './Face'

interface Props {
  peers: Peer[]
  beliefs: Beliefs
  sides: Peer[][] // has several entries while the network is partitioned
  respend?: (payment: string) => void // spends the payment's coin again; undefined if the network is read-only
  children: (cramped: boolean) => ComponentChildren // drawn above the payments
}

const maxColumns = 8 // with more nodes, nodes with equal depth share a cell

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

export function PaymentList({ peers, beliefs, sides, respend, children }: Props) {
  const store = useStore()
  const box = useRef<HTMLElement>(null)
  const payments = userPayments(store)
  const pair = shownDoubleSpend(store, payments, peers)
  const others = payments.filter((p) => !pair?.includes(p.id))
  const rows = useRowCount(box, others.length, peers.length)
  const room = Math.max(pair ? 0 : 1, rows)
  const newest = payments.find((p) => paymentName(store.timeline, p.id))
  const all = others.length > room && <a href="#/payments">{t('All payments ({count})', { count: payments.length })}</a>
  return (
    <section ref={box} class="pay" aria-label={t('Payments')}>
      {children(rows === cramped)}
      {pair ? (
        <DoubleSpend {...{ pair, peers, beliefs, sides, respend }} tight={rows < 0} />
      ) : (
        <header>
          <h2>{t('Payments')}</h2>
          {all}
        </header>
      )}
      {others.length === 0 && !pair && (
        <p class="soft">
          {respend ? t('None yet. Send one, and see how many blocks deep it lies on each node.') : t('None yet.')}
        </p>
      )}
      {others.length > 0 && room > 0 && (
        <div
          class={peers.length > maxColumns ? 'rows many' : 'rows'}
          role="table"
          aria-label={t('Blocks deep on each node')}
          style={{ '--nodes': Math.min(peers.length, maxColumns) }}
        >
          {peers.length <= maxColumns && <Header peers={peers} beliefs={beliefs} />}
          {others.slice(0, room).map((p) => (
            <Row key={p.id} payment={p} peers={peers} respend={p === newest ? respend : undefined} />
          ))}
        </div>
      )}
      {others.length > 0 && rows > 0 && (
        <p class="key">
          {t('The deeper a payment lies, the harder it is to undo.')}{' '}
          {store.timeline.hasValidators() && t('✓ means final.')} {pair && all}
        </p>
      )}
    </section>
  )
}

/**
 * Returns the latest double spend. It is hidden once it is decided on all nodes and a newer payment exists, except
 * during an exercise, where it may be the evidence that the student needs.
 */
function shownDoubleSpend(store: Store, payments: Payment[], peers: Peer[]): [string, string] | undefined {
  const pair = latestDoubleSpend(store, payments)
  if (store.source.exercises?.current()) return pair
  const lost = pair?.some((id) =>
    peers.every((p) => store.timeline.depth(id, store.timeline.tip(p, store.time())) === -1),
  )
  return lost && !pair!.includes(payments[0].id) ? undefined : pair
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

/** Returns a payment's depth on each node. */
function useDepths(id: string, peers: Peer[]): Depth[] {
  const store = useStore()
  const { timeline, source } = store
  const moment = store.time()
  const depths = peers.map((p) => timeline.depthOn(id, p, moment))
  const arrivals = depths.includes(0) ? source.arrivals?.(id) : undefined
  // Depth 0 only means that the branch lacks the payment. If the node has not received it, report null instead.
  return depths.map((d, i) =>
    d === 0 && arrivals?.size && !((arrivals.get(peers[i].id) ?? Infinity) <= moment) ? null : d,
  )
}

/** Shows whether a payment is waiting or conflicted, or links to the block that contains it. */
function PaymentStatus({ id, depths }: { id: string; depths: Depth[] }) {
  const store = useStore()
  const { timeline } = store
  const tips = timeline.nodes().map((p) => timeline.tip(p, store.time()))
  const blocks = timeline.placement(id).blocks.flatMap((b) => timeline.byID.get(b) ?? [])
  const { outcome } = paymentVerdict(store, id)
  if (outcome === 'ruled out') return <>{t('ruled out')}</>
  if (depths.length > 0 && depths.every((d) => (d ?? -1) < 0))
    return <>{depths.includes(-1) ? t('excluded for now') : t('on its way')}</>
  const block = blocks.findLast((b) => tips.some((tip) => contains(tip, b)))
  if (!block) return <>{t('waiting')}</>
  const finder = timeline.finder(block)
  const link = <a href={`#/block/${block.id}`}>{t('block {height}', { height: block.height })}</a>
  return (
    <>
      {outcome === 'final' && <b>{t('final')}, </b>}
      {finder ? rich('found by {node} in {block}', { node: finder, block: link }) : rich('in {block}', { block: link })}
    </>
  )
}

interface RowProps {
  payment: Payment
  peers: Peer[]
  respend?: (payment: string) => void
}

function Row({ payment: { id }, peers, respend }: RowProps) {
  const store = useStore()
  const depths = useDepths(id, peers)
  const text = paymentText(store.timeline, id)
  return (
    <div class="row" role="row">
      <div role="rowheader">
        <a class="what" href={`#/payment/${id}`}>
          {text.memo && <>{text.memo} </>}
          {text.from} → {text.to}
          {!text.memo && <> {text.sum}</>}
        </a>
        <small>
          {text.memo && <>{text.sum} · </>}
          <PaymentStatus id={id} depths={depths} />
          {respend && (
            <>
              {' '}
              ·{' '}
              <button class="link-like" onClick={() => respend(id)}>
                {t('spend the coin again')}
              </button>
            </>
          )}
        </small>
      </div>
      {peers.length > maxColumns ? (
        <GroupedDepths depths={depths} />
      ) : (
        depths.map((d, i) => (
          <span
            key={peers[i].id}
            role="cell"
            class={`deep d${depthClass(d)}`}
            title={`${peers[i].name}: ${d == null ? t('has not heard of it') : describeDepth(d)}`}
          >
            {d === undefined ? '' : d === null ? '–' : formatDepth(d)}
          </span>
        ))
      )}
    </div>
  )
}

const howDeep = (d: number): string => (d === finalDepth ? `✓ ${t('final')}` : tn('{n} deep', '{n} deep', d))

const stateOf = (d: Depth): string =>
  d == null ? t('not heard of') : d < 0 ? t('excluded') : d === 0 ? t('waiting') : howDeep(d)

/** Shows one cell per distinct depth, with the number of nodes. Clicking a cell shows their names. */
function GroupedDepths({ depths }: { depths: Depth[] }) {
  const peers = useStore().timeline.nodes()
  const [open, setOpen] = useState(false)
  const groups = new Map<Depth, string[]>()
  depths.forEach((d, i) => groups.set(d, [...(groups.get(d) ?? []), peers[i]?.name ?? '']))
  return (
    <div class="shares" role="cell">
      {[...groups]
        .sort(([a], [b]) => (b ?? -9) - (a ?? -9))
        .slice(0, 4)
        .map(([d, names]) => (
          <button key={String(d)} class={`deep d${depthClass(d)}`} onClick={() => setOpen(!open)}>
            {open ? formatList(names) : t('{state} on {count}', { state: stateOf(d), count: names.length })}
          </button>
        ))}
    </div>
  )
}

interface DoubleSpendProps {
  pair: [string, string]
  peers: Peer[]
  beliefs: Beliefs
  sides: Peer[][]
  tight: boolean
  respend?: (payment: string) => void
}

function DoubleSpend({ pair, peers, beliefs, sides, tight, respend }: DoubleSpendProps) {
  const [a, b] = pair
  const store = useStore()
  const depths = [useDepths(a, peers), useDepths(b, peers)]
  const lost = depths.map((d) => d.every((n) => n === -1))
  const both = depths.every((d) => d.some((n) => (n ?? 0) > 0))
  const bet = store.betOn(pair)
  const result = bet && lost.some(Boolean) ? (lost[bet === a ? 0 : 1] ? t('✕ your bet lost') : t('✓ your bet won')) : ''
  const groups = rowsOf(peers, sides, depths, tight || peers.length > maxColumns)
  return (
    <>
      <header>
        <h2>{t('One coin, two payments')}</h2>
        {result && (
          <span class="soft" role="status">
            {result}
          </span>
        )}
      </header>
      <div class={peers.length > maxColumns ? 'double-spend many' : 'double-spend'}>
        <Contender id={a} side="l" lost={lost[0]} />
        <span class="soft or">{t('or')}</span>
        <Contender id={b} side="r" lost={lost[1]} />
        {groups.map((g, n) => (
          <>
            {n > 0 && groups[n - 1].side !== g.side && <div key={`gap ${g.names}`} class="gap" />}
            <DepthBar depth={g.depths[0]} side="l" key={`l ${g.names}`} />
            <RowNames row={g} beliefs={beliefs} key={`n ${g.names}`} />
            <DepthBar depth={g.depths[1]} side="r" key={`r ${g.names}`} />
          </>
        ))}
      </div>
      {both && sides.length > 1 && !tight && <Bet pair={pair} />}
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
function Contender({ id, side, lost }: { id: string; side: 'l' | 'r'; lost: boolean }) {
  const { from, to, memo, sum } = paymentText(useStore().timeline, id)
  const parties = `${from} → ${to}`
  return (
    <div class={`${side} head`}>
      <a class="what" href={`#/payment/${id}`}>
        {lost ? <s>{parties}</s> : parties}
      </a>
      <span class="soft">
        {memo} {sum}
      </span>
    </div>
  )
}

function RowNames({ row, beliefs }: { row: DoubleSpendRow; beliefs: Beliefs }) {
  const faces = row.peers.map((p) => faceOf(beliefs, p.name))
  return (
    <span class="node-names" title={row.names}>
      {row.peers.length > 3 ? (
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

interface DoubleSpendRow {
  side: number
  names: string
  peers: Peer[]
  depths: Depth[]
}

/** Returns one row per node, ordered by side. If `grouped`, nodes on one side with equal depths share a row. */
function rowsOf(peers: Peer[], sides: Peer[][], depths: Depth[][], grouped: boolean): DoubleSpendRow[] {
  const groups = new Map<string, DoubleSpendRow>()
  for (const [side, nodes] of (sides.length > 1 ? sides : [peers]).entries()) {
    for (const peer of nodes) {
      const own = depths.map((d) => d[peers.indexOf(peer)])
      const key = grouped ? `${side} ${own}` : peer.id
      const group = groups.get(key) ?? { side, names: '', peers: [], depths: own }
      group.peers.push(peer)
      group.names = formatList(group.peers.map((p) => p.name))
      groups.set(key, group)
    }
  }
  return [...groups.values()]
}

function DepthBar({ depth: d, side }: { depth: Depth; side: 'l' | 'r' }) {
  if (d != null && d < 0) return <span class={`${side} out`}>✕ {t('excluded')}</span>
  if (d == null) return <span class={`${side} soft`}>{t('not heard of')}</span>
  if (d === 0) return <span class={`${side} soft`}>{t('waiting')}</span>
  return (
    <span class={`${side} depth-bar d${depthClass(d)}`} style={{ '--n': Math.min(d, 7) }}>
      {howDeep(d)}
    </span>
  )
}
