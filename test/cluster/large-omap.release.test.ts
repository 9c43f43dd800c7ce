// An object with very many omap keys, on real processes and disks. Operations on other objects must continue while it is filled, copied,
// snapshotted, rolled back, trimmed and removed. Only in the release run: fewer keys would block nothing, and
// test/unit/osd/ops/large-omap.release.test.ts covers those.
import { expect, test } from 'vitest'
import { Cluster } from '../support/shipped.ts'

const KEYS = 200_000

const keyOf = (i: number): string => `key ${String(i).padStart(9, '0')}`

test('other objects are written while a large omap is copied, restored and removed', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 3, rgw: 0, mds: 0, mode: 'processes', store: 'block' })
  const rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 4 })
  const io = await rados.openPool('data')

  let done = false
  let written = 0
  const others = (async () => {
    for (let i = 0; !done; i++) {
      await io.writeFull(`other ${i % 40}`, new Uint8Array(100))
      written++
      await new Promise((resolve) => setTimeout(resolve, 10))
    }
  })()
  const count = async (oid: string): Promise<number> => {
    let keys = 0
    for (let after: string | undefined; ; ) {
      const page = await io.omapGetKeys(oid, after === undefined ? {} : { after })
      keys += page.keys.length
      after = page.keys.at(-1)
      if (!page.more) return keys
    }
  }
  try {
    await io.omapSet(
      'large',
      Array.from({ length: KEYS }, (_, i) => [keyOf(i), 'a value'] as const),
    )
    const writtenBefore = written
    await io.copyFrom('copy', io, 'large')
    // The copy is made in pieces, and other writes are served between them.
    expect(written - writtenBefore).toBeGreaterThan(10)
    expect(await count('copy')).toBe(KEYS)
    await io.snapCreate('before')
    await io.omapRmRange('large', keyOf(10), keyOf(KEYS - 10))
    expect(await count('large')).toBe(20)
    await io.rollback('large', io.snapLookup('before'))
    await io.omapSet('large', [['one more', '']])
    expect(await count('large')).toBe(KEYS + 1)
    await io.omapClear('large')
    await io.remove('copy')
    expect(await count('large')).toBe(0)
  } finally {
    done = true
    await others
  }
  await cluster.waitForClean({ timeoutMs: 60_000 })
  await rados.close()
})
