// The network as it is drawn: where nodes lie, which links work, and into which sides cuts part the nodes.
import type { Faults, LinkFault, Network } from './source'

export interface Point {
  x: number
  y: number
}

export interface Box {
  wide: number
  high: number
  node: number // radius of a node
  stone: number // height of a block, which lies under its node
}

/** The drawing on a desk and on a phone. All lengths are units of its view box. */
export function boxFor(nodes: number, narrow: boolean): Box {
  const box = narrow ? { wide: 358, high: 286, node: 24 } : { wide: 900, high: 500, node: 33 }
  const gap = (Math.PI * 2 * (box.high / 2 - box.node * 2)) / Math.max(1, nodes) // between neighbours at the narrow ends of the oval
  const node = Math.min(box.node, Math.max(narrow ? 11 : 15, gap * 0.42))
  return { ...box, node, stone: nodes > 10 ? 0 : box.node * 0.7 }
}

/** Nodes lie on an oval, clockwise from the upper left, so that a vertical cut parts them into halves. */
export function places(nodes: number, { wide, high, node, stone }: Box): Point[] {
  const [rx, ry] = [Math.min(wide * (stone ? 0.37 : 0.44), wide / 2 - node - 8), (high - stone) / 2 - node * 1.75]
  const first = nodes === 2 ? Math.PI : Math.PI * (1 + 1 / nodes)
  const middle = { x: wide / 2, y: (high - stone) / 2 }
  return Array.from({ length: nodes }, (_, i) => {
    const angle = first + (2 * Math.PI * i) / nodes
    return nodes === 1 ? middle : { x: middle.x + rx * Math.cos(angle), y: middle.y + ry * Math.sin(angle) }
  })
}

/** The names on the left and on the right of the oval. */
export function halves(names: string[]): [string[], string[]] {
  const at = places(names.length, boxFor(names.length, false))
  const left = (_: string, i: number) => at[i].x < 449
  return [names.filter(left), names.filter((n, i) => !left(n, i))]
}

const whole: Faults = { links: [], down: [], paused: [], skew_ms: {}, behaviours: {} }

/** The faults that were in force at a time; undefined where the source does not tell its past. */
export function faultsAt(network: Network, at: number | 'live'): Faults | undefined {
  if (at === 'live') return network.faults
  if (!network.past) return undefined
  return network.past.findLast((c) => c.at <= at)?.faults ?? whole
}

/** What a Byzantine node does, and its victim. Simulated nodes do not report the victim, but the event names it. */
export function conduct({ past = [] }: Network, name: string, is: string): [kind: string, victim: string] {
  const [kind, victim] = is.split(' ')
  return [
    kind,
    victim ?? past.findLast((c) => c.text.startsWith(`turn ${name} ${kind} `))?.text.split(' ')[3] ?? 'its victim',
  ]
}

/** The links that there should be, and those that nodes made on their own: each once, the smaller index first. */
export function pairs({ links, connected = [] }: Network): [number, number][] {
  const found = new Map<string, [number, number]>()
  for (const [a, b] of [...links, ...connected])
    found.set([Math.min(a, b), Math.max(a, b)].join(), [Math.min(a, b), Math.max(a, b)])
  return [...found.values()]
}

export interface Link {
  ends: [number, number]
  state: 'whole' | 'cut' | 'slow' | 'off'
  ways: [LinkFault, LinkFault] // from the first end to the second, and back
}

const none = (from: string, to: string): LinkFault => ({ from, to, cut: false, slow_ms: 0, lost_percent: 0 })

export const faultOf = (faults: Faults, from: string, to: string): LinkFault =>
  faults.links.find((l) => l.from === from && l.to === to) ?? none(from, to)

export function linksOf(network: Network, faults: Faults, live: boolean): Link[] {
  const on = new Set(network.connected?.map((l) => l.join()))
  const stopped = (name: string) => faults.down.includes(name) || faults.paused.includes(name)
  return pairs(network).map((ends) => {
    const [a, b] = ends.map((i) => network.nodes[i].name)
    const ways: [LinkFault, LinkFault] = [faultOf(faults, a, b), faultOf(faults, b, a)]
    const disturbed = ways.some((w) => w.slow_ms > 0 || w.lost_percent > 0)
    const state =
      stopped(a) || stopped(b)
        ? 'off'
        : ways.some((w) => w.cut)
          ? 'cut'
          : live && network.connected && !on.has(ends.join())
            ? 'off'
            : disturbed
              ? 'slow'
              : 'whole'
    return { ends, state, ways }
  })
}

/** Nodes that reach each other although links are cut, as lists of indexes. One side means that nothing is parted. */
export function sidesOf(network: Network, faults: Faults): number[][] {
  const side = network.nodes.map((_, i) => i)
  const top = (i: number): number => (side[i] === i ? i : (side[i] = top(side[i])))
  const cut = new Set(faults.links.flatMap((l) => (l.cut ? [`${l.from} ${l.to}`, `${l.to} ${l.from}`] : [])))
  for (const [a, b] of pairs(network)) {
    if (!cut.has(`${network.nodes[a].name} ${network.nodes[b].name}`)) side[top(a)] = top(b)
  }
  const groups = new Map<number, number[]>()
  network.nodes.forEach((_, i) => groups.set(top(i), [...(groups.get(top(i)) ?? []), i]))
  return [...groups.values()]
}

export interface Parted {
  from: number
  until?: number // none while it lasts
}

/** When the network was in parts. */
export function partings(network: Network): Parted[] {
  const list: Parted[] = []
  let open: Parted | undefined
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

/** The convex hull of some points, for the ground under a side. */
export function hull(points: Point[]): Point[] {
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

/** The distance from a point to a segment. */
export function distance(p: Point, a: Point, b: Point): number {
  const [dx, dy] = [b.x - a.x, b.y - a.y]
  const along = Math.max(0, Math.min(1, ((p.x - a.x) * dx + (p.y - a.y) * dy) / (dx * dx + dy * dy || 1)))
  return Math.hypot(p.x - a.x - along * dx, p.y - a.y - along * dy)
}

/** The distance between two convex hulls; 0 or less if they overlap. Some line through two corners, or one along an edge, shows it. */
export function gap(a: Point[], b: Point[]): number {
  const edges = [a, b].flatMap((hull) =>
    hull.map((p, i) => ({ x: hull.at(i - 1)!.y - p.y, y: p.x - hull.at(i - 1)!.x })),
  )
  const corners = a.flatMap((p) => b.map((q) => ({ x: q.x - p.x, y: q.y - p.y })))
  return Math.max(
    ...[...edges, ...corners].map(({ x, y }) => {
      const [one, other] = [a, b].map((hull) => hull.map((p) => (p.x * x + p.y * y) / (Math.hypot(x, y) || 1)))
      return Math.max(Math.min(...other) - Math.max(...one), Math.min(...one) - Math.max(...other))
    }),
  )
}
