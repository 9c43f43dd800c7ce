// No request waits for a stalled upload, and the upload's commit follows what has changed meanwhile.
import { hash } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { type LocalSite, startLocalSite } from '../../../support/races/between-reads.ts'
import { newBucket } from '../../../support/races/site.ts'
import { MEANWHILE, raceUpload, UPLOADS } from '../../../support/races/uploads.ts'

let site: LocalSite
beforeAll(async () => {
  site = await startLocalSite(new MemoryRados())
})
afterAll(() => site[Symbol.asyncDispose]())

describe.for(Object.entries(MEANWHILE))('%s', ([, meanwhile]) => {
  test.for(Object.entries(UPLOADS))('during %s', ([, form]) => raceUpload(site, form, meanwhile))
})

test('a list of deletions that arrives after versioning was resumed keeps the null version', async () => {
  const { first, second } = site
  const bucket = await newBucket(site)
  await second.setVersioning(bucket, 'Suspended')
  await second.must(`PUT /${bucket}/key`, { body: 'kept' })
  const body = '<Delete><Object><Key>key</Key></Object></Delete>'
  const stalled = await first.stall(`POST /${bucket}?delete`, { body, headers: { 'content-md5': hash('md5', body, 'base64') } })
  await second.setVersioning(bucket, 'Enabled')
  expect((await stalled.finish()).status).toBe(200)
  expect(String((await second.send(`GET /${bucket}/key?versionId=null`)).body)).toBe('kept')
})

const PUBLIC_GRANT =
  '<Grant><Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="Group"><URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee><Permission>READ</Permission></Grant>'

test.for([
  [
    'PUT',
    'acl',
    `<AccessControlPolicy><Owner><ID>racer</ID></Owner><AccessControlList>${PUBLIC_GRANT}</AccessControlList></AccessControlPolicy>`,
  ],
  ['PUT', 'tagging', '<Tagging><TagSet></TagSet></Tagging>'],
  ['POST', 'restore', '<RestoreRequest><Days>1</Days></RestoreRequest>'],
])('%s ?%s is refused if a policy denies it before its document has arrived', async ([method, name, body]) => {
  const { first, second } = site
  const bucket = await newBucket(site)
  await second.must(`PUT /${bucket}/key`, { headers: { 'x-amz-storage-class': 'GLACIER' } })
  const stalled = await first.stall(`${method} /${bucket}/key?${name}`, { body: body as string })
  const Statement = { Effect: 'Deny', Principal: '*', Action: 's3:*', Resource: `arn:aws:s3:::${bucket}/*` }
  await second.must(`PUT /${bucket}?policy`, { body: JSON.stringify({ Statement }) })
  expect((await stalled.finish()).status).toBe(403)
})

test("Swift archives the object that another client wrote while the upload's body was arriving", async () => {
  const { first, second, swift } = site
  const [container, archive] = [await newBucket(site), await newBucket(site)]
  await second.must(`POST /swift/v1/${container}`, { ...swift, headers: { ...swift.headers, 'x-versions-location': archive } })
  const object = `/swift/v1/${container}/key`
  const stalled = await first.stall(`PUT ${object}`, { ...swift, body: 'slow' })
  await second.must(`PUT ${object}`, { ...swift, body: 'quick' })
  expect((await stalled.finish()).status).toBe(201)
  await second.must(`DELETE ${object}`, swift)
  expect(String((await second.send(`GET ${object}`, swift)).body)).toBe('quick')
})
