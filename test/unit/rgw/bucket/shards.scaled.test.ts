// The shards of a bucket index: they split, merge and convert while listings stay whole, whichever write their gateway is killed at.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { range } from '../../../../src/base/mod.ts'
import { listObjects, listUploads } from '../../../../src/rgw/storage/buckets/index/list.ts'
import { Directory } from '../../../../src/rgw/storage/buckets/index/shards/directory.ts'
import { rewrite } from '../../../../src/rgw/storage/buckets/index/shards/rewrite.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { sized } from '../../../support/size.ts'
import { copyToCeph, type Gateway, Gateways, INDEX, listed, loadRelease, putText, STALE_MS, simulate } from './gateways.ts'

const EVERYTHING = { prefix: '', delimiter: '', after: '', max: 1000 }
const keyOf = (n: number, digits = 2): string => `k${String(n).padStart(digits, '0')}`
const keysOf = (count: number, digits = 2): string[] => [...range(0, count)].map((n) => keyOf(n, digits))
const allWith = (keys: readonly string[], text: string): Record<string, string> => Object.fromEntries(keys.map((key) => [key, text]))

async function fill(gateway: Gateway, bucket: Bucket, keys: readonly string[], text = 'old'): Promise<void> {
  await Promise.all(keys.map((key) => putText(gateway, bucket, key, text)))
  await gateway.store.index.flush()
}
const shardsOf = ({ store }: Gateway, bucket: Bucket): Promise<string[]> => store.index.shardObjects(bucket)
/** The index objects that the directory does not name. */
async function garbage({ rados }: Gateways, gateway: Gateway, bucket: Bucket): Promise<string[]> {
  const used = await shardsOf(gateway, bucket)
  const own = rados.names(INDEX).filter((name) => name.startsWith(`/.dir.${bucket.id}.`))
  return own.filter((name) => !used.includes(name.slice(1)) && !name.endsWith('.pending') && !name.endsWith('.shards'))
}

/** Kills a gateway when it has sent `writes` further writes. @returns whether `act` finished first. */
function killedAfter({ world }: Gateways, gateway: Gateway, writes: number, act: () => Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    let left = writes
    gateway.latency = ({ kind }) => {
      if (kind === 'read' || left-- > 0) return 1
      void world.sleep(10).then(() => resolve(false))
      return Number.POSITIVE_INFINITY
    }
    act().then(() => resolve(true), reject)
  }).finally(() => world.kill(gateway.name)) as Promise<boolean>
}
/** Runs a scenario with one more write before the kill each time, until it finishes. @returns the number of writes. */
async function atEveryWrite(
  scenario: (gateways: Gateways, writes: number) => Promise<boolean>,
  make = async () => new Gateways(),
  stride = 1,
): Promise<number> {
  for (let writes = 0; ; writes += stride) if (await simulate((gateways) => scenario(gateways, writes), await make())) return writes
}

test.each(['ascending', 'scattered'])('shards split as %s keys arrive, and a page reads at most two of them', (order) =>
  simulate(async (gateways) => {
    gateways.limits = { shardEntriesMax: 60 }
    const [writer, reader] = [await gateways.start(), await gateways.start()]
    const bucket = await writer.store.buckets.create('b', 'o', 0)
    const keys = [...range(0, 600)].map((n) => keyOf(order === 'ascending' ? n : (n * 7) % 600, 4))
    for (let at = 0; at < keys.length; at += 50) await fill(writer, bucket, keys.slice(at, at + 50))
    await gateways.world.sleep(1000)
    expect(await listed(reader, bucket, 333)).toEqual(allWith(keys, 'old'))
    const shards = await shardsOf(reader, bucket)
    expect(shards.length).toBeGreaterThan(6)
    expect(shards.length).toBeLessThanOrEqual(20)
    expect(await garbage(gateways, reader, bucket)).toEqual([])
    for (const query of [{ after: 'k0432' }, { prefix: 'k037' }]) {
      reader.sent.length = 0
      await listObjects(reader.store.context, reader.store.index, bucket, { ...EVERYTHING, max: 20, ...query })
      expect(reader.sent.length).toBeLessThanOrEqual(3)
    }
  }),
)

test('a listing by folders seeks past each large folder, also across shards', () =>
  simulate(async (gateways) => {
    gateways.limits = { shardEntriesMax: 400 }
    const gateway = await gateways.start()
    const bucket = await gateway.store.buckets.create('b', 'o', 0)
    const sizes = { a: 1, b: 900, c: 2, d: 100, e: 100, f: 1 }
    await fill(gateway, bucket, [
      ...Object.entries(sizes).flatMap(([name, size]) => keysOf(size, 3).map((key) => `${name}/${key}`)),
      'c',
      'g',
    ])
    await gateways.world.sleep(1000)
    gateway.sent.length = 0
    const page = await listObjects(gateway.store.context, gateway.store.index, bucket, { ...EVERYTHING, delimiter: '/' })
    expect([page.commonPrefixes, page.entries.map(({ key }) => key)]).toEqual([Object.keys(sizes).map((name) => `${name}/`), ['c', 'g']])
    expect(gateway.sent.length).toBeLessThanOrEqual(8)
  }))

test('after deletions, tombstones are swept and the shards merge', () =>
  simulate(async (gateways) => {
    gateways.limits = { shardEntriesMax: 16 }
    const gateway = await gateways.start()
    const bucket = await gateway.store.buckets.create('b', 'o', 0)
    await fill(gateway, bucket, keysOf(80))
    await gateways.world.sleep(1000)
    expect((await shardsOf(gateway, bucket)).length).toBeGreaterThan(4)
    await Promise.all(keysOf(78).map((key) => gateway.store.objects.remove(bucket, key)))
    await gateways.world.sleep(2 * STALE_MS)
    expect(await listed(gateway, bucket)).toEqual({ k78: 'old', k79: 'old' })
    expect([await shardsOf(gateway, bucket), gateways.omapKeys('d'), await garbage(gateways, gateway, bucket)]).toEqual([
      [expect.anything()],
      [],
      [],
    ])
  }))

test('a completion that arrives after the tombstone of a later deletion was swept, and its shard was rewritten, restores nothing', () =>
  simulate(async (gateways) => {
    // The clock of the slow gateway is ahead.
    const [slow, other] = [await gateways.start(50_000), await gateways.start()]
    const bucket = await slow.store.buckets.create('b', 'o', 0)
    await putText(slow, bucket, 'k')
    gateways.world.pause(slow.name)
    await other.store.objects.remove(bucket, 'k')
    await gateways.world.sleep(2 * STALE_MS)
    expect(gateways.omapKeys('d')).toEqual([])
    const directory = new Directory(other.store.context, bucket.id)
    await rewrite(directory, (await directory.get()).shards)
    gateways.world.resume(slow.name)
    await slow.store.index.flush()
    expect([gateways.omapKeys('k'), gateways.omapKeys('p')]).toEqual([[], []])
  }))

test('a late completion from before versioning was enabled does not replace the entry of a newer version', () =>
  simulate(async (gateways) => {
    const [slow, other] = [await gateways.start(), await gateways.start()]
    const unversioned = await slow.store.buckets.create('b', 'o', 0)
    await putText(slow, unversioned, 'k')
    gateways.world.pause(slow.name)
    const bucket = await other.store.buckets.setVersioning('b', 'Enabled')
    await putText(other, bucket, 'k', 'new')
    await other.store.index.flush()
    gateways.world.resume(slow.name)
    await slow.store.index.flush()
    expect(await listed(other, bucket)).toEqual({ k: 'new' })
  }))

test.each(['', 'Enabled'])('a change that outlasts its pending entry is listed once it is acknowledged (versioning: "%s")', (versioning) =>
  simulate(async (gateways) => {
    const [slow, other] = [await gateways.start(), await gateways.start()]
    await other.store.buckets.create('b', 'o', 0, '', { versioning })
    const bucket = await other.store.buckets.get('b')
    await fill(other, bucket, ['gone'])
    slow.latency = ({ kind, oid }) => (kind === 'write' && !oid.startsWith('.dir.') ? 2 * STALE_MS : 1)
    for (const [change, expected] of [
      [() => putText(slow, bucket, 'k'), { gone: 'old', k: 'old' }],
      [() => slow.store.objects.remove(bucket, 'gone'), { k: 'old' }],
    ] as const) {
      const changed = change()
      await gateways.world.sleep(STALE_MS)
      await listed(other, bucket)
      await changed
      expect(await listed(other, bucket)).toEqual(expected)
    }
  }),
)

test('an entry that was read from its head does not replace a later one', () =>
  simulate(async (gateways) => {
    const [slow, other] = [await gateways.start(), await gateways.start()]
    const bucket = await other.store.buckets.create('b', 'o', 0)
    await fill(other, bucket, ['k'])
    slow.latency = ({ kind }) => (kind === 'write' ? 1000 : 1)
    const repair = slow.store.index.reconcile(bucket, 'k', 'tag')
    await gateways.world.sleep(100)
    await fill(other, bucket, ['k'], 'new')
    await repair
    expect(await listed(other, bucket)).toEqual({ k: 'new' })
  }))

test.each([false, true])('a rewrite that another gateway has overtaken changes nothing and leaves nothing (killed: %s)', (isKilled) =>
  simulate(async (gateways) => {
    const [slow, other] = [await gateways.start(), await gateways.start()]
    const bucket = await other.store.buckets.create('b', 'o', 0)
    await fill(other, bucket, ['k'])
    const directory = new Directory(slow.store.context, bucket.id)
    let writes = 0
    // The third write creates the target.
    slow.latency = ({ kind }) => (kind === 'write' && ++writes === 3 ? 10_000 : isKilled && writes > 3 ? Number.POSITIVE_INFINITY : 1)
    const overtaken = rewrite(directory, (await directory.get()).shards)
    await gateways.world.sleep(100)
    await fill(other, bucket, ['k'], 'new')
    await (isKilled ? gateways.world.sleep(30_000).then(() => other.store.index.tidy(bucket)) : overtaken)
    expect([await listed(other, bucket), await garbage(gateways, other, bucket)]).toEqual([{ k: 'new' }, []])
  }),
)

test.each(['split', 'merge'])('a %s that is killed at any write hides nothing, and the next write finishes it', async (what) => {
  const writes = await atEveryWrite(async (gateways, writes) => {
    const first = await gateways.start()
    const bucket = await first.store.buckets.create('b', 'o', 0)
    await fill(first, bucket, keysOf(12))
    const uploadId = await first.store.multipart.create(bucket, 'k07', { metadata: {}, owner: 'o' })
    gateways.limits = { shardEntriesMax: 12 }
    const doomed = await gateways.start()
    const directory = new Directory(doomed.store.context, bucket.id)
    const rewriteAll = async (): Promise<void> => rewrite(directory, (await directory.get()).shards)
    if (what === 'merge') {
      await rewriteAll()
      Object.assign(doomed.store.context.limits, { shardEntriesMax: 100 })
    }
    const isDone = await killedAfter(gateways, doomed, writes, rewriteAll)
    // The first gateway still has the old directory.
    expect(await listed(first, bucket, 5)).toEqual(allWith(keysOf(12), 'old'))
    await fill(first, bucket, keysOf(12), 'new')
    await first.store.index.tidy(bucket)
    expect(await listed(await gateways.start(), bucket)).toEqual(allWith(keysOf(12), 'new'))
    expect((await listUploads(first.store.context, bucket, EVERYTHING)).uploads).toMatchObject([{ key: 'k07', uploadId }])
    expect([gateways.omapKeys('p'), await garbage(gateways, first, bucket)]).toEqual([[], []])
    if (isDone) expect(await shardsOf(first, bucket)).toHaveLength(what === 'split' ? 2 : 1)
    return isDone
  })
  expect(writes).toBeGreaterThan(6)
})

test.each([2, 3])(
  'at format %i, a deletion of a bucket that is killed at any write can be repeated, or undone by creating the bucket',
  async (format) => {
    for (const isRepeated of [true, false]) {
      await atEveryWrite(async (gateways, writes) => {
        gateways.osdMap.format = format
        gateways.limits = { shardEntriesMax: 4 }
        const [doomed, other] = [await gateways.start(), await gateways.start()]
        const bucket = await other.store.buckets.create('b', 'o', 0)
        await fill(other, bucket, keysOf(6))
        await Promise.all(keysOf(6).map((key) => other.store.objects.remove(bucket, key)))
        await gateways.world.sleep(1000)
        const isDone = await killedAfter(gateways, doomed, writes, () => doomed.store.buckets.remove(bucket, async () => {}))
        if (!isRepeated) {
          await other.store.buckets.create('b', 'o', 0).catch((error) => expect(error.code).toBe('BucketAlreadyOwnedByYou'))
          const again = await other.store.buckets.get('b')
          await fill(other, again, ['k00', 'k05'])
          expect([await listed(other, again), gateways.omapKeys('p')]).toEqual([{ k00: 'old', k05: 'old' }, []])
          for (const key of ['k00', 'k05']) await other.store.objects.remove(again, key)
        }
        other.store.buckets.forget('b')
        const left = await other.store.buckets.find('b')
        if (left) await other.store.buckets.remove(left, async () => {})
        await gateways.world.sleep(1000)
        expect(gateways.rados.names(INDEX)).toEqual([])
        return isDone
      })
    }
  },
)

test('until the cluster is finalized, a bucket has only what the previous release knows, and its tombstones are swept', () =>
  simulate(async (gateways) => {
    gateways.osdMap.format = 2
    gateways.limits = { shardEntriesMax: 2 }
    const gateway = await gateways.start()
    const bucket = await gateway.store.buckets.create('b', 'o', 0)
    for (const key of keysOf(40)) expect((await putText(gateway, bucket, key)).session).toBeUndefined()
    await gateway.store.objects.remove(bucket, 'k39')
    await gateways.world.sleep(10_000)
    expect(await listed(gateway, bucket, 7)).toEqual(allWith(keysOf(39), 'old'))
    const record = pb.RgwBucket.decode(await gateway.store.context.pools.buckets.read('b'))
    expect(record).toMatchObject({ compat: 1, shards: 11, ranged: false })
    const suffixes = gateways.rados.names(INDEX).map((name) => name.split('.').at(-1))
    expect(suffixes.sort()).toEqual([...[...range(0, 11)].map(String), 'pending'].sort())
    expect(gateways.omapKeys('d')).toEqual([])
  }))

test("until the cluster is finalized, writes through Ceph's protocol are refused", () =>
  simulate(async (gateways) => {
    gateways.osdMap.format = 2
    const gateway = await gateways.start()
    const bucket = await gateway.store.buckets.create('b', 'o', 0)
    Object.assign(gateway.rados, { protocol: 'ceph' })
    await expect(putText(gateway, bucket, 'k')).rejects.toThrow("through Ceph's protocol needs format 3")
    expect(gateways.omapKeys('p')).toEqual([])
  }))

// The second release wrote `plain` and the versioned `kept`: 40 keys with "old", every second again with "new", every fifth deleted, and an
// upload for every eighth. It was killed before it had indexed the key `pending` and the deletion of k01 in `plain`.
const written = Object.fromEntries([...range(0, 40)].filter((n) => n % 5 !== 0).map((n) => [keyOf(n), n % 2 === 0 ? 'new' : 'old']))
const { k01: _deleted, ...inPlain } = { ...written, pending: 'new' } as Record<string, string>

async function expectWhole(gateway: Gateway, name: 'plain' | 'kept'): Promise<Bucket> {
  const { context, index, buckets } = gateway.store
  const bucket = await buckets.get(name)
  expect(await listed(gateway, bucket, 9)).toEqual(name === 'plain' ? inPlain : written)
  expect((await listUploads(context, bucket, EVERYTHING)).uploads.map(({ key }) => key)).toEqual([0, 8, 16, 24, 32].map((n) => keyOf(n)))
  if (name === 'kept') expect(await Array.fromAsync(allVersions(context, index, bucket))).toHaveLength(40 + 20 + 8)
  return bucket
}

test.each(['Sepiola', 'Ceph'])(
  'on %s, the buckets of the previous release are whole and writable while they are converted',
  async (where) => {
    const rados = await loadRelease(2)
    if (where === 'Ceph') copyToCeph(rados)
    await simulate(async (gateways) => {
      gateways.limits = { shardEntriesMax: 6 }
      const gateway = await gateways.start()
      for (const name of ['plain', 'kept'] as const) {
        const bucket = await expectWhole(gateway, name)
        await fill(gateway, bucket, keysOf(40).slice(20), 'newest')
        for (const key of keysOf(20)) await gateway.store.objects.remove(bucket, key)
        await gateways.world.sleep(STALE_MS)
        expect(await listed(gateway, bucket)).toEqual({
          ...allWith(keysOf(40).slice(20), 'newest'),
          ...(name === 'plain' && { pending: 'new' }),
        })
        expect((await shardsOf(gateway, bucket)).filter((oid) => /\.\d\d?$/.test(oid))).toEqual([])
        expect(await garbage(gateways, gateway, bucket)).toEqual([])
        expect(pb.RgwBucket.decode(await gateway.store.context.pools.buckets.read(name)).compat).toBe(4)
      }
    }, new Gateways(1, rados))
  },
)

test('a conversion that is killed at any write continues where it stopped', async () => {
  const writes = await atEveryWrite(
    async (gateways, writes) => {
      gateways.limits = { shardEntriesMax: 24 }
      const [doomed, other] = [await gateways.start(), await gateways.start()]
      const isDone = await killedAfter(gateways, doomed, writes, async () =>
        doomed.store.index.tidy(await doomed.store.buckets.get('kept')),
      )
      const { shards } = await new Directory(other.store.context, (await other.store.buckets.get('kept')).id).get()
      const bucket = await expectWhole(other, 'kept')
      await gateways.world.sleep(1000)
      await expectWhole(other, 'kept')
      const after = (await other.store.index.directoryOf(bucket).reload()).shards
      expect(after).toEqual(expect.arrayContaining(shards.filter(({ step }) => step === 0)))
      expect([after.filter(({ step }) => step > 0), await garbage(gateways, other, bucket)]).toEqual([[], []])
      return isDone
    },
    async () => new Gateways(1, await loadRelease(2)),
    sized({ short: 6, long: 1 }),
  )
  expect(writes).toBeGreaterThan(40)
})

test('in pools that were copied to Ceph, where versions restart, the index follows every change', () =>
  simulate(async (gateways) => {
    const before = await gateways.start()
    const bucket = await before.store.buckets.create('b', 'o', 0)
    await fill(before, bucket, keysOf(30))
    await before.store.objects.remove(bucket, 'k29')
    await before.store.stop()
    copyToCeph(gateways.rados)
    const gateway = await gateways.start()
    await fill(gateway, bucket, ['k27', 'k29'], 'new')
    await gateway.store.objects.remove(bucket, 'k28')
    // The last byte of the version passes 0x80.
    for (const n of range(0, 300)) {
      await fill(gateway, bucket, ['k26'], `${n}`)
      if (n % 50 === 49) expect((await listed(gateway, bucket))['k26']).toBe(`${n}`)
    }
    expect(await listed(gateway, bucket)).toEqual({ ...allWith(keysOf(26), 'old'), k26: '299', k27: 'new', k29: 'new' })
    expect(gateways.omapKeys('p')).toEqual([])
  }))
