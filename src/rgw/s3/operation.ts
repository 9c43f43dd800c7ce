// The types of an S3 operation: what it is given and what it answers. Each has a file beside this one.

import type { Options } from '../../base/mod.ts'
import type { Bucket, Metadata } from '../bucket/layout.ts'
import { S3Error } from '../common/errors.ts'
import type { MemoryAccount } from '../common/memory-budget.ts'
import type { User } from '../identity/users.ts'
import type { MasterKeys } from '../kms/master-keys.ts'
import type { LogBatcher } from '../logs/batcher.ts'
import type { Peer, Query, RawBody } from '../request/request.ts'
import type { VerifiedSignature } from '../signatures/version-4.ts'
import type { Store } from '../store.ts'
import type { CallAccess } from './authorize.ts'

export { ownBucket, sourceBucket } from './authorize.ts'

const DAY_MS = 86_400_000

export interface S3Call {
  readonly id: string
  readonly method: string
  /** As the client sent it. */
  readonly rawPath: string
  readonly bucket: string
  readonly key: string
  readonly query: Query
  readonly headers: ReadonlyMap<string, string>
  /** Who asks; `anonymous` for whoever has not signed. */
  readonly user: User
  readonly access: CallAccess
  readonly verified: VerifiedSignature
  readonly body: RawBody
  readonly signal: AbortSignal
  readonly memory: MemoryAccount
  readonly store: Store
  readonly keys: MasterKeys
  readonly logs: LogBatcher
  readonly region: string
  readonly options: Options
  /** For a new object, in place of what the headers say: Swift has metadata that no header of S3 carries. */
  readonly metadata?: Metadata
}

export interface S3Response {
  readonly status: number
  readonly headers?: Readonly<Record<string, string | number | undefined>>
  /** Text is XML. A stream without `length` is sent in chunks. */
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array>
  /** Content-Length of a stream, or of what a HEAD stands for. */
  readonly length?: number
  /** The stream again, from an offset. With it, the data of a stalled download can be dropped. */
  readonly resume?: (offset: number) => AsyncIterable<Uint8Array>
  /** On purpose (faults.ts) the connection ends before the answer, or in the middle of its body. */
  readonly cut?: 'whole' | 'half'
}

export type Operation = (call: S3Call) => Promise<S3Response>

/** @param own the gateway's. */
export const regionOf = (bucket: Bucket, own: string): string => bucket.region || own
/** How the client has reached the gateway, for addresses that it is told. */
export const protocolOf = (headers: ReadonlyMap<string, string>, { secure }: Peer): string =>
  secure || headers.get('x-forwarded-proto') === 'https' ? 'https' : 'http'
export const ownerNode = (uid: string, displayName: string): { ID: string; DisplayName: string } => ({ ID: uid, DisplayName: displayName })
/** In whole seconds, as HTTP's dates are: a listing and a HEAD tell the same. */
export const isoTime = (ms: number): string => new Date(Math.floor(ms / 1000) * 1000).toISOString()
let lastDay = { day: Number.NaN, text: '' }
const twoDigits = (n: number): string => (n < 10 ? `0${n}` : `${n}`)
/** As `toUTCString`, which takes as long as a signature. The last day is remembered. */
export function httpTime(ms: number): string {
  const day = Math.floor(ms / DAY_MS)
  if (day !== lastDay.day) lastDay = { day, text: new Date(day * DAY_MS).toUTCString().slice(0, -'00:00:00 GMT'.length) }
  const s = Math.floor((ms - day * DAY_MS) / 1000)
  return `${lastDay.text}${twoDigits(Math.floor(s / 3600))}:${twoDigits(Math.floor(s / 60) % 60)}:${twoDigits(s % 60)} GMT`
}
export const quoted = (etag: string): string => `"${etag}"`
export const unquoted = (etag: string): string => etag.trim().replace(/^"(.*)"$/, '$1')

/** AWS' rule for ListObjects with encoding-type=url: as a form, but slashes stay. */
export const encodeKey = (key: string, encoding: string | undefined): string =>
  encoding === 'url'
    ? encodeURIComponent(key.toWellFormed())
        .replace(/%2F/g, '/')
        .replace(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`)
    : key

/** @throws S3Error InvalidArgument. */
export function encodingType(query: Query): 'url' | undefined {
  const value = query.get('encoding-type')
  if (value === undefined || value === '') return undefined
  if (value !== 'url')
    throw new S3Error('InvalidArgument', 'Invalid Encoding Method specified in Request', {
      ArgumentName: 'encoding-type',
      ArgumentValue: value,
    })
  return 'url'
}

/** The header that a request must not have, because its meaning would be lost. @param given.locks it may lock what it makes. @throws S3Error NotImplemented. */
export function refuseHeaders(headers: ReadonlyMap<string, string>, { locks = false } = {}): void {
  for (const [name, value] of headers) {
    if (
      (name.startsWith('x-amz-object-lock-') && (!locks || name.startsWith('x-amz-object-lock-event-hold'))) ||
      name === 'x-amz-write-offset-bytes' ||
      // No object has annotations, and every bucket's name is of one space: these values alone ask for nothing else.
      (name === 'x-amz-object-annotation-directive' && value !== 'COPY' && value !== 'EXCLUDE') ||
      (name === 'x-amz-bucket-namespace' && value !== 'global')
    ) {
      throw new S3Error('NotImplemented', `A header you provided implies functionality that is not implemented: ${name}`, { Header: name })
    }
  }
}
