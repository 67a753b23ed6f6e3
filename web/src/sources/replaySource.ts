// The Source for a recording, which answers RPC calls from a JSON file. Package lab/report records whole runs, and
// web/scripts/record.ts records a single node.
import { blockDepth, paymentDepth, type Ledger } from '../model/depth'
import { convergenceOf, nodeDepth } from './convergence'
import type { ReportPayment } from './goTypes'
import type { Convergence, Finality, FinalityChange, Status, TimelineUpdate, Tx, TxDepths } from './rpcTypes'
import type { PaymentRelay, RunReport } from './runReport'
import { RpcError, type RpcCall, type Source } from './source'

export interface Recording {
  timeline: TimelineUpdate
  txs: (TxDepths & Partial<PaymentRelay> & Pick<ReportPayment, 'rewards'> & { tx?: Tx })[]
  answers: { [method: string]: unknown }
  run?: RunReport
}

/** Returns a source that presents the recording as of the time `at`, which defaults to its end. */
export function replaySource(file: Recording, at: number = file.timeline.now): Source {
  const timeline = timelineUntil(file, at)
  const txs = new Map(file.txs.map((t) => [t.txid, t]))
  const blocks = new Map(file.timeline.blocks.map((b, i) => [b.hash, { ...b, number: i }]))
  const depth = depthFunction(file)
  const onBestChain = (height: number): string | undefined => {
    let b = blocks.get((file.answers.getstatus as Status).tip)
    while (b && b.height > height) b = blocks.get(b.prev)
    return b?.height === height ? b.hash : undefined
  }
  const answer = ([method, ...params]: RpcCall): unknown => {
    const id = params[0] as string
    switch (method) {
      case 'gettimeline':
        return id
          ? { ...timeline, whole: false, first: timeline.blocks.length, blocks: [], moves: [], txs: [], finality: [] }
          : timeline
      case 'getdepths': {
        const [ids, tips] = params as [string[], string[]]
        return ids
          .flatMap((id) => txs.get(id) ?? [])
          .map((t) => ({ ...t, depths: tips.map((tip) => depth(t.txid, tip)) }))
      }
      case 'getrawtransaction':
        return txs.get(id)?.tx ?? notRecorded
      case 'getconvergence':
        return txs.has(id) || blocks.has(id) ? convergence(timeline, txs.get(id), (tip) => depth(id, tip)) : notRecorded
      case 'getblock': {
        const b = blocks.get(id)
        const held = file.txs.flatMap((t) => (t.tx && t.blocks.includes(id) ? [t.tx] : []))
        return b
          ? {
              ...b,
              previousblockhash: blocks.get(b.prev)?.hash,
              tx: held,
              nTx: file.run?.counts[b.number],
              finder: timeline.nodes[file.run?.finders[b.number] ?? -1]?.id,
            }
          : notRecorded
      }
      case 'getblockhash':
        return onBestChain(params[0] as number) ?? notRecorded
    }
    return file.answers[method] ?? notRecorded
  }
  return {
    call: async (calls) => calls.map(answer),
    subscribe: (wake, state) => {
      state(true)
      wake()
      return () => {}
    },
    now: () => at,
    supports: (method) => method in file.answers,
    run: file.run,
    confirmedDepth: file.run?.confirmed_depth,
    paymentRelays: file.txs.filter((t): t is typeof t & PaymentRelay => t.took !== undefined),
  }
}

const notRecorded = new RpcError('The recording does not hold that.', -1)

/** Truncates the recorded timeline at a time. In the recording of a whole run, every node's tips are first-hand. */
function timelineUntil({ timeline: t, run }: Recording, at: number): TimelineUpdate {
  const nodes = run ? t.nodes.map((n) => ({ ...n, own: true })) : t.nodes
  return {
    ...t,
    nodes,
    now: at,
    blocks: t.blocks.filter((b) => b.seen <= at),
    moves: t.moves.filter(([when]) => when <= at),
    txs: t.txs.filter((x) => x.seen <= at),
    finality: run && finalityOf(run, nodes.length).filter(([when]) => when <= at),
  }
}

/**
 * Returns each node's state of finality at the beginning, and after each of its records. Histories do not record single
 * votes.
 */
function finalityOf({ validators = [], finality = [] }: RunReport, nodes: number): FinalityChange[] {
  const initial: Finality = { validators, final: { hash: '', height: 0, voters: [] } }
  const states = Array<Finality>(validators.length > 0 ? nodes : 0).fill(initial)
  const beginnings = states.map((status, node): FinalityChange => [0, node, status])
  const changes = finality.map(({ at, node, kind, hash = '', height = 0, who = '', why = '' }): FinalityChange => {
    const before = states.at(node) ?? initial
    const others = before.convicted?.filter((c) => c.validator !== who) ?? []
    const change: Partial<Finality> = {
      final: { final: { hash, height, voters: [] } },
      stall: { stall: why },
      conflict: { rival: { hash, height, voters: [] } },
      convicted: { convicted: [...others, { validator: who, why, votes: [] }] },
    }[kind]
    states[node] = { ...before, ...change }
    return [at, node, states[node]]
  })
  return [...beginnings, ...changes]
}

/** Returns a function that computes the depth of a payment or block, or null if the recording starts too late. */
function depthFunction(file: Recording): (id: string, tip: string) => number | null {
  type Block = TimelineUpdate['blocks'][0]
  const blocks = new Map(file.timeline.blocks.map((b) => [b.hash, b]))
  const txs = new Map(file.txs.map((t) => [t.txid, t]))
  const coins = (id: string): string[] => txs.get(id)?.tx?.vin.map((i) => `${i.txid}:${i.vout}`) ?? []
  const rivals = new Map<string, string[]>()
  const ledger: Ledger<Block> = {
    ancestor(tip, height) {
      let b: Block | undefined = tip
      while (b && b.height > height) b = blocks.get(b.prev)
      return b
    },
    blocksWith: (id) => txs.get(id)?.blocks.flatMap((b) => blocks.get(b) ?? []) ?? [],
    rivals(id) {
      const [own, spent] = [txs.get(id), coins(id)]
      const isRival = ({ txid, conflict }: TxDepths) =>
        txid !== id && (txid === own?.conflict || conflict === id || coins(txid).some((c) => spent.includes(c)))
      if (!rivals.has(id))
        rivals.set(
          id,
          file.txs.filter(isRival).map((t) => t.txid),
        )
      return rivals.get(id)!
    },
    rewards: (id) => txs.get(id)?.rewards?.map((list) => list.flatMap((b) => blocks.get(b) ?? [])) ?? [],
    parents: (id) => txs.get(id)?.tx?.vin.flatMap((i) => i.txid ?? []) ?? [],
  }
  return (id, tipID) => {
    const [tip, block] = [blocks.get(tipID), blocks.get(id)]
    if (!tip) return null
    if (block) return blockDepth(ledger, block, tip)
    const depth = paymentDepth(ledger, id, tip)
    return depth !== 0 || txs.get(id)?.blocks.length === 0 || ledger.ancestor(tip, 0) ? depth : null
  }
}

/** Implements getconvergence from each node's last tip in the timeline. */
function convergence(t: TimelineUpdate, tx: TxDepths | undefined, depth: (tip: string) => number | null): Convergence {
  const nodeDepths = t.nodes.map((n, i) => {
    const tip = t.blocks[t.moves.findLast(([, node, block]) => node === i && block >= 0)?.[2] ?? -1]
    return nodeDepth(n, tip, tip ? depth(tip.hash) : null)
  })
  return convergenceOf(nodeDepths, tx, t.now)
}
