// Bucket configurations that are identified by an ID, such as `?analytics&id=ID`. They are stored and returned, but have no effect. AWS
// would write reports or move objects based on them.
import { compareUtf8 } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { contentOf, type DocumentRoot, parseTrustedXml, parseXml, xmlDocument } from '../../http/xml/mod.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { Operation, S3Call } from '../../service/calls/call.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { settingOf, withSetting } from '../../storage/buckets/settings.ts'
import { parseToken, tokenOf } from './list-objects.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
const PAGE = 100
const EACH_MAX = 1000

export interface NamedSetting {
  /** The name of the sub-resource. */
  readonly name: string
  /** The root element of each document. */
  readonly root: DocumentRoot
}

export const namedSettings = {
  analytics: { name: 'analytics', root: 'AnalyticsConfiguration' },
  inventory: { name: 'inventory', root: 'InventoryConfiguration' },
  metrics: { name: 'metrics', root: 'MetricsConfiguration' },
  tiering: { name: 'intelligent-tiering', root: 'IntelligentTieringConfiguration' },
} as const satisfies Record<string, NamedSetting>

const idsOf = (bucket: Bucket, { name }: NamedSetting): string[] =>
  bucket.settings
    .flatMap((setting) => (setting.name?.startsWith(`${name}:`) ? [setting.name.slice(name.length + 1)] : []))
    .sort(compareUtf8)

const documentOf = (bucket: Bucket, { name }: NamedSetting, id: string): Uint8Array =>
  settingOf(bucket, `${name}:${id}`) ?? new Uint8Array(0)

function idOf({ query }: S3Call): string {
  const id = query.get('id')
  if (!id) throw new S3Error('InvalidArgument', 'Missing required parameter: id', { ArgumentName: 'id' })
  return id
}
const absent = (call: S3Call): S3Error =>
  new S3Error('NoSuchConfiguration', undefined, { BucketName: call.bucket, ConfigurationId: call.query.get('id') ?? '' })

/** Returns one configuration if the request has an `id`, and a page of configurations otherwise. */
export const getNamed =
  (setting: NamedSetting): Operation =>
  async (call) => {
    const bucket = await ownBucket(call)
    const ids = idsOf(bucket, setting)
    const id = call.query.get('id')
    if (id !== undefined) {
      if (!ids.includes(id)) throw absent(call)
      return { status: 200, body: new TextDecoder().decode(documentOf(bucket, setting, id)) }
    }
    const after = call.query.get('continuation-token')
    const last = after ? parseToken(after) : ''
    const left = ids.filter((one) => compareUtf8(one, last) > 0)
    const page = left.slice(0, PAGE)
    const isTruncated = left.length > PAGE
    const list = xmlDocument(`List${setting.root}sResult`, {
      ...(after ? { ContinuationToken: after } : {}),
      IsTruncated: isTruncated,
      ...(isTruncated ? { NextContinuationToken: tokenOf(page.at(-1) ?? '') } : {}),
      [setting.root]: page.map((one) => contentOf(parseTrustedXml(documentOf(bucket, setting, one), setting.root))),
    })
    return { status: 200, body: list }
  }

export const putNamed =
  (setting: NamedSetting): Operation =>
  async (call) => {
    await ownBucket(call)
    const id = idOf(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const document = parseXml(body, setting.root)
    if (document.must('Id').text !== id)
      throw new S3Error('InvalidArgument', 'The Id element in the document does not match the id parameter of the request.')
    await updateBucket(call, (bucket) => {
      const ids = idsOf(bucket, setting)
      if (!ids.includes(id) && ids.length >= EACH_MAX) throw new S3Error('TooManyConfigurations')
      return withSetting(bucket, `${setting.name}:${id}`, body)
    })
    return { status: 200 }
  }

export const deleteNamed =
  (setting: NamedSetting): Operation =>
  async (call) => {
    const name = `${setting.name}:${idOf(call)}`
    if (!settingOf(await ownBucket(call), name)) throw absent(call)
    await updateBucket(call, (bucket) => withSetting(bucket, name, undefined))
    return { status: 204 }
  }
