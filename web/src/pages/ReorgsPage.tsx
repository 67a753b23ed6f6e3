// The log of reorganisations, and what each one did to payments.
import { Table } from '../components/Table'
import { IdCell, IdLink, NoValue, Panel, refreshInterval } from '../components/details'
import { useStore, useThrottled } from '../hooks/common'
import { useMore } from '../hooks/useMore'
import { useRpc } from '../hooks/useRpc'
import type { Timeline } from '../model/timeline'
import { navigate } from '../model/urlState'
import type { RpcReorgRecord } from '../sources/goTypes'
import { formatList, formatNumber, formatSignificant, formatTime, plural } from '../text/format'

type ReorgLogEntry = RpcReorgRecord & { node?: string } // a lab adds the name of the node that reorganised

// A node records each fate once, so these are in the past tense. A payment's own page has its present state.
const fates: { [fate: string]: string } = {
  confirmed: 'was confirmed again',
  returned: 'had to wait again',
  conflicted: 'was excluded',
  replaced: 'was replaced',
  dropped: 'was dropped',
  evicted: 'was pushed out',
  expired: 'had waited too long',
}

/** Merges the log entries of nodes that switched from the same old tip to the same new tip. */
function groupReorgs(log: ReorgLogEntry[]): (ReorgLogEntry & { nodes: string[] })[] {
  const found = new Map<string, ReorgLogEntry & { nodes: string[] }>()
  for (const r of log) {
    const key = r.from.hash + r.to.hash
    const same = found.get(key)
    if (same) same.nodes.push(r.node ?? '')
    else found.set(key, { ...r, nodes: r.node ? [r.node] : [] })
  }
  return [...found.values()].sort((a, b) => b.at - a.at)
}

export function ReorgsPage() {
  const store = useStore()
  const lab = !!store.source.network
  const log = useRpc<ReorgLogEntry[]>(
    useThrottled(lab ? store.timeline.version : (store.timeline.status?.reorgs.count ?? 0), refreshInterval / 2),
    'getreorgs',
  )
  if (!log.value) return <NoValue {...log} what="Reorganisations" />
  const list = groupReorgs(log.value)
  const none = log.missing.length > 0 ? 'on the nodes that answer' : lab ? 'yet on any node' : 'yet'
  return (
    <Panel
      title={list.length ? plural(list.length, 'reorganisation', 'reorganisations') : `No reorganisation ${none}`}
      certainty={log.certainty}
      missing={log.missing}
      note="When a branch with more work appears, blocks are undone and others take their place."
    >
      {list.slice(0, 60).map((r) => (
        <ReorgDetails key={r.at + r.to.hash} r={r} />
      ))}
      {list.length > 60 && <p>and {formatNumber(list.length - 60)} older ones</p>}
    </Panel>
  )
}

/** Reports whether the timeline has the tip of one of the named nodes at a time, or of a single node. */
const isRecorded = (timeline: Timeline, names: string[], at: number): boolean =>
  timeline.peers.some((p) => p.own && (names.length === 0 || names.includes(p.name)) && !timeline.isUnrecorded(p, at))

const work = (hex: string): number => Number(BigInt('0x' + hex.replace(/^0x/, '')))

function ReorgDetails({ r }: { r: ReorgLogEntry & { nodes: string[] } }) {
  const store = useStore()
  const [won, lost] = [work(r.wonwork), work(r.lostwork)]
  const applied = r.to.height - r.ancestor.height // the lists of a very deep reorganisation are incomplete
  return (
    <article class="reorg">
      <h2>
        {r.nodes.length > 0 && `On ${formatList(r.nodes.sort())}: `}
        {plural(r.depth, 'block', 'blocks')} undone, {formatNumber(applied)} came <small>{formatTime(r.at)}</small>
        {isRecorded(store.timeline, r.nodes, r.at - 1) && (
          <button
            class="quiet"
            onClick={() => {
              store.seekExact(r.at - 1)
              navigate(store, '#/')
            }}
          >
            see it happen
          </button>
        )}
      </h2>
      <p class="aside">
        The branches part above block <IdLink to="block" id={r.ancestor.hash} /> at height{' '}
        {formatNumber(r.ancestor.height)}.{' '}
        {won > lost && lost > 0 && `The winning one carries ${formatSignificant(won / lost, 3)} times the work.`}
      </p>
      <div class="diff">
        <BlockList class="undone" label="Undone" ids={r.undone.toReversed()} count={r.depth} />
        <BlockList class="applied" label="Applied" ids={r.applied} count={applied} />{' '}
      </div>
      {r.transactions.length > 0 && <Fates transactions={r.transactions} />}
    </article>
  )
}

function BlockList({ class: kind, label, ids, count }: { class: string; label: string; ids: string[]; count: number }) {
  const { shown, more } = useMore(ids, 12)
  return (
    <ol class={kind} aria-label={label}>
      {shown.map((id) => (
        <li key={id}>
          <IdLink to="block" id={id} />
        </li>
      ))}
      {more && <li>{more}</li>}
      {count > ids.length && <li>({formatNumber(count - ids.length)} others are not recorded)</li>}
    </ol>
  )
}

function Fates({ transactions }: Pick<ReorgLogEntry, 'transactions'>) {
  return (
    <Table
      class="fates"
      caption="What happened to the payments at that moment"
      columns={['payment', 'fate', 'why']}
      hide="columns"
    >
      {transactions.map((t) => (
        <tr key={t.txid} class={t.fate}>
          <IdCell to="payment" id={t.txid} />
          <td>{fates[t.fate] ?? t.fate}</td>
          <td>
            {t.by && (
              <>
                by <IdLink to="payment" id={t.by} />{' '}
              </>
            )}
            {t.block && (
              <>
                in block <IdLink to="block" id={t.block} />
              </>
            )}
            {t.why}
          </td>
        </tr>
      ))}
    </Table>
  )
}
