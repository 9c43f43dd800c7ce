// The cache of onodes holds nothing for objects that are gone.
import { expect, it } from 'vitest'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { OnodeCache } from '../../../src/store/block/cache.ts'
import { ONODE_PREFIX } from '../../../src/store/block/keys.ts'
import { KvView } from '../../../src/store/block/kv-view.ts'
import { newOnode } from '../../../src/store/block/onode.ts'

it('objects that come and go leave the cache empty, and read as absent', async () => {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('osd')
  const cache = new OnodeCache(new KvView(await world.run(env.kv.open('/db'))), 1 << 20)
  const keys = Array.from({ length: 100 }, (_, n) => `${ONODE_PREFIX}${n}`)
  for (const [n, key] of keys.entries()) cache.change(key, newOnode(n + 1))
  cache.makeRecords()
  expect(cache.size).toBe(keys.length)
  for (const key of keys) cache.change(key, null)
  expect([cache.size, cache.bytes]).toEqual([0, 0])
  expect(keys.map((key) => cache.slot(key).onode)).toEqual(keys.map(() => null))
})
