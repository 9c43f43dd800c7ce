// Finds the buffers that this thread retains only through small views. Such a view keeps a whole slab or receive buffer alive.
//
// The inspector lists the views that are reachable, including those in private fields and closures. The result therefore follows from what
// the code refers to, and not from when memory is freed.
import { Session } from 'node:inspector/promises'
import { json } from 'node:stream/consumers'
import { getHeapSnapshot } from 'node:v8'

/** The smallest shared buffer is Node's pool for `Buffer.from`. */
const SHARED_BYTES_MIN = 8 << 10
const USED_SHARE_MIN = 1 / 4
const PATH_STEPS = 7
const STASH = 'retainedViews'
const stash = globalThis as { [STASH]?: ArrayBufferView[] }

async function reachableViews(): Promise<ArrayBufferView[]> {
  const session = new Session()
  session.connect()
  stash[STASH] = []
  for (const expression of ['Object.getPrototypeOf(Uint8Array.prototype)', 'DataView.prototype']) {
    const { result } = await session.post('Runtime.evaluate', { expression })
    const { objects } = await session.post('Runtime.queryObjects', { prototypeObjectId: result.objectId as string })
    const functionDeclaration = `function () { for (const view of this) if (ArrayBuffer.isView(view)) ${STASH}.push(view) }`
    await session.post('Runtime.callFunctionOn', { objectId: objects.objectId, functionDeclaration })
  }
  session.disconnect()
  return stash[STASH].splice(0)
}

/** Returns a view of each large buffer whose views together cover only a small part of it. */
export async function pinningViews(): Promise<ArrayBufferView[]> {
  const used = new Map<ArrayBufferLike, { readonly view: ArrayBufferView; bytes: number }>()
  for (const view of await reachableViews()) {
    if (view.buffer.byteLength < SHARED_BYTES_MIN) continue
    const entry = used.get(view.buffer) ?? { view, bytes: 0 }
    entry.bytes += view.byteLength
    used.set(view.buffer, entry)
  }
  return [...used].filter(([buffer, { bytes }]) => bytes < USED_SHARE_MIN * buffer.byteLength).map(([, { view }]) => view)
}

interface HeapSnapshot {
  readonly snapshot: { readonly meta: { readonly node_fields: string[]; readonly edge_types: [string[]] } }
  readonly nodes: number[]
  /** Three numbers for each edge: its type, its name or index, and the position of its target in `nodes`. */
  readonly edges: number[]
  readonly strings: string[]
}

class Suspects {
  readonly views: readonly ArrayBufferView[]
  constructor(views: readonly ArrayBufferView[]) {
    this.views = views
  }
}

/** Describes the shortest chains of references to these views, with the number of views that each retains. It empties `views`. */
export async function holdersOf(views: ArrayBufferView[]): Promise<string[]> {
  const suspects = new Suspects(views.splice(0))
  const { snapshot, nodes, edges, strings } = (await json(getHeapSnapshot())) as HeapSnapshot
  const fields = snapshot.meta.node_fields
  const nameOf = (node: number): string => strings[nodes[node + fields.indexOf('name')] as number] as string
  const firstEdges = new Map<number, number>()
  for (let node = 0, edge = 0; node <= nodes.length; node += fields.length) {
    firstEdges.set(node, edge)
    edge += 3 * (nodes[node + fields.indexOf('edge_count')] ?? 0)
  }
  function* edgesOf(node: number): Generator<{ readonly type: string; readonly name: string; readonly to: number }> {
    for (let edge = firstEdges.get(node) as number; edge < (firstEdges.get(node + fields.length) as number); edge += 3) {
      const type = snapshot.meta.edge_types[0][edges[edge] as number] as string
      const name = type === 'element' || type === 'hidden' ? '' : (strings[edges[edge + 1] as number] as string)
      yield { type, name, to: edges[edge + 2] as number }
    }
  }
  const listOf = (node: number): number | undefined =>
    nameOf(node) === Suspects.name ? edgesOf(node).find(({ name }) => name === 'views')?.to : undefined
  const list = firstEdges.keys().map(listOf).find(Boolean) as number
  const parents = new Map([[0, { from: 0, step: '' }]])
  for (const from of parents.keys())
    for (const { type, name, to } of edgesOf(from)) {
      if (type === 'weak' || to === list || parents.has(to)) continue
      parents.set(to, { from, step: type === 'property' || type === 'context' ? `${nameOf(from).replace(/^system.*/, '')}.${name}` : '' })
    }
  const pathTo = (node: number): string[] => {
    const parent = node === 0 ? undefined : parents.get(node)
    return parent ? [...pathTo(parent.from), parent.step] : []
  }
  const paths = [...edgesOf(list)].filter(({ type }) => type === 'element').map(({ to }) => pathTo(to).filter(Boolean).slice(-PATH_STEPS))
  const groups = [...Map.groupBy(paths, (path) => path.join(' > '))].sort(([, a], [, b]) => b.length - a.length)
  return groups.map(([path, { length }]) => `${length} of ${suspects.views.length}: ${path}`)
}
