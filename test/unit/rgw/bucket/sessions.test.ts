// Writer sessions: a small PUT waits for one write, and no listing contradicts a read, even if the gateway is killed with a head ahead of
// its pending entry.
import { expect, test, vi } from 'vitest'
import { RadosError } from '../../../../src/librados/mod.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { Leftovers } from '../../../../src/rgw/storage/buckets/leftovers.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { copyToCeph, DATA, type Gateway, type Gateways, INDEX, listed, putText, STALE_MS, simulate } from './gateways.ts'

/** Returns a gateway that has a session in a bucket with the keys a and b, and a second gateway. */
async function inSession(gateways: Gateways): Promise<{ writer: Gateway; other: Gateway; bucket: Bucket }> {
  const [writer, other] = [await gateways.start(), await gateways.start()]
  const bucket = await writer.store.buckets.create('b', 'o', 0)
  for (const key of ['a', 'b']) await putText(writer, bucket, key)
  return { writer, other, bucket }
}

/** Kills the writer when the heads of a and c have been written, but not their pending entries. */
async function killedAhead(gateways: Gateways): ReturnType<typeof inSession> {
  const scene = await inSession(gateways)
  const { writer, bucket } = scene
  writer.latency = ({ pool }) => (pool === INDEX ? Number.POSITIVE_INFINITY : 1)
  for (const key of ['a', 'c']) void putText(writer, bucket, key, 'new').then(() => expect.unreachable('it was acknowledged'))
  await gateways.world.sleep(10)
  gateways.world.kill(writer.name)
  return scene
}

test.each(['Sepiola', 'Ceph'])('on %s, a stream of small PUTs waits for one write each, and a GET for one read', (where) =>
  simulate(async (gateways) => {
    await gateways.start()
    if (where === 'Ceph') copyToCeph(gateways.rados)
    const { writer, other, bucket } = await inSession(gateways)
    const costOf = async (gateway: Gateway, act: () => Promise<unknown>) => {
      const [from, startedMs] = [gateway.sent.length, gateways.world.nowMs]
      await act()
      const onData = gateway.sent.slice(from).filter(({ pool }) => pool === DATA)
      return { roundTrips: Math.round((gateways.world.nowMs - startedMs) / 2), onData: onData.map(({ kind }) => kind) }
    }
    const [oneWrite, oneRead] = ['write', 'read'].map((kind) => ({ roundTrips: 1, onData: [kind] }))
    for (const key of 'cdefghijkl') expect(await costOf(writer, () => putText(writer, bucket, key))).toEqual(oneWrite)
    // On Ceph, the gateway first has to notice that the stream overwrites.
    if (where === 'Ceph') for (const key of 'cdefghij') await putText(writer, bucket, key)
    expect(await costOf(writer, () => putText(writer, bucket, 'c'))).toEqual(oneWrite)
    expect(await costOf(writer, () => writer.store.objects.peek(bucket, 'c'))).toEqual(oneRead)
    // Another gateway reads the sessions once.
    await other.store.objects.peek(bucket, 'c')
    for (const key of 'cdefghijkl') expect(await costOf(other, () => other.store.objects.peek(bucket, key))).toEqual(oneRead)
    await gateways.world.sleep(2000)
    expect([gateways.omapKeys('w'), gateways.omapKeys('p')]).toEqual([[], []])
  }),
)

test('a head that a killed gateway wrote ahead of its entry is listed as soon as it has been read', () =>
  simulate(async (gateways) => {
    const { other, bucket } = await killedAhead(gateways)
    const third = await gateways.start()
    expect(await other.store.objects.peek(bucket, 'c')).toMatchObject({ etag: 'new' })
    expect(await listed(third, bucket)).toEqual({ a: 'new', b: 'old', c: 'new' })
  }))

test('a head that a killed gateway wrote ahead of its entry is indexed in the background if it is never read', () =>
  simulate(async (gateways) => {
    const { other, bucket } = await killedAhead(gateways)
    await gateways.world.sleep(STALE_MS)
    expect(Object.keys(await listed(other, bucket))).toEqual(['a', 'b'])
    await gateways.world.sleep(1000)
    expect(await listed(other, bucket)).toEqual({ a: 'new', b: 'old', c: 'new' })
    expect([gateways.omapKeys('w'), gateways.omapKeys('p')]).toEqual([[], []])
  }))

test('a gateway that was paused does not continue a session that readers know as closed', () =>
  simulate(async (gateways) => {
    const { world } = gateways
    const { writer, other, bucket } = await inSession(gateways)
    await putText(writer, bucket, 'c')
    world.pause(writer.name)
    await world.sleep(STALE_MS)
    await other.store.index.recover(bucket)
    await other.store.objects.peek(bucket, 'c')
    world.resume(writer.name)
    for (const key of ['d', 'e']) await putText(writer, bucket, key)
    writer.latency = ({ pool }) => (pool === INDEX ? Number.POSITIVE_INFINITY : 1)
    void putText(writer, bucket, 'f', 'new')
    await world.sleep(10)
    expect(await other.store.objects.peek(bucket, 'f')).toMatchObject({ etag: 'new' })
    expect(await listed(other, bucket)).toMatchObject({ f: 'new' })
  }))

test("a killed gateway's successor lists the data pool once for all buckets, and a damaged bucket holds up no other", () =>
  simulate(async (gateways) => {
    const writer = await gateways.start(0, 'first')
    new Leftovers(writer.store).start()
    const buckets = await Promise.all(Array.from({ length: 30 }, (_, n) => writer.store.buckets.create(`b${n}`, 'o', 0)))
    for (const key of ['a', 'b']) await Promise.all(buckets.map((bucket) => putText(writer, bucket, key)))
    writer.latency = ({ pool }) => (pool === INDEX ? Number.POSITIVE_INFINITY : 1)
    for (const bucket of buckets) void putText(writer, bucket, 'c', 'new')
    await gateways.world.sleep(10)
    gateways.world.kill(writer.name)

    const [damaged, ...intact] = buckets as [Bucket, ...Bucket[]]
    const successor = await gateways.start(0, 'first')
    successor.rados.fault = ({ oid }) => {
      if (oid === `${damaged.id}_a`) throw new RadosError('EIO', 'a bad sector')
      return undefined
    }
    const list = vi.spyOn(successor.store.context.pools.data, 'list')
    new Leftovers(successor.store).start()
    await gateways.world.sleep(5000)
    expect(list).toHaveBeenCalledTimes(1)
    expect(gateways.omapKeys('w')).toHaveLength(1)
    for (const bucket of intact) expect(await listed(successor, bucket)).toEqual({ a: 'old', b: 'old', c: 'new' })
  }))

test('a head that a listing has shown stays listed when an older change of its key completes', () =>
  simulate(async (gateways) => {
    const { writer, other, bucket } = await inSession(gateways)
    await putText(other, bucket, 'c')
    gateways.world.pause(other.name)
    writer.latency = ({ pool }) => (pool === INDEX ? Number.POSITIVE_INFINITY : 1)
    void putText(writer, bucket, 'c', 'new')
    await gateways.world.sleep(10)
    const third = await gateways.start()
    expect(await listed(third, bucket)).toMatchObject({ c: 'new' })
    gateways.world.resume(other.name)
    await other.store.index.flush()
    expect(await listed(third, bucket)).toMatchObject({ c: 'new' })
  }))

test('a session stays open while the entry of one of its heads is missing', () =>
  simulate(async (gateways) => {
    const { writer, other, bucket } = await inSession(gateways)
    writer.rados.fault = ({ pool }) => {
      if (pool !== INDEX) return undefined
      writer.rados.fault = undefined
      throw new RadosError('ETIMEDOUT', 'no answer')
    }
    await expect(putText(writer, bucket, 'c')).rejects.toThrow('no answer')
    await writer.store.index.flush()
    gateways.world.kill(writer.name)
    await other.store.objects.peek(bucket, 'c')
    expect(await listed(other, bucket)).toMatchObject({ c: 'old' })
  }))

test('a bucket is not deleted with a head that no entry names', () =>
  simulate(async (gateways) => {
    const { other, bucket } = await killedAhead(gateways)
    const { objects, buckets } = other.store
    for (const key of ['a', 'b']) await objects.remove(bucket, key)
    const remove = (): Promise<void> => buckets.remove(bucket, async () => {})
    await expect(remove()).rejects.toMatchObject({ code: 'BucketNotEmpty', message: expect.stringContaining('unfinished writes') })
    await gateways.world.sleep(STALE_MS)
    await expect(remove()).rejects.toMatchObject({ code: 'BucketNotEmpty' })
    expect(await listed(other, bucket)).toEqual({ c: 'new' })
    await objects.remove(bucket, 'c')
    await remove()
    expect([gateways.rados.names(DATA), gateways.rados.names(INDEX)]).toEqual([[], []])
  }))

test('another gateway can delete a bucket whose writer has a session, and later PUTs store nothing', () =>
  simulate(async (gateways) => {
    const { writer, other, bucket } = await inSession(gateways)
    for (const key of ['a', 'b']) await other.store.objects.remove(bucket, key)
    await other.store.buckets.remove(bucket, async () => {})
    await expect(putText(writer, bucket, 'c')).rejects.toMatchObject({ code: 'NoSuchBucket' })
    expect(gateways.rados.names(DATA)).toEqual([])
  }))

test.each([0, 5])('once versioning is enabled, a writer that had a session replaces no object (%i PUTs meanwhile)', (count) =>
  simulate(async (gateways) => {
    const { writer, other, bucket: cached } = await inSession(gateways)
    const enabling = other.store.buckets.setVersioning('b', 'Enabled')
    for (let n = 0; n < count; n++) await gateways.world.sleep(3).then(() => putText(writer, cached, `meanwhile${n}`))
    const bucket = await enabling
    await putText(writer, cached, 'a', 'new')
    const versions = await Array.fromAsync(allVersions(other.store.context, other.store.index, bucket))
    expect(versions.filter(({ key }) => key === 'a').map(({ entry }) => entry.etag)).toEqual(['new', 'old'])
    expect(versions).toHaveLength(3 + count)
  }),
)

test('the first version of a key waits for a head that is still on its way under a session', () =>
  simulate(async (gateways) => {
    const { writer, other, bucket: cached } = await inSession(gateways)
    await writer.store.index.catchUp(cached)
    writer.latency = () => 5000
    const slow = putText(writer, cached, 'a', 'slow')
    const bucket = await other.store.buckets.setVersioning('b', 'Enabled')
    await Promise.all([slow, putText(other, bucket, 'a', 'new')])
    const versions = await Array.fromAsync(allVersions(other.store.context, other.store.index, bucket, { prefix: 'a' }))
    expect(versions.map(({ entry }) => entry.etag)).toEqual(['new', 'slow'])
  }))

test.each(['ETIMEDOUT', 'ENOSPC'] as const)(
  'after %s for the entry of a head that ran ahead, the entry is written and the session closes',
  (code) =>
    simulate(async (gateways) => {
      const { writer, other, bucket } = await inSession(gateways)
      let failures = code === 'ENOSPC' ? 1 : 3
      writer.rados.fault = ({ oid, kind }) => {
        if (oid.endsWith('.pending') && kind === 'write' && failures-- > 0) throw new RadosError(code, 'refused')
        return undefined
      }
      const outcome = await putText(writer, bucket, 'c').then(
        () => 'stored',
        (error) => error.code,
      )
      expect(outcome).toBe(code === 'ENOSPC' ? 'stored' : code)
      await gateways.world.sleep(5000)
      expect([await listed(other, bucket), gateways.omapKeys('w')]).toEqual([{ a: 'old', b: 'old', c: 'old' }, []])
    }),
)
