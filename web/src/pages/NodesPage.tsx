// The nodes with their tips and connections, and the tips of all known branches.
import { IdCell, IdLink } from '../components/details'
import { Table } from '../components/Table'
import { useRpc, useStore, useThrottled, useTitle } from '../hooks/common'
import { useMore } from '../hooks/useMore'
import { powerShare } from '../model/topology'
import type { RpcPeer, RpcTip } from '../sources/goTypes'
import type { Network } from '../sources/source'
import { formatBytes, formatDuration, formatList, formatNumber, plural } from '../text/format'

type Tip = RpcTip & { node?: string } // a lab adds the name of the reporting node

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
  const { faults } = network
  const nodes = timeline.nodes()
  useTitle('Nodes')
  return (
    <section class="panel">
      <h1>{plural(network.nodes.length, 'node', 'nodes')}</h1>
      <Table
        caption="The nodes of the lab"
        columns={['node', 'follows', 'hash power', 'connected to', 'state']}
        hide="caption"
      >
        {network.nodes.map((n, i) => {
          const peer = nodes.find((p) => p.id === n.peer)
          const tip = peer && timeline.tip(peer, timeline.now())
          const state = faults.down.includes(n.name)
            ? 'does not run'
            : faults.paused.includes(n.name)
              ? 'stands still'
              : (faults.behaviours[n.name] ?? (n.via ? 'guest' : 'honest'))
          return (
            <tr key={n.peer}>
              <th scope="row" title={n.peer}>
                {n.name}
              </th>
              <td>
                {tip && (
                  <>
                    <IdLink to="block" id={tip.id} /> {formatNumber(tip.height)}
                  </>
                )}
              </td>
              <td>{powerShare(network, n.power)}</td>
              <td>
                {formatList(
                  network.connected
                    ?.flatMap(([a, b]) => (a === i ? network.nodes[b].name : b === i ? network.nodes[a].name : []))
                    .sort() ?? [],
                ) || 'nobody'}
              </td>
              <td>{state}</td>
            </tr>
          )
        })}
      </Table>
      <LabTips />
    </section>
  )
}

/** Lists the tips of all branches, with the nodes that follow or have abandoned each one. */
function LabTips() {
  const { timeline } = useStore()
  const nodes = timeline.nodes()
  const refreshKey = useThrottled(timeline.version, 2000)
  const tips = useRpc<Tip[]>(refreshKey, 'getchaintips').value ?? []
  const ends = [...new Map(tips.map((t) => [t.hash, t])).values()].sort((a, b) => b.height - a.height)
  const branchStatus = (t: Tip): string => {
    const block = timeline.byID.get(t.hash)
    const now = nodes.filter((p) => block && timeline.tip(p, timeline.now()) === block)
    if (now.length) return `followed by ${formatList(now.map((p) => p.name))}`
    const before = nodes.filter((p) => block && p.tipChanges.some((m) => m.tip === block.number))
    return before.length
      ? `given up by ${formatList(before.map((p) => p.name))}`
      : t.status === 'invalid'
        ? 'breaks a rule'
        : 'followed by no node'
  }
  const { shown, more } = useMore(ends, 100)
  if (ends.length === 0) return null
  return (
    <Table caption="Ends of branches" columns={['block', 'height', 'what became of it']} footer={more}>
      {shown.map((t) => (
        <tr key={t.hash}>
          <IdCell to="block" id={t.hash} />
          <td>{formatNumber(t.height)}</td>
          <td>{branchStatus(t)}</td>
        </tr>
      ))}
    </Table>
  )
}

function Peers() {
  const store = useStore()
  const peers = useRpc<RpcPeer[]>(store.timeline.version, 'getpeerinfo')
  const name = (id: string) => store.timeline.peers.find((p) => p.id === id)?.name ?? '…' + id.slice(-5)
  const lost = store.timeline.nodes().filter((p) => !p.connected)
  const rows = peers.value ?? []
  return (
    <section class="panel">
      <h1>{rows.length ? `${plural(rows.length, 'peer', 'peers')} of this node` : 'No peers'}</h1>
      <p class="aside">
        {lost.length
          ? `There is no connection to ${lost.map((p) => p.name).join(', ')}.`
          : 'All nodes that count are connected.'}
      </p>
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
    </section>
  )
}

function NodeTips() {
  const store = useStore()
  const tips = useRpc<Tip[]>(store.timeline.version, 'getchaintips')
  const { shown, more } = useMore(tips.value ?? [], 100)
  return (
    <Table caption="Ends of branches" columns={['block', 'height', 'length', 'what it is']} footer={more}>
      {shown.map((t) => (
        <tr key={t.hash}>
          <IdCell to="block" id={t.hash} />
          <td>{formatNumber(t.height)}</td>
          <td>{t.branchlen || ''}</td>
          <td>{statuses[t.status] ?? t.status}</td>
        </tr>
      ))}
    </Table>
  )
}
