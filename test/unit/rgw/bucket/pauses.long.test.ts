// A gateway is paused at each step of each kind of write, for so long that another gateway repairs its pending entry or collects its data.
// It then resumes, and is killed at each later step or not at all. The key must stay readable, and be listed as it is read.
import { expect, test } from 'vitest'
import { Options } from '../../../../src/base/mod.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { defaultLimits } from '../../../../src/rgw/storage/buckets/context.ts'
import { listObjects } from '../../../../src/rgw/storage/buckets/index/list.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { readData } from '../../../sim/clients/s3-gateway.ts'
import { Gateways, STALE_MS, simulate } from './gateways.ts'

const KEY = 'key'
const STRIPE = 64 << 10
const [OLD, SMALL, LARGE] = [Buffer.alloc(2 * STRIPE, 'o'), Buffer.alloc(10, 's'), Buffer.alloc(3 * STRIPE, 'l')]
const WRITE = { metadata: {}, owner: 'o' }
/** Stands for the refusal of a copy whose source is gone. */
const OVERTAKEN = { code: 'NoSuchKey' }
const PAUSES_MS = { 'pending entries': STALE_MS, 'all leases': 2 * defaultLimits.intentLeaseMs }

interface Scene {
  readonly bucket: Bucket
  /** The store that is paused. */
  readonly store: Store
  readonly other: Store
}
interface Steps {
  write(): Promise<unknown>
  /** What the client does through the other gateway during the pause. */
  meanwhile?(): Promise<unknown>
  /** What the client does through the other gateway after a successful write. */
  afterwards?(): Promise<unknown>
}
interface Kind {
  /** The key's data after the write. */
  readonly result: Buffer | undefined
  prepare(scene: Scene): Steps | Promise<Steps>
}

const put = (store: Store, bucket: Bucket, key: string, data: Buffer) => store.objects.put(bucket, key, uploadOfBytes(data), WRITE)
const open = (store: Store, bucket: Bucket, key: string) => store.objects.open(bucket, key, { offset: 0, length: STRIPE })

async function startUpload({ bucket, other }: Scene) {
  const uploadId = await other.multipart.create(bucket, KEY, WRITE)
  async function complete(store: Store): Promise<unknown> {
    const { parts } = await other.multipart.listParts(bucket, KEY, uploadId, 0, 1)
    return store.multipart.complete(bucket, KEY, uploadId, [{ number: 1, etag: parts[0]?.etag ?? '', checksums: new Map() }], {})
  }
  return { uploadId, complete, putPart: (store: Store) => store.multipart.putPart(bucket, KEY, uploadId, 1, uploadOfBytes(LARGE)) }
}

const KINDS: Record<string, Kind> = {
  'a small PUT': { result: SMALL, prepare: ({ store, bucket }) => ({ write: () => put(store, bucket, KEY, SMALL) }) },
  'a large PUT': { result: LARGE, prepare: ({ store, bucket }) => ({ write: () => put(store, bucket, KEY, LARGE) }) },
  'a DELETE': { result: undefined, prepare: ({ store, bucket }) => ({ write: () => store.objects.remove(bucket, KEY) }) },
  'an import': {
    result: LARGE,
    prepare({ store, bucket }) {
      const content = { size: LARGE.length, etag: 'imported', body: [LARGE], metadata: {} }
      const version = { key: KEY, versionId: 'null', mtimeMs: store.context.env.clock.now() + 1000, content, replaces: () => true }
      return { write: () => store.imports.put(bucket, version) }
    },
  },
  'a copy that shares its data': {
    result: LARGE,
    async prepare({ store, other, bucket }) {
      await put(other, bucket, 'source', LARGE)
      const opened = await open(store, bucket, 'source')
      return {
        write: async () =>
          (await store.objects.putShared(bucket, KEY, { bucket, opened }, opened.data, WRITE)) ?? Promise.reject(OVERTAKEN),
        meanwhile: () => other.objects.remove(bucket, 'source', undefined, { versionId: opened.versionId }),
      }
    },
  },
  'a part': {
    result: LARGE,
    async prepare(scene) {
      const { putPart, complete } = await startUpload(scene)
      return { write: () => putPart(scene.store), afterwards: () => complete(scene.other) }
    },
  },
  'a part that shares its data': {
    result: LARGE,
    async prepare(scene) {
      const { store, other, bucket } = scene
      const { uploadId, complete } = await startUpload(scene)
      const first = await startUpload(scene)
      await first.putPart(other)
      await first.complete(other)
      const made = await open(other, bucket, KEY)
      await other.objects.putShared(bucket, 'source', { bucket, opened: made }, made.data, WRITE)
      await other.objects.remove(bucket, KEY, undefined, { versionId: made.versionId })
      await put(other, bucket, KEY, OLD)
      const opened = await open(store, bucket, 'source')
      const share = () =>
        store.multipart.sharePart(bucket, KEY, { uploadId, number: 1 }, { bucket, opened }, opened.pieces[0]!, {
          md5: '00',
          checksum: undefined,
        })
      return {
        write: async () => (await share()) ?? Promise.reject(OVERTAKEN),
        meanwhile: () => other.objects.remove(bucket, 'source', undefined, { versionId: opened.versionId }),
        afterwards: () => complete(other),
      }
    },
  },
  'the completion of an upload that its client aborts': {
    result: LARGE,
    async prepare(scene) {
      const { uploadId, putPart, complete } = await startUpload(scene)
      await putPart(scene.other)
      return { write: () => complete(scene.store), meanwhile: () => scene.other.multipart.abortIfOpen(scene.bucket, KEY, uploadId) }
    },
  },
  'a move of the data': {
    result: OLD,
    async prepare({ store, bucket }) {
      const opened = await open(store, bucket, KEY)
      return { write: () => store.transitions.relocate(bucket, opened, undefined) }
    },
  },
  'a change of the owner': {
    result: OLD,
    prepare: ({ store, bucket }) => ({
      write: () => store.objects.updateHead(bucket, KEY, (head) => (bucket.versioning ? head : { ...head, owner: 'p' })),
    }),
  },
}

const entryOf = async ({ context, index }: Store, bucket: Bucket) =>
  (await listObjects(context, index, bucket, { prefix: KEY, delimiter: '', after: '', max: 10 })).entries[0]?.entry

interface Trial {
  readonly kind: Kind
  readonly versioning: '' | 'Enabled'
  readonly pauseMs: number
  /** The gateway is paused when it has sent this many operations. */
  readonly pausedAt: number
  /** The number of operations that it sends afterwards, before it is killed. */
  readonly killedAfter: number
}

async function run(gateways: Gateways, { kind, versioning, pauseMs, pausedAt, killedAfter }: Trial) {
  const { world } = gateways
  gateways.osdMap.format = 5
  gateways.options = new Options({ rgw_obj_stripe_size_bytes: STRIPE })
  const [writer, { store: other }] = [await gateways.start(), await gateways.start()]
  await other.buckets.create('b', 'o', 0)
  const bucket = await other.buckets.update('b', (record) => ({ ...record, versioning }))
  await put(other, bucket, KEY, OLD)
  const steps = await kind.prepare({ bucket, store: writer.store, other })
  await world.sleep(2000)

  let [sent, sentAfterPause, isResumed] = [0, 0, false]
  writer.latency = () => {
    if (++sent === pausedAt) world.pause(writer.name)
    if (isResumed && sentAfterPause++ === killedAfter) world.kill(writer.name)
    return world.alive(writer.name) ? 1 : Number.POSITIVE_INFINITY
  }
  let outcome: string | undefined
  steps.write().then(
    () => (outcome = 'written'),
    (error) => (outcome = error.code ?? error.stack),
  )
  await world.sleep(500)
  if (!world.paused(writer.name)) return { wasPaused: false, wasKilled: false }
  await steps.meanwhile?.()
  await world.sleep(STALE_MS)
  await entryOf(other, bucket)
  await world.sleep(pauseMs)
  await other.gc.process()
  isResumed = true
  world.resume(writer.name)
  await world.sleep(2000)

  const wasKilled = !world.alive(writer.name)
  const mayBeRefused = pauseMs > STALE_MS
  expect(outcome).toBeOneOf([
    'written',
    ...(wasKilled ? [undefined] : []),
    ...(mayBeRefused ? ['SlowDown'] : []),
    ...(steps.meanwhile ? ['NoSuchKey', 'NoSuchUpload'] : []),
  ])
  if (outcome === 'written') await steps.afterwards?.()
  const possible = outcome === 'written' ? [kind.result] : outcome === undefined ? [OLD, kind.result] : [OLD]
  for (const waitMs of [STALE_MS, PAUSES_MS['all leases']]) {
    const [data, head, entry] = [await readData(other, bucket, KEY), await other.objects.peek(bucket, KEY), await entryOf(other, bucket)]
    expect(data?.toString('latin1', 0, 1)).toBeOneOf(possible.map((bytes) => bytes?.toString('latin1', 0, 1)))
    expect([entry?.etag, entry?.owner], 'the listing').toEqual([head?.etag, head?.owner])
    await world.sleep(waitMs)
    await entryOf(other, bucket)
    await other.gc.process()
  }
  await readData(other, bucket, KEY)
  return { wasPaused: true, wasKilled }
}

const rows = Object.entries(KINDS).flatMap(([name, kind]) =>
  (['', 'Enabled'] as const).flatMap((versioning) =>
    Object.entries(PAUSES_MS).map(([outlasted, pauseMs]) => ({
      title: `${name}, ${versioning ? 'with' : 'without'} versioning, during a pause that outlasts ${outlasted}`,
      trial: { kind, versioning, pauseMs },
    })),
  ),
)

test.for(rows.map(({ title, trial }) => [title, trial] as const))('%s', async ([, trial]) => {
  let [pausedAt, killedAfter] = [1, 0]
  for (;;) {
    const { wasPaused, wasKilled } = await simulate((gateways) => run(gateways, { ...trial, pausedAt, killedAfter }), new Gateways()).catch(
      (cause) => Promise.reject(new Error(`paused at operation ${pausedAt}, and killed ${killedAfter} later: ${cause.message}`, { cause })),
    )
    if (!wasPaused) break
    ;[pausedAt, killedAfter] = wasKilled ? [pausedAt, killedAfter + 1] : [pausedAt + 1, 0]
  }
  expect(pausedAt).toBeGreaterThan(2)
})
