// Generic GET, PUT and DELETE operations for bucket sub-resources that consist of one XML document, such as `?cors`.

import { type S3Code, S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml } from '../../http/xml/mod.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { Operation, Setting } from '../../service/calls/call.ts'
import { settingOf, withSetting } from '../../storage/buckets/settings.ts'

const DOCUMENT_MAX_BYTES = 64 << 10

export const getSetting =
  ({ name, absent }: Pick<Setting, 'name' | 'absent'>): Operation =>
  async (call) => {
    const document = settingOf(await ownBucket(call), name)
    if (!document && typeof absent === 'object') return { status: 200, body: absent.document }
    if (!document) throw new S3Error(absent as Exclude<S3Code, 'AccessDenied'>, undefined, { BucketName: call.bucket })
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
