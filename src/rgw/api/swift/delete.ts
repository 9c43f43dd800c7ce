// Swift deletions: single, bulk (?bulk-delete), and static large objects with their segments.

import { forEachLimit } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { failureOf } from '../../common/failure.ts'
import { noteObject } from '../../http/notes.ts'
import type { S3Response } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { deleteBucket } from '../../service/buckets/delete.ts'
import { deleteObject } from '../../service/objects/delete.ts'
import { removalCondition } from '../../service/objects/preconditions.ts'
import { clipped } from '../../workers/requests/secrets.ts'
import { deleteArchived } from './archive.ts'
import { readText } from './bodies.ts'
import { asS3, at, containerOf, decodePath, encodePath, enter, type SwiftCall, type SwiftOperation } from './call.ts'
import { open } from './content.ts'
import { refusalOf, SwiftError } from './errors.ts'
import { type Format, formatOf, textResponse } from './formats.ts'
import { isStatic, staticSegments } from './large-objects.ts'
import { mayWrite } from './tokens.ts'
import { logged } from './touches.ts'
import { versionHeader } from './write.ts'

export const BULK_MAX = 1000
/** Large enough for the longest paths with every byte percent-encoded. */
const BULK_MAX_BYTES = 4 << 20
const DELETIONS_AT_A_TIME = 16

/**
 * @param etag the ETag that the object must have. The default '*' makes a missing object an error, as Swift requires.
 * @returns the ID of the version that was removed, or of the new delete marker.
 */
async function remove(call: SwiftCall, etag?: string): Promise<string | undefined> {
  if (call.object === '') {
    await containerOf(call)
    return void (await deleteBucket(asS3(call, 's3:DeleteBucket')))
  }
  // The '*' that is added below must not satisfy a policy that demands conditional deletes.
  const bucket = await enter(call, 's3:DeleteObject', { headers: { 'if-match': etag } })
  // A named version may be a delete marker, which no ETag matches.
  const s3 = asS3(call, 's3:DeleteObject', { headers: { 'if-match': etag ?? (call.versionId === undefined ? '*' : undefined) } })
  if (bucket.swiftArchive === '' || call.versionId !== undefined) return (await deleteObject(s3)).versionId
  removalCondition(s3, bucket, { key: call.object }, { etag })?.(await call.store.objects.peek(bucket, call.object, call.signal))
  return void (await deleteArchived(call, bucket, () => deleteObject(s3)))
}

const phrases: Readonly<Record<number, string>> = { 403: 'Forbidden', 409: 'Conflict', 412: 'Precondition Failed' }

/** Deletes a list of paths and counts the results. */
class Deletions {
  readonly errors: [path: string, status: string][] = []
  readonly #call: SwiftCall
  #deleted = 0
  #missing = 0

  constructor(call: SwiftCall) {
    this.#call = call
  }

  /** @param paths URL-encoded. */
  remove(paths: Iterable<string>, etag?: string, versionId?: string): Promise<void> {
    return forEachLimit(paths, DELETIONS_AT_A_TIME, async (path) => {
      try {
        const place = { ...at(this.#call, decodePath(path)), versionId }
        await logged(place, `BATCH.DELETE.${place.object === '' ? 'BUCKET' : 'OBJECT'}`, 204, () => remove(place, etag))
        this.#deleted++
      } catch (error) {
        const { status } = refusalOf(error)
        const [container = '', ...steps] = clipped(path).replace(/^\//, '').split('/')
        const failure = failureOf(error)
        if (status !== 404) noteObject(this.#call.notes, { bucket: container, key: steps.join('/'), error: failure.code, failure })
        if (status === 404) this.#missing++
        else this.errors.push([path, `${status} ${phrases[status] ?? 'Bad Request'}`])
      }
    })
  }

  /** Returns the response. Its status is always 200, and the body reports any failures. */
  report(format: Format): S3Response {
    const { errors } = this
    const outcome = errors.length > 0 ? '400 Bad Request' : '200 OK'
    const fields = { 'Number Deleted': this.#deleted, 'Number Not Found': this.#missing, 'Response Body': '', 'Response Status': outcome }
    if (format === 'application/json') return textResponse(200, format, JSON.stringify({ ...fields, Errors: errors }))
    if (format === 'text/plain') {
      const lines = [...Object.entries(fields).map((pair) => pair.join(': ')), 'Errors:', ...errors.map((pair) => pair.join(', '))]
      return textResponse(200, format, `${lines.join('\n')}\n`)
    }
    const elements = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name.toLowerCase().replaceAll(' ', '_'), value]))
    const object = errors.map(([name, status]) => ({ name, status }))
    return textResponse(200, format, xmlDocument('delete', { ...elements, errors: { object } }, ''))
  }
}

export const deleteOne: SwiftOperation = async (call) => {
  const versionId = await remove(call, call.headers.get('if-match'))
  return { status: 204, headers: versionHeader({ versionId }) }
}

export const deleteMany: SwiftOperation = async (call) => {
  // Each path is authorized separately. A caller that cannot delete anything is rejected before the body is read.
  if (!mayWrite(call)) throw new S3Error('AccessDenied', 'A bulk delete needs a subuser with write access.')
  const format = formatOf(call)
  const paths: string[] = []
  for (const [line] of (await readText(call.body, BULK_MAX_BYTES)).matchAll(/\S[^\n]*/g)) {
    if (paths.push(line.trimEnd()) > BULK_MAX)
      throw new SwiftError(413, `The bulk delete request lists more than ${BULK_MAX} paths. Split it into several requests.`)
  }
  const isContainer = (path: string): boolean => /^\/?[^/]*\/?$/.test(path)
  const deletions = new Deletions(call)
  await deletions.remove(paths.filter((path) => !isContainer(path)))
  await deletions.remove(paths.filter(isContainer))
  return deletions.report(format)
}

export const deleteWithSegments: SwiftOperation = async (call) => {
  const format = formatOf(call)
  const bucket = await enter(call, 's3:DeleteObject')
  const stored = await open(call)
  if (!isStatic(stored)) throw new SwiftError(400, 'The object is not a static large object. Delete it without multipart-manifest=delete.')
  if (bucket.swiftHistory)
    throw new SwiftError(409, 'The archived manifest will need its segments. Delete the object without multipart-manifest=delete.')
  const deletions = new Deletions(call)
  await deletions.remove(new Set((await staticSegments(call, stored)).map(({ name }) => encodePath(name))))
  // The manifest stays as long as any segment does, so that the client can try again.
  if (deletions.errors.length === 0) await deletions.remove([encodePath(`/${call.container}/${call.object}`)], stored.etag, call.versionId)
  return deletions.report(format)
}
