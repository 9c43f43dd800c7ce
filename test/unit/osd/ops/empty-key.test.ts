// An omap key may be the empty string. It sorts first, so "after it" differs from "from the start": a page that ends with it must continue
// after it.
import { expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import { cleanCluster, POOL } from '../harness.ts'

/** No two of them fit into one piece, neither of a recovery nor of a copy. */
const LARGE = new Uint8Array(3 << 20).fill(7)

test('listings in pages of one go behind the empty key', async () => {
  const cluster = await cleanCluster({ seed: 11 })
  const io = cluster.client().ioctx()
  const keys: string[] = []
  const story = async (): Promise<void> => {
    await io.omapSet('o', [
      ['', '0'],
      ['a', '1'],
      ['b', '2'],
    ])
    for await (const [key] of io.omapEntries('o', { pageSize: 1 })) if (keys.push(key) > 3) break
    expect((await io.omapGetKeys('o', { after: '' })).keys).toEqual(['a', 'b'])
    expect((await io.omapGetKeys('o')).keys).toEqual(['', 'a', 'b'])
  }
  await cluster.world.run(story(), 60_000)
  expect(keys).toEqual(['', 'a', 'b'])
})

test('recovery and copies of an object go behind the empty key', async () => {
  const cluster = await cleanCluster({ seed: 11 })
  const io = cluster.client().ioctx()
  const { acting } = cluster.mon.map.pgToUpActing({ pool: POOL, seed: 0 })
  cluster.kill(acting[1] as number)
  const write = async (): Promise<void> => {
    await io.operate('o', (op) => op.omapSet([['', LARGE]]).omapSetHeader(utf8('header')))
    await io.omapSet('o', [['a', LARGE]])
    await io.copyFrom('copy', io, 'o')
    const keys: string[] = []
    for await (const [key] of io.omapEntries('copy')) if (keys.push(key) > 2) break
    expect(keys).toEqual(['', 'a'])
  }
  await cluster.world.run(write(), 60_000)
  await cluster.start(acting[1] as number)
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
})
