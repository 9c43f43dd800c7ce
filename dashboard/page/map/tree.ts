// The CRUSH hierarchy as the map view draws it, and the recovery flows between its parts.
import type { CrushNode, Flow, Picture } from '../../contract/live.ts'
import type { Link } from '../recovery/link.ts'

export interface Part {
  /** Absent for the whole cluster, which contains the roots and any OSDs that are not in the CRUSH map. */
  readonly bucket?: CrushNode
  readonly parts: readonly Part[]
  /** The OSDs that are direct children. `all` includes OSDs at any depth. */
  readonly own: readonly number[]
  readonly all: readonly number[]
}

export function treeOf({ crush, osds }: Pick<Picture, 'crush' | 'osds'>): Part {
  const buckets = new Map(crush.map((bucket) => [bucket.id, bucket]))
  const existing = new Set(osds.map(({ id }) => id))
  const partOf = (bucket: CrushNode | undefined, children: readonly number[]): Part => {
    const parts = children
      .flatMap((id) => buckets.get(id) ?? [])
      .sort((a, b) => byName(a.name, b.name))
      .map((child) => partOf(child, child.children))
    const own = children.filter((id) => existing.has(id)).sort((a, b) => a - b)
    // A bucket may be linked into several others.
    return { bucket, parts, own, all: [...new Set([...own, ...parts.flatMap(({ all }) => all)])] }
  }
  const whole = partOf(
    undefined,
    [...crush, ...osds].filter(({ parent }) => parent === undefined).map(({ id }) => id),
  )
  return onlyPart(whole) ?? whole
}

const byName = new Intl.Collator('en', { numeric: true }).compare
const onlyPart = ({ parts, own }: Part): Part | undefined => (parts.length === 1 && own.length === 0 ? parts[0] : undefined)

/** Returns the path from `from` to the named bucket, or an empty array if it does not exist. */
export function pathTo(from: Part, name: string): Part[] {
  if (from.bucket?.name === name) return [from]
  const below = from.parts.map((part) => pathTo(part, name)).find((path) => path.length > 0)
  return below ? [from, ...below] : []
}

/** The parts of the first level that has several. */
function branches(part: Part): readonly Part[] {
  const only = onlyPart(part)
  return only ? branches(only) : part.parts
}

export const ELSEWHERE = 'elsewhere'
const LINKS_MAX = 16

/** Returns the largest flows that involve a part: between OSDs, or between their buckets if there are too many. */
export function linksIn(part: Part, flows: readonly Flow[]): Link[] {
  const inside = new Set(part.all)
  const touching = flows.filter(({ from, to }) => from !== to && (inside.has(from) || inside.has(to)))
  const holders = new Map(
    touching.length > LINKS_MAX ? branches(part).flatMap(({ all, bucket }) => all.map((osd) => [osd, bucket?.id])) : [],
  )
  const links = new Map<string, Link>()
  for (const flow of touching) {
    const isWithin = holders.get(flow.from) === holders.get(flow.to)
    const anchorOf = (osd: number): string => (inside.has(osd) ? String(isWithin ? osd : (holders.get(osd) ?? osd)) : ELSEWHERE)
    const [from, to] = [anchorOf(flow.from), anchorOf(flow.to)]
    const key = `${from} ${to}`
    links.set(key, { from, to, objectsPerSecond: flow.objectsPerSecond + (links.get(key)?.objectsPerSecond ?? 0) })
  }
  return [...links.values()].sort((a, b) => b.objectsPerSecond - a.objectsPerSecond).slice(0, LINKS_MAX)
}
