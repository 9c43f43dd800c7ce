// Gateways that crash at a write, and the checks that run afterwards.
import { expect } from 'vitest'
import type { Upload } from '../../../src/rgw/common/upload.ts'
import type { Store } from '../../../src/rgw/service/store.ts'
import { listObjects } from '../../../src/rgw/storage/buckets/index/list.ts'
import type { Bucket } from '../../../src/rgw/storage/buckets/layout.ts'
import type { MemoryRados } from '../../support/memory-ioctx.ts'
import { testRados } from './cluster-rados.ts'
import { openTestStore } from './harness.ts'

export const STRIPE = 64 << 10
export const HOUR = 3_600_000
export const options = { rgw_obj_stripe_size_bytes: STRIPE }
export const put = { metadata: {}, owner: 'o' }

export function uploadOf(data: Uint8Array): Upload {
  let at = 0
  return {
    size: data.byteLength,
    async next() {
      if (at >= data.byteLength) return undefined
      const chunk = data.subarray(at, at + 10_000)
      at += chunk.byteLength
      return chunk
    },
    digest: () => ({ md5: Buffer.from(data.subarray(0, 4)).toString('hex'), checksum: undefined }),
  }
}

/** Undefined: there is no such object, or version. */
export async function readWhole(store: Store, bucket: Bucket, key: string, versionId?: string): Promise<Buffer | undefined> {
  try {
    const opened = await store.objects.open(bucket, key, { offset: 0, length: STRIPE }, undefined, versionId)
    const chunks: Uint8Array[] = []
    for await (const chunk of store.objects.read(bucket, opened, 0, opened.head.size)) chunks.push(chunk)
    return Buffer.concat(chunks)
  } catch (error) {
    if (['NoSuchKey', 'NoSuchVersion'].includes((error as { code: string }).code)) return undefined
    throw error
  }
}

export interface Scene {
  readonly rados: MemoryRados
  readonly store: Store
  bucket: Bucket
  now: number
}
export async function scene(rados = testRados(), now = 1e12): Promise<Scene> {
  const made = { rados, now } as { -readonly [K in keyof Scene]: Scene[K] }
  made.store = await openTestStore(rados, { options, now: () => made.now })
  made.bucket = (await made.store.buckets.find('b')) ?? (await made.store.buckets.create('b', 'o', 0))
  return made
}

export const stripes = (rados: MemoryRados): string[] =>
  rados.names('default.rgw.buckets.data').filter((name) => name.includes('__shadow_'))
export const pendings = (rados: MemoryRados): string[] =>
  [...(rados.pools.get('default.rgw.buckets.index')?.objects.values() ?? [])].flatMap(({ omap }) =>
    [...omap.keys()].filter((k) => k.startsWith('p')),
  )

/**
 * Runs an operation again and again, with a crash one write later each time, until it gets through. @param expectNoLeak looks for garbage once the collector has
 * had its time. @returns how many writes it has.
 */
export async function atEveryWrite(
  prepare: (at: Scene) => Promise<void>,
  act: (at: Scene) => Promise<unknown>,
  check: (after: Scene, outcome: 'done' | 'crashed') => Promise<void>,
  expectNoLeak: (after: Scene) => Promise<void>,
): Promise<number> {
  for (let n = 1; n < 100; n++) {
    let crashed = false
    for (const applied of [false, true]) {
      const before = await scene()
      await prepare(before)
      await before.store.index.flush()
      before.rados.crashAtWrite(n, applied)
      let outcome: 'done' | 'crashed' = 'done'
      try {
        await act(before)
      } catch {
        outcome = 'crashed'
      }
      await before.store.index.flush()
      await before.store.gc.stop()
      await new Promise((resolve) => setImmediate(resolve))
      const died = (() => {
        try {
          before.rados.fault?.({ pool: '', namespace: '', oid: '', kind: 'read' })
          return false
        } catch {
          return true
        }
      })()
      crashed ||= died
      before.rados.fault = undefined
      const after = await scene(before.rados, before.now)
      await check(after, outcome)
      // A stale pending entry is repaired by the next listing, and the collector then leaves what is in use alone.
      after.now += HOUR
      await listObjects(after.store.context, after.store.index, after.bucket, { prefix: '', delimiter: '', after: '', max: 1000 })
      await settled(() => pendings(after.rados).length === 0)
      await check(after, outcome)
      for (let round = 0; round < 3; round++) {
        after.now += 24 * HOUR
        await after.store.gc.process()
      }
      await check(after, outcome)
      await expectNoLeak(after)
      await after.store.stop()
    }
    if (!crashed) return n - 1
  }
  throw new Error('it never got through')
}

/** Waits for background work to finish. */
export async function settled(fact: () => boolean): Promise<void> {
  for (let i = 0; i < 2000 && !fact(); i++) await new Promise((resolve) => setImmediate(resolve))
  // On a real cluster, the work takes longer.
  await expect.poll(fact, { interval: 5 }).toBe(true)
}
