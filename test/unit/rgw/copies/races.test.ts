// A copy is held before each of its operations, while another gateway deletes and collects its source. It then continues, or crashes at
// each of its remaining writes. No live data may be lost, and no dead data may stay.
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { collectEarly } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { HOUR, put, readWhole, STRIPE, scene, uploadOf } from '../crashes.ts'
import { holdBefore } from '../harness.ts'
import { expectAccounted, storedStripes } from './accounting.ts'

const DATA = randomBytes(3 * STRIPE)

async function prepareCopy(store: Store, bucket: Bucket, from: string, to: string): Promise<() => Promise<unknown>> {
  const opened = await store.objects.open(bucket, from, { offset: 0, length: STRIPE })
  return () => store.objects.putShared(bucket, to, { bucket, opened }, opened.data, put)
}

/** @returns false if the copy has fewer operations than `heldAt`. */
async function race(source: string, heldAt: number, crashAt: number): Promise<boolean> {
  const rados = new MemoryRados()
  const other = await scene(rados)
  const { store, bucket } = other
  await store.objects.put(bucket, 'original', uploadOf(DATA), put)
  if (source === 'copy') {
    await (await prepareCopy(store, bucket, 'original', 'copy'))()
    await store.objects.remove(bucket, 'original')
  }
  const copier = await scene(rados.another())
  const copy = await prepareCopy(copier.store, bucket, source, 'new')
  const { held, release } = holdBefore(copier.rados, heldAt)
  const copying = copy().catch(() => 'crashed')
  const wasHeld = await Promise.race([held.then(() => true), copying.then(() => false)])
  await store.objects.remove(bucket, source)
  await store.index.flush()
  await collectEarly(store.context, store.gc)
  copier.rados.crashAtWrite(crashAt, true)
  release()
  const outcome = await copying
  await copier.store.stop()

  for (let round = 0; round < 2; round++) await store.gc.process((other.now += 24 * HOUR))
  const stored = await readWhole(store, bucket, 'new')
  if (outcome !== 'crashed') expect(stored !== undefined).toBe(outcome !== undefined)
  expect(stored ?? DATA).toEqual(DATA)
  expect(storedStripes(rados)).toHaveLength(stored ? 2 : 0)
  await expectAccounted(store, rados, true)
  await store.stop()
  return wasHeld
}

test.for(['original', 'copy'])('the deletion of the %s overtakes a copy of it at any step', async (source) => {
  let heldAt = 1
  for (; await race(source, heldAt, Number.POSITIVE_INFINITY); heldAt++)
    for (let crashAt = 1; crashAt <= 8; crashAt++) await race(source, heldAt, crashAt)
  expect(heldAt).toBeGreaterThan(6)
})
