// The gateway dies at every RADOS write of each operation on versions, before and after the write has taken effect. Another gateway then finds the
// versions of before or those of after, each with its content; listings, index and histories agree; and garbage collection leaves exactly the heads
// and stripes that are referred to, and no history without versions.
import { randomBytes } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { RadosError } from '../../../../src/librados/mod.ts'
import { checkBucket } from '../../../../src/rgw/mod.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { listObjects } from '../../../../src/rgw/storage/buckets/index/list.ts'
import { historyName } from '../../../../src/rgw/storage/buckets/layout.ts'
import type { CompletePart } from '../../../../src/rgw/storage/buckets/objects/multipart.ts'
import { allVersions, type ListedVersion } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { testRados } from '../cluster-rados.ts'
import { atEveryWrite, HOUR, options, pendings, put, readWhole, type Scene, STRIPE, scene, settled, stripes, uploadOf } from '../crashes.ts'
import { openTestStore } from '../harness.ts'

const DATA = 'default.rgw.buckets.data'
const INDEX = 'default.rgw.buckets.index'
const everything = { prefix: '', delimiter: '', after: '', max: 1000 }
const small = randomBytes(1000)
const large = randomBytes(3 * STRIPE + 17)
const larger = randomBytes(5 * STRIPE)
const hashOf = (data: Uint8Array | undefined): string => (data ? crc32(data).toString(16) : 'none')

async function versionsOf({ store, bucket }: Pick<Scene, 'store' | 'bucket'>): Promise<ListedVersion[]> {
  const found: ListedVersion[] = []
  for await (const version of allVersions(store.context, store.index, bucket)) found.push(version)
  return found
}

/** What there is, without ids: key, whether it is the null version, content. Looks at it in each way that there is. */
async function contents(at: Pick<Scene, 'store' | 'bucket'>): Promise<string> {
  const { store, bucket } = at
  const versions = await versionsOf(at)
  const texts: string[] = []
  const current: string[] = []
  for (const { key, id, marker, latest, entry } of versions) {
    const data = marker ? undefined : await readWhole(store, bucket, key, id)
    if (!marker) expect(data?.byteLength, `${key} ${id}`).toBe(entry.size)
    texts.push(`${key}${id === 'null' ? ' null' : ''} ${marker ? 'marker' : hashOf(data)}${latest ? '*' : ''}`)
    if (latest && !marker) current.push(`${key} ${hashOf(data)}`)
  }
  const { entries } = await listObjects(store.context, store.index, bucket, everything)
  const listed: string[] = []
  for (const { key } of entries) listed.push(`${key} ${hashOf(await readWhole(store, bucket, key))}`)
  expect(listed).toEqual(current)
  return texts.join(', ')
}

/** Each head and each stripe belongs to a version or to an upload in progress, and each history has versions. */
async function expectNoLeak(at: Scene): Promise<void> {
  const { rados, store, bucket } = at
  const heads = new Set<string>()
  const tags = new Set<string>()
  const keys = new Set<string>()
  for (const { key, id, marker } of await versionsOf(at)) {
    keys.add(key)
    if (marker) continue
    const { oid, pieces } = await store.objects.open(bucket, key, undefined, undefined, id)
    heads.add(`/${oid}`)
    for (const { tag } of pieces) tags.add(tag ?? '')
  }
  const uploads = [...(rados.pools.get('default.rgw.buckets.non-ec')?.objects.values() ?? [])]
  const inUploads = uploads.map(({ omap }) => [...omap.values()].map((value) => Buffer.from(value).toString('latin1')).join()).join()
  for (const name of stripes(rados)) {
    const tag = name.split('_').at(-2) as string
    expect(tags.has(tag) || inUploads.includes(tag), name).toBe(true)
  }
  for (const name of rados.names(DATA)) if (!name.includes('__shadow_')) expect(heads.has(name), name).toBe(true)
  const histories = rados.names(INDEX).filter((name) => name.startsWith('/.ver.'))
  for (const name of histories) expect(keys.has(name.slice(1 + historyName(bucket.id, '').length)), name).toBe(true)
}

const write = ({ store, bucket }: Scene, data: Uint8Array, key = 'k') => store.objects.put(bucket, key, uploadOf(data), put)
const remove = ({ store, bucket }: Scene, versionId?: string) => store.objects.remove(bucket, 'k', undefined, { versionId })
const turn = async (at: Scene, to: 'Enabled' | 'Suspended'): Promise<void> => {
  at.bucket = await at.store.buckets.setVersioning('b', to)
}
/** Removes the n-th version of the key, the newest first. */
const removeNth = async (at: Scene, n: number): Promise<void> => {
  await remove(at, (await versionsOf(at))[n]?.id)
}

const nullOnly = (at: Scene) => write(at, large).then(() => turn(at, 'Enabled'))
const several = async (at: Scene): Promise<void> => {
  await nullOnly(at)
  for (const data of [small, larger]) await write(at, data)
}
const suspended = async (at: Scene): Promise<void> => {
  await several(at)
  await turn(at, 'Suspended')
  await write(at, large)
}
const one = async (at: Scene): Promise<void> => {
  await turn(at, 'Enabled')
  await write(at, large)
}
const oneMarker = async (at: Scene): Promise<void> => {
  await turn(at, 'Enabled')
  await remove(at)
}

const cases: readonly [what: string, prepare: (at: Scene) => Promise<unknown>, act: (at: Scene) => Promise<unknown>][] = [
  ['the first version, small', (at) => turn(at, 'Enabled'), (at) => write(at, small)],
  ['the first version, large', (at) => turn(at, 'Enabled'), (at) => write(at, large)],
  ['a version over the object of before', nullOnly, (at) => write(at, small)],
  ['one more version', several, (at) => write(at, large)],
  ['a null version for the first time', async (at) => several(at).then(() => turn(at, 'Suspended')), (at) => write(at, small)],
  ['a null version in place of another', suspended, (at) => write(at, larger)],
  ['a delete marker', several, (at) => remove(at)],
  ['a delete marker in place of the null version', suspended, (at) => remove(at)],
  ['the removal of the newest version', several, (at) => removeNth(at, 0)],
  ['the removal of one between others', several, (at) => removeNth(at, 1)],
  ['the removal of the object of before', several, (at) => remove(at, 'null')],
  ['the removal of the object of before, which is the last', nullOnly, (at) => remove(at, 'null')],
  ['the removal of the last version', one, (at) => removeNth(at, 0)],
  ['the removal of the last delete marker', oneMarker, (at) => removeNth(at, 0)],
  ['the beginning of versions', (at) => write(at, large), (at) => turn(at, 'Enabled').then(() => write(at, small))],
  [
    'garbage collection after all has been removed',
    async (at) => {
      await several(at)
      for (let n = 0; n < 3; n++) await removeNth(at, 0)
      await write(at, small, 'other')
      at.now += HOUR
    },
    (at) => at.store.gc.process(),
  ],
]

describe('a crash at every write', () => {
  for (const [what, prepare, act] of cases) {
    test(what, async () => {
      const calm = await scene()
      await prepare(calm)
      const before = await contents(calm)
      await act(calm)
      const after = await contents(calm)
      await calm.store.stop()
      // Two steps: the first may be done, and the second not.
      const between = what === 'the beginning of versions' ? [before] : []
      const writes = await atEveryWrite(
        async (at) => void (await prepare(at)),
        act,
        async (at, outcome) => {
          expect([after, ...(outcome === 'crashed' ? [before, ...between] : [])]).toContain(await contents(at))
        },
        expectNoLeak,
      )
      expect(writes).toBeGreaterThanOrEqual(3)
    })
  }

  test('an upload in parts that becomes a version, and the client trying again', async () => {
    const parts = [randomBytes(5 << 20), randomBytes(70_000)]
    const whole = hashOf(Buffer.concat(parts))
    let uploadId = ''
    let wanted: CompletePart[] = []
    await atEveryWrite(
      async (at) => {
        await several(at)
        const { store, bucket } = at
        uploadId = await store.multipart.create(bucket, 'k', { metadata: {}, owner: 'o' })
        wanted = []
        for (const [n, part] of parts.entries()) {
          const { etag } = await store.multipart.putPart(bucket, 'k', uploadId, n + 1, uploadOf(part))
          wanted.push({ number: n + 1, etag, checksums: new Map() })
        }
      },
      ({ store, bucket }) => store.multipart.complete(bucket, 'k', uploadId, wanted, {}),
      async (at) => {
        const again = await at.store.multipart.complete(at.bucket, 'k', uploadId, wanted, {})
        const versions = await versionsOf(at)
        expect(versions).toHaveLength(4)
        expect(versions[0]?.id).toBe(again.versionId)
        expect(await contents(at)).toMatch(new RegExp(`^k ${whole}\\*`))
      },
      expectNoLeak,
    )
  })
})

test.each([
  ['', false],
  [', some of whose answers are lost,', true],
])(
  'two gateways%s write, delete and remove versions of the same keys concurrently, and nothing acknowledged is lost',
  async (_what, answersGetLost) => {
    const rados = testRados()
    let seed = 11
    const random = (n: number): number => {
      seed = (seed + 0x6d2b79f5) | 0
      let t = Math.imul(seed ^ (seed >>> 15), seed | 1)
      t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
      return ((t ^ (t >>> 14)) >>> 0) % n
    }
    rados.delay = async () => {
      for (let i = random(6); i > 0; i--) await new Promise((resolve) => setImmediate(resolve))
    }
    const lose = (): never => {
      throw new RadosError('ETIMEDOUT', 'no answer')
    }
    let now = 1e12
    const open = () => openTestStore(rados, { options, now: () => now })
    const gateways: Store[] = [await open(), await open()]
    const created = await (gateways[0] as Store).buckets.create('b', 'o', 0)
    const keys = ['k0', 'k1', 'k2']
    for (const key of keys) await (gateways[1] as Store).objects.put(created, key, uploadOf(small), put)
    await (gateways[0] as Store).buckets.setVersioning('b', 'Enabled')
    // What is pending from before holds first versions up until it is stale, and here time stands still.
    for (const { index } of gateways) await index.flush()
    if (answersGetLost) rados.fault = ({ kind }) => (kind === 'write' && random(12) === 0 ? { after: lose } : undefined)
    const there = new Map<string, string>()
    for (let round = 0; round < 12; round++) {
      const operations = Array.from({ length: 16 }, async () => {
        const store = gateways[random(2)] as Store
        // The second gateway has yet to hear that the bucket keeps versions.
        const bucket = await store.buckets.get('b')
        const key = keys[random(3)] as string
        const kind = random(5)
        const own = [...there].filter(([name]) => name.startsWith(key))
        if (kind === 0) await store.objects.remove(bucket, key)
        else if (kind === 1 && own.length > 0) {
          const name = own[random(own.length)]?.[0] as string
          there.delete(name)
          await store.objects.remove(bucket, key, undefined, { versionId: name.slice(3) })
        } else {
          const data = randomBytes(random(3) === 0 ? STRIPE + random(1000) : random(1000))
          const { versionId } = await store.objects.put(bucket, key, uploadOf(data), put)
          there.set(`${key} ${versionId}`, hashOf(data))
        }
      })
      const results = await Promise.allSettled(operations)
      if (!answersGetLost) expect(results.filter(({ status }) => status === 'rejected')).toEqual([])
      for (const { index } of gateways) await index.flush()
      if (!answersGetLost) expect(pendings(rados)).toEqual([])
      for (const store of gateways) {
        store.buckets.forget('b')
        const at = { store, bucket: await store.buckets.get('b') }
        await contents(at)
        for (const [name, hash] of there) expect(hashOf(await readWhole(store, at.bucket, name.slice(0, 2), name.slice(3)))).toBe(hash)
      }
    }
    rados.fault = undefined
    const [store] = gateways as [Store, Store]
    const bucket = await store.buckets.get('b')
    now += HOUR
    await listObjects(store.context, store.index, bucket, everything)
    await settled(() => pendings(rados).length === 0)
    const before = await contents({ store, bucket })
    for (let round = 0; round < 3; round++) {
      now += 24 * HOUR
      await store.gc.process()
    }
    expect(await contents({ store, bucket })).toBe(before)
    await expectNoLeak({ rados, store, bucket, now })
    expect(await checkBucket(store, 'b', { fix: false, heads: true })).toMatchObject({ objects: [] })
    for (const one of gateways) await one.stop()
  },
)
