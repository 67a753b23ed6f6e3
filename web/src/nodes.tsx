// Who is there: the nodes, the tips that they follow, and the ends of all branches.
import { useAnswer, useSeldom, useStore, useTitle } from './hooks'
import type { Network } from './source'
import { bytes, count, group, list, short, span } from './words'

interface PeerInfo {
  peer_id: string
  addr: string
  subver: string
  inbound: boolean
  conntime: number
  pingtime: number
  bytessent: number
  bytesrecv: number
  clock_offset: number
  tip: string | null
  height: number
  age: number
}

interface Tip {
  height: number
  hash: string
  branchlen: number
  status: string
  time: number
  node?: string // that tells of it, in a lab
}

const statuses: { [s: string]: string } = {
  active: 'the best chain',
  'valid-fork': 'was the best chain before',
  'valid-headers': 'never was the best chain',
  'headers-only': 'only its headers are here',
  invalid: 'breaks a rule',
}

export function Nodes() {
  const { network } = useStore().source
  return network ? <LabNodes network={network} /> : <Peers />
}

/** All nodes of a lab, and who follows or followed which branch. */
function LabNodes({ network }: { network: Network }) {
  const store = useStore()
  const { record } = store
  const again = useSeldom(record.version, 2000)
  const tips = useAnswer<Tip[]>(again, 'getchaintips').value ?? []
  const { faults } = network
  const all = network.nodes.reduce((sum, n) => sum + (n.power ?? 0), 0)
  const nodes = record.counted()
  const ends = [...new Map(tips.map((t) => [t.hash, t])).values()].sort((a, b) => b.height - a.height)
  const fate = (t: Tip): string => {
    const block = record.byID.get(t.hash)
    const now = nodes.filter((p) => block && record.tip(p, record.now()) === block)
    if (now.length) return `followed by ${list(now.map((p) => p.name))}`
    const before = nodes.filter((p) => block && p.moves.some((m) => m.tip === block.number))
    return before.length
      ? `given up by ${list(before.map((p) => p.name))}`
      : t.status === 'invalid'
        ? 'breaks a rule'
        : 'followed by no node'
  }
  useTitle('Nodes')
  return (
    <section class="panel">
      <h1>{count(network.nodes.length, 'node', 'nodes')}</h1>
      <table class="plain">
        <caption class="hidden">The nodes of the lab</caption>
        <thead>
          <tr>
            <th scope="col">node</th>
            <th scope="col">follows</th>
            <th scope="col">hash power</th>
            <th scope="col">connected to</th>
            <th scope="col">state</th>
          </tr>
        </thead>
        <tbody>
          {network.nodes.map((n, i) => {
            const peer = nodes.find((p) => p.id === n.peer)
            const tip = peer && record.tip(peer, record.now())
            const state = faults.down.includes(n.name)
              ? 'does not run'
              : faults.paused.includes(n.name)
                ? 'stands still'
                : (faults.behaviours[n.name] ?? 'honest')
            return (
              <tr key={n.peer}>
                <th scope="row" title={n.peer}>
                  {n.name}
                </th>
                <td>
                  {tip && (
                    <>
                      <a class="id" href={'#/block/' + tip.id}>
                        {short(tip.id)}
                      </a>{' '}
                      {group(tip.height)}
                    </>
                  )}
                </td>
                <td>{n.power === undefined || !all ? '' : `${Math.round((100 * n.power) / all)} %`}</td>
                <td>
                  {list(
                    network.connected
                      ?.flatMap(([a, b]) => (a === i ? network.nodes[b].name : b === i ? network.nodes[a].name : []))
                      .sort() ?? [],
                  ) || 'nobody'}
                </td>
                <td>{state}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
      {ends.length > 0 && (
        <table class="plain">
          <caption>Ends of branches</caption>
          <thead>
            <tr>
              <th scope="col">block</th>
              <th scope="col">height</th>
              <th scope="col">what became of it</th>
            </tr>
          </thead>
          <tbody>
            {ends.slice(0, 100).map((t) => (
              <tr key={t.hash}>
                <th scope="row">
                  <a class="id" href={'#/block/' + t.hash}>
                    {short(t.hash)}
                  </a>
                </th>
                <td>{group(t.height)}</td>
                <td>{fate(t)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  )
}

function Peers() {
  const store = useStore()
  const peers = useAnswer<PeerInfo[]>(store.record.version, 'getpeerinfo')
  const tips = useAnswer<Tip[]>(store.record.version, 'getchaintips')
  const name = (id: string) => store.record.peers.find((p) => p.id === id)?.name ?? '…' + id.slice(-5)
  const lost = store.record.counted().filter((p) => !p.connected)
  const rows = peers.value ?? []
  return (
    <section class="panel">
      <h1>{rows.length ? `${count(rows.length, 'peer', 'peers')} of this node` : 'No peers'}</h1>
      <p class="aside">
        {lost.length
          ? `There is no connection to ${lost.map((p) => p.name).join(', ')}.`
          : 'All nodes that count are connected.'}
      </p>
      <table class="plain">
        <caption class="hidden">Peers and the tips that they claim</caption>
        <thead>
          <tr>
            <th scope="col">node</th>
            <th scope="col">follows</th>
            <th scope="col">heard</th>
            <th scope="col">round trip</th>
            <th scope="col">since</th>
            <th scope="col">in / out</th>
            <th scope="col">opened by</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((p) => (
            <tr key={p.peer_id}>
              <th scope="row" title={`${p.peer_id}\n${p.addr}\n${p.subver}`}>
                {name(p.peer_id)}
              </th>
              <td>
                {p.tip ? (
                  <>
                    <a class="id" href={'#/block/' + p.tip}>
                      {short(p.tip)}
                    </a>{' '}
                    {group(p.height)}
                  </>
                ) : (
                  'not said yet'
                )}
              </td>
              <td>{p.tip && `${span(p.age * 1000)} ago`}</td>
              <td>{p.pingtime ? span(p.pingtime * 1000) : ''}</td>
              <td>{span(store.record.now() - p.conntime * 1000)}</td>
              <td>
                {bytes(p.bytesrecv)} / {bytes(p.bytessent)}
              </td>
              <td>{p.inbound ? 'the other' : 'this node'}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <table class="plain">
        <caption>Ends of branches</caption>
        <thead>
          <tr>
            <th scope="col">block</th>
            <th scope="col">height</th>
            <th scope="col">length</th>
            <th scope="col">what it is</th>
          </tr>
        </thead>
        <tbody>
          {(tips.value ?? []).slice(0, 100).map((t) => (
            <tr key={t.hash}>
              <th scope="row">
                <a class="id" href={'#/block/' + t.hash}>
                  {short(t.hash)}
                </a>
              </th>
              <td>{group(t.height)}</td>
              <td>{t.branchlen || ''}</td>
              <td>{statuses[t.status] ?? t.status}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}
