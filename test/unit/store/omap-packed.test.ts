// Packed omap pages and their cache on a real LevelDB, compared with plain reads.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { packPairs } from '../../../src/base/mod.ts'
import type { Kv } from '../../../src/env/mod.ts'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { kvOp } from '../../../src/store/block/checkpoint.ts'
import { afterPrefix, binary, keyBytes, omapKeyOf, omapOf, unbinary } from '../../../src/store/block/keys.ts'
import { type KeyQuery, KvView } from '../../../src/store/block/kv-view.ts'
import { packedPage } from '../../../src/store/block/omap-packed.ts'
import { dice } from '../../contract/store-model.ts'

const folder = mkdtempSync(join(tmpdir(), 'sepiola-packed-'))
let kv: Kv
beforeAll(async () => {
  kv = await nodeKv.open(join(folder, 'kv'))
})
afterAll(async () => {
  await kv.close()
  rmSync(folder, { recursive: true })
})

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
async function checkpoint(view: KvView): Promise<void> {
  await kv.batch(
    view.take().map(({ key, value }) => kvOp(key, value)),
    { sync: false },
  )
  view.stored()
}
async function plainPage(view: KvView, query: KeyQuery): Promise<{ hex: string; more: boolean }> {
  const { entries, more } = await view.range(query)
  return { hex: hex(packPairs(entries.map(([key, value]) => [unbinary(omapKeyOf(key)), value]))), more }
}
const wholeOf = (prefix: string): KeyQuery => ({ from: prefix, lt: afterPrefix(prefix), max: 1000 })

// The IDs end in ASCII, in a stray byte, in a whole character, and in the first bytes of a character.
test.each([0x101, 0x195, 0xc3a9, 0x1c3, 0xe282])(
  'pages of omap %i equal plain reads, while it changes and runs are evicted',
  async (id) => {
    const [d, prefix, view] = [dice(id), omapOf(id), new KvView(kv, 12 << 10)]
    const names = ['', '\0', 'é', '😀', '\ufffd', ...Array.from({ length: 60 }, (_, i) => `k${i}`)]
    const anyKey = (): string => prefix + binary(names[d.below(names.length)] as string)
    const change = (): void => view.put(anyKey(), d.below(3) === 0 ? undefined : new Uint8Array(d.below(9)).fill(d.below(256)))
    for (let i = 0; i < 100; i++) change()
    for (let step = 0; step < 400; step++) {
      if (d.below(20) === 0) await checkpoint(view)
      const [from, lt] = [anyKey(), d.below(2) === 0 ? anyKey() : afterPrefix(prefix)]
      const query = { from, lt, exclusive: d.below(2) === 0, max: d.below(30) }
      if (from >= lt) continue
      const reads = Promise.all([packedPage(view, prefix, query), plainPage(view, query)])
      if (d.below(5) === 0) change()
      const [packed, plain] = await reads
      expect(packed && { hex: hex(packed.bytes), more: packed.more }).toEqual(plain)
      expect(view.runs.bytes).toBeLessThanOrEqual(12 << 10)
    }
  },
)

test('pages within ranges that have been read do not read the KV store again, even after some changes', async () => {
  const [prefix, keys] = [omapOf(1), Array.from({ length: 900 }, (_, i) => String(1000 + i))]
  let reads = 0
  const view = new KvView({
    ...kv,
    readText: (range) => {
      reads++
      return (kv as Required<Kv>).readText(range)
    },
  })
  for (const key of keys) view.put(prefix + key, Uint8Array.of(1))
  await checkpoint(view)
  for (const from of ['1400', '1000', '1200', '1350']) {
    view.put(`${prefix}1420`, undefined)
    view.put(`${prefix}${from}x`, Uint8Array.of(2))
    const query = { ...wholeOf(prefix), from: prefix + from, max: 450 }
    const packed = await packedPage(view, prefix, query)
    expect(packed && { hex: hex(packed.bytes), more: packed.more }).toEqual(await plainPage(view, query))
  }
  expect(reads).toBe(2)
  // A run that nobody reads does not collect changes for ever.
  const { bytes } = view.runs
  for (let i = 0; i < 2000; i++) view.put(`${prefix}1500-${i}`, Uint8Array.of(3))
  expect(view.runs.bytes).toBeLessThan(bytes)
})

test('a key that is not UTF-8 and a damaged value are left to plain reads', async () => {
  const view = new KvView(kv)
  // The second key completes a character that begins in its omap's ID.
  for (const [id, key] of [
    [2, 'a\xff'],
    [0x2c3, '\xa9'],
  ] as const) {
    view.put(omapOf(id) + key, Uint8Array.of(1))
    await checkpoint(view)
    expect(await packedPage(view, omapOf(id), wholeOf(omapOf(id)))).toBeUndefined()
  }
  await kv.batch([{ type: 'put', key: keyBytes(`${omapOf(3)}a`), value: new Uint8Array(8) }], { sync: false })
  expect(await packedPage(view, omapOf(3), wholeOf(omapOf(3)))).toBeUndefined()
})
