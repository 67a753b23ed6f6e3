// A recorded history as a source: it answers the calls that a node answers. test/record.mjs writes one
// of a node, lab/report one of a whole run.
import type { Convergence, Opinion } from './pages'
import type { Tx } from './payment'
import { agreed, type Timeline, type TxDepths } from './record'
import type { Run, Way } from './run'
import { Refusal, type Call, type Source } from './source'

export interface Recording {
  timeline: Timeline
  txs: (TxDepths & Partial<Way> & { tx?: Tx })[]
  answers: { [method: string]: unknown }
  run?: Run
}

/** The source shows what was known at a time, all of it by default. */
export function recorded(file: Recording, at: number = file.timeline.now): Source {
  const timeline = until(file, at)
  const txs = new Map(file.txs.map((t) => [t.txid, t]))
  const blocks = new Map(file.timeline.blocks.map((b, i) => [b.hash, { ...b, number: i }]))
  const depth = depths(file)
  const answer = ([method, ...params]: Call): unknown => {
    const id = params[0] as string
    switch (method) {
      case 'gettimeline':
        return id
          ? { ...timeline, whole: false, first: timeline.blocks.length, blocks: [], moves: [], txs: [] }
          : timeline
      case 'getdepths': {
        const [ids, tips] = params as [string[], string[]]
        return ids
          .flatMap((id) => txs.get(id) ?? [])
          .map((t) => ({ ...t, depths: tips.map((tip) => depth(t.txid, tip)) }))
      }
      case 'getrawtransaction':
        return txs.get(id)?.tx ?? missing
      case 'getconvergence':
        return txs.has(id) || blocks.has(id) ? convergence(timeline, txs.get(id), (tip) => depth(id, tip)) : missing
      case 'getblock': {
        const b = blocks.get(id)
        const held = file.txs.flatMap((t) => (t.tx && t.blocks.includes(id) ? [t.tx] : []))
        return b
          ? {
              ...b,
              previousblockhash: blocks.get(b.prev)?.hash,
              tx: held,
              finder: timeline.nodes[file.run?.finders[b.number] ?? -1]?.id,
            }
          : missing
      }
      case 'getblockhash':
        return timeline.blocks.findLast((b) => b.height === params[0])?.hash ?? missing
    }
    return file.answers[method] ?? missing
  }
  return {
    ask: async (calls) => calls.map(answer),
    listen: (wake, state) => {
      state(true)
      wake()
      return () => {}
    },
    now: () => at,
    can: (method) => method in file.answers,
    run: file.run,
    ways: file.txs.filter((t): t is typeof t & Way => t.took !== undefined),
  }
}

const missing = new Refusal('The recording does not hold that.', -1)

/** What a timeline said at an earlier time. Of a whole run every node tells itself. */
function until({ timeline: t, run }: Recording, at: number): Timeline {
  const nodes = run ? t.nodes.map((n) => ({ ...n, own: true })) : t.nodes
  return {
    ...t,
    nodes,
    now: at,
    blocks: t.blocks.filter((b) => b.seen <= at),
    moves: t.moves.filter(([when]) => when <= at),
    txs: t.txs.filter((x) => x.seen <= at),
  }
}

/**
 * Depth is a function of a payment, or a block, and a tip: whichever of it and its rivals the branch holds first.
 * It is unknown where the recording begins later than the payment.
 */
function depths(file: Recording): (id: string, tip: string) => number | null {
  const blocks = new Map(file.timeline.blocks.map((b) => [b.hash, b]))
  const txs = new Map(file.txs.map((t) => [t.txid, t]))
  const coins = (t: Recording['txs'][0] | undefined): string[] => t?.tx?.vin.map((i) => `${i.txid}:${i.vout}`) ?? []
  const rivals = (id: string): string[] => {
    const [own, spent] = [txs.get(id), coins(txs.get(id))]
    return file.txs
      .filter(
        (t) =>
          t.txid !== id && (t.txid === own?.conflict || t.conflict === id || coins(t).some((c) => spent.includes(c))),
      )
      .flatMap((t) => t.blocks)
  }
  return (id, tip) => {
    const [own, rival, top] = [txs.get(id)?.blocks ?? [id], rivals(id), blocks.get(tip)]
    if (!top) return null
    let last = top
    for (let b: typeof top | undefined = top; b; b = blocks.get(b.prev)) {
      if (own.includes(b.hash)) return top.height - b.height + 1
      if (rival.includes(b.hash)) return -1
      last = b
    }
    if (blocks.has(id)) return blocks.get(id)!.height <= top.height ? -1 : 0
    return last.height === 0 || own.length === 0 ? 0 : null
  }
}

/** What each node thinks of a payment or a block at the end. */
function convergence(t: Timeline, tx: TxDepths | undefined, depth: (tip: string) => number | null): Convergence {
  const opinions = t.nodes.map((n, i): Opinion => {
    const tip = t.blocks[t.moves.findLast(([, node, block]) => node === i && block >= 0)?.[2] ?? -1]
    return {
      peer: n.id,
      agent: n.agent,
      height: tip?.height ?? 0,
      tip: tip?.hash ?? null,
      depth: tip ? depth(tip.hash) : null,
      counted: n.counted,
      age: 0,
    }
  })
  const [self, ...peers] = opinions
  return {
    kind: tx ? 'tx' : 'block',
    self,
    peers,
    counted: opinions.length,
    ...agreed(opinions.map((o) => o.depth)),
    seen: tx?.seen,
    since_seen: tx && (t.now - tx.seen) / 1000,
  }
}
