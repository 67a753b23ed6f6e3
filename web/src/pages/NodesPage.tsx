// The nodes with their tips and connections, and the tips of all known branches.
import type { ComponentChildren } from 'preact'
import { IdCell, IdLink, MissingNodes, NoValue, Panel } from '../components/details'
import { Table } from '../components/Table'
import { useStore, useThrottled } from '../hooks/common'
import { useMore } from '../hooks/useMore'
import { useRpc } from '../hooks/useRpc'
import { qualify, type Knowledge } from '../model/knowledge'
import { isOpen, linksOf, powerShare } from '../model/topology'
import type { RpcPeer, RpcTip } from '../sources/goTypes'
import type { Network, NetworkNode } from '../sources/source'
import { describeBranchEnd, type ReportedTip } from '../text/branchEnd'
import { formatBytes, formatDuration, formatList, formatNumber, formatShare, plural } from '../text/format'

const statuses: { [s: string]: string } = {
  active: 'the best chain',
  'valid-fork': 'was the best chain before',
  'valid-headers': 'never was the best chain',
  'headers-only': 'only its headers are here',
  invalid: 'breaks a rule',
}

export function NodesPage() {
  const { network } = useStore().source
  return network ? <LabNodes network={network} /> : <Peers />
}

/** Shows all nodes of a lab or simulation. */
function LabNodes({ network }: { network: Network }) {
  const store = useStore()
  const { timeline } = store
  const nodes = timeline.nodes()
  const open = network.connected && linksOf(network, network.faults, 'live').filter(isOpen)
  return (
    <Panel title={plural(network.nodes.length, 'node', 'nodes')} certainty={timeline.certainty()}>
      <Table
        caption="The nodes of the lab"
        columns={['node', 'follows', 'hash power', 'connected to', 'state']}
        hide="caption"
      >
        {network.nodes.map((n, i) => {
          const peer = nodes.find((p) => p.id === n.peer)
          const { known = false, tip } = peer ? timeline.stateAt(peer, timeline.now()) : {}
          const peers = open?.flatMap(({ ends: [a, b] }) => (a === i ? b : b === i ? a : []))
          return (
            <tr key={n.peer}>
              <th scope="row" title={n.peer}>
                {n.name}
              </th>
              <td>
                {tip && (
                  <>
                    <IdLink to="block" id={tip.id} /> {formatNumber(tip.height)}
                    {!known && <small> when last heard</small>}
                  </>
                )}
              </td>
              <td>{formatShare(powerShare(network, n.name, 'live'))}</td>
              <td>{peers ? formatList(peers.map((j) => network.nodes[j].name).sort()) || 'nobody' : 'unknown'}</td>
              <td>{describeNode(network, n, known)}</td>
            </tr>
          )
        })}
      </Table>
      <LabTips />
    </Panel>
  )
}

function describeNode({ faults }: Network, { name, via }: NetworkNode, answers: boolean): string {
  if (faults.down.includes(name)) return 'does not run'
  if (faults.paused.includes(name)) return 'stands still'
  if (!answers) return 'does not answer'
  return faults.behaviours[name] ?? (via ? 'guest' : 'honest')
}

/** Lists the tips of all branches, with the nodes that follow or have abandoned each one. */
function LabTips() {
  const { source, timeline } = useStore()
  const refreshKey = useThrottled(timeline.version, 2000)
  const tips = useRpc<ReportedTip[]>(refreshKey, 'getchaintips')
  const ends = [...new Map(tips.value?.map((t) => [t.hash, t])).values()].sort((a, b) => b.height - a.height)
  const reportsOf = ({ hash }: RpcTip) => tips.value!.filter((t) => t.hash === hash)
  const { shown, more } = useMore(ends, 100)
  if (source.supports?.('getchaintips') === false) return null
  return (
    <TipTable tips={tips} columns={['block', 'height', 'what became of it']} footer={more}>
      {shown.map((t) => (
        <tr key={t.hash}>
          <IdCell to="block" id={t.hash} />
          <td>{formatNumber(t.height)}</td>
          <td>{describeBranchEnd(timeline, reportsOf(t))}</td>
        </tr>
      ))}
    </TipTable>
  )
}

interface TipTableProps {
  tips: Knowledge<RpcTip[]>
  columns: string[]
  footer: ComponentChildren
  children: ComponentChildren
}

function TipTable({ tips, ...table }: TipTableProps) {
  if (!tips.value) return tips.failure ? <p class="aside">The ends of branches are unknown.</p> : null
  return (
    <>
      <Table caption={qualify(tips.certainty, 'Ends of branches')} {...table} />
      <MissingNodes names={tips.missing} />
    </>
  )
}

function Peers() {
  const store = useStore()
  const peers = useRpc<RpcPeer[]>(store.timeline.version, 'getpeerinfo')
  const name = (id: string) => store.timeline.peers.find((p) => p.id === id)?.name ?? '…' + id.slice(-5)
  const lost = store.timeline.nodes().filter((p) => !p.connected)
  const rows = peers.value
  if (!rows) return <NoValue {...peers} what="Peers" />
  return (
    <Panel
      title={rows.length ? `${plural(rows.length, 'peer', 'peers')} of this node` : 'No peers'}
      note={
        lost.length
          ? `There is no connection to ${lost.map((p) => p.name).join(', ')}.`
          : 'All nodes that count are connected.'
      }
      certainty={peers.certainty}
    >
      <Table
        caption="Peers and the tips that they claim"
        columns={['node', 'follows', 'heard', 'round trip', 'since', 'in / out', 'opened by']}
        hide="caption"
      >
        {rows.map((p) => (
          <tr key={p.peer_id}>
            <th scope="row" title={`${p.peer_id}\n${p.addr}\n${p.subver}`}>
              {name(p.peer_id)}
            </th>
            <td>
              {p.tip ? (
                <>
                  <IdLink to="block" id={p.tip} /> {formatNumber(p.height)}
                </>
              ) : (
                'not said yet'
              )}
            </td>
            <td>{p.tip && `${formatDuration(p.age * 1000)} ago`}</td>
            <td>{p.pingtime ? formatDuration(p.pingtime * 1000) : ''}</td>
            <td>{formatDuration(store.timeline.now() - p.conntime * 1000)}</td>
            <td>
              {formatBytes(p.bytesrecv)} / {formatBytes(p.bytessent)}
            </td>
            <td>{p.inbound ? 'the other' : 'this node'}</td>
          </tr>
        ))}
      </Table>
      <NodeTips />
    </Panel>
  )
}

function NodeTips() {
  const store = useStore()
  const tips = useRpc<RpcTip[]>(store.timeline.version, 'getchaintips')
  const { shown, more } = useMore(tips.value ?? [], 100)
  return (
    <TipTable tips={tips} columns={['block', 'height', 'length', 'what it is']} footer={more}>
      {shown.map((t) => (
        <tr key={t.hash}>
          <IdCell to="block" id={t.hash} />
          <td>{formatNumber(t.height)}</td>
          <td>{t.branchlen || ''}</td>
          <td>{statuses[t.status] ?? t.status}</td>
        </tr>
      ))}
    </TipTable>
  )
}
