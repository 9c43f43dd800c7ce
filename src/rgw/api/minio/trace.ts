// MinIO's trace API, which `mc admin trace` calls. The response has one JSON document for each request to any gateway, and a space at every
// ping. As in MinIO, the calls of the other APIs have the type `internal`. Sepiola has no events of MinIO's remaining types.
import { isInterruption, logFailure, utf8 } from '../../../base/mod.ts'
import { isClientError, S3Error } from '../../common/errors.ts'
import type { RequestRecord } from '../../common/request-record.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import { takePlace } from '../../common/threads/tally.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { holderOf } from '../../service/callers/key-holder.ts'
import { permitOperator } from '../../service/identities/permissions/minio.ts'
import { goHeaders, minioOperation, minioPath, nanoseconds } from '../../workers/requests/minio-names.ts'
import { type AdminOperations, type GatewayCall, invalidArgument, oneOf, optional } from './call.ts'

const TYPES = { s3: 4, internal: 8 }
const TYPES_WITHOUT_EVENTS =
  `batch-expire batch-keyrotation batch-replication bootstrap decommission formatting ftp healing ilm kms os rebalance
  replication-resync scanner storage`.split(/\s+/)
const ACTION = 'ServerTrace'
const PING_MS = 2000
const BACKLOG_MAX_CHARS = 8 << 20
const FOLLOWERS_MAX = 16
const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, µs: 1e-3, us: 1e-3, ns: 1e-6 }

const typeOf = ({ api }: RequestRecord): keyof typeof TYPES => (['s3', 'website', 'swift'].includes(api) ? 's3' : 'internal')

/** Parses one of Go's durations, such as 1m2.5s. */
function thresholdOf(text: string): number {
  const parts = [...text.matchAll(/(\d{1,12}(?:\.\d{1,9})?)(h|ms|m|s|µs|us|ns)/gy)]
  if (parts.map(([part]) => part).join('') !== text) throw invalidArgument('The threshold must be a duration such as 5ms.')
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0), 0)
}

function filterOf(call: GatewayCall): (record: RequestRecord) => boolean {
  const isOn = (name: string): boolean => oneOf(name, optional(call, name), ['', 'true', 'false']) === 'true'
  const wanted = { s3: isOn('s3') || isOn('all'), internal: isOn('internal') || isOn('all') }
  if (!wanted.s3 && !wanted.internal) throw invalidArgument("Sepiola traces only the call types 's3' and 'internal'.")
  const onlyErrors = isOn('err')
  const thresholdMs = thresholdOf(optional(call, 'threshold'))
  return (record) => wanted[typeOf(record)] && record.durationMs >= thresholdMs && (!onlyErrors || record.status >= 400)
}

function traceInfo(record: RequestRecord): object {
  const { method, query, error, reason, user, accessKey } = record
  const path = minioPath(record)
  const time = new Date(record.timeMs).toISOString()
  const dur = nanoseconds(record.durationMs)
  const headers = Object.fromEntries(goHeaders(record).map(([name, value]) => [name, [value]]))
  // With --verbose, mc prints the body. The reason stands in for it.
  const body =
    error && Buffer.from(xmlDocument('Error', { Code: error, Message: reason, User: user, AccessKey: accessKey }, '')).toString('base64')
  return {
    type: TYPES[typeOf(record)],
    nodename: record.gateway,
    funcname: `${typeOf(record) === 's3' ? 's3' : record.api === 'minio' ? 'admin' : record.api}.${minioOperation(record)}`,
    time,
    path,
    dur,
    bytes: record.receivedBytes + record.sentBytes,
    http: {
      request: {
        time,
        proto: 'HTTP/1.1',
        method,
        path,
        rawquery: String(new URLSearchParams(query)),
        headers,
        client: record.address ?? '',
      },
      response: {
        time: new Date(record.timeMs + record.durationMs).toISOString(),
        headers: { 'X-Amz-Request-Id': [record.id] },
        body,
        statuscode: record.status,
      },
      stats: { inputbytes: record.receivedBytes, outputbytes: record.sentBytes, latency: dur, timetofirstbyte: dur },
    },
  }
}

/** Repeats the authentication and the decision, so that a revoked key or permission ends the response. */
async function isStillAllowed(call: GatewayCall): Promise<boolean> {
  const { store, accessKey, headers } = call
  const check = async (): Promise<boolean> => {
    const { user, requester } = await holderOf(store, accessKey, headers.get('x-amz-security-token'))
    await permitOperator({ ...call, user, requester }, ACTION)
    return user.uid === call.user.uid
  }
  const failed = logFailure(
    store.context.log,
    'cannot check the rights of a trace; ending it',
    'AccessDenied',
    isClientError,
    isInterruption,
  )
  return (await check().catch(failed)) ?? false
}

async function* lines(call: GatewayCall, isWanted: (record: RequestRecord) => boolean): AsyncGenerator<Uint8Array> {
  const { live, context } = call.store
  const ended = AbortSignal.any([call.wire.signal, live.ended])
  let backlog = ' '
  let dropped = 0
  let failure: Error | undefined
  let isPingDue = false
  let wake = (): void => {}
  const release = takePlace(threadsOf(context).tally('followers'), FOLLOWERS_MAX, '', FOLLOWERS_MAX)
  if (!release) throw new S3Error('SlowDown', `At most ${FOLLOWERS_MAX} clients can trace requests through one gateway.`)
  using _place = { [Symbol.dispose]: release }
  await using _watch = await live.follow(
    {
      onRecord(record) {
        if (!isWanted(record)) return
        if (backlog.length > BACKLOG_MAX_CHARS) dropped++
        else backlog += `${JSON.stringify(traceInfo(record))}\n`
        wake()
      },
      onDropped: (records) => void (dropped += records),
      onError: (error) => void (failure = error),
    },
    ended,
  )
  const timer = context.env.timers.every(PING_MS, () => {
    isPingDue = true
    wake()
  })
  using _pings = { [Symbol.dispose]: () => timer.cancel() }
  ended.addEventListener('abort', () => wake())
  while (!ended.aborted) {
    if (failure) throw failure
    if (isPingDue) {
      isPingDue = false
      if (!(await isStillAllowed(call))) return
      const note = {
        type: 1,
        funcname: 'trace.Dropped',
        time: new Date(context.env.clock.now()),
        path: `${dropped} requests were not shown`,
      }
      backlog += dropped > 0 ? `${JSON.stringify(note)}\n` : ' '
      dropped = 0
    }
    const text = backlog
    backlog = ''
    if (text !== '') yield utf8(text)
    else await new Promise<void>((resolve) => (wake = resolve))
  }
}

export const traceOperations: AdminOperations<GatewayCall> = {
  'GET trace': {
    takes: ['err', 'threshold', 'all', ...Object.keys(TYPES), ...TYPES_WITHOUT_EVENTS],
    async run(call) {
      await permitOperator(call, ACTION)
      if (call.wire.isBuffered) throw new S3Error('NotImplemented', 'A trace requires an HTTP connection to the gateway.')
      const headers = { 'content-type': 'text/event-stream', 'cache-control': 'no-cache', 'x-accel-buffering': 'no' }
      return { status: 200, headers, body: lines(call, filterOf(call)) }
    },
  },
}
