// The verdicts of a single node on the payments that its page shows. They depend on more than the timeline contains.
import type { VerdictVerdict } from '../sources/goTypes'
import type { Status, TimelineUpdate, TxDepths } from '../sources/rpcTypes'
import { rpc, type Source } from '../sources/source'

export interface Verdict {
  outcome: 'final' | 'confirmed' | 'not yet' | 'ruled out'
  hasRisk: boolean // the payment is confirmed, and there is no reason to doubt its risk
  alone?: boolean // it is confirmed or ruled out, but only the viewpoint has the depth
  awayRisk?: number // the risk, if a node is silent or lacks the payment
  mayBeFinal?: boolean // finality is not recorded for the selected time, and could change the outcome
  isLast?: boolean // no node answers at present, and this is the last known verdict
  loading?: boolean // the node has yet to answer
}

const maxAge = 5000 // in ms; time alone can change a verdict, such as when a peer's last claim expires
const keptFor = 3 * maxAge // an outdated verdict is shown while the next one loads, unless it is older than this
const maxAsked = 64 // the limit of getdepths

interface Entry {
  verdict: Verdict | null
  at: number // when the node answered, in ms
  state: string // of the network, when the node was asked
}

export class NodeVerdicts {
  private entries = new Map<string, Entry>()
  private pending = new Set<string>()
  private state = ''
  private isAsking = false

  constructor(private readonly source: Source) {}

  /** Outdates all verdicts if the network has changed. */
  observe({ nodes }: TimelineUpdate, status?: Status): void {
    this.state = JSON.stringify([
      nodes.map((n) => [n.tip, n.counted, n.connected, n.heard, n.hashrate]),
      [status?.tip, status?.syncing, status?.network_active, status?.finality?.final.hash, status?.stall?.code],
    ])
    for (const [id, { at }] of this.entries) if (this.source.now() - at > keptFor) this.entries.delete(id)
  }

  /**
   * Returns the node's last verdict: undefined while the first one loads, and null if the node has none. It queues a
   * request if that verdict is outdated.
   */
  get(id: string): Verdict | null | undefined {
    const entry = this.entries.get(id)
    if (entry?.state !== this.state || this.source.now() - entry.at >= maxAge) this.pending.add(id)
    return entry?.verdict
  }

  /** Sends the queued requests, unless an answer is still due. Reports whether a verdict has changed. */
  async fetchPending(): Promise<boolean> {
    const ids = [...this.pending].slice(0, maxAsked)
    this.pending.clear() // the next render repeats the requests that are still needed
    if (ids.length === 0 || this.isAsking) return false
    const { source, state, entries } = this
    this.isAsking = true
    const found = await rpc<TxDepths[]>(source, 'getdepths', ids, [], true).finally(() => (this.isAsking = false))
    let changed = false
    for (const id of ids) {
      const verdict = convert(found.find((d) => d.txid === id)?.verdict)
      changed ||= JSON.stringify(verdict) !== JSON.stringify(entries.get(id)?.verdict)
      entries.set(id, { verdict, state, at: source.now() })
    }
    return changed
  }
}

function convert(v?: VerdictVerdict): Verdict | null {
  if (!v) return null
  const isAnyAway = v.away || v.away_share || v.risk_depth
  return {
    outcome: v.outcome as Verdict['outcome'],
    hasRisk: v.risk !== null,
    alone: v.alone,
    awayRisk: isAnyAway ? (v.risk ?? undefined) : undefined,
  }
}
