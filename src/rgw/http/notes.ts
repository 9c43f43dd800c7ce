// What the gateway learns about a request while it serves it. When the response has been sent, the notes become the request's counters, its
// span and its record (workers/requests/record.ts). Taking a note only stores a reference, because most requests never need a record.
import { type RequesterIdentity, senderName } from '../access/principals.ts'
import type { S3Error } from '../common/errors.ts'
import { type Failure, failureOf } from '../common/failure.ts'
import type { Api, RequestSummary, TouchedObject } from '../common/request-record.ts'

export interface RequestNotes {
  /** For counters: AWS's operation name, the name of another interface such as Swift, or '' if unknown. */
  operation: string
  api: Api
  /** The name of the operation within another interface than S3. */
  name: string | undefined
  bucket: string
  /** Set once the bucket has been found. */
  bucketId: string | undefined
  key: string
  /** The version that the request has read, created or removed. */
  versionId: string | undefined
  /** Undefined until the request has been authenticated. */
  user: string | undefined
  accessKey: string | undefined
  /** The client, if it has been determined. It differs from the connection's peer behind a proxy or the dashboard. */
  client: { readonly address: string | undefined; readonly isConsole?: boolean | undefined } | undefined
  /** The parameters of an administrative call. The record keeps only those that name a user, a policy or the like. */
  parameters: Iterable<readonly [name: string, value: unknown]> | undefined
  objects: NotedObject[] | undefined
  /** Set for a failure of the gateway or an S3 error. The other interfaces answer their own errors, and set only `failure`. */
  error: S3Error | undefined
  failure: Failure | undefined
  sentBytes: number
  /** Set once an operation has run. The HTTP server adds the request to the usage log when the response has been sent. */
  usage: UsageNote | undefined
  /** The consumers of only this request's record, such as the access log of its bucket. */
  readers: ((record: RequestSummary) => void)[] | undefined
}

/** The history belongs to a bucket's ID, so that a later bucket with the same name does not inherit it. */
export type NotedObject = TouchedObject & { readonly bucketId?: string | undefined; readonly failure?: Failure | undefined }

/** The place of a request in the usage log. */
export interface UsageNote {
  readonly log: { add(note: UsageNote, isSuccess: boolean, bytesSent: number, bytesReceived: number): void }
  readonly owner: string
  readonly bucket: string
  /** AWS's name of the operation. */
  readonly operation: string
  /** Counts the transferred bytes against the bucket's rate limit. */
  readonly meter?: ((sentBytes: number, receivedBytes: number) => void) | undefined
}

export const newNotes = (): RequestNotes => ({
  operation: '',
  api: 's3',
  name: undefined,
  bucket: '',
  bucketId: undefined,
  key: '',
  versionId: undefined,
  user: undefined,
  accessKey: undefined,
  client: undefined,
  parameters: undefined,
  objects: undefined,
  error: undefined,
  failure: undefined,
  sentBytes: 0,
  usage: undefined,
  readers: undefined,
})

export function noteSender(notes: RequestNotes, who: RequesterIdentity, accessKey?: string): void {
  notes.user = senderName(who)
  notes.accessKey = accessKey || undefined
}

/** Keeps the first error of a request, which is closest to the cause. @param code the code that the client receives, if it is another. */
export function noteFailure(notes: RequestNotes, error: unknown, code?: string): void {
  notes.failure ??= failureOf(error, code)
}

export function noteObject(notes: RequestNotes | undefined, object: NotedObject): void {
  if (notes?.objects) notes.objects.push(object)
  else if (notes) notes.objects = [object]
}

export function addReader(notes: RequestNotes | undefined, reader: (record: RequestSummary) => void): void {
  if (notes?.readers) notes.readers.push(reader)
  else if (notes) notes.readers = [reader]
}

/** A request whose response has ended. */
export interface FinishedRequest {
  readonly id: string
  readonly method: string
  readonly url: string
  readonly rawHeaders: readonly string[]
  /** The address of the connection's peer. */
  readonly address: string | undefined
  readonly notes: RequestNotes
  readonly status: number
  readonly receivedBytes: number
  readonly tookMs: number
}
