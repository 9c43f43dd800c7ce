// Reads a page of a plain omap straight into one buffer. Most of a page's cost is that of the objects created for each entry, and a key
// costs the KV store half as much as text than as bytes. Text loses bytes that are not UTF-8, but each value's checksum covers its key, so a
// key that has passed the check is exact.
import { PAIR_OVERHEAD_BYTES, writePair } from '../../base/mod.ts'
import type { Kv, KvRange } from '../../env/mod.ts'
import type { PackedOmapPage } from '../types.ts'
import { type BinaryKey, binary, keyBytes, omapKeyOf } from './keys.ts'
import type { KeyQuery, KvView } from './kv-view.ts'
import { pageOf, type Run } from './omap-runs.ts'
import { isSealed, SEAL_BYTES } from './seal.ts'

const RUN_BYTES_MAX = 2 << 20

/** An omap key and its value. A value from the overlay is marked, because it has no checksum at its end. */
type Row = [key: BinaryKey, value: Uint8Array, isPlain?: true]
const lengthOf = (row: Row): number => row[1].length - (row[2] ? 0 : SEAL_BYTES)

const textOf = (key: Uint8Array): string => Buffer.from(key.buffer, key.byteOffset, key.length).toString()

async function readText(kv: Kv, range: KvRange): Promise<Row[]> {
  if (kv.readText) return kv.readText(range)
  const rows: Row[] = []
  for await (const [key, value] of kv.iterate(range)) rows.push([textOf(key), value])
  return rows
}

/** Returns the first `max` + 1 entries of a query that has no exclusive bound. @returns undefined like `packedPage`. */
async function readRun(view: KvView, prefix: BinaryKey, query: KeyQuery): Promise<Run | undefined> {
  const { over, range } = view.plan(query)
  const stored = await readText(view.kv, range)
  const prefixLength = textOf(keyBytes(prefix)).length
  for (const row of stored) {
    row[0] = binary(row[0].slice(prefixLength))
    if (!isSealed(prefix, row[0], row[1])) return undefined
  }
  const rows: Row[] = []
  let at = 0
  for (const change of over) {
    const key = omapKeyOf(change.key)
    while (at < stored.length && (stored[at] as Row)[0] < key) rows.push(stored[at++] as Row)
    if (stored[at]?.[0] === key) at++
    if (change.plain) rows.push([key, change.plain, true])
  }
  const merged = rows.concat(stored.slice(at))
  const last = merged[query.max]
  return pack(merged.slice(0, query.max + 1), query.from, last ? `${prefix}${last[0]}\0` : query.lt)
}

function pack(rows: readonly Row[], from: BinaryKey, to: BinaryKey): Run | undefined {
  const size = rows.reduce((sum, row) => sum + PAIR_OVERHEAD_BYTES + row[0].length + lengthOf(row), SEAL_BYTES)
  if (size > RUN_BYTES_MAX) return undefined
  const [bytes, starts] = [new Uint8Array(size), new Uint32Array(rows.length + 1)]
  rows.forEach((row, i) => {
    starts[i + 1] = writePair(bytes, starts[i] as number, row[0], row[1], lengthOf(row))
  })
  return { from, to, bytes, starts }
}

/**
 * Returns up to `max` entries of the omap with this prefix, as of the time of the call.
 * @returns undefined if the page is too large, a key is not UTF-8, or a value is damaged. `KvView.range` handles these cases.
 */
export async function packedPage(view: KvView, prefix: BinaryKey, query: KeyQuery): Promise<PackedOmapPage | undefined> {
  const { lt, max } = query
  const from = query.exclusive ? `${query.from}\0` : query.from
  const cached = view.runs.page(from, lt, max)
  if (cached) return cached
  const run = await view.runs.fill(prefix, () => readRun(view, prefix, { from, lt, max }))
  return run && pageOf([run], from, lt, max)
}
