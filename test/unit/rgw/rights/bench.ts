// A gateway of this version or of a release on pools in memory, whose state and clock a search can set, with a client for each interface.
import { generateKeyPairSync, sign } from 'node:crypto'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ClusterHost } from '../../../../dashboard/server/host.ts'
import { type Call, type Routes, refusalOf } from '../../../../dashboard/server/http/route.ts'
import { routes } from '../../../../dashboard/server/s3/mod.ts'
import { silentLogger } from '../../../../src/base/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { decryptBody, encryptBody, PBKDF2_AES } from '../../../../src/rgw/api/minio/encrypted-body.ts'
import { gatewayPoolNames } from '../../../../src/rgw/common/pool-names.ts'
import type { Rgw, startRgw } from '../../../../src/rgw/mod.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import type { MemoryPool, StoredObject } from '../../../support/memory-state.ts'
import { type Fixture, region } from '../harness.ts'
import { ownerOf } from '../minio/harness.ts'
import { headersOf } from '../wire.ts'

/** An anonymous caller has an empty access key. The access key of a Swift key is UID:SUBUSER. */
export interface Credential {
  readonly accessKey: string
  readonly secret: string
  readonly token?: string
  readonly isSwift?: boolean
  /** Set for a session that an ID token has opened during a chain, and for its descendants. */
  readonly isFederated?: boolean
}
export type Request =
  | { readonly api: 'iam'; readonly params: Readonly<Record<string, string>> }
  | { readonly api: 'mc'; readonly line: string; readonly document?: object | undefined }
  | { readonly api: 's3' | 'admin' | 'dashboard'; readonly line: string; readonly body?: string }
  | { readonly api: 'swift'; readonly line: string; readonly headers?: Readonly<Record<string, string>> }
/** `text` has the headers and the decrypted body. */
export interface Answer {
  readonly status: number
  readonly text: string
}
/** The objects of the pool that holds the identities and the buckets' records. Stored objects are immutable. */
export type Snapshot = ReadonlyMap<string, StoredObject>

const CACHE_MS = 6000
const ENCRYPTED = /add-user|service-account|policy\/(at|de)tach/
const signal = new AbortController().signal

export class Bench {
  readonly rados = new MemoryRados()
  /** Added to the time of day. */
  laterMs = 0
  /** The URL of the test's own identity provider. */
  issuer = ''
  #rgw!: Rgw
  #dashboard: Routes = {}
  #skippedMs = 0
  readonly #random = new SimRandom(1, 'rights')
  readonly #stops: (() => unknown)[] = []
  readonly #signer = generateKeyPairSync('ec', { namedCurve: 'P-256' })

  static async start(start: typeof startRgw): Promise<Bench> {
    const bench = new Bench()
    const env = createNodeEnv()
    const clock = { now: () => bench.nowMs, monotonic: () => env.clock.monotonic() + bench.#skippedMs }
    bench.#rgw = await start({ env: { ...env, clock, random: bench.#random }, rados: bench.rados, host: '127.0.0.1', port: 0, region })
    bench.#stops.push(() => bench.#rgw.stop())
    bench.#openDashboard()
    await bench.#startProvider()
    return bench
  }
  async stop(): Promise<void> {
    for (const stop of this.#stops.toReversed()) await stop()
  }

  #openDashboard(): void {
    const rgws = [{ id: 'a', host: '127.0.0.1', port: Number(new URL(this.#rgw.endpoint).port) }]
    const layout = () => ({ rgws, s3: { region, accessKeyId: '', secretAccessKey: '' } })
    const onStop = (stop: () => unknown) => void this.#stops.push(stop)
    const host = { dir: '', layout, log: silentLogger, onStop, signal, settings: {}, rados: async () => this.rados }
    this.#dashboard = routes(host as unknown as ClusterHost)
  }
  async #startProvider(): Promise<void> {
    const keys = [this.#signer.publicKey.export({ format: 'jwk' })]
    const server = createServer((_, response) => response.end(JSON.stringify({ jwks_uri: `${this.issuer}/keys`, keys })))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    this.issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    this.#stops.push(() => server.close().closeAllConnections())
  }
  /** Returns an ID token of the provider for one of its applications. */
  idToken(aud: string): string {
    const parts = [{ alg: 'ES256' }, { iss: this.issuer, sub: 'visitor', aud, exp: Math.floor(this.nowMs / 1000) + 86_400 }]
    const said = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
    return `${said}.${sign('sha256', Buffer.from(said), { key: this.#signer.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`
  }

  get nowMs(): number {
    return Date.now() + this.laterMs
  }
  get meta(): MemoryPool {
    return this.rados.pools.get(gatewayPoolNames('sepiola').meta) as MemoryPool
  }
  get dashboardRoutes(): string[] {
    return Object.keys(this.#dashboard)
  }
  snapshot(): Snapshot {
    return new Map(this.meta.objects)
  }
  restore(snapshot: Snapshot): void {
    const { objects } = this.meta
    objects.clear()
    for (const [key, object] of snapshot) objects.set(key, object)
    this.expireCaches()
  }
  expireCaches(): void {
    this.#skippedMs += CACHE_MS
  }

  async send(by: Credential, request: Request): Promise<Answer> {
    if (request.api === 'iam') {
      const headers = { 'content-type': 'application/x-www-form-urlencoded' }
      return this.#signed(by, 'POST', '/', { service: 'iam', headers, body: Buffer.from(new URLSearchParams(request.params).toString()) })
    }
    const [method = '', path = ''] = request.line.split(' ')
    if (request.api === 'swift') return this.#swift(by, method, path, request.headers)
    if (request.api === 'mc') return this.#minio(by, method, path, request.document)
    if (request.api === 'dashboard') return this.#page(by, method, path)
    return this.#signed(by, method, request.api === 's3' ? `/${path}` : `/admin/${path}`, { body: Buffer.from(request.body ?? '') })
  }

  async #answer(method: string, url: string, headers: Record<string, string>, body: Uint8Array, secret = ''): Promise<Answer> {
    const reply = await this.#rgw.answer({ method, url, headers, body, signal })
    const plain = reply.body[32] === PBKDF2_AES ? await decryptBody(reply.body, ownerOf(secret)) : reply.body
    return { status: reply.status, text: `${Object.values(reply.headers).join(' ')}\n${Buffer.from(plain)}` }
  }
  #signed(by: Credential, method: string, url: string, given: { body: Uint8Array; service?: string; headers?: object }): Promise<Answer> {
    const headers = { ...given.headers, 'x-amz-security-token': by.token ?? '' }
    const signing = { ...given, ...by, headers, anonymous: by.accessKey === '', nowMs: this.nowMs }
    return this.#answer(method, url, headersOf({ rgw: this.#rgw } as Fixture, method, url, signing), given.body, by.secret)
  }
  async #minio(by: Credential, method: string, path: string, document: object | undefined): Promise<Answer> {
    const plain = Buffer.from(JSON.stringify(document) ?? '')
    const body = document && ENCRYPTED.test(path) ? await encryptBody(plain, ownerOf(by.secret), PBKDF2_AES, this.#random) : plain
    return this.#signed(by, method, `/minio/admin/v3/${path}`, { body, headers: { 'user-agent': 'madmin-go/3' } })
  }
  async #swift({ accessKey, secret }: Credential, method: string, path: string, more: object = {}): Promise<Answer> {
    const [host, body] = ['127.0.0.1', new Uint8Array(0)]
    const signIn = await this.#answer('GET', '/auth/1.0', { host, 'x-auth-user': accessKey, 'x-auth-key': secret }, body)
    const token = /AUTH_tk\S+/.exec(signIn.text)?.[0]
    return token ? this.#answer(method, `/swift/v1/${path}`, { host, 'x-auth-token': token, ...more }, body) : signIn
  }
  async #page({ accessKey, secret }: Credential, method: string, path: string): Promise<Answer> {
    const [name, query] = path.split('?')
    const from = { request: { headers: {} }, client: { address: '127.0.0.1', secure: false } }
    const call = { ...from, signal, query: new URLSearchParams(query), userKey: { accessKeyId: accessKey, secretAccessKey: secret } }
    try {
      return { status: 200, text: JSON.stringify((await this.#dashboard[`${method} ${name}`]?.(call as unknown as Call)) ?? null) }
    } catch (error) {
      const { status = refusalOf(error).status } = error as { status?: number }
      return { status, text: String(error) }
    }
  }
}

/** Returns the temporary credentials in a response of STS. */
export function sessionIn({ text }: Answer): Credential | undefined {
  if (!text.includes('<SessionToken>')) return undefined
  const field = (name: string): string => new RegExp(`<${name}>([^<]*)<`).exec(text)?.[1] ?? ''
  return { accessKey: field('AccessKeyId'), secret: field('SecretAccessKey'), token: field('SessionToken') }
}
