// Static websites: index pages, error pages and redirects, limited to publicly readable objects.
import type { WebsiteConfiguration } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester, testIf } from '../owners/tester.ts'
import { sendSigned } from '../wire.ts'

const Bucket = 'my.site'
const host = `${Bucket}.s3-website.localhost`
const IndexDocument = { Suffix: 'index.html' }
const isServed = tester.tenant === ''
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  const { s3 } = fixture
  await s3.createBucket({ Bucket, ACL: 'public-read' })
  for (const Key of ['index.html', 'a b/index.html', 'oops.html']) await s3.putObject({ Bucket, Key, Body: Key, ACL: 'public-read' })
  await s3.putObject({ Bucket, Key: 'private/index.html', Body: 'secret' })
})
afterAll(() => fixture.stop())

const set = (WebsiteConfiguration: WebsiteConfiguration) => fixture.s3.putBucketWebsite({ Bucket, WebsiteConfiguration })
async function visit(path: string, more = {}, method = 'GET'): Promise<string> {
  const { status, headers, body } = await sendSigned(fixture, method, path, { anonymous: true, host, ...more })
  return `${status} ${headers['location'] ?? body}`
}

testIf(isServed)('folders have index pages, whatever the query and the region in the host', async () => {
  await set({ IndexDocument })
  expect(await fixture.s3.getBucketWebsite({ Bucket })).toMatchObject({ IndexDocument })
  expect(await visit('/?acl&versionId=7')).toBe('200 index.html')
  expect(await visit('/a%20b/', { host: `${Bucket}.s3-website-eu-west-1.localhost:80` })).toBe('200 a b/index.html')
  expect(await visit('/a%20b')).toBe('302 /a%20b/')
  expect(await visit('/', { headers: { range: 'bytes=0-4' } })).toBe('206 index')
})

testIf(isServed)('what is private stays so, and errors are pages in which a key stays text', async () => {
  await set({ IndexDocument, ErrorDocument: { Key: 'private/index.html' } })
  expect(await visit('/private/')).toMatch(/^403 <html>.*Code: AccessDenied/s)
  expect(await visit('/private')).toMatch(/^404 <html>/)
  expect(await visit('/%3Cb%3E')).toContain('<li>Key: &lt;b&gt;</li>')
  expect(await visit('/index.html', {}, 'DELETE')).toMatch(/^405/)
  await set({ IndexDocument, ErrorDocument: { Key: 'oops.html' } })
  expect([await visit('/none', { headers: { range: 'bytes=0-1' } }), await visit('/private/')]).toEqual(['404 oops.html', '403 oops.html'])
  await fixture.s3.deleteBucketWebsite({ Bucket })
  expect(await visit('/')).toMatch(/^404 .*NoSuchWebsiteConfiguration/s)
})

testIf(isServed)('objects, rules and whole sites send visitors elsewhere', async () => {
  const { s3 } = fixture
  await set({
    IndexDocument,
    RoutingRules: [
      { Condition: { KeyPrefixEquals: 'old/' }, Redirect: { ReplaceKeyPrefixWith: 'nëw/' } },
      {
        Condition: { HttpErrorCodeReturnedEquals: '404' },
        Redirect: { HostName: 'app.test', ReplaceKeyWith: '#!/lost', HttpRedirectCode: '307' },
      },
    ],
  })
  await s3.putObject({ Bucket, Key: 'moved', Body: new Uint8Array(0), ACL: 'public-read', WebsiteRedirectLocation: '/oops.html' })
  await s3.copyObject({ Bucket, Key: 'copy', CopySource: `${Bucket}/moved`, ACL: 'public-read' })
  expect([await visit('/moved'), await visit('/copy')]).toEqual(['301 /oops.html', '200 '])
  expect(await visit('/old/a%0D%0A%3F')).toBe(`301 http://${host}/n%C3%ABw/a%0D%0A%3F`)
  expect(await visit('/none')).toBe('307 http://app.test/#!/lost')
  await set({ RedirectAllRequestsTo: { HostName: 'other.test', Protocol: 'https' } })
  expect(await visit('/x/y')).toBe('301 https://other.test/x/y')
})

testIf(!isServed)("a tenant's bucket keeps its configuration, but no website address names it", async () => {
  await set({ IndexDocument })
  expect(await fixture.s3.getBucketWebsite({ Bucket })).toMatchObject({ IndexDocument })
  expect(await visit('/')).toMatch(/^404 .*NoSuchBucket/s)
  expect(await visit(`/${tester.addressed(Bucket)}/index.html`, { host: 'localhost' })).toBe('200 index.html')
})

test.each<[WebsiteConfiguration, string]>([
  [{}, 'InvalidArgument'],
  [{ IndexDocument: { Suffix: 'a/b' } }, 'InvalidArgument'],
  [{ IndexDocument, RedirectAllRequestsTo: { HostName: 'x' } }, 'InvalidArgument'],
  [{ IndexDocument, RoutingRules: [{ Redirect: { ReplaceKeyWith: 'a', ReplaceKeyPrefixWith: 'b' } }] }, 'InvalidRequest'],
  [{ IndexDocument, RoutingRules: [{ Redirect: { HttpRedirectCode: '200' } }] }, 'InvalidRequest'],
])('%j is refused', async (configuration, code) => {
  expect((await refusal(set(configuration))).name).toBe(code)
})

test('who signs reaches a bucket that is named like a website', async () => {
  await fixture.s3.createBucket({ Bucket: `${Bucket}.s3-website` })
  expect(await visit('/', { anonymous: false })).toContain(`<Name>${Bucket}.s3-website</Name>`)
})
