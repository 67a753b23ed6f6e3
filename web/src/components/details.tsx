// Components that the detail pages share.
import type { ComponentChildren } from 'preact'
import { useContext } from 'preact/hooks'
import { StoreContext, useStore, useTitle } from '../hooks/common'
import { qualify, type Certainty, type Knowledge } from '../model/knowledge'
import { listedTip } from '../model/lastDepth'
import { paymentState, type PaymentState } from '../model/paymentState'
import type { Store } from '../model/store'
import { finalDepth, type Peer } from '../model/timeline'
import { classmateOf } from '../model/transaction'
import { isVoid } from '../model/verdict'
import type { Convergence, NodeDepth, Tx } from '../sources/rpcTypes'
import { formatCoins, formatDepth, formatDuration, shortId } from '../text/format'
import { labelState, missingDepthSymbol } from '../text/paymentState'
import { describeAbsence } from '../text/status'
import { depthClass } from './colour'
import { Table } from './Table'
import { TextWithCommands } from './Warnings'

interface PanelProps {
  title: string
  note?: string
  certainty?: Certainty // of the title and the children
  missing?: string[] // as in Coverage
  children?: ComponentChildren
}

export function Panel({ title, note, certainty = 'known', missing = [], children }: PanelProps) {
  const heading = qualify(certainty, title)
  useTitle(heading)
  return (
    <section class="panel">
      <h1>{heading}</h1>
      {note && <p class="aside">{note}</p>}
      <MissingNodes names={missing} />
      {children}
    </section>
  )
}

/** Names the nodes of a lab whose part of a result is unknown. */
export function MissingNodes({ names }: { names: string[] }) {
  const store = useContext(StoreContext)!
  if (names.length === 0) return null
  return <p class="warning">{describeAbsence(store, names)}, so this page may be incomplete.</p>
}

/** Replaces a page whose subject has no value: it does not exist, is unknown, or is still loading. */
export function NoValue({ what, denial, failure, missing }: { what: string } & Partial<Knowledge<unknown>>) {
  if (denial) return <Panel title="Not found" note={denial} />
  if (failure) return <Panel title={`${what}: unknown`} note={failure.message} missing={missing} />
  return <Panel title={what} note="asking …" />
}

/** Shows an ID, as a link if the source can describe its subject. */
export function IdLink({ to, id, all }: { to: 'block' | 'payment' | 'address'; id: string; all?: boolean }) {
  const { source } = useContext(StoreContext)!
  const hasPage = to !== 'address' || (source.supports?.('getaddresshistory') ?? true)
  const Tag = hasPage ? 'a' : 'span'
  return (
    <Tag class={all ? 'id whole' : 'id'} href={hasPage ? `#/${to}/${id}` : undefined} title={id}>
      {all ? id : to === 'address' ? id.slice(0, 16) + '…' : shortId(id)}
    </Tag>
  )
}

/** The first cell of a table's row about a block or payment. */
export const IdCell = ({ to, id }: { to: 'block' | 'payment'; id: string }) => (
  <th scope="row">
    <IdLink to={to} id={id} />
  </th>
)

/** A node's row in a list of depths. */
interface DepthRow {
  node: Peer
  state: PaymentState
  isFinal: boolean
  mayBeFinal: boolean
  silence: string // why the depth may be outdated, or ''
}

function depthRow({ timeline }: Store, node: Peer, at: number, state: PaymentState, opinion?: NodeDepth): DepthRow {
  const { depth } = state
  const votes = timeline.finalityAt(node, at)
  const isFinal = !!votes && !isVoid(votes) && timeline.markFinal(depth, node, at) === finalDepth
  const row = { node, state, isFinal, mayBeFinal: timeline.mayBeFinal(depth, node, at), silence: '' }
  if (timeline.stateAt(node, at).known) return row
  if (timeline.isUnrecorded(node, at)) return { ...row, silence: 'not recorded' }
  if (state.hearsay === 'learnt later') return { ...row, silence: 'silent, estimated later' }
  // A node that counts for its heavier chain or its final block has stopped.
  if (opinion?.why === 'heavier' || opinion?.why === 'final') return { ...row, silence: 'stopped' }
  return { ...row, silence: opinion?.age ? `last heard ${formatDuration(opinion.age * 1000)} ago` : 'silent' }
}

const opinionOf = (c: Convergence, node: Peer) => [c.self, ...c.peers].find((o) => o.peer === node.id)

/** Shows a block's present depth on each node. */
export function BlockDepths({ c }: { c: Convergence }) {
  const store = useStore()
  const rows = store.timeline.shownNodes().map((node) => {
    const opinion = opinionOf(c, node)
    return depthRow(store, node, store.timeline.now(), { depth: opinion?.depth ?? null }, opinion)
  })
  return (
    <>
      <DepthList rows={rows} />
      <Remarks c={c} />
    </>
  )
}

/** Shows a payment's depth on each node at the selected time. As in the lists of payments, it comes from the timeline. */
export function PaymentDepths({ id, c }: { id: string; c: Convergence }) {
  const store = useStore()
  const { timeline } = store
  const isLive = store.view.at === 'live'
  const rows = timeline.shownNodes().map((node) => {
    const state = paymentState(store, id, node)
    // This list also has the number of a final depth.
    const tip = listedTip(store, node)
    const depth =
      state.depth === finalDepth ? (timeline.depth(id, tip) ?? timeline.depth(id, tip?.parent)) : state.depth
    return depthRow(store, node, store.time(), { ...state, depth }, isLive ? opinionOf(c, node) : undefined)
  })
  return (
    <>
      <DepthList rows={rows} />
      {isLive && <Remarks c={c} />}
    </>
  )
}

const DepthList = ({ rows }: { rows: DepthRow[] }) => (
  <ul class="depths" aria-label="Depth on every node">
    {rows.map(({ node, state, isFinal, mayBeFinal, silence }) => (
      <li key={node.id}>
        <span class={`depth d${depthClass(state.depth)}${silence ? ' unheard' : ''}`}>
          {state.depth === null ? missingDepthSymbol(state) : formatDepth(state.depth)}
        </span>
        <span>{node.name}</span>
        <small>
          {labelState(state)}
          {isFinal && <b>, final</b>}
          {mayBeFinal && '; finality not recorded'}
          {silence && `; ${silence}`}
        </small>
      </li>
    ))}
  </ul>
)

/** Shows what a node says about the present depths, and how long the nodes took to reach each one. */
function Remarks({ c }: { c: Convergence }) {
  const store = useStore()
  const name = (id: string) => store.timeline.peers.find((p) => p.id === id)?.name ?? '…' + id.slice(-5)
  const peers = [c.self, ...c.peers]
  const remark = c.verdict?.doubt ?? c.verdict?.note
  return (
    <>
      {c.reason && (
        <p class="reason">
          {c.reason}.
          {c.conflict && (
            <>
              {' '}
              See <IdLink to="payment" id={c.conflict} />.
            </>
          )}
        </p>
      )}
      {remark && <p class="reason">{peers.reduce((text, o) => text.replaceAll(o.peer, name(o.peer)), remark)}</p>}
      {c.verdict?.alone && <p class="warning">It is {c.verdict.outcome} on this node only.</p>}
      {c.stall && !store.source.network && (
        <p class="warning">
          <TextWithCommands text={c.stall.text} />
        </p>
      )}
      {c.reached && c.reached.length > 0 && <Milestones c={c} observer={name(c.self.peer)} />}
    </>
  )
}

const Milestones = ({ c, observer }: { c: Convergence; observer: string }) => (
  <Table
    caption={`When the nodes came to agree, in time since ${observer} saw it`}
    columns={['depth', 'on more than half', `on all ${c.counted}`]}
  >
    {c.reached!.map((m) => (
      <tr key={m.depth}>
        <th scope="row">{m.depth}</th>
        <td>{m.quorum == null ? 'not yet' : formatDuration(m.quorum * 1000)}</td>
        <td>{m.all == null ? 'not yet' : formatDuration(m.all * 1000)}</td>
      </tr>
    ))}
  </Table>
)

/** Shows a transaction's inputs and outputs. */
export function TxFlow({ tx }: { tx: Tx }) {
  const { labels } = useStore().timeline
  const nameOf = (address: string) => tx.node_names?.[address] ?? classmateOf(tx, address) ?? labels.get(address)
  return (
    <div class="flow">
      <div>
        <h2>from</h2>
        <ul>
          {tx.vin.map((i, n) => (
            <li key={n}>
              {i.coinbase !== undefined ? (
                <span>newly mined</span>
              ) : (
                <>
                  <span>{formatCoins(i.value ?? 0)}</span>
                  {i.address && (
                    <>
                      {i.label ?? nameOf(i.address)} <IdLink to="address" id={i.address} />
                    </>
                  )}
                  {i.txid && (
                    <small>
                      of <IdLink to="payment" id={i.txid} />
                    </small>
                  )}
                </>
              )}
            </li>
          ))}
        </ul>
      </div>
      <div class="arrow" aria-hidden="true">
        →
      </div>
      <div>
        <h2>to</h2>
        <ul>
          {tx.vout.map((o) => (
            <li key={o.n}>
              <span>{formatCoins(o.value)}</span>
              {o.label ?? nameOf(o.scriptPubKey.address)} <IdLink to="address" id={o.scriptPubKey.address} />
            </li>
          ))}
        </ul>
      </div>
    </div>
  )
}

export const refreshInterval = 5000 // in ms; limits calls with large results, such as the whole mempool
