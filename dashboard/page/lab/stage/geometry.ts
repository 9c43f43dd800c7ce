// Stage geometry: the two sides of a stroke, the wall between partitioned nodes, and message curves. In pixels, with y pointing down.

export interface Point {
  readonly x: number
  readonly y: number
}
/** The centre of a node, and its height. */
export interface Place extends Point {
  readonly height: number
}

/** A distance larger than any stage. */
const FAR = 10_000
/** The number of pixels at each end of a stroke that determine its direction. Shorter strokes are ignored. */
const AIM = 40

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y)
const isLeft = (a: Point, b: Point, p: Point): boolean => (b.x - a.x) * (p.y - a.y) > (b.y - a.y) * (p.x - a.x)
const cross = (a: Point, b: Point, c: Point, d: Point): boolean =>
  isLeft(a, b, c) !== isLeft(a, b, d) && isLeft(c, d, a) !== isLeft(c, d, b)
const along = (a: Point, b: Point, part: number): Point => ({ x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part })

export const pathOf = (points: readonly Point[]): string => points.map(({ x, y }, i) => `${i ? 'L' : 'M'}${x} ${y}`).join('')

/** Converts a stroke to a border: a loop if it returns towards its start, otherwise a line extended at both ends. */
export function borderOf(stroke: readonly Point[]): Point[] {
  const [first, last] = [stroke[0], stroke.at(-1)]
  if (!first || !last) return []
  const second = stroke.find((point) => distance(point, first) >= AIM)
  const lastButOne = stroke.findLast((point) => distance(point, last) >= AIM)
  if (!second || !lastButOne) return []
  if (stroke.some((point) => distance(point, first) > 1.5 * distance(last, first))) return [...stroke, first]
  return [along(second, first, FAR / AIM), ...stroke, along(lastButOne, last, FAR / AIM)]
}

/** The names on the smaller side of a border; none if all are on one side. */
export function cutOff(border: readonly Point[], places: ReadonlyMap<string, Point>): string[] {
  const corner = { x: -0.3, y: -0.7 }
  const sides: [string[], string[]] = [[], []]
  for (const [name, place] of places) {
    const crossings = border.filter((point, i) => cross(corner, place, border[i - 1] ?? point, point))
    sides[crossings.length % 2]?.push(name)
  }
  return sides[0].length < sides[1].length ? sides[0] : sides[1]
}

/** Returns the ends of the segment that is equidistant from `a` and `b` with no other node nearer. Empty if they are not neighbours. */
export function wallBetween(a: Point, b: Point, all: Iterable<Point>): Point[] {
  const middle = along(a, b, 0.5)
  const onward = { x: middle.x + (a.y - b.y) / distance(a, b), y: middle.y + (b.x - a.x) / distance(a, b) }
  let [from, to] = [-FAR, FAR]
  for (const other of all) {
    if (other === a || other === b) continue
    // This difference is linear along the line, and must not fall below 0.
    const lead = (point: Point): number => distance(point, other) ** 2 - distance(point, a) ** 2
    const slope = lead(onward) - lead(middle)
    if (slope >= 0) from = Math.max(from, -lead(middle) / slope)
    else to = Math.min(to, -lead(middle) / slope)
  }
  return from < to ? [along(middle, onward, from), along(middle, onward, to)] : []
}

/** Returns a curve from edge to edge, or an arc within a row. The two directions never share a curve. */
export function curveOf(from: Place, to: Place, arcsUp: boolean): string {
  const isLevel = Math.abs(from.y - to.y) < from.height / 2
  const leaves = isLevel ? (arcsUp ? -1 : 1) : Math.sign(to.y - from.y)
  const enters = isLevel ? leaves : -leaves
  const shift = 9 * (isLevel ? Math.sign(to.x - from.x) : leaves)
  const [x1, y1] = [from.x + shift, from.y + (leaves * from.height) / 2]
  const [x2, y2] = [to.x + shift, to.y + enters * (to.height / 2 + 2)]
  const bend = isLevel ? Math.min(52, 22 + Math.abs(x2 - x1) / 12) + shift : Math.abs(y2 - y1) / 2.5
  return `M${x1} ${y1}C${x1} ${y1 + leaves * bend} ${x2} ${y2 + enters * bend} ${x2} ${y2}`
}
