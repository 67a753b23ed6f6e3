// Where the network diagram puts its nodes, in SVG units.

export interface Point {
  x: number
  y: number
}

export interface Layout {
  width: number
  height: number
  radius: number // of a node
  places: Point[] // by node
}

/** Places the nodes on an ellipse, clockwise from the upper left, so that a vertical line splits them into halves. */
export function ringLayout(nodes: number, narrow: boolean): Layout {
  const [width, height, largest] = narrow ? [358, 286, 24] : [900, 500, 33]
  // Approximate distance between neighbouring nodes where the ellipse is tightest.
  const gap = (Math.PI * 2 * (height / 2 - largest * 2)) / Math.max(1, nodes)
  const radius = Math.min(largest, Math.max(narrow ? 11 : 15, gap * 0.42))
  const below = nodes > 10 ? 0 : largest * 0.7 // room for the captions of the lowest nodes
  const middle = { x: width / 2, y: (height - below) / 2 }
  const [rx, ry] = [Math.min(width * (below ? 0.37 : 0.44), middle.x - radius - 8), middle.y - radius * 1.75]
  const first = nodes === 2 ? Math.PI : Math.PI * (1 + 1 / nodes)
  const places = Array.from({ length: nodes }, (_, i) => {
    const angle = first + (2 * Math.PI * i) / nodes
    return nodes === 1 ? middle : { x: middle.x + rx * Math.cos(angle), y: middle.y + ry * Math.sin(angle) }
  })
  return { width, height, radius, places }
}

/** Places one node in the middle of a ring of its peers. A few nodes need no middle, because no links cross. */
export function starLayout(nodes: number, hub: number, narrow: boolean): Layout {
  const ring = ringLayout(nodes > 4 ? nodes - 1 : nodes, narrow)
  if (nodes <= 2 && narrow) return { ...ring, height: 110, places: ring.places.map(({ x }) => ({ x, y: 46 })) }
  if (nodes <= 4) return ring
  const mean = (axis: keyof Point) => ring.places.reduce((sum, p) => sum + p[axis], 0) / ring.places.length
  return { ...ring, places: ring.places.toSpliced(hub, 0, { x: mean('x'), y: mean('y') }) }
}

const lessonPlaces: { [name: string]: [number, number] } = {
  ann: [68, 138],
  ben: [186, 56],
  cat: [192, 196],
  you: [78, 284],
  dan: [272, 322],
  eve: [352, 112],
  fay: [474, 256],
  gus: [512, 58],
  hal: [600, 172],
  ida: [606, 330],
  joe: [730, 256],
  kim: [720, 88],
}

/** Places the twelve nodes of the lesson so that none of their links cross. */
export function lessonLayout(names: string[], narrow: boolean): Layout {
  const places = names.map((name) => {
    const [x, y] = lessonPlaces[name]
    return narrow ? { x: (x - 399) * 0.455 + 179, y: y * 0.7 } : { x, y }
  })
  return narrow ? { width: 358, height: 268, radius: 17, places } : { width: 797, height: 385, radius: 26, places }
}

export interface LineLabel {
  ends: [Point, Point]
  width: number
  height: number
}

const labelParts = [0.5, 0.35, 0.65, 0.25, 0.75] // where a label may be along its line, best first
const maxPlacedLabels = 50 // more labels cover each other anyway, and are costly to place

/**
 * Returns the middle of each label: the best place on its line at which it covers the fewest earlier labels and middles
 * of other lines. At such a middle, it would be unclear which line it belongs to.
 */
export function placeLabels(labels: LineLabel[]): Point[] {
  const middles = labels.map(({ ends }) => between(...ends, labelParts[0]))
  if (labels.length > maxPlacedLabels) return middles
  const places: Point[] = []
  for (const label of labels) {
    const covers = (p: Point, other: Point, i: number) =>
      labels[i] !== label &&
      Math.abs(p.x - other.x) < (label.width + labels[i].width) / 2 &&
      Math.abs(p.y - other.y) < (label.height + labels[i].height) / 2
    const count = (p: Point, others: Point[]) => others.filter((other, i) => covers(p, other, i)).length
    const candidates = labelParts.map((part) => between(...label.ends, part))
    const costs = candidates.map((p) => labels.length * count(p, places) + count(p, middles))
    places.push(candidates[costs.indexOf(Math.min(...costs))])
  }
  return places
}

export const between = (a: Point, b: Point, part: number): Point => ({
  x: a.x + (b.x - a.x) * part,
  y: a.y + (b.y - a.y) * part,
})
