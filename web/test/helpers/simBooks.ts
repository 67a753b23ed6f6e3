// Keeps books of what simulated nodes do. They come from the simulator's raw updates, and never from its sentences or
// from the page's model.
import type { WorkerMessage } from '../../src/sim/driver'
import type { SimBlockUpdate, SimUpdate } from '../../src/sources/goTypes'

export class SimBooks {
  readonly blocks: SimBlockUpdate[] = []
  private readonly byHash = new Map<string, SimBlockUpdate>()
  private readonly txs: SimUpdate['txs'] = []
  private readonly holds: SimUpdate['holds'] = []
  private readonly arrivals: SimUpdate['arrivals'] = []
  private readonly connections: SimUpdate['connections'] = []
  private latest!: SimUpdate

  constructor(private readonly names: string[]) {}

  readonly listen = (message: WorkerMessage): void => {
    if (message.kind !== 'news') return
    const update = (this.latest = message.update)
    for (const b of update.blocks) this.byHash.set(b.hash, b)
    this.blocks.push(...update.blocks)
    this.txs.push(...update.txs)
    this.holds.push(...update.holds)
    this.arrivals.push(...update.arrivals)
    this.connections.push(...update.connections)
  }

  get now(): number {
    return this.latest.now
  }

  /** Returns a node's best chain, from its tip down. */
  chain(name: string): SimBlockUpdate[] {
    const list = []
    let block: SimBlockUpdate | undefined = this.blocks[this.latest.nodes[this.names.indexOf(name)].tip]
    for (; block; block = this.byHash.get(block.prev)) list.push(block)
    return list
  }

  finder(block: SimBlockUpdate): string {
    return this.names[block.finder]
  }

  finalHeight(name: string): number {
    return this.latest.nodes[this.names.indexOf(name)].finality?.final.height ?? 0
  }

  /** Returns the block of a node's best chain that contains a named payment. */
  blockWith(payment: string, name: string): SimBlockUpdate | undefined {
    const id = this.txs.find((tx) => tx.memo_text === payment)?.txid
    const hashes = this.holds.filter(([tx]) => tx === id).map(([, hash]) => hash)
    return this.chain(name).find((b) => hashes.includes(b.hash))
  }

  /** Reports whether a named payment has ever entered a node's mempool, or is on its chain. */
  hasReached(payment: string, name: string): boolean {
    const number = this.txs.findIndex((tx) => tx.memo_text === payment)
    const hasArrived = this.arrivals.some(([, node, tx]) => this.names[node] === name && tx === number)
    return hasArrived || !!this.blockWith(payment, name)
  }

  countPayments(from: string): number {
    return this.txs.filter((tx) => this.names[tx.vin[0].owner] === from).length
  }

  countWaiting(name: string): number {
    return this.latest.nodes[this.names.indexOf(name)].waiting
  }

  /** Returns the nodes that are connected to a node by a link without a cut. */
  peers(name: string): string[] {
    const self = this.names.indexOf(name)
    return this.latest.links
      .filter(({ ends, on, ways = [] }) => on && ends.includes(self) && !ways.some((w) => w.cut))
      .map(({ ends: [a, b] }) => this.names[a === self ? b : a])
  }

  hasLostConnection(name: string): boolean {
    const self = this.names.indexOf(name)
    const changes = this.connections.filter(({ ends }) => ends.includes(self))
    return changes.slice(changes.findIndex((c) => c.on)).some((c) => !c.on)
  }
}
