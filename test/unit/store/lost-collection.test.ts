// A block store that has lost the record of a collection. Its objects are found under another name from then on, and the store is
// consistent.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { utf8 } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { fsckBlockStore, isLostCollection, mkfsBlockStore, openBlockStore } from '../../../src/store/mod.ts'

const env = createNodeEnv()
const oid = { hash: 7, namespace: '', name: 'a', snap: 0 }

test.each(['gone', 'damaged'])('the record of a collection is %s', async (what) => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-store-'))
  try {
    await mkfsBlockStore(env, dir, { sizeBytes: 16 << 20, logBytes: 256 << 10 })
    const store = await openBlockStore(env, dir)
    for (const cid of ['1.0', '1.1']) {
      await store.queueTransaction([
        { op: 'createCollection', cid },
        { op: 'write', cid, oid, offset: 0, data: [utf8(cid)] },
      ])
    }
    await store.close()
    const kv = await env.kv.open(join(dir, 'db'))
    const key = utf8('C1.0')
    await kv.batch([what === 'gone' ? { type: 'del', key } : { type: 'put', key, value: utf8('nonsense') }], { sync: true })
    await kv.close()
    for (let life = 0; life < 2; life++) {
      const again = await openBlockStore(env, dir)
      const [lost = '', ...others] = (await again.listCollections()).filter(isLostCollection)
      expect(others).toEqual([])
      expect((await again.listCollections()).filter((cid) => cid !== lost)).toEqual(life === 0 ? ['1.1'] : ['1.0', '1.1'])
      expect(Buffer.from(await again.read(lost, oid, 0, 9)).toString()).toBe('1.0')
      if (life === 0) await again.queueTransaction([{ op: 'createCollection', cid: '1.0' }])
      await again.close()
    }
    expect((await fsckBlockStore(env, dir)).errors).toEqual([])
  } finally {
    rmSync(dir, { recursive: true })
  }
})
