// No text that is stored or echoed can fail a response or split it, even text that an older release has accepted.
import { afterAll, expect, test } from 'vitest'
import { setSubuser } from '../../../../src/rgw/mod.ts'
import type { Head } from '../../../../src/rgw/storage/buckets/layout.ts'
import { startFixture } from '../harness.ts'
import { headersOf, type SignedRequestArgs, sendSigned } from '../wire.ts'

const fixture = await startFixture()
afterAll(() => fixture.stop())
const { store } = fixture.rgw
await sendSigned(fixture, 'PUT', '/texts')
await setSubuser(store, 'tester', 'swift', { access: 'full', swiftKey: { secretKey: 'secret' } })
const signIn = { anonymous: true, headers: { 'x-auth-user': 'tester:swift', 'x-auth-key': 'secret' } }
const token = { 'x-auth-token': String((await sendSigned(fixture, 'GET', '/auth', signIn)).headers['x-auth-token']) }

const texts = ['a\r\nx-split: 1', 'a\nx-split: 1', 'a\r\n\r\nbody', 'a\u0000b', 'a\u007fb', 'alias/密钥', '\u010d\u010ax-split: 1', 'a b:c']

/** Stores the text, past the checks of requests, in every field of an object and its bucket that becomes a header. */
async function plant(text: string): Promise<void> {
  await sendSigned(fixture, 'PUT', '/texts/k', { body: 'data', headers: { 'x-amz-server-side-encryption': 'aws:kms' } })
  const items = [
    { name: 'value', value: text },
    { name: text, value: 'name' },
  ]
  const fields = ['contentType', 'cacheControl', 'contentDisposition', 'contentEncoding', 'contentLanguage', 'expires', 'redirect']
  const metadata = { ...Object.fromEntries(fields.map((field) => [field, text])), user: items }
  const change = (head: Head): Head => ({ ...head, metadata, crypt: { ...head.crypt, keyId: text } })
  await store.objects.updateHead(await store.buckets.get('texts'), 'k', change)
  await store.buckets.update('texts', (bucket) => ({ ...bucket, swiftMetadata: items }) as typeof bucket)
  await store.users.update('tester', (user) => ({ ...user, swiftMetadata: items }) as typeof user)
}

test.each(texts)('%j', async (text) => {
  await plant(text)
  const swift = (method: string, path: string, headers = {}): SignedRequestArgs => [
    method,
    `/swift/v1${path}`,
    { anonymous: true, headers: { ...token, ...headers } },
  ]
  const requests: SignedRequestArgs[] = [
    ['GET', '/texts/k'],
    ['HEAD', '/texts/k'],
    ['GET', `/texts/k?response-content-disposition=${encodeURIComponent(text)}`],
    swift('GET', '/texts/k'),
    swift('GET', '/texts/k', { range: 'bytes=0-0,2-2' }),
    swift('HEAD', '/texts'),
    swift('HEAD', ''),
  ]
  for (const request of requests) {
    const [method, url] = request
    const signal = new AbortController().signal
    const inProcess = await fixture.rgw.answer({ method, url, headers: headersOf(fixture, ...request), body: Buffer.alloc(0), signal })
    const overHttp = await sendSigned(fixture, ...request)
    for (const { status, headers } of [inProcess, overHttp]) {
      // As on AWS, a response-* parameter must fit ISO 8859-1.
      if (url.includes('?response-') && /[\u0100-\uffff]/.test(text)) expect(status).toBe(400)
      else expect(status, `${method} ${url}`).toBeLessThan(300)
      expect(new Headers(headers as Record<string, string>).has('x-split')).toBe(false)
    }
    expect(overHttp.body).not.toMatch(/^x-split/m)
    if (method === 'GET' && overHttp.status === 200) expect(overHttp.body).toBe('data')
  }
})
