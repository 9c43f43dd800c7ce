// Early garbage collection keeps all data that may still be referenced.
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import type { Upload } from '../../../../src/rgw/common/upload.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { collectEarly } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import type { MemoryRados } from '../../../support/memory-ioctx.ts'
import { testRados } from '../cluster-rados.ts'
import { holdBefore, openTestStore } from '../harness.ts'

const STRIPE = 64 << 10
const options = { rgw_obj_stripe_size_bytes: STRIPE }
const put = { metadata: {}, owner: 'o' }

function uploadOf(data: Uint8Array, before?: Promise<unknown>): Upload {
  let rest: Uint8Array | undefined = data
  return {
    size: data.byteLength,
    async next() {
      const chunk = rest
      rest = undefined
      if (!chunk) await before
      return chunk
    },
    digest: () => ({ md5: Buffer.from(data.subarray(0, 16)).toString('hex'), checksum: undefined }),
  }
}
const early = (store: Store): Promise<{ removed: number; left: number }> => collectEarly(store.context, store.gc)
const stripes = (rados: MemoryRados): number => rados.names('default.rgw.buckets.data').filter((name) => name.includes('__shadow_')).length

async function readWhole(store: Store, bucket: Bucket, key: string): Promise<Buffer | undefined> {
  const opened = await store.objects.open(bucket, key, undefined).catch((error: { code?: string }) => {
    if (error.code !== 'NoSuchKey') throw error
  })
  if (!opened) return undefined
  const chunks: Uint8Array[] = []
  for await (const chunk of store.objects.read(bucket, opened, 0, opened.head.size)) chunks.push(chunk)
  return Buffer.concat(chunks)
}

test('removed and replaced objects are collected immediately, and uploads in progress keep their parts', async () => {
  const rados = testRados()
  const store = await openTestStore(rados, { options })
  const bucket = await store.buckets.create('b', 'o', 0)
  const data = randomBytes(3 * STRIPE)
  for (const key of ['removed', 'replaced', 'kept']) await store.objects.put(bucket, key, uploadOf(data), put)
  await store.objects.remove(bucket, 'removed')
  await store.objects.put(bucket, 'replaced', uploadOf(Buffer.from('new')), put)
  const upload = await store.multipart.create(bucket, 'parts', { metadata: {}, owner: 'o' })
  await store.multipart.putPart(bucket, 'parts', upload, 1, uploadOf(data))
  await store.multipart.putPart(bucket, 'parts', upload, 1, uploadOf(data))
  let finish = (): void => {}
  const slow = store.objects.put(bucket, 'slow', uploadOf(data, new Promise<void>((resolve) => (finish = resolve))), put)
  await store.index.flush()
  while (stripes(rados) < 2 * 2 + 2 + 2 * 3 + 2) await new Promise((resolve) => setImmediate(resolve))
  // The claim of the slow one, and the part that another has replaced.
  expect(await early(store)).toEqual({ removed: 4, left: 2 })
  finish()
  await slow
  for (const key of ['kept', 'slow']) expect((await readWhole(store, bucket, key))?.equals(data)).toBe(true)
  await store.index.flush()
  expect(await early(store)).toEqual({ removed: 0, left: 1 })
  expect(stripes(rados)).toBe(2 + 2 + 2 * 3)
  await store.stop()
})

test.each<
  [
    meanwhile: string,
    act: (other: Store, bucket: Bucket, complete: (store: Store) => Promise<unknown>, uploadId: string) => Promise<unknown>,
  ]
>([
  [
    'another completes it, and the object is removed',
    async (other, bucket, complete) => {
      await complete(other)
      await other.objects.remove(bucket, 'k')
    },
  ],
  [
    'another completes it, and the object is replaced',
    async (other, bucket, complete) => {
      await complete(other)
      await other.objects.put(bucket, 'k', uploadOf(Buffer.from('new')), put)
    },
  ],
  ['it is aborted', (other, bucket, _complete, uploadId) => other.multipart.abort(bucket, 'k', uploadId)],
  [
    'its part is replaced',
    (other, bucket, _complete, uploadId) => other.multipart.putPart(bucket, 'k', uploadId, 1, uploadOf(randomBytes(STRIPE + 1))),
  ],
])('a completion stops anywhere, meanwhile %s, and the collector stops anywhere: what is there is whole', async (_what, act) => {
  const part = randomBytes(STRIPE + 100)
  let [completions, collections] = [0, 0]
  for (let n = 1, more = true; more; n++) {
    more = false
    for (let m = 1, moreCollecting = true; moreCollecting; m++) {
      const rados = [testRados()] as MemoryRados[]
      rados.push((rados[0] as MemoryRados).another(), (rados[0] as MemoryRados).another())
      const [slow, other, collector] = (await Promise.all(rados.map((one) => openTestStore(one, { options })))) as [Store, Store, Store]
      const bucket = await other.buckets.create('b', 'o', 0)
      const uploadId = await other.multipart.create(bucket, 'k', { metadata: {}, owner: 'o' })
      const { etag } = await other.multipart.putPart(bucket, 'k', uploadId, 1, uploadOf(part))
      const complete = (store: Store) => store.multipart.complete(bucket, 'k', uploadId, [{ number: 1, etag, checksums: new Map() }], {})

      const first = holdBefore(rados[0] as MemoryRados, n)
      const completing = complete(slow).then(
        () => 'done',
        (error: { code?: string }) => error.code,
      )
      const isHeld = await Promise.race([first.held.then(() => true), completing.then(() => false)])
      more ||= isHeld
      await act(other, bucket, complete, uploadId).catch(() => {})
      await other.index.flush()
      const second = holdBefore(rados[2] as MemoryRados, m)
      const collecting = early(collector)
      moreCollecting = await Promise.race([second.held.then(() => true), collecting.then(() => false)])
      first.release()
      await completing
      await slow.index.flush()
      second.release()
      await collecting
      ;[completions, collections] = [Math.max(completions, n), Math.max(collections, m)]
      const found = await readWhole(other, bucket, 'k').catch((error: Error) => Buffer.from(error.message))
      const isWhole = found === undefined || found.equals(part) || found.toString() === 'new'
      expect(isWhole, `before operation ${n} of the completion and ${m} of the collector`).toBe(true)
      for (const store of [slow, other, collector]) await store.stop()
    }
  }
  expect(completions).toBeGreaterThan(5)
  expect(collections).toBeGreaterThan(8)
})
