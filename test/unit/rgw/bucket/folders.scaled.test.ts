// Listings by folders, compared with a plain model: across shards, beside pending changes, and whichever keys the OSD omits.
import { deepStrictEqual } from 'node:assert'
import { expect, test } from 'vitest'
import { compareUtf8, range } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { type ListQuery, listObjects, listUploads } from '../../../../src/rgw/storage/buckets/index/list.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { listVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { DATA, type Gateway, Gateways, INDEX, putText, simulate } from './gateways.ts'

const LETTERS = ['a', 'a', 'b', '/', '/', '/', '-', 'ü', '\x7f', '\uffee', '\u{1f600}', '\u{10ffff}', '\u{10ffff}']
// An upload ID consists of hexadecimal digits, and follows its key after a NUL.
const DELIMITERS = ['/', '/', '/', 'a', 'ab', '//', '-/', 'ü', '\u{10ffff}', '\u{1f600}/', '\0', 'a\0', '']
const TOP: ListQuery = { prefix: '', delimiter: '/', after: '', max: 1000 }

/** What a complete listing shows, in order. A key occurs once for each of its versions or uploads. */
function model(keys: readonly string[], { prefix, delimiter, after }: ListQuery): string[] {
  const shown: string[] = []
  for (const key of keys.toSorted(compareUtf8)) {
    const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length)
    const name = at < 0 ? key : key.slice(0, at + delimiter.length)
    if (key.startsWith(prefix) && compareUtf8(name, after) > 0 && (at < 0 || shown.at(-1) !== name)) shown.push(name)
  }
  return shown
}

type Page = { keys: readonly { key: string }[]; commonPrefixes: readonly string[]; next: object | undefined }
const LISTINGS: Record<string, (gateway: Gateway, bucket: Bucket, query: ListQuery) => Promise<Page>> = {
  async objects({ store }, bucket, query) {
    const { entries, commonPrefixes, truncated, last } = await listObjects(store.context, store.index, bucket, query)
    return { keys: entries, commonPrefixes, next: truncated ? { after: last } : undefined }
  },
  async versions({ store }, bucket, query) {
    const { versions, commonPrefixes, truncated, last } = await listVersions(store.context, store.index, bucket, query)
    return { keys: versions, commonPrefixes, next: truncated ? { after: last.key, afterId: last.id } : undefined }
  },
  async uploads({ store }, bucket, query) {
    const { uploads, commonPrefixes, truncated, last } = await listUploads(store.context, bucket, query)
    return { keys: uploads, commonPrefixes, next: truncated ? { after: last.includes('\0') ? last : `${last}\0\u{10ffff}` } : undefined }
  },
}

async function allPages(read: (query: ListQuery) => Promise<Page>, first: ListQuery): Promise<string[]> {
  const shown: string[] = []
  for (let query: ListQuery | undefined = first; query; ) {
    const { keys, commonPrefixes, next }: Page = await read(query)
    if (next) deepStrictEqual(keys.length + commonPrefixes.length, first.max)
    shown.push(...[...keys.map(({ key }) => key), ...commonPrefixes].sort(compareUtf8))
    query = next && { ...first, ...next }
  }
  return shown
}

/** The gateway's changes stay pending from now on, because it cannot write to a shard. */
function keepPending(gateway: Gateway): void {
  gateway.latency = ({ kind, oid }) =>
    kind !== 'read' && oid.includes('.dir.') && !oid.endsWith('.pending') ? Number.POSITIVE_INFINITY : 1
}

test.each(seedsFor({ short: 6, release: 120 }))('seed %i: listings of objects, versions and uploads equal the model', (seed) =>
  simulate(async (gateways) => {
    const random = new SimRandom(seed)
    const word = (max: number): string => [...range(0, random.below(max + 1))].map(() => random.pick(LETTERS)).join('')
    gateways.limits = { shardEntriesMax: random.pick([24, 60, 1000]), pendingStaleMs: 36_000_000 }
    const writer = await gateways.start()
    const reader = await gateways.start()
    const isVersioned = seed % 2 === 0
    const created = await writer.store.buckets.create('b', 'o', 0)
    const bucket = isVersioned ? await writer.store.buckets.setVersioning('b', 'Enabled') : created
    const names = [...new Set([...range(0, 200)].map(() => word(5) || 'a'))]
    const objects = new Set<string>()
    const versions: string[] = []
    const uploads = [...range(0, 50)].map(() => random.pick(names.slice(0, 25)))
    const change = async (key: string, removes: number): Promise<void> => {
      const isRemoval = random.chance(removes)
      await (isRemoval ? writer.store.objects.remove(bucket, key) : putText(writer, bucket, key))
      if (isRemoval) objects.delete(key)
      else objects.add(key)
      versions.push(key)
    }
    for (const key of uploads) await writer.store.multipart.create(bucket, key, { metadata: {}, owner: 'o' })
    await Promise.all(names.slice(30).map((key) => change(key, 0.1)))
    await writer.store.index.flush()
    await gateways.world.sleep(1000)
    keepPending(writer)
    const share = random.pick([0.1, 0.5, 0.9])
    await Promise.all(names.filter(() => random.chance(share)).map((key) => change(key, 0.8)))
    expect(gateways.omapKeys('p').length).toBeGreaterThan(0)

    const keysOf: Record<string, string[]> = { objects: [...objects], versions: isVersioned ? versions : [...objects], uploads }
    for (const omits of [1, 0.7, 0]) {
      Object.assign(gateways.rados.pools.get(INDEX) ?? {}, { omitsKey: () => random.chance(omits) })
      for (const [kind, list] of Object.entries(LISTINGS)) {
        for (let round = 0; round < 10; round++) {
          const after = kind === 'uploads' || random.chance(0.6) ? '' : word(3)
          const query = { prefix: word(random.below(3)), delimiter: random.pick(DELIMITERS), after, max: random.pick([3, 11, 1000, 1000]) }
          const shown = await allPages((next) => list(reader, bucket, next), query)
          deepStrictEqual({ kind, omits, query, shown }, { kind, omits, query, shown: model(keysOf[kind] ?? [], query) })
        }
      }
    }
  }, new Gateways(seed)),
)

test('100 folders take two reads, and no write or head while the bucket is written', () =>
  simulate(async (gateways) => {
    const gateway = await gateways.start()
    const { store } = gateway
    const bucket = await store.buckets.create('b', 'o', 0)
    await Promise.all([...range(0, 1500)].map((n) => putText(gateway, bucket, `${n % 100}/k${n}`)))
    await store.index.flush()
    await gateways.world.sleep(1000)
    await Promise.all([...range(0, 50)].map((n) => putText(gateway, bucket, `${n}/new`)))
    gateway.sent.length = 0
    const { commonPrefixes } = await listObjects(store.context, store.index, bucket, TOP)
    expect(commonPrefixes).toHaveLength(100)
    expect(gateway.sent.map(({ kind, pool }) => [kind, pool === DATA])).toEqual([
      ['read', false],
      ['read', false],
    ])
  }))
