// Looks up the search field's input. Shortened IDs are read as by ResolveID of package nodeclient.
import type { RpcReorgRecord } from '../sources/goTypes'
import type { TimelineUpdate, Tx } from '../sources/rpcTypes'
import { hasFailed, RpcError, type RpcCall } from '../sources/source'
import { t } from '../text/catalogue'
import { below, contains } from './ancestry'
import { inquire } from './knowledge'
import type { Store } from './store'
import type { Peer, Timeline } from './timeline'
import { addressesOf, addressTail } from './transaction'

export interface Match {
  kind: 'payment' | 'block' | 'address'
  id: string
}

/** Without matches, the subject does not exist only if there is neither a missing node nor a failure. */
export interface SearchResult {
  matches: Match[]
  missing: string[] // as in Coverage
  failure?: Error
}

type Ids = { payment: string[]; block: string[] }

const minIdLength = 4 // minimum number of hex digits in a shortened ID
const heightPattern = /^\d{1,7}$/ // such a number is only a height, because it could match an ID by chance
const namePattern = /^[A-Z][A-Z0-9]{0,15}$/i // of a payment; an address is longer
const addressEnd = /^[02-9ac-hj-np-z]{1,20}$/ // the alphabet of bech32, which lacks the 1 that ends a prefix
const searchedNames = 2000 // number of the newest payments that are searched for a name
const searchedDepth = 20_000 // in blocks
const searchedBodies = 20_000 // number of transactions that are searched for a shortened address
const searchedPage = 200 // number of blocks or payments that are requested at a time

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

/** Returns the height in a text such as "31" or "block31", also in the page's language. */
function heightIn(text: string): number | undefined {
  const [digits = ''] = /\d+/.exec(text) ?? []
  const forms = [digits, `block ${digits}`, t('block {height}', { height: digits })]
  const isHeight = heightPattern.test(digits) && forms.some((f) => cleanInput(f).toLowerCase() === text.toLowerCase())
  return isHeight ? Number(digits) : undefined
}

/** Returns the pattern of the IDs that a text stands for. Digits without "…" may begin or end an ID. */
function idPattern(text: string): RegExp | undefined {
  const [, first = '', mark, last = ''] = /^([0-9a-f]*)(…?)([0-9a-f]*)$/.exec(text.toLowerCase()) ?? []
  if (first.length + last.length < minIdLength || heightPattern.test(text)) return undefined
  return new RegExp(mark ? `^${first}.*${last}$` : `^${first}|${first}$`)
}

/**
 * Returns the pattern of the addresses that a text such as "dcrn1qab3x…", "…k7m2p" or "k7m2p" stands for. A text that
 * could be an ID counts only if it has the length with which the page names an address, because this search is slow.
 */
function addressPattern(text: string): RegExp | undefined {
  const form = /^(?:([a-z]+1)([a-z0-9]{0,20}))?(?:…([a-z0-9]*))?$/
  const marked = text.toLowerCase().replace(addressEnd, '…$&')
  const [, prefix = '', first = '', last = ''] = form.exec(marked) ?? []
  if (first.length + last.length < addressTail) return undefined
  if (idPattern(text) && last.length !== addressTail) return undefined
  return new RegExp(`^${prefix}${first}.*${last}$`)
}

/** Finds a height, a payment's name, or a full or shortened ID or address. It gives up once `signal` is aborted. */
export async function search(store: Store, text: string, signal?: AbortSignal): Promise<SearchResult> {
  const lookup = new Lookup(store)
  const matches = await lookup.find(text, signal)
  return { matches, missing: [...lookup.missing], failure: lookup.failure }
}

/** One search in the timeline and the source. It notes the answers that it has lacked. */
class Lookup {
  readonly missing = new Set<string>()
  failure?: Error

  constructor(private readonly store: Store) {}

  async find(text: string, signal?: AbortSignal): Promise<Match[]> {
    const height = heightIn(text)
    if (height !== undefined) return this.findHeight(height)
    if (/^[0-9a-f]{64}$/i.test(text)) return this.findFullId(text.toLowerCase())
    const pattern = idPattern(text)
    const matches = pattern ? await this.findShortId(pattern, signal) : []
    if (matches.length === 0 && namePattern.test(text)) matches.push(...(await this.findName(text.toUpperCase())))
    if (matches.length > 0) return matches
    const address = this.store.source.real && addressPattern(text) // only real nodes have pages of addresses
    if (address) return this.findShortAddress(address, signal)
    if (pattern) return []
    return (await this.ask('getaddresshistory', text, 1)) ? [{ kind: 'address', id: text }] : []
  }

  /** Returns a call's result, or undefined if it has none. */
  private async ask<T>(...call: RpcCall): Promise<T | undefined> {
    const { value, missing, failure } = await inquire<T>(this.store.source, call)
    for (const name of missing) this.missing.add(name)
    this.failure ??= failure
    return value
  }

  /** Prefers the viewpoint's chain, then those of the other nodes, and then an abandoned block. */
  private async findHeight(height: number): Promise<Match[]> {
    const { timeline } = this.store
    const tips = timeline.nodes().map((p) => timeline.stateAt(p, timeline.now()).lastReported)
    const recorded = [...timeline.blocks.values()].filter((b) => b.height === height)
    const block = recorded.find((b) => tips.some((tip) => contains(tip, b))) ?? recorded.at(0)
    const id = (await this.ask<string>('getblockhash', height)) ?? block?.id
    return id ? [{ kind: 'block', id }] : []
  }

  /** Finds the newest payment with a name such as P2. Only the payments of labs and scenarios have names. */
  private async findName(name: string): Promise<Match[]> {
    const { source, payments } = this.store.timeline
    const ids = source.network || source.run ? payments.slice(-searchedNames).map((p) => p.id) : []
    while (ids.length > 0 && !this.failure) {
      const bodies = await this.askEach<Tx>(ids.splice(-searchedPage).map((id) => ['getrawtransaction', id, 1]))
      const found = bodies.findLast((tx) => tx.memo_text === name)
      if (found) return [{ kind: 'payment', id: found.txid }]
    }
    return []
  }

  private async findFullId(id: string): Promise<Match[]> {
    const { seen, byID } = this.store.timeline
    if (seen.has(id)) return [{ kind: 'payment', id }]
    if (byID.has(id)) return [{ kind: 'block', id }]
    const found = await this.ask<{ kind: string }>('getconvergence', id)
    return found ? [{ kind: found.kind === 'tx' ? 'payment' : 'block', id }] : []
  }

  private async findShortId(pattern: RegExp, signal?: AbortSignal): Promise<Match[]> {
    for await (const ids of this.searchedIds()) {
      const found = (['payment', 'block'] as const).flatMap((kind) =>
        [...new Set(ids[kind].filter((id) => pattern.test(id)))].map((id) => ({ kind, id })),
      )
      if (found.length > 0 || this.failure || signal?.aborted) return found
    }
    return []
  }

  private async findShortAddress(pattern: RegExp, signal?: AbortSignal): Promise<Match[]> {
    for await (const addresses of this.searchedAddresses()) {
      const found = [...new Set(addresses.filter((address) => pattern.test(address)))]
      if (found.length > 0 || this.failure || signal?.aborted) return found.map((id) => ({ kind: 'address', id }))
    }
    return []
  }

  /** Yields the addresses that have a label, and then those in the transactions of searchedIds. */
  private async *searchedAddresses(): AsyncGenerator<string[]> {
    yield [...this.store.timeline.labels.keys()]
    const searched = new Set<string>()
    for await (const { payment } of this.searchedIds()) {
      const ids = [...new Set(payment)].filter((id) => !searched.has(id))
      do {
        const page = ids.splice(-searchedPage)
        yield (await this.askEach<Tx>(page.map((id) => ['getrawtransaction', id, 1]))).flatMap(addressesOf)
        for (const id of page) searched.add(id)
        if (searched.size >= searchedBodies) return
      } while (ids.length > 0)
    }
  }

  /**
   * Yields the recent IDs. If the nodes are real, it continues with those that reorganisations have undone, those of the
   * other branches, and those of the best chain, beginning with its newest blocks.
   */
  private async *searchedIds(): AsyncGenerator<Ids> {
    const { source, status, byID, blocks } = this.store.timeline
    yield await this.recentIds()
    if (!source.real || !status) return
    const reorgs = (await this.ask<RpcReorgRecord[]>('getreorgs')) ?? []
    yield { block: reorgs.flatMap((r) => r.undone), payment: reorgs.flatMap((r) => r.transactions.map((t) => t.txid)) }
    const others = new Set(blocks.values())
    for (let b = byID.get(status.tip); b; b = below(b)) others.delete(b)
    yield await this.idsIn([...others].slice(-searchedPage).map((b) => b.id))
    const lowest = Math.max(0, status.height - searchedDepth)
    for (let top = status.height; top >= lowest; top -= searchedPage) {
      const length = Math.min(searchedPage, top - lowest + 1)
      yield await this.idsIn(await this.askEach(Array.from({ length }, (_, i) => ['getblockhash', top - i])))
    }
  }

  private async recentIds(): Promise<Ids> {
    const { source, seen, byID } = this.store.timeline
    const received = source.limitsPayments ? await this.ask<TimelineUpdate>('gettimeline') : undefined
    // A lab merges only the verbose form of its nodes' mempools.
    const pool = (source.real && (await this.ask<string[] | object>('getrawmempool', !!source.network))) ?? []
    const waiting = Array.isArray(pool) ? pool : Object.keys(pool)
    return {
      payment: [...seen.keys(), ...(received?.txs ?? []).map((tx) => tx.txid), ...waiting],
      block: [...byID.keys()],
    }
  }

  /** Returns the IDs of some blocks, and those of their transactions. */
  private async idsIn(block: string[]): Promise<Ids> {
    const bodies = await this.askEach<{ tx: string[] }>(block.map((id) => ['getblock', id, 1]))
    return { block, payment: bodies.flatMap((b) => b.tx) }
  }

  /** Makes a batch of calls. It omits denials, because the chain may have become shorter. */
  private async askEach<T>(calls: RpcCall[]): Promise<T[]> {
    if (calls.length === 0) return []
    try {
      const answers = await this.store.source.call(calls)
      this.failure ??= answers.find(hasFailed)
      return answers.filter((answer) => !(answer instanceof RpcError)) as T[]
    } catch (e) {
      this.failure ??= e as Error
      return []
    }
  }
}
