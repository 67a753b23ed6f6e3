// The state of a chapter's network, built from the simulator's updates.
import type { Moment } from '../model/moment'
import type { Finality } from '../sources/rpcTypes'
import type { Hop } from '../sources/source'
import type { SimTrip, SimUpdate } from '../sources/goTypes'
import type { ScenarioInfo } from './driver'

export interface SceneBlock {
  id: string
  height: number
  parent?: SceneBlock
  finder?: string // name of the node that found it
  seen: number // when it was found, in ms since 1970
}

export interface SceneNode {
  name: string
  tip: SceneBlock // the last tip, also while the node is stopped
  moves: { at: number; tip: SceneBlock }[]
  stopped?: 'stopped' | 'paused'
  behaviour?: string
  finality?: Finality
}

/** Converts messages whose nodes are given by their index in `names`. */
export const hopsOf = (trips: SimTrip[], names: string[]): Hop[] =>
  trips.map((t) => ({ ...t, from: names[t.from], to: names[t.to] }))

export class Scene implements Moment {
  now = 0 // in ms since 1970
  blocks: SceneBlock[] = []
  nodes: SceneNode[] = []
  links: Moment['links'] = []
  update?: SimUpdate // the latest one
  movedAt = -Infinity // when a node last changed its tip
  private byId = new Map<string, SceneBlock>()
  private payments = new Map<string, string>() // maps a memo to the payment's ID
  private holds: SimUpdate['holds'] = []

  constructor(
    readonly info: Pick<ScenarioInfo, 'names'>,
    private readonly trips: (id: string) => SimTrip[],
  ) {}

  apply(update: SimUpdate): void {
    const { names } = this.info
    this.update = update
    this.now = update.now
    for (const { hash, prev, height, finder, seen } of update.blocks) {
      const block = { id: hash, height, parent: this.byId.get(prev), finder: names[finder], seen }
      this.blocks.push(block)
      this.byId.set(hash, block)
    }
    this.nodes = update.nodes.map((n, i) => ({
      name: names[i],
      tip: this.blocks[n.tip],
      moves: this.nodes[i]?.moves ?? [],
      stopped: !n.up ? 'stopped' : n.paused ? 'paused' : undefined,
      behaviour: n.behaviour,
      finality: n.finality,
    }))
    for (const [at, node, tip] of update.moves) {
      if (tip >= 0) this.nodes[node].moves.push({ at, tip: this.blocks[tip] })
      this.movedAt = at
    }
    for (const { txid, memo_text } of update.txs) if (memo_text) this.payments.set(memo_text, txid)
    this.holds.push(...update.holds)
    this.links = update.links.map(({ ends, on, ways }) => ({
      ends,
      state: ways?.some((w) => w.cut) ? 'cut' : on || ends.every((i) => update.nodes[i].up) ? 'whole' : 'off',
    }))
  }

  node(name: string): SceneNode {
    return this.nodes[this.info.names.indexOf(name)]
  }

  /** Returns the ID of the payment with this name, or '' if it has not been made. */
  payment(memo: string): string {
    return this.payments.get(memo) ?? ''
  }

  readonly blocksWith = (txid: string): SceneBlock[] =>
    this.holds.filter(([tx]) => tx === txid).map(([, block]) => this.byId.get(block)!)

  readonly hops = (id: string): Hop[] => (id ? hopsOf(this.trips(id), this.info.names) : [])

  /** Returns the number of confirmations that a payment has on the branch that ends at `tip`. */
  depth(memo: string, tip: SceneBlock): number {
    const holders = this.blocksWith(this.payment(memo))
    for (let b: SceneBlock | undefined = tip; b; b = b.parent) if (holders.includes(b)) return tip.height - b.height + 1
    return 0
  }
}
