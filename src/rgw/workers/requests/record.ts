// Builds the record of a finished request from its notes, in two steps. The summary is cheap. The query and the headers are parsed again
// only for a consumer that shows them.
import { isClientError } from '../../common/errors.ts'
import type { RequestKind, RequestRecord, RequestSummary } from '../../common/request-record.ts'
import type { FinishedRequest } from '../../http/notes.ts'
import { type ParsedRequest, parseRequest } from '../../http/request.ts'
import { abbreviated, claimedKey, clipped, maskedQuery, namesIn, plainHeaders } from './secrets.ts'

/** The errors that show that an access key exists. */
const OF_KNOWN_KEY: readonly unknown[] = ['SignatureDoesNotMatch', 'WrongSecretKey', 'UserSuspended', 'ExpiredToken']

function messageOf({ method, url, rawHeaders }: FinishedRequest): Pick<ParsedRequest, 'query' | 'headers'> {
  try {
    return parseRequest({ method, url, rawHeaders }, [])
  } catch (error) {
    if (!isClientError(error)) throw error
    return { query: [], headers: new Map() }
  }
}

const isKeyKnown = ({ notes }: FinishedRequest): boolean => notes.user !== undefined || OF_KNOWN_KEY.includes(notes.failure?.code)

function accessKeyOf(request: FinishedRequest): string | undefined {
  const { accessKey, user } = request.notes
  const key = accessKey ?? (user === 'anonymous' ? undefined : claimedKey(messageOf(request)))
  return key === undefined || isKeyKnown(request) ? key : abbreviated(key)
}

export function summaryOf(request: FinishedRequest, kind: RequestKind | undefined, gateway: string, endMs: number): RequestSummary {
  const { notes, tookMs } = request
  const { failure, client, parameters } = notes
  const names = parameters && namesIn(parameters)
  return {
    timeMs: Math.floor(endMs - tookMs),
    id: request.id,
    gateway,
    kind,
    user: notes.user,
    accessKey: accessKeyOf(request),
    address: client ? client.address : request.address,
    viaConsole: client?.isConsole,
    api: notes.api,
    operation: notes.name || notes.operation || 'Other',
    bucket: clipped(notes.bucket) || names?.['bucket'],
    key: clipped(notes.key) || undefined,
    versionId: notes.versionId && clipped(notes.versionId),
    names,
    objects: notes.objects?.map(({ bucket, key, versionId, effect, error }) => ({ bucket, key, versionId, effect, error })),
    status: request.status,
    error: failure?.code,
    reason: failure && clipped(failure.reason),
    action: failure?.action,
    resource: failure?.resource && clipped(failure.resource),
    receivedBytes: request.receivedBytes,
    sentBytes: notes.sentBytes,
    durationMs: Math.round(tookMs * 1000) / 1000,
  }
}

export function recordOf(request: FinishedRequest, summary: RequestSummary): RequestRecord {
  const message = messageOf(request)
  // The parameters of these services include tokens and the URLs of webhooks. The summary has the names among them.
  const isService = request.notes.operation === 'ServiceCall'
  return {
    ...summary,
    method: request.method,
    path: request.url.split('?', 1)[0] as string,
    query: isService ? {} : maskedQuery(message.query, isKeyKnown(request) ? undefined : claimedKey(message)),
    headers: plainHeaders(message.headers),
  }
}
