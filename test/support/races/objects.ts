// The kinds of object that are stored in different ways, and the changes that another client can make to one of them.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { MIN_PART_SIZE } from '../../../src/rgw/storage/buckets/objects/multipart.ts'
import { elementOf, newBucket, type Site } from './site.ts'

const LINE_BYTES = 1000
const SMALL_BYTES = 100_000

/** CSV in which each line names the content and its own position. */
export function csvOf(id: string, bytes: number): Buffer {
  const data = Buffer.alloc(LINE_BYTES * Math.ceil(bytes / LINE_BYTES), id)
  for (let at = 0; at < data.length; at += LINE_BYTES) {
    data.write(`${at},`, at)
    data.write('\n', at + LINE_BYTES - 1)
  }
  return data
}

export interface Stored {
  readonly site: Site
  readonly bucket: string
  /** /BUCKET/KEY */
  readonly path: string
  readonly data: Buffer
  /** The bytes of the first part. */
  readonly firstPart: Buffer
  readonly etag: string
  readonly versionId: string
}

export interface Kind {
  /** The size, in stripes. Default: a small object. */
  readonly stripes?: number
  readonly isSwiftOnly?: boolean
  /** Default: a PUT. */
  write?(site: Site, path: string, data: Buffer): Promise<unknown>
}

/** Only the last part may be small, so small stripes get one part. */
const partsOf = (data: Buffer): Buffer[] =>
  data.length > 3 * MIN_PART_SIZE ? [data.subarray(0, -LINE_BYTES), data.subarray(-LINE_BYTES)] : [data]
const putInParts = async ({ second }: Site, path: string, data: Buffer): Promise<unknown> =>
  second.must(...(await second.uploadParts(path, partsOf(data))))

const putEncrypted: Kind['write'] = ({ second }, path, body) =>
  second.must(`PUT ${path}`, { body, headers: { 'x-amz-server-side-encryption': 'AES256' } })

export const KINDS: Record<string, Kind> = {
  'a small object': {},
  'an object that a server keeps whole in its head': { stripes: 3.9 },
  'a striped object': { stripes: 5.5 },
  'a multipart object': { stripes: 4.5, write: putInParts },
  'an encrypted object': { stripes: 3.9, write: putEncrypted },
  'a static large object': {
    stripes: 4.5,
    isSwiftOnly: true,
    async write({ second, swift }, path, data) {
      const segments = [data.subarray(0, data.length / 2), data.subarray(data.length / 2)]
      const names = segments.map((_, n) => `${path.replace(/\w+$/, 'segment')}${n}`)
      for (const [n, body] of segments.entries()) await second.must(`PUT ${names[n]}`, { body })
      await second.must(`PUT /swift/v1${path}?multipart-manifest=put`, { ...swift, body: JSON.stringify(names.map((path) => ({ path }))) })
    },
  },
}

export interface Change {
  readonly isVersioned?: boolean
  /** Makes the change. It may return a step that runs once the read has ended. */
  make(stored: Stored): Promise<unknown>
}

/** It is larger than a small object, so that a range of one is not a range of the other. */
const other = ({ site }: Stored): Buffer => csvOf('n', 1.5 * Math.min(site.stripeBytes, 1 << 20))
const overwrite = (stored: Stored): Promise<unknown> => stored.site.second.must(`PUT ${stored.path}`, { body: other(stored) })
const remove = ({ site, path }: Stored): Promise<unknown> => site.second.must(`DELETE ${path}`)
const removeVersion = ({ site, path, versionId }: Stored): Promise<unknown> => site.second.must(`DELETE ${path}?versionId=${versionId}`)

/** @param listed the storage class that the object has afterwards, or undefined if it is gone. */
async function applyRule({ site, bucket }: Stored, action: string, listed: string | undefined): Promise<void> {
  const body = `<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>key</Prefix></Filter>${action}</Rule></LifecycleConfiguration>`
  await site.second.must(`PUT /${bucket}?lifecycle`, { body, headers: { 'content-md5': hash('md5', body, 'base64') } })
  await site.applyLifecycle(bucket)
  assert.equal(elementOf(await site.second.must(`GET /${bucket}?prefix=key`), 'StorageClass'), listed)
}
const PAST = '<Date>2020-01-01T00:00:00Z</Date>'

export const CHANGES: Record<string, Change> = {
  'an overwrite by PUT': { make: overwrite },
  'an overwrite by a multipart upload': { make: (stored) => putInParts(stored.site, stored.path, other(stored)) },
  'an overwrite by a copy': {
    async make(stored) {
      const source = `/${stored.bucket}/other`
      await overwrite({ ...stored, path: source })
      await stored.site.second.must(`PUT ${stored.path}`, { headers: { 'x-amz-copy-source': source } })
    },
  },
  'a deletion': { make: remove },
  'a new version': { isVersioned: true, make: overwrite },
  'a delete marker': { isVersioned: true, make: remove },
  'the deletion of the version and garbage collection': {
    isVersioned: true,
    make: (stored) => removeVersion(stored).then(() => stored.site.collectGarbage()),
  },
  'the start of versioning and the deletion of the null version': {
    async make(stored) {
      await stored.site.second.setVersioning(stored.bucket, 'Enabled')
      await overwrite(stored)
      await removeVersion(stored)
    },
  },
  'the suspension of versioning and an overwrite': {
    isVersioned: true,
    make: (stored) => stored.site.second.setVersioning(stored.bucket, 'Suspended').then(() => overwrite(stored)),
  },
  'an expiry': { make: (stored) => applyRule(stored, `<Expiration>${PAST}</Expiration>`, undefined) },
  'a transition': {
    make: (stored) => applyRule(stored, `<Transition>${PAST}<StorageClass>STANDARD_IA</StorageClass></Transition>`, 'STANDARD_IA'),
  },
  'an overwrite and garbage collection': { make: (stored) => overwrite(stored).then(() => stored.site.collectGarbage()) },
  'a stalled upload': {
    async make(stored) {
      const { finish } = await stored.site.second.stall(`PUT ${stored.path}`, { body: other(stored) })
      return finish
    },
  },
  'a stalled download and an overwrite': {
    async make(stored) {
      const { body } = await stored.site.second.begin(`GET ${stored.path}`)
      await overwrite(stored)
      return () => Array.fromAsync(body)
    },
  },
}

/** Stores an object in a new bucket, which is also a public website. @param encode turns the CSV into the stored bytes. */
export async function store(site: Site, kind: Kind, { isVersioned }: Change, encode = (csv: Buffer): Buffer => csv): Promise<Stored> {
  const { second, stripeBytes } = site
  const bucket = await newBucket(site)
  const path = `/${bucket}/key`
  const Statement = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket}/*` }
  await second.must(`PUT /${bucket}?policy`, { body: JSON.stringify({ Statement }) })
  await second.must(`PUT /${bucket}?website`, {
    body: '<WebsiteConfiguration><IndexDocument><Suffix>key</Suffix></IndexDocument></WebsiteConfiguration>',
  })
  if (isVersioned) await second.setVersioning(bucket, 'Enabled')
  const data = csvOf('o', kind.stripes ? kind.stripes * stripeBytes : SMALL_BYTES)
  await (kind.write?.(site, path, encode(data)) ?? second.must(`PUT ${path}`, { body: encode(data) }))
  const { headers } = await second.must(kind.isSwiftOnly ? `HEAD /swift/v1${path}` : `HEAD ${path}`, kind.isSwiftOnly ? site.swift : {})
  const versionId = String(headers['x-amz-version-id'] ?? headers['x-object-version-id'] ?? 'null')
  const firstPart = kind.write === putInParts ? (partsOf(data)[0] as Buffer) : data
  return { site, bucket, path, data, firstPart, etag: String(headers['etag']), versionId }
}
