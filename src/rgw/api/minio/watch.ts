// MinIO's ListenBucketNotification and ListenNotification: GET /bucket?events and GET /?events. The response is one JSON document per line,
// and a space at every ping. It contains the events of requests to this gateway, from the moment the response starts.

import { isInterruption, logFailure, utf8 } from '../../../base/mod.ts'
import { LISTEN_TO_ALL, LISTEN_TO_BUCKET } from '../../access/policies/minio-actions.ts'
import { isClientError, S3Error } from '../../common/errors.ts'
import { type ParsedRequest, type WireRequest, wholeNumber } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { holderOf, tokenOf } from '../../service/callers/key-holder.ts'
import { type AccessScope, isAllowed, ownBucket, permit } from '../../service/calls/authorize.ts'
import type { Route, S3Call } from '../../service/calls/call.ts'
import { checkBucketOpen } from '../../service/calls/suspension.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { checkEventName, isFor } from '../../workers/events/configuration.ts'
import { minioEventName, minioRecord } from '../../workers/events/minio-record.ts'
import type { WatchedEvent, Watcher } from '../../workers/events/watchers.ts'

/** A client that is this far behind is disconnected, so that it can tell that it has missed events. */
const BACKLOG_MAX_CHARS = 1 << 20
const PING_MAX_S = 10
/** These events exist only for watchers. */
const BUCKET_EVENTS = ['s3:BucketCreated:*', 's3:BucketRemoved:*']

type Filter = Parameters<typeof isFor>[0]

class Watch implements Watcher {
  readonly uid: string | undefined
  readonly #request: ParsedRequest
  readonly #filter: Filter
  #call: S3Call
  /** A client that asks for pings gets whole lines. It fails instead of reconnecting if the response ends after a space. */
  readonly #pingText: string
  #backlog: string
  #state: 'open' | 'ended' | 'overrun' = 'open'
  #isPingDue = false
  #wake = (): void => {}

  constructor(call: S3Call, request: ParsedRequest, filter: Filter) {
    this.uid = call.access.requester.uid
    this.#call = call
    this.#request = request
    this.#filter = filter
    this.#pingText = call.query.has('ping') ? '{"Records":null}\n' : ' '
    this.#backlog = this.#pingText
  }

  /** Each decision has its own budget, because the request has no end. */
  #isAllowed(bucket: Bucket | undefined, asked: AccessScope = {}): boolean {
    const { budget: _spent, ...access } = this.#call.access
    return isAllowed({ ...this.#call, access }, bucket, asked)
  }
  #covers(bucket: Bucket): boolean {
    const { access, owner } = this.#call
    if (access.bucket) return bucket.id === access.bucket.id && this.#isAllowed(bucket)
    return (access.requester.admin || bucket.owner === owner.id) && this.#isAllowed(bucket)
  }

  offer({ cause, bucket, name, change, at }: WatchedEvent): void {
    const { key } = change
    const isWanted = [name, minioEventName(name)].some((event) => isFor(this.#filter, event, key))
    if (this.#state !== 'open' || !isWanted || !this.#covers(bucket)) return
    const shown = this.#isAllowed(bucket, { action: 's3:GetObject', key }) ? change : { ...change, metadata: undefined }
    const record = minioRecord(cause, bucket, name, shown, { ...at, configurationId: 'Config' })
    // MinIO encodes the key for webhooks only.
    const s3 = { ...record.s3, object: { ...record.s3.object, key } }
    this.#backlog += `${JSON.stringify({ Records: [{ ...record, s3 }] })}\n`
    if (this.#backlog.length > BACKLOG_MAX_CHARS) this.#state = 'overrun'
    this.#wake()
  }
  end(): void {
    this.#state = 'ended'
    this.#wake()
  }
  ping(): void {
    this.#isPingDue = true
    this.#wake()
  }

  /** Repeats the authentication and the access decision, so that a revoked key or permission, or a suspension, ends the response. */
  async #isStillAllowed(): Promise<boolean> {
    const { store, verified, access, bucket: name } = this.#call
    const { accessKey } = verified.claim
    const failed = logFailure(
      store.context.log,
      'cannot check the rights of an event listener; ending its response',
      isClientError,
      isInterruption,
    )
    if (accessKey !== '' && !verified.isUnchecked) {
      const holder = await holderOf(store, accessKey, tokenOf(this.#request)).catch(failed)
      if (!holder || holder.user.uid !== this.#call.user.uid) return false
      this.#call = { ...this.#call, access: { ...access, requester: holder.requester } }
    }
    const bucket = name === '' ? undefined : await store.buckets.find(name)
    try {
      if (bucket) await checkBucketOpen(store.users, bucket, this.#call.access.requester)
    } catch (error) {
      failed(error)
      return false
    }
    return bucket?.id === access.bucket?.id && this.#isAllowed(bucket)
  }

  async *lines(): AsyncGenerator<Uint8Array> {
    for (;;) {
      if (this.#state === 'overrun') throw new S3Error('SlowDown', 'The client reads events more slowly than they occur.')
      if (this.#backlog !== '') {
        const text = this.#backlog
        this.#backlog = ''
        yield utf8(text)
      } else if (this.#state === 'ended') return
      else if (this.#isPingDue) {
        this.#isPingDue = false
        if (!(await this.#isStillAllowed())) return
        this.#backlog += this.#pingText
      } else await new Promise<void>((resolve) => (this.#wake = resolve))
    }
  }
}

function filterOf({ query }: ParsedRequest): Filter {
  const all = (name: string): string[] => query.filter(([key]) => key === name).map(([, value]) => value)
  const [prefix = '', suffix = ''] = ['prefix', 'suffix'].map((name) => {
    if (all(name).length > 1) throw new S3Error('InvalidArgument', `Cannot specify more than one ${name} rule in a filter.`)
    return all(name)[0]
  })
  return { events: all('events').map((name) => (BUCKET_EVENTS.includes(name) ? name : checkEventName(name))), prefix, suffix }
}

async function listen(call: S3Call, request: ParsedRequest): Promise<S3Response> {
  const filter = filterOf(request)
  const pingS = wholeNumber('ping', call.query.get('ping'), PING_MAX_S, 1, PING_MAX_S)
  if (call.bucket === '') permit(call, undefined)
  else await ownBucket(call)
  const { events, context } = call.store
  const watch = new Watch(call, request, filter)
  async function* body(): AsyncGenerator<Uint8Array> {
    const end = (): void => watch.end()
    call.signal.throwIfAborted()
    events.watchers.add(watch)
    call.signal.addEventListener('abort', end)
    const timer = context.env.timers.every(pingS * 1000, () => watch.ping())
    try {
      yield* watch.lines()
    } finally {
      timer.cancel()
      call.signal.removeEventListener('abort', end)
      events.watchers.remove(watch)
    }
  }
  return {
    status: 200,
    headers: { 'content-type': 'text/event-stream', 'cache-control': 'no-cache', 'x-accel-buffering': 'no' },
    body: body(),
  }
}

/** @throws S3Error NotImplemented. */
export function watchRoute(request: ParsedRequest, { isBuffered, notes }: WireRequest): Route {
  notes.operation = 'MinioWatch'
  if (isBuffered) throw new S3Error('NotImplemented', 'Watching events requires an HTTP connection to the gateway.')
  return {
    run: (call) => listen(call, request),
    action: request.bucket === '' ? LISTEN_TO_ALL : LISTEN_TO_BUCKET,
    slow: false,
    reservedBytes: 0,
  }
}
