// Components that the detail pages share.
import type { ComponentChildren } from 'preact'
import { useStore, useTitle } from '../hooks/common'
import { finalDepth, type Timeline } from '../model/timeline'
import { classmateOf } from '../model/transaction'
import { isVoid } from '../model/verdict'
import type { Convergence, NodeDepth, Tx } from '../sources/rpcTypes'
import { describeDepth, formatCoins, formatDepth, formatDuration, shortId } from '../text/format'
import { depthClass } from './colour'
import { Table } from './Table'
import { TextWithCommands } from './Warnings'

export function Panel({ title, children, note }: { title: string; note?: string; children: ComponentChildren }) {
  useTitle(title)
  return (
    <section class="panel">
      <h1>{title}</h1>
      {note && <p class="aside">{note}</p>}
      {children}
    </section>
  )
}

export function Loading({ error, what }: { error?: string; what: string }) {
  return (
    <Panel title={error ? 'Not found' : what}>
      {error ? <p class="aside">{error}</p> : <p class="aside">asking …</p>}
    </Panel>
  )
}

export const IdLink = ({ to, id, all }: { to: 'block' | 'payment' | 'address'; id: string; all?: boolean }) => (
  <a class={all ? 'id whole' : 'id'} href={`#/${to}/${id}`} title={id}>
    {all ? id : to === 'address' ? id.slice(0, 16) + '…' : shortId(id)}
  </a>
)

/** The first cell of a table's row about a block or payment. */
export const IdCell = ({ to, id }: { to: 'block' | 'payment'; id: string }) => (
  <th scope="row">
    <IdLink to={to} id={id} />
  </th>
)

const maxClaimAge = 30 // seconds after which a peer's tip no longer counts; see converge.Fresh

/** As Opinion.Recent of package rpc. */
const isRecent = (o: NodeDepth): boolean => o.age < maxClaimAge && !hasStopped(o)

/** A node that counts for its heavier chain or its final block has stopped. */
const hasStopped = (o: NodeDepth): boolean => o.why === 'heavier' || o.why === 'final'

function isFinal(timeline: Timeline, { peer, depth, tip }: NodeDepth): boolean {
  const node = timeline.peers.find((p) => p.id === peer)
  const votes = node && timeline.finalityAt(node, timeline.now())
  if (!node || !votes || isVoid(votes)) return false
  return timeline.markFinal(depth, node, timeline.now(), timeline.byID.get(tip ?? '')) === finalDepth
}

/** Shows the depth of a payment or block on each node, and how long the nodes took to reach each depth. */
export function NodeDepths({ c }: { c: Convergence }) {
  const store = useStore()
  const name = (id: string) => store.timeline.peers.find((p) => p.id === id)?.name ?? '…' + id.slice(-5)
  const order = store.timeline.shownNodes().map((p) => p.id)
  const peers = [c.self, ...c.peers]
    .filter((o) => o.counted || (o.distant && order.includes(o.peer)))
    .sort((a, b) => order.indexOf(a.peer) - order.indexOf(b.peer))
  const remark = c.verdict?.doubt ?? c.verdict?.note
  return (
    <>
      <ul class="depths" aria-label="Depth on every node">
        {peers.map((o) => (
          <li key={o.peer}>
            <span class={`depth d${depthClass(o.depth)}${isRecent(o) ? '' : ' unheard'}`}>{formatDepth(o.depth)}</span>
            <span>{name(o.peer)}</span>
            <small>
              {describeDepth(o.depth)}
              {isFinal(store.timeline, o) && <b>, final</b>}
              {!isRecent(o) && (hasStopped(o) ? '; stopped' : `; last heard ${formatDuration(o.age * 1000)} ago`)}
            </small>
          </li>
        ))}
      </ul>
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
      {c.reached && c.reached.length > 0 && <Milestones c={c} />}
    </>
  )
}

const Milestones = ({ c }: { c: Convergence }) => (
  <Table
    caption="When the nodes came to agree, in time since this node saw it"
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
