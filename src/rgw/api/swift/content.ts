// Opens objects for Swift reads, with the authorization of S3's GetObject.

import { hash } from 'node:crypto'
import { S3Error } from '../../common/errors.ts'
import { checkReadable } from '../../service/objects/archived.ts'
import { storedKey } from '../../service/objects/encryption.ts'
import { type ExpectedRange, NO_DATA, openData } from '../../service/objects/object-data.ts'
import type { Head } from '../../storage/buckets/layout.ts'
import { hasExpired } from '../../workers/lifecycle/expirer.ts'
import { asS3, enter, type SwiftCall } from './call.ts'

/** Bytes that can be read by ranges. */
export interface Content {
  readonly size: number
  readonly etag: string
  /** Bytes [from, to). */
  read(from: number, to: number): AsyncGenerator<Uint8Array, void>
}
/** An object's stored bytes. For a large object, these are its manifest. */
export interface StoredContent extends Content {
  readonly head: Head
  /** Undefined in a container that has never had versioning enabled. */
  readonly versionId: string | undefined
  /** Releases its memory before the request ends. */
  close(): void
}

/** @param want bytes to read along with the head. @param rereads `read` will be called more than once. @throws S3Error. */
export async function open(call: SwiftCall, want: ExpectedRange = NO_DATA, rereads = false): Promise<StoredContent> {
  const bucket = await enter(call, 's3:GetObject')
  const s3 = asS3(call, 's3:GetObject')
  const data = await openData(s3, bucket, want)
  const { head, versionId } = data.opened
  if (hasExpired(head, call.store.context.env.clock.now())) {
    data.close()
    throw new S3Error('NoSuchKey')
  }
  if (call.method !== 'HEAD' && call.method !== 'DELETE') checkReadable(s3, head)
  const key = await storedKey(s3, bucket, data.opened)
  const read: Content['read'] = (from, to) => (rereads ? data.readPieces(from, to, key) : data.read(from, to, key))
  return { head, versionId, size: head.size, etag: head.etag, read, close: () => data.close() }
}

export const jsonContent = (value: unknown): Content => bytesContent(Buffer.from(JSON.stringify(value)))

export function bytesContent(bytes: Uint8Array): Content {
  return {
    size: bytes.byteLength,
    etag: hash('md5', bytes),
    async *read(from, to) {
      yield bytes.subarray(from, to)
    },
  }
}
