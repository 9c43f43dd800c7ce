// Compares the stripes and the references that are stored with the pieces of all objects and uploads.
import { expect } from 'vitest'
import { uploadsOf } from '../../../../src/rgw/service/admin/usage.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import type { OpenedObject } from '../../../../src/rgw/storage/buckets/heads.ts'
import { type Bucket, isCopied, type Piece, referencesName, stripePrefix } from '../../../../src/rgw/storage/buckets/layout.ts'
import { MAX_PARTS, pieceOf } from '../../../../src/rgw/storage/buckets/objects/multipart.ts'
import { extentsOf } from '../../../../src/rgw/storage/buckets/stripes/extents.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import type { MemoryRados } from '../../../support/memory-ioctx.ts'

export interface LiveObject {
  readonly bucket: Bucket
  readonly opened: OpenedObject
}

export async function liveObjects(store: Store): Promise<LiveObject[]> {
  const found: LiveObject[] = []
  for (const name of await store.buckets.names()) {
    store.buckets.forget(name)
    const bucket = await store.buckets.get(name)
    for await (const { key, id, marker } of allVersions(store.context, store.index, bucket))
      if (!marker) found.push({ bucket, opened: await store.objects.open(bucket, key, undefined, undefined, id) })
  }
  return found
}

async function livePieces(store: Store): Promise<{ bucketId: string; piece: Piece }[]> {
  const found = (await liveObjects(store)).flatMap(({ bucket, opened }) => opened.pieces.map((piece) => ({ bucketId: bucket.id, piece })))
  for (const name of await store.buckets.names()) {
    const bucket = await store.buckets.get(name)
    for await (const { key, uploadId } of uploadsOf(store, bucket)) {
      if (!(await store.multipart.has(bucket, key, uploadId))) continue
      const { parts } = await store.multipart.listParts(bucket, key, uploadId, 0, MAX_PARTS)
      found.push(...parts.map((part) => ({ bucketId: bucket.id, piece: pieceOf(part) })))
    }
  }
  return found
}

export const storedStripes = (rados: MemoryRados): string[] =>
  [...rados.pools.keys()].flatMap((pool) => rados.names(pool).flatMap((name) => (name.includes('__shadow_') ? name.slice(1) : []))).sort()

/** Returns the tags in each record of references. */
export function storedReferences(rados: MemoryRados): Map<string, string[]> {
  const objects = [...(rados.pools.get('default.rgw.buckets.index')?.objects ?? [])]
  return new Map(objects.flatMap(([name, { omap }]) => (name.includes('.refs.') ? [[name.slice(1), [...omap.keys()].sort()]] : [])))
}

/**
 * Expects that every live piece has its stripes and its reference. @param isCollected the collector has finished, so nothing else may be
 * stored.
 */
export async function expectAccounted(store: Store, rados: MemoryRados, isCollected: boolean): Promise<void> {
  const pieces = await livePieces(store)
  const needed = new Set(
    pieces.flatMap(({ bucketId, piece }) => Array.from(extentsOf(bucketId, [piece], 0, 0, piece.size ?? 0), ({ oid }) => oid)),
  )
  const stripes = storedStripes(rados)
  expect(
    [...needed].filter((oid) => !stripes.includes(oid)),
    'lost stripes',
  ).toEqual([])
  const records = storedReferences(rados)
  const wanted = new Map<string, string[]>()
  for (const { bucketId, piece } of pieces) {
    const name = referencesName(stripePrefix(bucketId, piece))
    if (!records.has(name) && !isCopied(bucketId, piece)) continue
    expect(records.get(name), 'a lost reference').toContain(piece.tag)
    // After an interrupted completion, both the upload and its object have the piece.
    wanted.set(name, [...new Set(wanted.get(name)).add(piece.tag ?? '')].sort())
  }
  if (!isCollected) return
  expect(
    stripes.filter((oid) => !needed.has(oid)),
    'leaked stripes',
  ).toEqual([])
  expect(records, 'leaked references').toEqual(wanted)
}
