// Swift copies (COPY, and PUT with X-Copy-From), implemented with S3's CopyObject. The copy of a large object is a plain object, unless the
// client requests the manifest.
import type { Head, Metadata } from '../bucket/layout.ts'
import { copyObject as copyS3Object } from '../s3/copy-object.ts'
import { httpTime, type S3Response, unquoted } from '../s3/operation.ts'
import { parseTrustedXml } from '../xml/mod.ts'
import { at, decodePath, encodePath, type Fields, isTrue, type SwiftCall, type SwiftOperation } from './call.ts'
import { open } from './content.ts'
import { notImplemented, SwiftError } from './errors.ts'
import { largeContent } from './large-objects.ts'
import { contentTypeOf, metadataOf } from './metadata.ts'
import { announcedMd5, checkEtag, created, putContent, writingCall } from './put-object.ts'

const pathOf = ({ container, object }: SwiftCall): string => encodePath(`${container}/${object}`)

/** Copies an object's stored bytes if its ETag still matches `head`. @returns the ETag of the copy. */
export async function copyStored(source: SwiftCall, head: Head, target: SwiftCall, metadata: Metadata, more: Fields = {}): Promise<string> {
  const headers = { 'x-amz-copy-source': pathOf(source), 'x-amz-copy-source-if-match': head.etag, 'x-amz-metadata-directive': 'REPLACE' }
  const { body } = await copyS3Object(await writingCall(target, metadata, { ...headers, ...more }))
  return unquoted(parseTrustedXml(Buffer.from(String(body)), 'CopyObjectResult').must('ETag').text)
}

async function copy(source: SwiftCall, target: SwiftCall): Promise<S3Response> {
  const { headers } = target
  if (headers.has('range')) throw notImplemented('The Range header in a copy request')
  if (await target.body.next()) throw new SwiftError(400, 'A copy request must not have a body.')
  const stored = await open(source)
  const { head } = stored
  const joined = await largeContent(source, stored)
  const kept = isTrue(headers.get('x-fresh-metadata')) ? { contentType: contentTypeOf(head.metadata) } : head.metadata
  const metadata = metadataOf(target, { ...kept, large: joined ? null : head.metadata?.large })
  if (!joined) checkEtag(target, head.etag)
  const etag = await (joined
    ? putContent(target, metadata, joined, { 'x-amz-copy-source': pathOf(source), 'content-md5': announcedMd5(target) })
    : copyStored(source, head, target, metadata))
  return created(target, etag, { 'x-copied-from': pathOf(source), 'x-copied-from-last-modified': httpTime(head.mtimeMs) })
}

/** The object that a header names, in the account that HEADER-Account names. @throws SwiftError. */
function namedBy(call: SwiftCall, header: string): SwiftCall {
  const path = decodePath(call.headers.get(header) ?? '')
  if (!/^\/?[^/]+\/./s.test(path)) throw new SwiftError(412, `The ${header} header must have the form CONTAINER/OBJECT.`)
  const account = call.headers.get(`${header}-account`)
  return { ...at(call, path), account: account === undefined ? call.account : decodePath(account).replace(/^AUTH_/, '') }
}

export const copyTo: SwiftOperation = (call) => copy(call, namedBy(call, 'destination'))
export const copyFrom: SwiftOperation = (call) => copy(namedBy(call, 'x-copy-from'), call)
