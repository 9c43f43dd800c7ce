// Omap pages that omit all keys of a group but the first, compared with a plain model.
import { deepStrictEqual, ok } from 'node:assert'
import { expect, test } from 'vitest'
import { decodeName, nameBytes, packPairs, range, unpackPairs } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { firstOfGroups } from '../../../../src/osd/ops/omap-groups.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { cleanCluster } from '../harness.ts'

// In this file, a key is a string with one character for each byte.
const nameOf = (key: string): string => decodeName(Buffer.from(key, 'latin1'))
const keyOf = (name: string): string => Buffer.from(nameBytes(name)).toString('latin1')
const LETTERS = ['a', 'a', 'b', '/', '/', '\0', '\x7f', '\xc3\xa9', '\xc3', '\xa9', '\xf4\x8f\xbf\xbf', '\xff']

test.each(seedsFor({ short: 3, release: 60 }))(
  'seed %i: a page has the first key of each group, and all keys without one',
  async (seed) => {
    const random = new SimRandom(seed)
    const word = (max: number): string => [...range(0, random.below(max + 1))].map(() => random.pick(LETTERS)).join('')
    const keys = [...new Set([...range(0, 1500)].map(() => word(6)))].sort()
    const cluster = await cleanCluster()
    const io = cluster.client().ioctx()
    const story = async (): Promise<void> => {
      // The values contain delimiters too.
      await io.omapSet(
        'o',
        keys.map((key) => [nameOf(key), Buffer.from(`/${key}`, 'latin1')]),
      )
      for (let round = 0; round < 60; round++) {
        const prefix = word(random.below(3))
        const delimiter = word(2) || '/'
        const after = random.chance(0.5) ? undefined : word(3)
        const max = random.pick([1, 5, 100, 1000])
        const groupOf = (key: string): string | undefined => {
          const at = key.indexOf(delimiter, prefix.length)
          return at < 0 ? undefined : key.slice(0, at + delimiter.length)
        }
        const firsts = keys
          .filter((key) => key.startsWith(prefix) && (after === undefined || key > after))
          .filter((key, n, all) => n === 0 || groupOf(key) === undefined || groupOf(key) !== groupOf(all[n - 1] as string))
        const wanted = { prefix: nameOf(prefix), after: after === undefined ? undefined : nameOf(after), max }
        const [{ bytes, more }] = await io.operateRead('o', (op) => op.omapGetGroups(wanted, nameOf(delimiter)))
        const found = unpackPairs(bytes).map(([name, value]) => [keyOf(name), Buffer.from(value).toString('latin1')])
        deepStrictEqual({ wanted, delimiter, found }, { wanted, delimiter, found: firsts.slice(0, max).map((key) => [key, `/${key}`]) })
        ok(more ? found.length === max : firsts.length <= max)
      }
    }
    await cluster.world.run(story(), 60_000)
  },
)

test('the steps of an operation share a limit on their seeks, and each returns an entry', async () => {
  const keys = [...range(0, 10_000)].map((n) => `${1000 + Math.floor(n / 10)}/${n % 10}`)
  let reads = 0
  const read = async (after = '', max = 0) => {
    reads++
    const from = keys.findIndex((key) => key > after)
    return { bytes: packPairs(keys.slice(from, from + max).map((key) => [key, new Uint8Array(100)])), more: from + max < keys.length }
  }
  const query = { after: undefined, prefix: '', delimiter: '/', max: 1000, bytesMax: 1 << 20 }
  const spent = { groupWork: 0 }
  const first = await firstOfGroups(query, spent, read)
  expect([first.more, reads]).toEqual([true, unpackPairs(first.bytes).length])
  expect(reads).toBeLessThan(500)
  reads = 0
  const second = await firstOfGroups(query, spent, read)
  expect([second.more, reads, unpackPairs(second.bytes).length]).toEqual([true, 1, 1])
  const small = await firstOfGroups({ ...query, bytesMax: 250 }, { groupWork: 0 }, read)
  expect([small.more, unpackPairs(small.bytes).length]).toEqual([true, 2])
})
