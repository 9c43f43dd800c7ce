// A version on its way to a destination: its headers and its data, and the interfaces of the senders.

import { createHash } from 'node:crypto'
import type { HeaderValues, StreamedBody } from '../../../s3/client/mod.ts'
import { uriEncode } from '../../../s3/signature.ts'
import type { OpenedObject } from '../../storage/buckets/heads.ts'
import type { Version } from '../../storage/buckets/history.ts'
import type { Head } from '../../storage/buckets/layout.ts'
import type { DestinationState } from '../../workers/replication/states.ts'
import type { S3Call } from '../calls/call.ts'
import { objectHeaders } from '../objects/metadata.ts'

/** Smaller data is sent from memory. */
export const SMALL_BYTES = 1 << 20
export const SSE = 'x-amz-server-side-encryption'

export type ReplicatorServices = Pick<S3Call, 'store' | 'keys' | 'region'>

export interface Outgoing {
  readonly key: string
  readonly version: Version
  readonly state: DestinationState
  /** Undefined for a delete marker. */
  readonly opened: OpenedObject | undefined
  /** Reads the plain bytes [from, to). */
  read(from: number, to: number): AsyncIterable<Uint8Array>
}

/** A version or a delete marker at a destination. */
export interface Stored {
  readonly id: string
  readonly isMarker: boolean
  readonly mtimeMs: number
}

/** Reads the state of a destination bucket. */
export interface DestinationReader {
  /** Throws unless the bucket exists, has versioning enabled, and accepts the credentials. */
  readonly checkBucket: () => Promise<void>
  /** Newest first. */
  versionsOf(key: string): AsyncIterable<Stored>
  lockOf(key: string, id: string): Promise<{ legalHold: boolean; retainUntilMs: number }>
  hasDefaultRetention(): Promise<boolean>
}

export interface Sender {
  readonly reader: DestinationReader
  /** Whether the destination orders versions by their source, and not by their arrival. */
  readonly keepsOrder: boolean
  /** Whether the destination's listings can omit a key. MinIO omits a/b if a exists. */
  readonly hidesKeys?: boolean
  /** Creates the version. @returns the ID that the destination assigned, or '' if it keeps the source's. */
  copy(outgoing: Outgoing): Promise<string>
  /** Returns the ID of the destination's current version, if it has this object's data and metadata. */
  findCopy?(outgoing: Outgoing): Promise<string | undefined>
  /** Sends the tags and the lock of a version that has been copied. */
  update(outgoing: Outgoing): Promise<void>
  /**
   * Succeeds if the marker does not exist.
   * @param isOwn whether replication is known to have created the marker. Otherwise only a destination that can check this removes it.
   */
  removeMarker(key: string, id: string, isOwn: boolean): Promise<void>
  close(): void
}

/** Returns the headers with which PutObject would create this version, except for its lock. */
export function headersOf(head: Head, { storageClass, kmsKeyId }: DestinationState): Record<string, string> {
  const { etag, 'last-modified': date, 'accept-ranges': ranges, ...stored } = objectHeaders(head, { checksum: false })
  // Response headers hold UTF-8 bytes, but the client takes text.
  const headers = Object.fromEntries(Object.entries(stored).map(([name, value]) => [name, Buffer.from(value, 'latin1').toString()]))
  const tags = head.metadata?.tags?.map(({ name, value }) => `${uriEncode(name ?? '')}=${uriEncode(value ?? '')}`) ?? []
  if (tags.length > 0) headers['x-amz-tagging'] = tags.join('&')
  if (storageClass || head.storageClass) headers['x-amz-storage-class'] = storageClass || head.storageClass
  if (head.crypt?.mode) headers[SSE] = head.crypt.mode
  if (head.crypt?.mode === 'aws:kms' && kmsKeyId) headers[`${SSE}-aws-kms-key-id`] = kmsKeyId
  if (head.crypt?.context) headers[`${SSE}-context`] = head.crypt.context
  return headers
}

export const md5Header = (body: Uint8Array | string): HeaderValues => ({ 'content-md5': createHash('md5').update(body).digest('base64') })

/** Returns a request body with its Content-MD5. Large data is read twice, so that the destination can refuse damage before it commits. */
export async function payloadOf(
  length: number,
  open: () => AsyncIterable<Uint8Array>,
): Promise<{ body: Uint8Array | StreamedBody; headers: HeaderValues }> {
  if (length <= SMALL_BYTES) {
    const body = Buffer.concat(await Array.fromAsync(open()))
    return { body, headers: md5Header(body) }
  }
  const md5 = createHash('md5')
  for await (const chunk of open()) md5.update(chunk)
  return { body: { length, open }, headers: { 'content-md5': md5.digest('base64') } }
}
