// Omap reads, for both plain and layered omaps.
import { type MaybePromise, unpackPairs } from '../../base/mod.ts'
import { omapBounds } from '../order.ts'
import type { OmapRange, PackedOmapPage } from '../types.ts'
import { afterPrefix, type BinaryKey, binary, endOf, omapKey, omapKeyOf, omapOf, unbinary } from './keys.ts'
import type { KeyQuery, KvView } from './kv-view.ts'
import { type LayeredPage, layeredPage, layeredValues } from './omap-layers.ts'
import { packedPage } from './omap-packed.ts'
import type { Onode } from './onode.ts'

type Pairs = [string, Uint8Array][]

export async function omapValues(view: KvView, onode: Onode | undefined, keys: readonly string[]): Promise<Map<string, Uint8Array>> {
  const found = new Map<string, Uint8Array>()
  if (!onode || (onode.omapId === 0 && onode.omapLayers.length === 0)) return found
  const isLayered = onode.omapLayers.length > 0
  const values = await (isLayered
    ? layeredValues(view, onode, keys.map(binary))
    : view.getMany(keys.map((key) => omapKey(onode.omapId, key))))
  keys.forEach((key, i) => {
    const value = values[i]
    if (value) found.set(key, value)
  })
  return found
}

/** Returns the range in omap keys, where an empty `lt` means no upper bound. @returns undefined if the range is empty. */
function queryOf(range: OmapRange): Required<KeyQuery> | undefined {
  const bounds = omapBounds(range)
  const from = binary(bounds.from)
  const ends = [bounds.lt === undefined ? '' : binary(bounds.lt), range.prefix === undefined ? '' : afterPrefix(binary(range.prefix))]
  const lt = ends.filter((end) => end !== '').sort()[0] ?? ''
  return bounds.lt === '' || (lt !== '' && from >= lt) ? undefined : { from, exclusive: bounds.exclusive, lt, max: range.max }
}
const under = (prefix: BinaryKey, query: KeyQuery): KeyQuery => ({ ...query, from: prefix + query.from, lt: endOf(prefix, query.lt) })

export async function omapPacked(
  view: KvView,
  found: MaybePromise<Onode | undefined>,
  range: OmapRange,
): Promise<PackedOmapPage | undefined> {
  const [onode, query] = [await found, queryOf(range)]
  if (!onode || !query || onode.omapId === 0 || onode.omapLayers.length > 0) return undefined
  const prefix = omapOf(onode.omapId)
  return packedPage(view, prefix, under(prefix, query))
}

/** @param find returns the object's current onode. */
export async function omapPairs(
  view: KvView,
  find: () => MaybePromise<Onode | undefined>,
  range: OmapRange,
): Promise<{ pairs: Pairs; more: boolean }> {
  const [onode, query] = [await find(), queryOf(range)]
  if (!onode || !query || (onode.omapId === 0 && onode.omapLayers.length === 0)) return { pairs: [], more: false }
  if (onode.omapLayers.length > 0) return layeredPairs(view, find, query)
  const prefix = omapOf(onode.omapId)
  // Gateways poll their queues every few seconds. Each read of the KV store verifies tables, which would keep an idle disk awake.
  if (range.mayUseCache && view.isSettled) {
    const page = await packedPage(view, prefix, under(prefix, query))
    // A page that is damaged or too large is read again, because the object may have changed meanwhile.
    return page ? { pairs: unpackPairs(page.bytes), more: page.more } : omapPairs(view, find, { ...range, mayUseCache: false })
  }
  const { entries, more } = await view.range(under(prefix, query))
  return { pairs: entries.map(([key, value]) => [unbinary(omapKeyOf(key)), value]), more }
}

async function layeredPairs(
  view: KvView,
  find: () => MaybePromise<Onode | undefined>,
  query: Required<KeyQuery>,
): Promise<{ pairs: Pairs; more: boolean }> {
  const { lt, max } = query
  const pairs: Pairs = []
  let { exclusive } = query
  for (let from: BinaryKey | undefined = query.from; from !== undefined && pairs.length <= max; exclusive = false) {
    const onode = await find()
    if (!onode) break
    const page: LayeredPage = await layeredPage(view, onode, { from, exclusive, lt, max: max + 1 - pairs.length })
    for (const { key, value } of page.entries) pairs.push([unbinary(key), value])
    from = page.next
  }
  return { pairs: pairs.slice(0, max), more: pairs.length > max }
}
