// Stores a copy that shares the stripes of its source. Only its head is written, with the source's ETag, checksum and parts.

import { pb } from '../../../../../proto/mod.ts'
import { newTag } from '../context.ts'
import { commitDeadline } from '../gc/commit-deadline.ts'
import type { OpenedObject } from '../heads.ts'
import { type Bucket, encodeRecord, type Piece } from '../layout.ts'
import type { StoredHead } from '../versions/writes.ts'
import { commitUnderQuota, type PutOptions, type PutParts } from './put.ts'
import { SharedPieces, type SharedSource } from './shared-pieces.ts'

/** Returns the fields and the data of a head that has these pieces in place of the source's. */
function layoutOf({ head, parts }: OpenedObject, firstBytes: Uint8Array, pieces: readonly Piece[]) {
  const { size, etag, checksum, headSize, stripeSize, storageClass } = head
  const manifest = head.parts > 0 ? encodeRecord(pb.RgwManifest, { pieces: [...(head.tail ? parts : pieces)] }) : undefined
  const fields: pb.RgwHead.$Properties = {
    ...{ size, etag, checksum, headSize, stripeSize, storageClass },
    parts: head.parts,
    manifestSize: manifest?.byteLength,
    tail: head.tail && pieces[0],
    share: head.tail || manifest ? undefined : pieces[0]?.share,
  }
  return { fields, data: [manifest ?? firstBytes] }
}

/**
 * Durable and visible once resolved. The caller has checked `canShare`. @param firstBytes the data in the source's head.
 * @returns undefined if the source has just been replaced, moved or deleted. @throws S3Error.
 */
export async function putSharedCopy(
  parts: PutParts,
  bucket: Bucket,
  key: string,
  source: SharedSource,
  firstBytes: Uint8Array,
  options: PutOptions,
): Promise<StoredHead | undefined> {
  const { context, gc, heads } = parts
  const { opened } = source
  const { metadata, condition, signal } = options
  const tag = newTag(context)
  await (await parts.gaugeOf(bucket)).expect(key, opened.head.size)
  const owner = { bucketId: bucket.id, key, headTag: tag }
  // Without a manifest, the only piece has the tag of its head.
  const shared = new SharedPieces(context, gc, source, opened.pieces, owner, opened.head.parts === 0 ? { tag } : {})
  const { fields, data } = layoutOf(opened, firstBytes, shared.pieces)
  let mayBeStored = false
  try {
    if (!(await shared.refer())) return undefined
    const stored = await commitUnderQuota(parts, bucket, key, options, {
      head: ({ owner, acl }) => ({ ...fields, tag, owner, acl, metadata }),
      async commit(latest, head, lock) {
        const deadline = commitDeadline(context)
        await shared.renew()
        signal?.throwIfAborted()
        const { bucket: now, pending } = await heads.prepare(latest, key, tag, 'put')
        mayBeStored = true
        const replaced = await heads.replace(now, key, pending, head, data, { condition, lock, blind: false, deadline })
        if (replaced.refused === undefined) return replaced.head
        mayBeStored = false
        throw replaced.refused
      },
    })
    shared.release()
    return stored
  } finally {
    if (!mayBeStored) await shared.discard()
  }
}
