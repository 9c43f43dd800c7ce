// Swift copies (COPY, and PUT with X-Copy-From), implemented with S3's CopyObject. The copy of a large object is a plain object, unless the
// client requests the manifest.
import { httpTime, type S3Response } from '../../http/response.ts'
import { NO_DATA } from '../../service/objects/object-data.ts'
import { archiveCurrent } from './archive.ts'
import { at, decodePath, inAccount, isTrue, type SwiftCall, type SwiftOperation } from './call.ts'
import { open } from './content.ts'
import { notImplemented, SwiftError } from './errors.ts'
import { largeContent, orManifest } from './large-objects.ts'
import { contentTypeOf, metadataOf } from './metadata.ts'
import { announcedMd5, checkEtag, created, putContent } from './put-object.ts'
import { logged } from './touches.ts'
import { copyStored, pathOf, sameStorage, untilSourceIsStable } from './write.ts'

async function copy(source: SwiftCall, target: SwiftCall): Promise<S3Response> {
  const { headers } = target
  if (headers.has('range')) throw notImplemented('The Range header in a copy request')
  if (await target.body.next()) throw new SwiftError(400, 'A copy request must not have a body.')
  return untilSourceIsStable(() => copyOnce(source, target))
}

async function copyOnce(source: SwiftCall, target: SwiftCall): Promise<S3Response> {
  const { headers } = target
  const stored = await open(source, orManifest(NO_DATA))
  const { head } = stored
  const joined = await largeContent(source, stored)
  const kept = isTrue(headers.get('x-fresh-metadata')) ? { contentType: contentTypeOf(head.metadata) } : head.metadata
  const metadata = metadataOf(target, { ...kept, large: joined ? null : head.metadata?.large })
  if (!joined) checkEtag(target, head.etag)
  if (!joined) await archiveCurrent(target)
  const written = await (joined
    ? putContent(target, metadata, joined, { 'x-amz-copy-source': pathOf(source), 'content-md5': announcedMd5(target) })
    : copyStored(source, head, target, metadata))
  return created(target, written, { 'x-copied-from': pathOf(source), 'x-copied-from-last-modified': httpTime(head.mtimeMs) })
}

/** The object that a header names, in the account that HEADER-Account names. @throws SwiftError. */
async function namedBy(call: SwiftCall, header: string): Promise<SwiftCall> {
  const path = decodePath(call.headers.get(header) ?? '')
  if (!/^\/?[^/]+\/./s.test(path)) throw new SwiftError(412, `The ${header} header must have the form CONTAINER/OBJECT.`)
  const account = call.headers.get(`${header}-account`)
  return account === undefined ? at(call, path) : inAccount(at(call, path), decodePath(account).replace(/^AUTH_/, ''))
}

export const copyTo: SwiftOperation = async (call) => {
  const target = await namedBy(call, 'destination')
  return logged(target, 'SWIFT.COPY.OBJECT_PUT', 201, () => copy(call, target))
}
export const copyFrom: SwiftOperation = async (call) =>
  copy({ ...(await namedBy(call, 'x-copy-from')), versionId: call.versionId }, { ...call, versionId: undefined })

/** PUT ?version-id makes a version the current one again, by copying it to a new version. */
export const restoreVersion: SwiftOperation = async (call) => {
  if (await call.body.next()) throw new SwiftError(400, 'A PUT with version-id must not have a body.')
  const { head, versionId } = await open(call)
  if (versionId === undefined) throw new SwiftError(400, 'The container has no versions. Enable them with X-Versions-Enabled: true.')
  return created(call, await copyStored(call, head, { ...call, versionId: undefined }, head.metadata ?? {}, sameStorage(head)))
}
