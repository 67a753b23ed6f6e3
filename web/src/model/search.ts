// Looks up the search field's input. Shortened IDs are read and searched as by ResolveID of package cmdutil.
import type { RpcReorgRecord } from '../sources/goTypes'
import type { TimelineUpdate } from '../sources/rpcTypes'
import { rpc, RpcError, type RpcCall, type Source } from '../sources/source'
import type { Peer, Timeline } from './timeline'

export interface SearchResult {
  kind: 'payment' | 'block'
  id: string
}

const minIdLength = 4 // minimum number of hex digits in a shortened ID
const heightPattern = /^\d{1,7}$/ // such a number is only a height, because it could match an ID by chance
const searchedDepth = 20_000 // in blocks
const searchedPage = 200 // number of blocks that are requested at a time

/** Finds a node by its cleaned name, ignoring case. */
export const findNode = (timeline: Timeline, text: string): Peer | undefined =>
  timeline.peers.find((p) => cleanInput(p.name).toLowerCase() === text.toLowerCase())

/** Removes whitespace, surrounding quotes and punctuation, and a 0x prefix from pasted text. */
export const cleanInput = (text: string): string =>
  text
    .replace(/\s/g, '')
    .replaceAll('...', '…')
    .replace(/^["'`(<]+|["'`)>,;.]+$/g, '')
    .replace(/^0x(?=[0-9a-f…]+$)/i, '')

/** Returns the pattern of the IDs that a text stands for. Digits without "…" may begin or end an ID. */
function idPattern(text: string): RegExp | undefined {
  const [, first = '', mark, last = ''] = /^([0-9a-f]*)(…?)([0-9a-f]*)$/.exec(text.toLowerCase()) ?? []
  if (first.length + last.length < minIdLength || heightPattern.test(text)) return undefined
  return new RegExp(mark ? `^${first}.*${last}$` : `^${first}|${first}$`)
}

/** Finds the payments and blocks with a full or shortened ID. It gives up once `signal` is aborted. */
export async function findById(timeline: Timeline, text: string, signal?: AbortSignal): Promise<SearchResult[]> {
  const pattern = idPattern(text)
  if (!pattern) return []
  if (/^[0-9a-f]{64}$/i.test(text)) {
    const id = text.toLowerCase()
    const { kind } = await rpc<{ kind: string }>(timeline.source, 'getconvergence', id)
    return [{ kind: kind === 'tx' ? 'payment' : 'block', id }]
  }
  for await (const ids of searchedIds(timeline)) {
    const found = (['payment', 'block'] as const).flatMap((kind) =>
      [...new Set(ids[kind].filter((id) => pattern.test(id)))].map((id) => ({ kind, id })),
    )
    if (found.length > 0 || signal?.aborted) return found
  }
  return []
}

type Ids = Record<SearchResult['kind'], string[]>

/**
 * Yields the recent IDs. If the nodes are real, it continues with those that reorganisations have undone, and those of
 * the best chain, beginning with its newest blocks.
 */
async function* searchedIds(timeline: Timeline): AsyncGenerator<Ids> {
  const { source, status } = timeline
  yield await recentIds(timeline)
  if (!source.real || !status) return
  const reorgs = await rpc<RpcReorgRecord[]>(source, 'getreorgs')
  yield { block: reorgs.flatMap((r) => r.undone), payment: reorgs.flatMap((r) => r.transactions.map((t) => t.txid)) }
  const lowest = Math.max(0, status.height - searchedDepth)
  for (let top = status.height; top >= lowest; top -= searchedPage) {
    const length = Math.min(searchedPage, top - lowest + 1)
    const heights = Array.from({ length }, (_, i) => top - i)
    const block = await callEach<number, string>(source, heights, (height) => ['getblockhash', height])
    const bodies = await callEach<string, { tx: string[] }>(source, block, (id) => ['getblock', id, 1])
    yield { block, payment: bodies.flatMap((b) => b.tx) }
  }
}

async function recentIds({ source, seen, byID }: Timeline): Promise<Ids> {
  const received = source.limitsPayments ? (await rpc<TimelineUpdate>(source, 'gettimeline')).txs : []
  // A lab merges only the verbose form of its nodes' mempools.
  const pool = source.real ? await rpc<string[] | object>(source, 'getrawmempool', !!source.network) : []
  const waiting = Array.isArray(pool) ? pool : Object.keys(pool)
  return { payment: [...seen.keys(), ...received.map((tx) => tx.txid), ...waiting], block: [...byID.keys()] }
}

/** Makes a call for each argument. It omits the errors, because the chain may have become shorter. */
const callEach = async <A, T>(source: Source, args: A[], call: (arg: A) => RpcCall): Promise<T[]> =>
  (await source.call(args.map(call))).filter((answer) => !(answer instanceof RpcError)) as T[]
