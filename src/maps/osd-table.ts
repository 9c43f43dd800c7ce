// A persistent table of OSDs by id. The next epoch copies only the nodes above a changed OSD and shares the rest, so a client's cost for
// one OSD going down is logarithmic in the cluster size.
import type { OsdInfo } from './types.ts'

const BITS = 5
const WIDTH = 1 << BITS
const MASK = WIDTH - 1

/** An OSD at the lowest level, otherwise a node. Undefined if the subtree has no OSDs. */
type Entry = Node | OsdInfo | undefined
type Node = readonly Entry[]
const EMPTY: Node = new Array<undefined>(WIDTH).fill(undefined)

/** An immutable table for the ids from 0 to `length` - 1. */
export class OsdTable {
  readonly length: number
  readonly #root: Node
  /** The number of low id bits below the bits that index the root. */
  readonly #shift: number
  #existing: readonly OsdInfo[] | undefined

  private constructor(length: number, root: Node, shift: number) {
    this.length = length
    this.#root = root
    this.#shift = shift
  }
  static readonly empty = new OsdTable(0, EMPTY, 0)

  get(id: number): OsdInfo | undefined {
    if (!(id >= 0 && id < this.length)) return undefined
    let node: Node | undefined = this.#root
    for (let shift = this.#shift; shift > 0; shift -= BITS) {
      node = node[(id >>> shift) & MASK] as Node | undefined
      if (!node) return undefined
    }
    return node[id & MASK] as OsdInfo | undefined
  }

  /**
   * Returns an updated table. Each id in `changes` must be below `length`. An undefined value removes an OSD, as does a smaller `length`.
   */
  with(length: number, changes: Iterable<readonly [id: number, osd: OsdInfo | undefined]>): OsdTable {
    let root = this.#root
    let shift = this.#shift
    for (; length > WIDTH << shift; shift += BITS) root = root === EMPTY ? EMPTY : [root, ...EMPTY.slice(1)]
    // Nodes created in this call are not shared yet, so they can be modified in place.
    const own = new Set<Node>()
    const set = (id: number, osd: OsdInfo | undefined): void => {
      root = replaced(root, shift, id, osd, own)
    }
    for (let id = length; id < this.length; id++) if (this.get(id)) set(id, undefined)
    for (const [id, osd] of changes) set(id, osd)
    return new OsdTable(length, root, shift)
  }

  /** Returns all OSDs, sorted by id. */
  all(): OsdInfo[] {
    const osds: OsdInfo[] = []
    collect(this.#root, this.#shift, osds)
    return osds
  }

  /** Returns the OSDs that exist, sorted by id. */
  existing(): OsdInfo[] {
    this.#existing ??= this.all().filter((osd) => osd.exists)
    return this.#existing.slice()
  }

  /** Returns the ids whose entry is a different object in `other`, or exists in only one table. */
  changedFrom(other: OsdTable): number[] {
    const changed: number[] = []
    if (this.#shift === other.#shift) differences(this.#root, other.#root, this.#shift, 0, changed)
    else for (let id = 0; id < Math.max(this.length, other.length); id++) if (this.get(id) !== other.get(id)) changed.push(id)
    return changed
  }
}

function replaced(node: Node, shift: number, id: number, osd: OsdInfo | undefined, own: Set<Node>): Node {
  const next = own.has(node) ? (node as Entry[]) : node.slice()
  own.add(next)
  const at = (id >>> shift) & MASK
  next[at] = shift === 0 ? osd : replaced((next[at] as Node | undefined) ?? EMPTY, shift - BITS, id, osd, own)
  return next
}
function collect(node: Node, shift: number, into: OsdInfo[]): void {
  for (const entry of node) {
    if (entry === undefined) continue
    if (shift === 0) into.push(entry as OsdInfo)
    else collect(entry as Node, shift - BITS, into)
  }
}
function differences(a: Node, b: Node, shift: number, first: number, into: number[]): void {
  if (a === b) return
  for (let at = 0; at < WIDTH; at++) {
    if (a[at] === b[at]) continue
    const id = first + (at << shift)
    if (shift === 0) into.push(id)
    else differences((a[at] as Node | undefined) ?? EMPTY, (b[at] as Node | undefined) ?? EMPTY, shift - BITS, id, into)
  }
}
