// The connectivity of the network: link states, the sides of partitions, and their outlines in the diagram.
import type { FaultChange, Faults, LinkFault, Network, NetworkNode } from '../sources/source'
import { wasConnected } from './connectionLog'
import { ringLayout, type Point } from './layout'

/** Splits the nodes into those drawn on the left and those drawn on the right. */
export function splitInHalves(names: string[]): [string[], string[]] {
  const { places, width } = ringLayout(names.length, false)
  const left = (_: string, i: number) => places[i].x < width / 2 - 1
  return [names.filter(left), names.filter((n, i) => !left(n, i))]
}

/** Reports whether a node is a guest of a lab. Events cannot name a guest: it shares the fate of its peer. */
export const isGuest = ({ nodes }: Network, name: string): boolean => nodes.some((n) => n.name === name && n.via)

/** Returns the nodes that are not guests. */
export const ownNodes = ({ nodes }: Network) => nodes.filter((n) => !n.via)

export const totalPower = (nodes: NetworkNode[]): number => nodes.reduce((sum, n) => sum + (n.power ?? 0), 0)

/** Sources report only the present powers, so these are unknown before their last change. */
const arePowersKnown = ({ past = [] }: Network, at: number | 'live'): boolean =>
  at === 'live' || !past.some((c) => c.at > at && c.effect.action === 'power')

/** Returns the hash power of the node with a peer ID at a time, or undefined if it is unknown. */
export const powerAt = (network: Network, peer: string, at: number | 'live'): number | undefined =>
  arePowersKnown(network, at) ? network.nodes.find((n) => n.peer === peer)?.power : undefined

/** Returns a node's percentage of the hash power of the running nodes, or undefined if it is unknown. */
export function powerShare(network: Network, name: string, at: number | 'live'): number | undefined {
  const faults = faultsAt(network, at)
  const isSecret = network.nodes.every((n) => n.power === undefined)
  if (!faults || isSecret || !arePowersKnown(network, at)) return undefined
  const running = network.nodes.filter((n) => !isStopped(faults, n.name))
  const own = totalPower(running.filter((n) => n.name === name))
  return own && Math.round((100 * own) / totalPower(running))
}

/** Reports whether it is known that some nodes run at a time, but that none of them has any hash power. */
export function isMiningOff(network: Network, at: number | 'live'): boolean {
  const faults = faultsAt(network, at)
  const running = network.nodes.filter((n) => faults && !isStopped(faults, n.name))
  return running.length > 0 && running.every((n) => powerAt(network, n.peer, at) === 0)
}

export const isDoneTo = ({ effect }: FaultChange, action: string, name: string): boolean =>
  effect.action === action && !!effect.nodes?.includes(name)

/** Reports whether a node has lost its chain after a time. */
export const isWipedAfter = ({ past = [] }: Network, name: string, at: number): boolean =>
  past.some((c) => c.at > at && isDoneTo(c, 'wipe', name))

/** Returns when a node was last wiped before a time, or -Infinity. */
export const lastWipe = ({ past = [] }: Network, name: string, at: number): number =>
  past.findLast((c) => c.at <= at && isDoneTo(c, 'wipe', name))?.at ?? -Infinity

/** Returns when a node last got a behaviour before a time, or -Infinity. */
export const lastTurn = ({ past = [] }: Network, name: string, at: number): number =>
  past.findLast((c) => c.at <= at && isDoneTo(c, 'turn', name))?.at ?? -Infinity

/** Reports whether a change has wiped all nodes at once, so that nothing is left of the chain. */
export const wipesAll = ({ nodes }: Network, change: FaultChange): boolean =>
  nodes.every((n) => isDoneTo(change, 'wipe', n.name))

export const noFaults: Faults = { links: [], down: [], paused: [], skew_ms: {}, behaviours: {} }

/** Reports whether a node is stopped or paused, and therefore cannot respond. */
export const isStopped = ({ down, paused }: Faults, name: string): boolean =>
  down.includes(name) || paused.includes(name)

/** Returns the faults in effect at a time, or undefined if the source keeps no fault history. */
export function faultsAt(network: Network, at: number | 'live'): Faults | undefined {
  if (at === 'live') return network.faults
  if (!network.past) return undefined
  return network.past.findLast((c) => c.at <= at)?.faults ?? noFaults
}

/**
 * Returns a Byzantine node's behaviour and victim. Simulated nodes do not report the victim, so it is taken from the
 * `turn` event.
 */
export function behaviourOf({ past = [] }: Network, name: string, is: string): [kind: string, victim: string] {
  const [kind, victim] = is.split(' ')
  const turn = past.findLast((c) => isDoneTo(c, 'turn', name) && c.faults.behaviours[name] === is)
  return [kind, victim ?? turn?.effect.others?.[0] ?? 'its victim']
}

/** Returns the configured links and the actual connections without duplicates, as pairs of ascending node indexes. */
export function linkPairs({ links, connected = [] }: Network): [number, number][] {
  const found = new Map<string, [number, number]>()
  for (const [a, b] of [...links, ...connected])
    found.set([Math.min(a, b), Math.max(a, b)].join(), [Math.min(a, b), Math.max(a, b)])
  return [...found.values()]
}

export interface Link {
  ends: [number, number]
  state: 'whole' | 'cut' | 'slow' | 'off' | 'unrecorded'
  directions?: [LinkFault, LinkFault] // faults from ends[0] to ends[1], and the reverse
}

const noFault = (from: string, to: string): LinkFault => ({ from, to, cut: false, slow_ms: 0, lost_percent: 0 })

export const faultOf = (faults: Faults, from: string, to: string): LinkFault =>
  faults.links.find((l) => l.from === from && l.to === to) ?? noFault(from, to)

/** Reports whether a direction of a link is slow or lossy. */
export const isImpaired = (directions: LinkFault[] = []): boolean =>
  directions.some((w) => w.slow_ms > 0 || w.lost_percent > 0)

/** Reports whether the two ends of a link are connected, and hear each other. */
export const isOpen = ({ state }: Link): boolean => state === 'whole' || state === 'slow'

/** Reports whether a link is cut in the direction that begins at one of its ends. */
export function isCutFrom({ ends, state, directions }: Link, from: number): boolean {
  return directions ? directions[ends.indexOf(from)].cut : state === 'cut'
}

/**
 * Returns since when no fault had kept one named node from reaching another at a time. Returns undefined if one did at
 * that time.
 */
export function reachableSince({ past = [] }: Network, from: string, to: string, at: number): number | undefined {
  const isBlocked = ({ faults }: FaultChange) =>
    faultOf(faults, from, to).cut || isStopped(faults, from) || isStopped(faults, to)
  const changes = past.filter((c) => c.at <= at)
  const last = changes.findLastIndex(isBlocked)
  return last < 0 ? -Infinity : changes.at(last + 1)?.at
}

/** Returns the links at a time. `faults` are those of that time. */
export function linksOf(network: Network, faults: Faults, at: number | 'live'): Link[] {
  const present = network.connected && new Set(network.connected.map((ends) => ends.join()))
  return linkPairs(network).map((ends): Link => {
    const [a, b] = ends.map((i) => network.nodes[i].name)
    const directions: [LinkFault, LinkFault] = [faultOf(faults, a, b), faultOf(faults, b, a)]
    const link = { ends, directions }
    if (isStopped(faults, a) || isStopped(faults, b)) return { ...link, state: 'off' }
    if (directions.some((w) => w.cut)) return { ...link, state: 'cut' }
    const connected = at === 'live' ? (present?.has(ends.join()) ?? true) : wasConnected(network.connections, a, b, at)
    if (connected === undefined) return { ...link, state: 'unrecorded' }
    if (!connected) return { ...link, state: 'off' }
    return { ...link, state: isImpaired(directions) ? 'slow' : 'whole' }
  })
}

/** Returns the nodes, without guests, whose messages reach a node at a time, or undefined if that is not recorded. */
export function sendersTo(network: Network, name: string, at: number | 'live'): string[] | undefined {
  const self = network.nodes.findIndex((n) => n.name === name)
  const links = linksOf(network, faultsAt(network, at) ?? noFaults, at).filter((l) => l.ends.includes(self))
  if (links.some((l) => l.state === 'unrecorded')) return undefined
  return links.flatMap((link) => {
    const other = link.ends.find((end) => end !== self)!
    const { name: sender, via } = network.nodes[other]
    return link.state === 'off' || isCutFrom(link, other) || via ? [] : sender
  })
}

/**
 * Returns the groups of nodes that can still reach each other, as node indexes. There is one group unless the network
 * is partitioned.
 */
export function sidesOf(network: Network, faults: Faults): number[][] {
  const cut = new Set(faults.links.flatMap((l) => (l.cut ? [`${l.from} ${l.to}`, `${l.to} ${l.from}`] : [])))
  const open = linkPairs(network).filter(([a, b]) => !cut.has(`${network.nodes[a].name} ${network.nodes[b].name}`))
  return connectedGroups(network.nodes.length, open)
}

/** Returns the sides that have a running node. */
export const runningSides = (network: Network, faults: Faults): number[][] =>
  sidesOf(network, faults).filter((side) => side.some((i) => !isStopped(faults, network.nodes[i].name)))

/** Returns the connected components of a graph, as node indexes. */
export function connectedGroups(nodes: number, links: [number, number][]): number[][] {
  const group = Array.from({ length: nodes }, (_, i) => i)
  const top = (i: number): number => (group[i] === i ? i : (group[i] = top(group[i])))
  for (const [a, b] of links) group[top(a)] = top(b)
  const groups = new Map<number, number[]>()
  group.forEach((_, i) => groups.set(top(i), [...(groups.get(top(i)) ?? []), i]))
  return [...groups.values()]
}

export interface PartitionPeriod {
  from: number
  until?: number // undefined if the partition has not healed
}

/** Returns the periods in which the network was partitioned. */
export function partitionPeriods(network: Network): PartitionPeriod[] {
  const list: PartitionPeriod[] = []
  let open: PartitionPeriod | undefined
  for (const { at, faults } of network.past ?? []) {
    const parted = sidesOf(network, faults).length > 1
    if (parted && !open) list.push((open = { from: at }))
    if (!parted && open) {
      open.until = at
      open = undefined
    }
  }
  return list
}

/**
 * Returns the last time in a period at which the sides became more, or a node was wiped or turned Byzantine, or
 * -Infinity. A turn to the same behaviour counts, because it begins a new attack.
 */
export function latestDisruption(network: Network, from: number, to: number): number {
  const { past = [] } = network
  const disrupts = (change: FaultChange, before = noFaults) =>
    sidesOf(network, change.faults).length > sidesOf(network, before).length ||
    change.effect.action === 'wipe' ||
    Object.keys(change.faults.behaviours).some((name) => isDoneTo(change, 'turn', name))
  return past.findLast((c, i) => c.at > from && c.at <= to && disrupts(c, past[i - 1]?.faults))?.at ?? -Infinity
}

/** Returns the convex hull of the points, using the monotone chain algorithm. */
export function convexHull(points: Point[]): Point[] {
  const sorted = [...points].sort((a, b) => a.x - b.x || a.y - b.y)
  const turn = (o: Point, a: Point, b: Point) => (a.x - o.x) * (b.y - o.y) - (a.y - o.y) * (b.x - o.x)
  const half = (list: Point[]) => {
    const line: Point[] = []
    for (const p of list) {
      while (line.length > 1 && turn(line[line.length - 2], line[line.length - 1], p) <= 0) line.pop()
      line.push(p)
    }
    return line.slice(0, -1)
  }
  return sorted.length < 3 ? sorted : [...half(sorted), ...half(sorted.reverse())]
}

/** Returns the distance from `p` to the line segment between `a` and `b`. */
export function segmentDistance(p: Point, a: Point, b: Point): number {
  const [dx, dy] = [b.x - a.x, b.y - a.y]
  const along = Math.max(0, Math.min(1, ((p.x - a.x) * dx + (p.y - a.y) * dy) / (dx * dx + dy * dy || 1)))
  return Math.hypot(p.x - a.x - along * dx, p.y - a.y - along * dy)
}

/**
 * Returns the distance between two convex hulls, or at most 0 if they overlap. It projects both onto every edge normal
 * and every line through two corners, and takes the largest separation.
 */
export function hullDistance(a: Point[], b: Point[]): number {
  const edges = [a, b].flatMap((convexHull) =>
    convexHull.map((p, i) => ({ x: convexHull.at(i - 1)!.y - p.y, y: p.x - convexHull.at(i - 1)!.x })),
  )
  const corners = a.flatMap((p) => b.map((q) => ({ x: q.x - p.x, y: q.y - p.y })))
  return Math.max(
    ...[...edges, ...corners].map(({ x, y }) => {
      const [one, other] = [a, b].map((convexHull) =>
        convexHull.map((p) => (p.x * x + p.y * y) / (Math.hypot(x, y) || 1)),
      )
      return Math.max(Math.min(...other) - Math.max(...one), Math.min(...one) - Math.max(...other))
    }),
  )
}
