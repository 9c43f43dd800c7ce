// Every form of upload whose client can stall, and what other clients do meanwhile. None of them may wait for the upload, and the upload's
// commit must follow the bucket as it is then.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { signedForm } from '../signed-form.ts'
import { csvOf } from './objects.ts'
import { elementOf, newBucket, type Site, type Stalled, type Whole } from './site.ts'

interface Scene extends Site {
  readonly bucket: string
  readonly path: string
  readonly data: Buffer
}

interface UploadForm {
  /** The size, in stripes. */
  readonly stripes: number
  /** Whether CreateMultipartUpload has fixed the object's encryption, as its response says. */
  readonly isMultipart?: boolean
  /** Whether the request is authorized only after a part of its body, and so possibly after the change. */
  readonly isDecidedLate?: boolean
  stall(scene: Scene): Promise<Stalled>
}

const put: UploadForm['stall'] = ({ first, path, data }) => first.stall(`PUT ${path}`, { body: data })

export const UPLOADS: Record<string, UploadForm> = {
  'a small PUT': { stripes: 0.01, stall: put },
  'a PUT of one stripe': { stripes: 1, stall: put },
  'a striped PUT': { stripes: 4.5, stall: put },
  'a conditional PUT': {
    stripes: 0.01,
    stall: ({ first, path, data }) => first.stall(`PUT ${path}`, { body: data, headers: { 'if-none-match': '"another"' } }),
  },
  'a Swift PUT': { stripes: 0.01, stall: ({ first, swift, path, data }) => first.stall(`PUT /swift/v1${path}`, { ...swift, body: data }) },
  "a browser's form": {
    stripes: 0.5,
    isDecidedLate: true,
    stall({ first, bucket, data }) {
      const fields = signedForm({ ...first.key, bucket }, [{ key: 'key' }], { key: 'key' }, '2100-01-01T00:00:00Z')
      const part = (name: string): string => `--edge\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n`
      const before = Object.entries(fields).map(([name, value]) => `${part(name)}${value}\r\n`)
      const body = Buffer.concat([Buffer.from(before.join('') + part('file')), data, Buffer.from('\r\n--edge--\r\n')])
      return first.stall(`POST /${bucket}`, { anonymous: true, body, headers: { 'content-type': 'multipart/form-data; boundary=edge' } })
    },
  },
  'a part': {
    stripes: 0.01,
    isMultipart: true,
    async stall({ first, path, data }) {
      const upload = `${path}?uploadId=${elementOf(await first.must(`POST ${path}?uploads`), 'UploadId')}`
      const part = await first.stall(`PUT ${upload}&partNumber=1`, { body: data })
      const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${hash('md5', data)}</ETag></Part></CompleteMultipartUpload>`
      return { finish: () => part.finish().then((answer) => (answer.status === 200 ? first.send(`POST ${upload}`, { body }) : answer)) }
    },
  },
  'a completion': {
    stripes: 0.01,
    isMultipart: true,
    stall: async ({ first, path, data }) => first.stall(...(await first.uploadParts(path, [data]))),
  },
}

interface Meanwhile {
  before?(scene: Scene): Promise<unknown>
  during(scene: Scene): Promise<unknown>
  /** @param answer the response to the stalled upload. */
  check(scene: Scene, answer: Whole, form: UploadForm): Promise<unknown>
}

async function isStored({ second, path, data }: Scene, { status, body }: Whole): Promise<Whole> {
  assert(status < 300, `the upload got ${status} ${body}`)
  const read = await second.must(`GET ${path}`)
  assert(read.body.equals(data), 'the upload is not the current version')
  return read
}
const isRefused =
  (...statuses: number[]): Meanwhile['check'] =>
  async ({ second, path }, { status }) => {
    assert(statuses.includes(status), `the upload got ${status}`)
    assert.notEqual((await second.send(`HEAD ${path}`)).status, 200)
  }
/** Checks the upload, and the IDs of the key's versions from the newest on. */
const hasVersions =
  (...expected: ('null' | 'id')[]): Meanwhile['check'] =>
  async (scene, answer) => {
    await isStored(scene, answer)
    const listing = (await scene.second.must(`GET /${scene.bucket}?versions`)).body.toString()
    const ids = [...listing.matchAll(/<VersionId>([^<]*)/g)].map(([, id]) => (id === 'null' ? id : 'id'))
    assert.deepEqual(ids, expected)
  }

const write = ({ second, path }: Scene): Promise<unknown> => second.must(`PUT ${path}`, { body: 'another' })
const enable = ({ second, bucket }: Scene): Promise<unknown> => second.setVersioning(bucket, 'Enabled')
const suspend = ({ second, bucket }: Scene): Promise<unknown> => second.setVersioning(bucket, 'Suspended')
const removeBucket = ({ second, bucket }: Scene): Promise<unknown> => second.must(`DELETE /${bucket}`)
const configure = ({ second, bucket }: Scene, name: string, body: string): Promise<unknown> =>
  second.must(`PUT /${bucket}?${name}`, { body, headers: { 'content-md5': hash('md5', body, 'base64') } })
const retain = (scene: Scene, days: number): Promise<unknown> =>
  configure(
    scene,
    'object-lock',
    `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>${days}</Days></DefaultRetention></Rule></ObjectLockConfiguration>`,
  )
const isRetained: Meanwhile['check'] = async (scene, answer) => {
  const { headers } = await isStored(scene, answer)
  const until = Date.parse(String(headers['x-amz-object-lock-retain-until-date']))
  assert.equal(Math.round((until - Date.parse(String(headers['last-modified']))) / 86_400_000), 30)
}

export const MEANWHILE: Record<string, Meanwhile> = {
  'the key is written, listed and deleted': {
    async during(scene) {
      await write(scene)
      for (const line of [`GET ${scene.path}`, `GET /${scene.bucket}`, `DELETE ${scene.path}`]) await scene.second.must(line)
    },
    check: isStored,
  },
  'versioning is enabled, and the key is written': {
    during: (scene) => enable(scene).then(() => write(scene)),
    check: hasVersions('id', 'id'),
  },
  'versioning is suspended': { before: enable, during: suspend, check: hasVersions('null') },
  'versioning is resumed': { before: (scene) => suspend(scene).then(() => write(scene)), during: enable, check: hasVersions('id', 'null') },
  'a quota is set': {
    during: ({ second, bucket }) => second.must(`PUT /admin/bucket?quota&bucket=${bucket}&enabled=true&max-size=10&max-objects=0`),
    check: isRefused(403, 413),
  },
  'Object Lock is enabled': { during: (scene) => enable(scene).then(() => retain(scene, 30)), check: isRetained },
  'the default retention grows': {
    before: (scene) => enable(scene).then(() => retain(scene, 1)),
    during: (scene) => retain(scene, 30),
    check: isRetained,
  },
  'default encryption is enabled': {
    during: (scene) =>
      configure(
        scene,
        'encryption',
        '<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>',
      ),
    async check(scene, answer, form) {
      if (form.isMultipart) return isStored(scene, answer)
      if (form.isDecidedLate && answer.status < 300)
        return assert.equal((await isStored(scene, answer)).headers['x-amz-server-side-encryption'], 'AES256')
      return isRefused(503)(scene, answer, form)
    },
  },
  'a policy denies uploads': {
    during: (scene) =>
      configure(
        scene,
        'policy',
        JSON.stringify({
          Statement: { Effect: 'Deny', Principal: '*', Action: 's3:PutObject', Resource: `arn:aws:s3:::${scene.bucket}/*` },
        }),
      ),
    check: isRefused(403),
  },
  'a replication rule is added': {
    before: enable,
    async during(scene) {
      const target = await newBucket(scene)
      await enable({ ...scene, bucket: target })
      const rule = `<Status>Enabled</Status><Prefix></Prefix><Destination><Bucket>arn:aws:s3:::${target}</Bucket></Destination>`
      await configure(scene, 'replication', `<ReplicationConfiguration><Role></Role><Rule>${rule}</Rule></ReplicationConfiguration>`)
    },
    check: async (scene, answer) =>
      assert.match(String((await isStored(scene, answer)).headers['x-amz-replication-status']), /PENDING|COMPLETED/),
  },
  'the index grows, which splits a small shard': {
    async during({ second, bucket }) {
      for (let n = 0; n < 12; n++) await second.must(`PUT /${bucket}/${n}`)
      await second.must(`GET /${bucket}`)
    },
    async check(scene, answer) {
      await isStored(scene, answer)
      assert.equal(elementOf(await scene.second.must(`GET /${scene.bucket}?marker=9`), 'Key'), 'key')
    },
  },
  'the bucket is deleted': { during: removeBucket, check: isRefused(404) },
  'another user creates a bucket of that name': {
    async during(scene) {
      const { second, bucket } = scene
      await removeBucket(scene)
      await second.must(`PUT /admin/user?uid=${bucket}&display-name=Other&access-key=${bucket}&secret-key=the-other-secret`)
      await second.must(`PUT /${bucket}`, { accessKey: bucket, secret: 'the-other-secret' })
    },
    // The site's user is an administrator, so a form that is decided after the change may write to the new bucket.
    check: async (scene, answer, form) => (form.isDecidedLate && answer.status < 300) || isRefused(403, 404)(scene, answer, form),
  },
}

export async function raceUpload(site: Site, form: UploadForm, meanwhile: Meanwhile): Promise<void> {
  const bucket = await newBucket(site)
  const scene = { ...site, bucket, path: `/${bucket}/key`, data: csvOf('u', form.stripes * site.stripeBytes - 1000) }
  await meanwhile.before?.(scene)
  const stalled = await form.stall(scene)
  await meanwhile.during(scene)
  await meanwhile.check(scene, await stalled.finish(), form)
}
