// A gateway with Swift users for the tests of one file. The owner is the user of the fixture's S3 client.
import { hash } from 'node:crypto'
import { afterAll, beforeAll, expect } from 'vitest'
import { type RgwOptions, setSubuser } from '../../../../src/rgw/mod.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'
import { type Reply, sendSigned } from '../wire.ts'

export const account = (): string => `/swift/v1/AUTH_${tester.uid}`
export const bobId = (): string => tester.neighbour('bob')
export const PUT_MAX = 1 << 20
export const md5 = (text: string): string => hash('md5', text)

type Headers = Record<string, string>
/** @param line METHOD PATH. A path without a leading slash is relative to the owner's account. */
export type Client = (line: string, headers?: Headers, body?: string) => Promise<Reply>

export const status = async (reply: Promise<Reply>): Promise<number> => (await reply).status
export const text = async (reply: Promise<Reply>): Promise<string> => (await reply).body

/** A guest uses its own account to list and create containers, and its host's account for everything else. */
function absolute(method: string, path: string): string {
  if (path.startsWith('/')) return path
  const isOwn = !tester.isGuest || /^(\?|$)/.test(path) || (method === 'PUT' && !path.includes('/'))
  return `${isOwn ? account() : `/swift/v1/AUTH_${tester.bucketOwner}`}/${path}`
}

export function swiftGateway(rgw: Partial<RgwOptions> = {}) {
  let fixture: Fixture
  const nobody: Client = (line, headers, body) => {
    const [method = '', path = ''] = line.split(' ')
    return sendSigned(fixture, method, absolute(method, path), { anonymous: true, headers, body })
  }
  const tokens = new Map<string, Headers>()
  /** Makes a subuser whose key is 'secret'. @returns the header with its token. */
  async function signUp(uid: string, name: string, access = 'full'): Promise<Headers> {
    await setSubuser(fixture.rgw.store, uid, name, { access, swiftKey: { secretKey: 'secret' } })
    const { headers } = await nobody('GET /auth', { 'x-auth-user': `${uid}:${name}`, 'x-auth-key': 'secret' })
    const token = { 'x-auth-token': String(headers['x-auth-token']) }
    tokens.set(name, token)
    return token
  }
  const as =
    (name: string): Client =>
    (line, headers, body) =>
      nobody(line, { ...tokens.get(name), ...headers }, body)
  beforeAll(async () => {
    fixture = await startFixture({ rgw, options: { rgw_obj_stripe_size_bytes: 64 << 10, rgw_max_put_size_bytes: PUT_MAX } })
    await fixture.rgw.users.create({ uid: bobId(), displayName: 'Bob' })
    await signUp(tester.uid, 'owner')
    await signUp(tester.uid, 'reader', 'read')
    await signUp(tester.uid, 'writer', 'write')
    await signUp(bobId(), 'guest')
  })
  afterAll(() => fixture.stop())
  const owner = as('owner')
  /** The owner's request to S3, which must succeed. */
  const s3: Client = async (line, headers, body) => {
    const [method = '', path = ''] = line.split(' ')
    const reply = await sendSigned(fixture, method, `/${path}`, { headers, body })
    expect(reply.status, reply.body).toBeLessThan(300)
    return reply
  }
  async function fill(container: string, objects: Record<string, string> = {}, headers: Headers = {}): Promise<void> {
    expect(await status(owner(`PUT ${container}`, headers))).toBe(201)
    for (const [name, body] of Object.entries(objects))
      expect(await status(owner(`PUT ${container}/${encodeURI(name)}`, {}, body))).toBe(201)
  }
  const setPolicy = (bucket: string, Statement: object): Promise<Reply> => s3(`PUT ${bucket}?policy`, {}, JSON.stringify({ Statement }))
  return {
    fixture: () => fixture,
    nobody,
    owner,
    reader: as('reader'),
    writer: as('writer'),
    bob: as('guest'),
    s3,
    signUp,
    fill,
    setPolicy,
  }
}
