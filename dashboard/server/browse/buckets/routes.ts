// The routes of the bucket browser.

import { fromWire, pathOf, textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../../../src/s3/xml/mod.ts'
import { type DocumentName, LINK_SECONDS_MAX, type Pair, type PresignedLink } from '../../../contract/browse.ts'
import type { ClusterHost } from '../../host.ts'
import { type Call, HttpError, jsonBody, type Routes } from '../../http/route.ts'
import { bucketOf, count, nonEmpty, optional } from '../../parameters.ts'
import { Gateways, type S3Request } from '../../s3/gateways.ts'
import { withStore } from '../../s3/store.ts'
import { download } from '../download.ts'
import { mayReplaceIn, partOf, uploadOf } from '../upload.ts'
import { Archives } from './archives.ts'
import { Batches } from './batches.ts'
import { allBuckets, ownBuckets, usageOf } from './bucket-list.ts'
import { createBucket, lockOf, setRetention } from './creation.ts'
import { readDocument, writeDocument } from './documents.ts'
import { keyContent, keyDetails, putKey, removeFolder } from './keys.ts'
import { keysBelow, listFolder, listVersions } from './listings.ts'
import { abortUpload, beginUpload, completeUpload, putPart } from './multipart.ts'
import { publicAccessRoutes } from './public-access.ts'
import { restoreRoutes } from './restores.ts'
import { rightsOf } from './rights.ts'
import { folderOf, selectionOf } from './selection.ts'
import { searchBelow } from './survey/search.ts'
import { sendSpace } from './survey/space.ts'

const COPY_MS = 500_000

const targetOf = (call: Call) => ({ bucket: bucketOf(call), key: nonEmpty(call, 'key'), version: optional(call, 'version') || undefined })
const begunOf = (call: Call) => ({ target: targetOf(call), uploadId: nonEmpty(call, 'id') })
const typeOf = ({ request }: Call): string => fromWire(request.headers['content-type'] || 'application/octet-stream')
const isPair = (pair: unknown): pair is Pair => Array.isArray(pair) && pair.length === 2 && pair.every((part) => typeof part === 'string')

export function bucketRoutes(host: ClusterHost): Routes {
  const gateways = new Gateways(host)
  const s3 = (call: Call) => gateways.until(call.signal, call)
  const opener = (call: Call) => gateways.openUntil(call.signal, call)
  const senders = (call: Call) => ({ ask: s3(call), askAfterwards: gateways.until(host.signal, call) })
  const [archives, batches] = [new Archives(), new Batches()]
  const change = async (call: Call, request: S3Request): Promise<void> => void (await s3(call)(request))
  const getDocument = (name: DocumentName) => (call: Call) => readDocument(s3(call), bucketOf(call), name)
  const putDocument = (name: DocumentName) => async (call: Call) => {
    const { document, replaces } = await jsonBody(call)
    if (typeof document !== 'string') throw new HttpError(400, "invalid 'document': expected a string")
    if (replaces !== undefined && typeof replaces !== 'string') throw new HttpError(400, "invalid 'replaces': expected a string")
    await writeDocument(s3(call), bucketOf(call), name, document, replaces)
  }

  return {
    'GET buckets/endpoint': (call) => (host.layout().rgws.length > 0 ? gateways.seenBy(call).endpoint : null),
    'GET buckets/all': (call) => {
      if (host.layout().rgws.length === 0) return { entries: [] }
      const query = { search: optional(call, 'search'), after: optional(call, 'cursor') }
      return call.userKey ? ownBuckets(s3(call), query) : withStore(host, (store) => allBuckets(store, query))
    },
    'GET buckets/rights': (call) => rightsOf(host, call),
    'GET buckets/usage': (call) => usageOf(s3(call), bucketOf(call)),
    'PUT buckets/bucket': (call) => createBucket(s3(call), call),
    'GET buckets/retention': (call) => lockOf(s3(call), call),
    'PUT buckets/retention': (call) => setRetention(s3(call), call),
    'DELETE buckets/bucket': (call) => change(call, { method: 'DELETE', bucket: bucketOf(call) }),
    'GET buckets/versioning': async (call) => {
      const { body } = await s3(call)({ method: 'GET', bucket: bucketOf(call), query: { versioning: '' } })
      return textIn(parseTrustedXml(body, 'VersioningConfiguration'), 'Status') || 'Off'
    },
    'PUT buckets/versioning': (call) => {
      const body = xmlDocument('VersioningConfiguration', { Status: nonEmpty(call, 'status') })
      return change(call, { method: 'PUT', bucket: bucketOf(call), query: { versioning: '' }, body })
    },
    'GET buckets/policy': getDocument('policy'),
    'PUT buckets/policy': putDocument('policy'),
    'GET buckets/lifecycle': getDocument('lifecycle'),
    'PUT buckets/lifecycle': putDocument('lifecycle'),
    'GET buckets/cors': getDocument('cors'),
    'PUT buckets/cors': putDocument('cors'),
    ...publicAccessRoutes(host, s3),

    'GET buckets/list': (call) =>
      listFolder(s3(call), {
        bucket: bucketOf(call),
        prefix: optional(call, 'prefix'),
        search: optional(call, 'search'),
        cursor: optional(call, 'cursor'),
        withDeleted: optional(call, 'deleted') === 'true',
        isLong: optional(call, 'long') === 'true',
      }),
    'GET buckets/search': (call) =>
      searchBelow(s3(call), {
        bucket: bucketOf(call),
        prefix: folderOf(call, 'prefix'),
        text: nonEmpty(call, 'search'),
        cursor: optional(call, 'cursor'),
      }),
    'GET buckets/space': (call) => sendSpace(s3(call), call, bucketOf(call), folderOf(call, 'prefix')),
    'DELETE buckets/folder': (call) => removeFolder(s3(call), bucketOf(call), nonEmpty(call, 'prefix')),
    'POST buckets/archive': async (call) => archives.prepare(s3(call), call, await selectionOf(call)),
    'GET buckets/archive': (call) => archives.send(opener(call), call, nonEmpty(call, 'id')),
    'POST buckets/batch': async (call) => batches.run(senders(call), call, await selectionOf(call)),

    'GET buckets/exists': async (call) => {
      const { bucket, key } = targetOf(call)
      return (await keysBelow(s3(call), bucket, key, '', '/')).keys.includes(key)
    },
    'GET buckets/details': (call) => keyDetails(s3(call), targetOf(call)),
    'GET buckets/content': async (call) => download(call, await keyContent(opener(call), targetOf(call), call.request.headers)),
    'PUT buckets/content': (call) => putKey(senders(call), targetOf(call), typeOf(call), uploadOf(call)),
    'POST buckets/upload': (call) => beginUpload(s3(call), targetOf(call), { 'content-type': typeOf(call) }),
    'PUT buckets/part': async (call) => {
      const { index, size, pieces } = partOf(call)
      for await (const body of pieces(size)) return await putPart(s3(call), begunOf(call), index, { body })
    },
    'PUT buckets/upload': async (call) => {
      const { parts } = await jsonBody(call)
      if (!Array.isArray(parts) || !parts.every((etag) => typeof etag === 'string'))
        throw new HttpError(400, "invalid 'parts': expected the list of the parts' ETags")
      await completeUpload(s3(call), begunOf(call), parts, mayReplaceIn(call))
    },
    // A tab that is being closed does not wait for the response.
    'DELETE buckets/upload': (call) => abortUpload(senders(call).askAfterwards, begunOf(call)),
    'DELETE buckets/content': (call) => change(call, { method: 'DELETE', ...targetOf(call) }),
    'PUT buckets/tags': async (call) => {
      const { tags } = await jsonBody(call)
      if (!Array.isArray(tags) || !tags.every(isPair)) throw new HttpError(400, "invalid 'tags': expected a list of [name, value] pairs")
      const body = xmlDocument('Tagging', { TagSet: { Tag: tags.map(([Key, Value]) => ({ Key, Value })) } })
      await change(call, { method: 'PUT', ...targetOf(call), query: { tagging: '' }, body })
    },

    ...restoreRoutes(gateways),
    'GET buckets/versions': (call) => listVersions(s3(call), bucketOf(call), nonEmpty(call, 'key'), optional(call, 'cursor')),
    'POST buckets/restore': (call) => {
      const { bucket, key } = targetOf(call)
      const source = `${pathOf({ bucket, key })}?versionId=${encodeURIComponent(nonEmpty(call, 'version'))}`
      return change(call, { method: 'PUT', bucket, key, headers: { 'x-amz-copy-source': source }, waitMs: COPY_MS })
    },
    'POST buckets/link': async (call): Promise<PresignedLink> => {
      const [method, seconds] = [nonEmpty(call, 'method'), count(call, 'seconds')]
      if (method !== 'GET' && method !== 'PUT')
        throw new HttpError(400, `invalid method '${method}' for a presigned URL: expected GET or PUT`)
      if (seconds < 1 || seconds > LINK_SECONDS_MAX)
        throw new HttpError(400, `invalid lifetime of ${seconds} s for a presigned URL: expected one second to seven days`)
      // Selects a gateway that is running. A key that may not list the bucket can still have access to the object.
      await s3(call)({ method: 'HEAD', bucket: bucketOf(call) }).catch((error: HttpError) => error.status === 403 || Promise.reject(error))
      return { url: gateways.link(call, { method, ...targetOf(call) }, seconds), expiresMs: Date.now() + seconds * 1000 }
    },
  }
}
