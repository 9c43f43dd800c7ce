// Sub-resources of buckets that are set, read and taken away as one XML document each (GET, PUT and DELETE of `?cors` and the like).

import type { Bucket } from '../bucket/layout.ts'
import { settingOf, withSetting } from '../bucket/settings.ts'
import { type S3Code, S3Error } from '../common/errors.ts'
import { readDocument } from '../request/verified-body.ts'
import { type DocumentRoot, parseXml, type XmlElement } from '../xml/mod.ts'
import { updateBucket } from './authorize.ts'
import { type Operation, ownBucket } from './operation.ts'

const DOCUMENT_MAX_BYTES = 64 << 10

export interface Setting {
  /** As the query names it. */
  readonly name: string
  /** The document's root element. */
  readonly root: DocumentRoot
  /** What a client is told where none is set: an error, or what holds then. */
  readonly absent: S3Code | { readonly document: string }
  /** Rules beyond the document's schema. @throws S3Error. */
  readonly check?: (document: XmlElement, bucket: Bucket) => void
}

export const getSetting =
  ({ name, absent }: Pick<Setting, 'name' | 'absent'>): Operation =>
  async (call) => {
    const document = settingOf(await ownBucket(call), name)
    if (!document && typeof absent === 'object') return { status: 200, body: absent.document }
    if (!document) throw new S3Error(absent as S3Code, undefined, { BucketName: call.bucket })
    return { status: 200, body: new TextDecoder().decode(document) }
  }

export const putSetting =
  ({ name, root, check }: Setting): Operation =>
  async (call) => {
    await ownBucket(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const document = parseXml(body, root)
    await updateBucket(call, (bucket) => {
      check?.(document, bucket)
      return withSetting(bucket, name, body)
    })
    return { status: 200 }
  }

export const deleteSetting =
  ({ name }: Setting): Operation =>
  async (call) => {
    await ownBucket(call)
    await updateBucket(call, (bucket) => withSetting(bucket, name, undefined))
    return { status: 204 }
  }
