// The requests with which the rights of a caller are probed, and the objects that they need. No probe changes the outcome of a later one.
import { hash } from 'node:crypto'
import { type IncomingMessage, request } from 'node:http'
import { text as readText } from 'node:stream/consumers'
import type { Fixture } from '../../unit/rgw/harness.ts'
import { headersOf } from '../../unit/rgw/wire.ts'
import type { Case } from './minio-policies.ts'

export interface Credentials {
  readonly accessKey: string
  readonly secret: string
  readonly token?: string
}
export interface Answer {
  readonly status: number
  readonly text: string
  readonly version: string
}
type Headers = Record<string, string>
/** @param line `METHOD /path?query`. */
export type Send = (line: string, headers?: Headers, body?: string | Uint8Array) => Promise<Answer>

/** @param keys undefined for anonymous requests. */
export const senderOf =
  (endpoint: string, keys: Credentials | undefined, service?: string): Send =>
  async (line, given = {}, body = '') => {
    const [method = '', path = ''] = line.split(' ')
    const own = { ...given, 'x-amz-security-token': keys?.token ?? '', 'content-md5': body.length > 0 ? hash('md5', body, 'base64') : '' }
    const signing = { ...(keys ?? { anonymous: true }), ...(service && { service }), body, headers: own }
    const headers = headersOf({ rgw: { endpoint } } as Fixture, method, path, signing)
    // MinIO occasionally resets a reused connection, so each request has its own.
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(endpoint + path, { method, headers, agent: false }, resolve)
        .on('error', (error) => reject(new Error(`${method} ${endpoint}${path} failed: ${error.message}`)))
        .end(Buffer.from(body))
    })
    return { status: response.statusCode ?? 0, text: await readText(response), version: String(response.headers['x-amz-version-id'] ?? '') }
  }

export async function must(sent: Promise<Answer>): Promise<Answer> {
  const answer = await sent
  if (answer.status >= 300) throw new Error(`a preparation failed with ${answer.status}: ${answer.text}`)
  return answer
}
export const fieldOf = ({ text }: Answer, name: string): string => new RegExp(`<${name}>([^<]*)`).exec(text)?.[1] ?? ''

const TAGGED = { 'x-amz-tagging': 'kind=log' }
const PUBLIC = { 'x-amz-acl': 'public-read' }
const PRIVATE = { 'x-amz-acl': 'private' }
const UNTIL = '2090-01-01T00:00:00Z'
const RETAINED = { 'x-amz-object-lock-mode': 'GOVERNANCE', 'x-amz-object-lock-retain-until-date': UNTIL }
const LOCKABLE = { 'x-amz-bucket-object-lock-enabled': 'true' }
const TAGS = '<Tagging><TagSet><Tag><Key>kind</Key><Value>log</Value></Tag></TagSet></Tagging>'
const LIFECYCLE =
  '<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Filter><Prefix>tmp/</Prefix></Filter><Expiration><Days>9</Days></Expiration></Rule></LifecycleConfiguration>'
const deletion = (key: string, version?: string): string =>
  `<Delete><Object><Key>${key}</Key>${version ? `<VersionId>${version}</VersionId>` : ''}</Object></Delete>`

const OBJECTS = ['doc', 'spare', 'first', 'second', 'retained'] as const
/** The version of each object. A migration keeps them. */
export type Versions = Readonly<Record<(typeof OBJECTS)[number], string>>

export async function fillBucket(root: Send, { name, folder }: Case): Promise<Versions> {
  await must(root(`PUT /${name}`, LOCKABLE))
  const put = (key: string): Promise<Answer> => must(root(`PUT /${name}/${folder}/${key}`, key === 'retained' ? RETAINED : TAGGED, 'text'))
  return Object.fromEntries(await Promise.all(OBJECTS.map(async (key) => [key, (await put(key)).version])))
}

export interface Scene extends Pick<Case, 'name' | 'folder'> {
  readonly versions: Versions
  readonly caller: Send
  readonly root: Send
  readonly anonymous: Send
}
type Probes = Record<string, () => Promise<Answer>>

function onObjects({ name, folder, versions, caller: send }: Scene): Probes {
  const at = `/${name}/${folder}`
  const of = (key: keyof Versions): string => `${at}/${key}?versionId=${versions[key]}`
  const attributes = { 'x-amz-object-attributes': 'ETag' }
  return {
    GetObject: () => send(`GET ${at}/doc`),
    'GetObject with a referrer': () => send(`GET ${at}/doc`, { referer: 'https://app.example/page' }),
    'GetObject of a missing key': () => send(`GET ${at}/missing`),
    HeadObject: () => send(`HEAD ${at}/doc`),
    'GetObject of a version': () => send(`GET ${of('doc')}`),
    GetObjectAttributes: () => send(`GET ${at}/doc?attributes`, attributes),
    'GetObjectAttributes of a version': () => send(`GET ${of('doc')}&attributes`, attributes),
    PutObject: () => send(`PUT ${at}/new`, {}, 'text'),
    'PutObject with tags': () => send(`PUT ${at}/new`, TAGGED, 'text'),
    'PutObject with a private ACL': () => send(`PUT ${at}/new`, PRIVATE, 'text'),
    'PutObject with a public ACL': () => send(`PUT ${at}/published`, PUBLIC, 'text'),
    'PutObject with a retention': () => send(`PUT ${at}/new`, RETAINED, 'text'),
    'PutObject with a legal hold': () => send(`PUT ${at}/new`, { 'x-amz-object-lock-legal-hold': 'ON' }, 'text'),
    CopyObject: () => send(`PUT ${at}/copy`, { 'x-amz-copy-source': `${name}/${folder}/doc` }),
    'CopyObject of a version, with a leading slash': () => send(`PUT ${at}/copy`, { 'x-amz-copy-source': of('doc') }),
    GetObjectTagging: () => send(`GET ${at}/doc?tagging`),
    'GetObjectTagging of a version': () => send(`GET ${of('doc')}&tagging`),
    PutObjectTagging: () => send(`PUT ${at}/spare?tagging`, {}, TAGS),
    'PutObjectTagging of a version': () => send(`PUT ${of('spare')}&tagging`, {}, TAGS),
    DeleteObjectTagging: () => send(`DELETE ${at}/spare?tagging`),
    'DeleteObjectTagging of a version': () => send(`DELETE ${of('spare')}&tagging`),
    GetObjectAcl: () => send(`GET ${at}/doc?acl`),
    PutObjectAcl: () => send(`PUT ${at}/spare?acl`, PUBLIC),
    GetObjectRetention: () => send(`GET ${at}/retained?retention`),
    PutObjectRetention: () =>
      send(`PUT ${at}/spare?retention`, {}, `<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>${UNTIL}</RetainUntilDate></Retention>`),
    GetObjectLegalHold: () => send(`GET ${at}/doc?legal-hold`),
    PutObjectLegalHold: () => send(`PUT ${at}/spare?legal-hold`, {}, '<LegalHold><Status>ON</Status></LegalHold>'),
    DeleteObject: () => send(`DELETE ${at}/spare`),
    'DeleteObject of a version': () => send(`DELETE ${of('first')}`),
    'DeleteObject of a version under retention': () => send(`DELETE ${of('retained')}`, { 'x-amz-bypass-governance-retention': 'true' }),
    DeleteObjects: () => send(`POST /${name}?delete`, {}, deletion(`${folder}/spare`)),
    'DeleteObjects of a version': () => send(`POST /${name}?delete`, {}, deletion(`${folder}/second`, versions.second)),
  }
}

function onUploads({ name, folder, caller: send, root }: Scene): Probes {
  const path = `/${name}/${folder}/parts`
  const withUpload = (initiator: Send, probe: (upload: string) => Promise<Answer>) => async (): Promise<Answer> => {
    const created = await initiator(`POST ${path}?uploads`)
    return created.status === 200 ? probe(`${path}?uploadId=${fieldOf(created, 'UploadId')}`) : created
  }
  const part = `<Part><PartNumber>1</PartNumber><ETag>${hash('md5', 'text')}</ETag></Part>`
  return {
    'CreateMultipartUpload with tags': () => send(`POST ${path}?uploads`, TAGGED),
    UploadPart: withUpload(root, (upload) => send(`PUT ${upload}&partNumber=1`, {}, 'text')),
    UploadPartCopy: withUpload(root, (upload) => send(`PUT ${upload}&partNumber=1`, { 'x-amz-copy-source': `${name}/${folder}/doc` })),
    CompleteMultipartUpload: withUpload(root, async (upload) => {
      await must(root(`PUT ${upload}&partNumber=1`, {}, 'text'))
      return send(`POST ${upload}`, {}, `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`)
    }),
    ListParts: withUpload(root, (upload) => send(`GET ${upload}`)),
    'ListParts of its own upload': withUpload(send, (upload) => send(`GET ${upload}`)),
    AbortMultipartUpload: withUpload(root, (upload) => send(`DELETE ${upload}`)),
    'AbortMultipartUpload of its own upload': withUpload(send, (upload) => send(`DELETE ${upload}`)),
  }
}

const SETTINGS = 'location policy policyStatus acl tagging versioning lifecycle encryption object-lock notification website logging'

function onBuckets({ name, folder, caller: send, anonymous }: Scene): Probes {
  const lock = '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>'
  return {
    // A listing without the bucket counts as a refusal.
    ListBuckets: () => send('GET /').then((answer) => (answer.text.includes(`<Name>${name}<`) ? answer : { ...answer, status: 403 })),
    HeadBucket: () => send(`HEAD /${name}`),
    ListObjects: () => send(`GET /${name}`),
    'ListObjects with an empty prefix': () => send(`GET /${name}?list-type=2&prefix=&delimiter=%2F`),
    'ListObjects with a prefix': () => send(`GET /${name}?list-type=2&prefix=${folder}%2F`),
    ListObjectVersions: () => send(`GET /${name}?versions&prefix=${folder}%2F`),
    ListMultipartUploads: () => send(`GET /${name}?uploads`),
    ...Object.fromEntries(SETTINGS.split(' ').map((setting) => [`GET ?${setting}`, () => send(`GET /${name}?${setting}`)])),
    PutBucketTagging: () => send(`PUT /${name}?tagging`, {}, TAGS),
    PutBucketVersioning: () =>
      send(`PUT /${name}?versioning`, {}, '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'),
    PutBucketLifecycle: () => send(`PUT /${name}?lifecycle`, {}, LIFECYCLE),
    DeleteBucketLifecycle: () => send(`DELETE /${name}?lifecycle`),
    DeleteBucketEncryption: () => send(`DELETE /${name}?encryption`),
    PutObjectLockConfiguration: () => send(`PUT /${name}?object-lock`, {}, lock),
    // Both servers check the caller's rights before they refuse the document.
    PutBucketPolicy: () => send(`PUT /${name}?policy`, {}, '{'),
    PutBucketAcl: () => send(`PUT /${name}?acl`, PRIVATE),
    CreateBucket: () => send(`PUT /${name}-plain`),
    'CreateBucket with a public ACL': () => send(`PUT /${name}-public`, PUBLIC),
    'PutBucketPolicy of a new bucket': async () => hidingAbsence(await send(`PUT /${name}-public?policy`, {}, '{')),
    'CreateBucket with locks': () => send(`PUT /${name}-locked`, LOCKABLE),
    DeleteBucket: () => send(`DELETE /${name}`),
    'an anonymous GetObject after a public ACL': async () => hidingAbsence(await anonymous(`GET /${name}/${folder}/published`)),
    'an anonymous ListObjects after a public ACL': async () => hidingAbsence(await anonymous(`GET /${name}-public`)),
    DeleteBucketPolicy: () => send(`DELETE /${name}?policy`),
  }
}
const hidingAbsence = (answer: Answer): Answer => (answer.status === 404 ? { ...answer, status: 403 } : answer)

/** Returns for each operation whether the caller was allowed to perform it. */
export async function probe(scene: Scene): Promise<Record<string, boolean>> {
  const allowed: Record<string, boolean> = {}
  for (const [operation, send] of Object.entries({ ...onObjects(scene), ...onUploads(scene), ...onBuckets(scene) })) {
    const { status, text } = await send()
    if (status >= 500 && status !== 501) throw new Error(`${operation} failed with ${status}: ${text}`)
    if (/<Code>(?:SignatureDoesNotMatch|InvalidAccessKeyId|InvalidToken)/.test(text)) throw new Error(`${operation}: ${text}`)
    allowed[operation] = status !== 403 && !text.includes('<Code>AccessDenied<')
  }
  return allowed
}
