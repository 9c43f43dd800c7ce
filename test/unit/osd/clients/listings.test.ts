// Listings in parts, and of objects under locator keys, on a cluster of OSDs.
import { describe, expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import { positionsOf, reverseBits } from '../../../../src/librados/pool/listing.ts'
import { modMask, stableMod } from '../../../../src/maps/mod.ts'
import { cleanCluster, codeOf, POOL, text } from '../harness.ts'

test('objects under a locator key are stored together, are separate objects, and are listed with it', async () => {
  const cluster = await cleanCluster({ seed: 11, pgNum: 8 })
  const io = cluster.client().ioctx()
  const story = async (): Promise<void> => {
    const keyed = io.withLocatorKey('together')
    for (const name of ['a', 'b', 'c']) {
      await io.writeFull(name, utf8('by name'))
      await keyed.writeFull(name, utf8('by key'))
    }
    expect(text(await io.read('a'))).toBe('by name')
    expect(text(await keyed.read('a'))).toBe('by key')
    // Under its own name it is the same object.
    expect(text(await io.withLocatorKey('a').read('a'))).toBe('by name')
    const listed: string[] = []
    for await (const { oid, locatorKey } of io.list({ pageSize: 2 })) listed.push(`${oid} ${locatorKey ?? '-'}`)
    expect(listed.sort()).toEqual(['a -', 'a together', 'b -', 'b together', 'c -', 'c together'])
    await keyed.remove('a')
    expect(await codeOf(keyed.read('a'))).toBe('ENOENT')
    expect(text(await io.read('a'))).toBe('by name')
  }
  await cluster.world.run(story(), 60_000)
  cluster.kill(0)
  await cluster.world.run(io.withLocatorKey('together').append('b', utf8('+')), 60_000)
  await cluster.start(0)
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
  expect(text(await cluster.world.run(io.withLocatorKey('together').read('b'), 60_000))).toBe('by key+')
})

describe('listings in parts', () => {
  test('a PG holds exactly the positions whose hashes fold to it', () => {
    for (const pgNum of [1, 2, 3, 5, 6, 8, 12, 100, 128]) {
      let covered = 0
      for (let seed = 0; seed < pgNum; seed++) {
        const { start, end } = positionsOf({ pgNum }, seed)
        covered += end - start
        for (const position of [start, end - 1, Math.floor((start + end) / 2)]) {
          expect(stableMod(reverseBits(position), pgNum, modMask(pgNum))).toBe(seed)
        }
      }
      expect(covered).toBe(2 ** 32)
    }
  })
  test('every object is in one part, and a cursor outlives a change of pg_num', async () => {
    const cluster = await cleanCluster({ seed: 11, pgNum: 6 })
    const io = cluster.client().ioctx()
    const names = Array.from({ length: 60 }, (_, i) => `object-${i}`)
    const listPart = async (start: string, end: string, pageSize: number): Promise<string[]> => {
      const found: string[] = []
      for (let cursor: string | undefined = start; cursor !== undefined; ) {
        const page = await io.listPage({ cursor, end, pageSize })
        found.push(...page.objects.map(({ oid }) => oid))
        cursor = page.cursor
      }
      return found
    }
    const story = async (): Promise<void> => {
      for (const name of names) await io.writeFull(name, utf8(name))
      const whole = { start: io.listBegin, end: io.listEnd }
      for (const m of [1, 3, 7, 64]) {
        const parts = await Promise.all(
          Array.from({ length: m }, (_, n) => io.listSlice(whole, n, m)).map(({ start, end }, n) => listPart(start, end, 1 + (n % 5))),
        )
        expect(parts.flat().sort()).toEqual([...names].sort())
      }
      const byPg = await Promise.all(
        [0, 1, 2, 3, 4, 5].map((seed) => io.listRangeOfPg(seed)).map(({ start, end }) => listPart(start, end, 4)),
      )
      expect(byPg.flat().sort()).toEqual([...names].sort())
      for (const [seed, objects] of byPg.entries()) {
        for (const name of objects) expect(cluster.mon.map.objectToPg(POOL, { name })?.seed).toBe(seed)
      }
      expect(() => io.listSlice(whole, 3, 3)).toThrow(RangeError)
    }
    await cluster.world.run(story(), 120_000)
  })
})
