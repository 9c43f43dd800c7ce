// Reads a page of a plain omap straight into one buffer. Most of a page's cost is that of the objects created for each entry, and a key
// costs the KV store half as much as text than as bytes. Text loses bytes that are not UTF-8, but each value's checksum covers its key, so a
// key that has passed the check is exact.
import { PairWriter } from '../../base/mod.ts'
import type { Kv, KvRange } from '../../env/mod.ts'
import type { PackedOmapPage } from '../types.ts'
import { type BinaryKey, binary, keyBytes, omapKeyOf } from './keys.ts'
import type { KeyQuery, KvView } from './kv-view.ts'
import { isSealed, SEAL_BYTES } from './seal.ts'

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

/**
 * Returns up to `max` entries of the omap with this prefix, as of the time of the call. The page ends before a value that would take it
 * beyond `bytesMax`. @returns undefined if a key is not UTF-8 or a value is damaged. `KvView.range` can tell these cases apart.
 */
export async function packedPage(view: KvView, prefix: BinaryKey, query: KeyQuery, bytesMax: number): Promise<PackedOmapPage | undefined> {
  const { over, range } = view.plan(query)
  const stored = await readText(view.kv, range)
  const prefixLength = textOf(keyBytes(prefix)).length
  for (const row of stored) {
    row[0] = binary(row[0].slice(prefixLength))
    if (!isSealed(prefix, row[0], row[1])) return undefined
  }
  if (over.length === 0) return pack(stored, query.max, bytesMax)
  const rows: Row[] = []
  let at = 0
  for (const change of over) {
    const key = omapKeyOf(change.key)
    while (at < stored.length && (stored[at] as Row)[0] < key) rows.push(stored[at++] as Row)
    if (stored[at]?.[0] === key) at++
    if (change.plain) rows.push([key, change.plain, true])
  }
  return pack(rows.concat(stored.slice(at)), query.max, bytesMax)
}

function pack(rows: readonly Row[], max: number, bytesMax: number): PackedOmapPage {
  let [count, bytes] = [0, 0]
  for (const row of rows) {
    if (count === max || (bytes > 0 && bytes + lengthOf(row) > bytesMax)) break
    bytes += row[0].length + lengthOf(row)
    count++
  }
  const writer = new PairWriter(count, bytes, SEAL_BYTES)
  for (let i = 0; i < count; i++) {
    const row = rows[i] as Row
    writer.add(row[0], row[1], lengthOf(row))
  }
  return { bytes: writer.finish(), more: count < rows.length }
}
