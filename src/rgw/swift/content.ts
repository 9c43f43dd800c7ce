// Opens objects for reading, as S3's GetObject would allow it.

import { hash } from 'node:crypto'
import type { Want } from '../bucket/heads.ts'
import type { Head } from '../bucket/layout.ts'
import { openObject } from '../s3/access.ts'
import { objectKey } from '../s3/encryption.ts'
import { checkReadable } from '../s3/restore-object.ts'
import { asS3, enter, type SwiftCall } from './call.ts'

/** Bytes that can be read by ranges. */
export interface Content {
  readonly size: number
  readonly etag: string
  /** Bytes [from, to). */
  read(from: number, to: number): AsyncGenerator<Uint8Array, void>
}
/** An object's own bytes: of a large object, the manifest. */
export interface Stored extends Content {
  readonly head: Head
}

/** @param want bytes to read along with the head. @param rereads `read` will be called more than once. @throws S3Error. */
export async function open(call: SwiftCall, want?: Want, rereads = false): Promise<Stored> {
  const bucket = await enter(call, 's3:GetObject')
  const s3 = asS3(call, 's3:GetObject')
  const found = await openObject(s3, bucket, want)
  // The memory of a read is freed as soon as any part of it has been sent; that of a copy is not.
  const opened = rereads ? { ...found, data: new Uint8Array(found.data) } : found
  const { head } = opened
  if (call.method !== 'HEAD' && call.method !== 'DELETE') checkReadable(s3, head)
  const key = await objectKey(s3, head.crypt)
  return { head, size: head.size, etag: head.etag, read: (from, to) => call.store.objects.read(bucket, opened, from, to, call.signal, key) }
}

export function jsonContent(value: unknown): Content {
  const bytes = Buffer.from(JSON.stringify(value))
  return {
    size: bytes.byteLength,
    etag: hash('md5', bytes),
    async *read(from, to) {
      yield bytes.subarray(from, to)
    },
  }
}
