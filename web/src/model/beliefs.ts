// Decides what each node looks like: which branch, or which of two rival payments, it believes in. The result depends
// only on the moment, so rewinding shows the same picture again.
import { areRivals, contains, forkPoint } from './ancestry'
import { convictionsOf, type ChainBlock, type Moment, type NodeMoment } from './moment'
import { connectedGroups } from './topology'

export type Face = 'common' | 'behind' | 'rival' | 'rival-behind' | 'traitor' | 'silent'

export interface Belief {
  name: string
  face: Face
  tip?: ChainBlock
  order?: string // name of the rival payment that the node holds
  turned: boolean // true if the node has just given up a branch or a payment
}

export interface Beliefs {
  moment: Moment
  nodes: Belief[] // in the order of moment.nodes
  lead?: ChainBlock // the tip of the common branch
  sides: number[][] // the groups of nodes that hear each other, as indexes
}

/** One of two payments that spend the same coin. */
export interface Order {
  id: string
  name: string
}

export interface BeliefOptions {
  common?: string[] // the branch that these nodes followed first is the common one; by default, all honest nodes
  orders?: [Order, Order] // show which of these payments each node holds; the first is the common one
  turnedFor?: number // how long a node counts as having just changed its mind, in ms
}

export function beliefsOf(moment: Moment, options: BeliefOptions = {}): Beliefs {
  const { common, orders, turnedFor = 3000 } = options
  const traitors = convictionsOf(moment).map((c) => c.validator)
  const isTraitor = (n: NodeMoment) => !!n.behaviour || traitors.includes(n.name)
  const heard = moment.nodes.filter((n) => n.tip && !n.stopped)
  const honest = heard.filter((n) => !n.behaviour || common?.includes(n.name))
  const counted = [honest, heard, moment.nodes].find((list) => list.length > 0) ?? []
  const sides = sidesAt(moment)
  const leaves = leavesOf(counted.flatMap((n) => lastValid(n.tip) ?? []))
  const witnesses = counted.filter((n) => common?.includes(n.name))
  const lead = leadOf(moment, sides, leaves, witnesses.length ? witnesses : counted)
  const branchFace = (n: NodeMoment): Face => {
    if (n.stopped || !n.tip) return 'silent'
    if (isTraitor(n)) return 'traitor'
    if (contains(lead, n.tip)) return n.tip === lead ? 'common' : 'behind'
    // A rival's colour needs proof of a fork.
    if (lead && !n.tip.invalid && !forkPoint(lead, n.tip)) return n.tip.height < lead.height ? 'behind' : 'common'
    return n.tip.invalid || leaves.includes(n.tip) ? 'rival' : 'rival-behind'
  }
  const since = moment.now - turnedFor
  const nodes = moment.nodes.map((n): Belief => ({
    name: n.name,
    tip: n.tip,
    face: branchFace(n),
    turned: movedSince(n, since, areRivals),
  }))
  return { moment, lead, sides, nodes: orders ? withOrders(moment, nodes, orders, since) : nodes }
}

export const countOf = ({ nodes }: Beliefs, face: Face): number => nodes.filter((n) => n.face === face).length

export const faceOf = ({ nodes }: Beliefs, name: string): Face => nodes.find((n) => n.name === name)?.face ?? 'silent'

export const isRival = (face: Face): boolean => face === 'rival' || face === 'rival-behind'

function lastValid(tip: ChainBlock | undefined): ChainBlock | undefined {
  while (tip?.invalid) tip = tip.parent
  return tip
}

/** Returns the sides of a cut. A double-voter relays nothing, so it neither joins two sides nor belongs to one. */
function sidesAt({ nodes, links }: Moment): number[][] {
  const open = links.filter((l) => l.state !== 'cut' && !l.directions?.some((d) => d.cut)).map((l) => l.ends)
  if (open.length === links.length) return [nodes.map((_, i) => i)]
  const relays = (i: number) => nodes[i].behaviour !== 'double-voting'
  const relayed = open.filter((ends) => ends.every(relays))
  return connectedGroups(nodes.length, relayed).filter((side) => side.some(relays))
}

/** Returns the tips that no other tip descends from, highest first. */
export function leavesOf(tips: ChainBlock[]): ChainBlock[] {
  const leaves: ChainBlock[] = []
  for (const tip of [...new Set(tips)].sort((a, b) => b.height - a.height))
    if (!leaves.some((leaf) => contains(leaf, tip))) leaves.push(tip)
  return leaves
}

/**
 * Returns the tip of the common branch: the one that a witness followed first. That does not change when the witness
 * changes its mind, so the colours stay until all agree. Blocks beyond a cut do not count.
 */
function leadOf(moment: Moment, sides: number[][], leaves: ChainBlock[], witnesses: NodeMoment[]) {
  let left = leaves
  const moves = leaves.length > 1 ? witnesses.flatMap((n) => n.moves).sort((a, b) => a.at - b.at) : []
  for (const { tip } of moves) {
    const above = left.filter((leaf) => contains(leaf, tip))
    if (above.length > 0) left = above
    if (left.length === 1) break
  }
  const side = sides.find((s) => s.includes(moment.nodes.indexOf(witnesses[0]))) ?? []
  const reached = side.flatMap((i) => moment.nodes[i].tip ?? []).filter((tip) => contains(left[0], tip))
  return leavesOf(reached).at(0) ?? left.at(0)
}

/** Reports whether a node has made a move of a given kind since a time. */
function movedSince({ moves }: NodeMoment, since: number, is: (from: ChainBlock, to: ChainBlock) => boolean): boolean {
  for (let i = moves.length - 1; i > 0 && moves[i].at >= since; i--) if (is(moves[i - 1].tip, moves[i].tip)) return true
  return false
}

/** Returns when each node first had a payment, by name. */
function arrivals(moment: Moment, payment: string): Map<string, number> {
  const times = new Map<string, number>()
  const note = (name: string, at: number) => at <= moment.now && times.set(name, Math.min(at, times.get(name) ?? at))
  for (const hop of moment.hops(payment)) {
    note(hop.from, hop.sent)
    note(hop.to, hop.arrives)
  }
  return times
}

/** Gives each honest node the face of the payment that its chain contains, or else of the one that it received first. */
function withOrders(moment: Moment, nodes: Belief[], orders: [Order, Order], since: number): Belief[] {
  const blocks = orders.map((o) => moment.blocksWith(o.id))
  const times = orders.map((o) => arrivals(moment, o.id))
  const heldAt = (name: string, tip?: ChainBlock): number => {
    const confirmed = blocks.findIndex((list) => list.some((b) => contains(tip, b)))
    const [first, second] = times.map((t) => t.get(name) ?? Infinity)
    return confirmed >= 0 ? confirmed : first === second ? -1 : Number(second < first)
  }
  const held = nodes.map((n) => (n.face === 'traitor' || n.face === 'silent' ? undefined : heldAt(n.name, n.tip)))
  const contested = held.includes(0) || held.includes(-1)
  return nodes.map((n, i) => {
    const order = held[i]
    if (order === undefined) return n
    const changed = (from: ChainBlock, to: ChainBlock) => ![-1, heldAt(n.name, to)].includes(heldAt(n.name, from))
    return {
      ...n,
      face: order < 0 ? 'behind' : order === 1 && contested ? 'rival' : 'common',
      order: orders[order]?.name,
      turned: movedSince(moment.nodes[i], since, changed),
    }
  })
}
