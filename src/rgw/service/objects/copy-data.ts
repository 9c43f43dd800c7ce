// Stores the data of a copy, as an object or as a part. It shares the source's stripes if it can, and is written again otherwise.

import type { pb } from '../../../../proto/mod.ts'
import { allocateRounded, copyBytes, markExclusive, releaseBuffer } from '../../../base/mod.ts'
import type { ChecksumAlgorithm } from '../../common/checksum/mod.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import type { StoredPart } from '../../storage/buckets/objects/multipart.ts'
import type { PutOptions } from '../../storage/buckets/objects/objects.ts'
import { canShare } from '../../storage/buckets/objects/shared-pieces.ts'
import { dataPoolOf } from '../../storage/buckets/storage-classes.ts'
import { exactPart } from '../../storage/buckets/stripes/offsets.ts'
import type { StoredHead } from '../../storage/buckets/versions/writes.ts'
import type { S3Call } from '../calls/call.ts'
import type { CopySource } from './copy-source.ts'
import { CopyUpload } from './copy-upload.ts'
import { HEAD_TIMEOUT_MS } from './object-data.ts'

export const algorithmOf = ({ checksum }: Head): ChecksumAlgorithm | undefined =>
  (checksum?.algorithm || undefined) as ChecksumAlgorithm | undefined

/** @param asked the algorithm that the request names. Default: that of the source. @throws S3Error. */
export async function storeCopy(
  call: S3Call,
  bucket: Bucket,
  source: CopySource,
  asked: ChecksumAlgorithm | undefined,
  options: PutOptions,
): Promise<StoredHead> {
  const { head } = source.opened
  const { crypt, placement } = options
  const keepsChecksum = asked === undefined || (asked === algorithmOf(head) && head.checksum?.type === 'FULL_OBJECT')
  const isShared =
    keepsChecksum && !crypt && canShare(call.store.context, source, placement?.storageClass, placement?.pool ?? dataPoolOf(bucket))
  const shared = isShared && (await shareObject(call, bucket, source, options))
  if (shared) return shared
  await using upload = new CopyUpload(source, 0, head.size, asked ?? algorithmOf(head))
  return await call.store.objects.put(bucket, call.key, upload, options)
}

async function shareObject(call: S3Call, bucket: Bucket, source: CopySource, options: PutOptions): Promise<StoredHead | undefined> {
  const { headSize } = source.opened.head
  // Writing all data again needs less memory than holding the head.
  if (headSize > 0 && !(await call.memory.tryReserve(headSize, HEAD_TIMEOUT_MS))) return undefined
  try {
    const firstBytes = allocateRounded(headSize)
    let at = 0
    for await (const chunk of source.data.readPieces(0, headSize, undefined)) {
      copyBytes(chunk, firstBytes.subarray(at))
      at += chunk.length
      releaseBuffer(chunk)
    }
    const stored = await call.store.objects.putShared(bucket, call.key, source, firstBytes, options)
    releaseBuffer(markExclusive(firstBytes))
    return stored
  } finally {
    call.memory.release(headSize)
  }
}

export interface PartTarget {
  readonly bucket: Bucket
  readonly uploadId: string
  readonly number: number
  readonly upload: pb.RgwUpload
  /** The key of an encrypted upload. */
  readonly cryptKey: Uint8Array | undefined
}

/** Stores bytes [from, to) of the source as a part. It can share them only if they are exactly one part of the source. @throws S3Error. */
export async function storePartCopy(call: S3Call, target: PartTarget, source: CopySource, from: number, to: number): Promise<StoredPart> {
  const { store, key, signal } = call
  const { bucket, uploadId, number, cryptKey } = target
  const { checksumAlgorithm, storageClass, pool } = target.upload
  const algorithm = (checksumAlgorithm || undefined) as ChecksumAlgorithm | undefined
  const { head, pieces } = source.opened
  const piece = !cryptKey && exactPart(pieces, from - head.headSize, to - head.headSize)
  if (piece && canShare(store.context, source, storageClass, pool || dataPoolOf(bucket))) {
    await using hashed = new CopyUpload(source, from, to, algorithm)
    const shared = await store.multipart.sharePart(bucket, key, target, source, piece, await hashed.digestAlone())
    if (shared) return shared
  }
  await using upload = new CopyUpload(source, from, to, algorithm)
  return await store.multipart.putPart(bucket, key, uploadId, number, upload, signal, cryptKey, pool)
}
