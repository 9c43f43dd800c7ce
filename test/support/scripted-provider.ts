// An OpenID Connect provider on loopback whose behaviour a test scripts, for the faults and habits of real providers.
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

type Json = Readonly<Record<string, unknown>>
export type Answer = readonly [status: number, body: Json | string, type?: string]

export interface Script {
  /** Each changes the default, and undefined removes a member. */
  readonly discovery?: Json
  readonly header?: Json
  readonly claims?: Json | ((scopes: readonly string[]) => Json)
  /** The query with which the browser returns. */
  readonly callback?: Json
  /** Changes the finished token. */
  readonly token?: (token: string) => string
  /** Replaces the answer of the token endpoint. @param basic the decoded Basic header. */
  readonly exchange?: (basic: string | undefined, form: URLSearchParams) => Answer | undefined
  /** Replaces the answers for these paths. */
  readonly answers?: Readonly<Record<string, Answer>>
}

const pairs = {
  ES256: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  RS256: generateKeyPairSync('rsa', { modulusLength: 2048 }),
  EdDSA: generateKeyPairSync('ed25519'),
}
const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

export class ScriptedProvider implements AsyncDisposable {
  script: Script = {}
  readonly clientId: string
  readonly #server = createServer(async (request, response) => {
    const [status, body, type = 'application/json'] = await this.#answer(request)
    response.writeHead(status, { 'content-type': type }).end(typeof body === 'string' ? body : JSON.stringify(body))
  })
  readonly #asked = new Map<string, URLSearchParams>()

  private constructor(clientId: string) {
    this.clientId = clientId
  }
  static async start(clientId: string = randomUUID()): Promise<ScriptedProvider> {
    const provider = new ScriptedProvider(clientId)
    await once(provider.#server.listen(0, '127.0.0.1'), 'listening')
    return provider
  }
  get issuer(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  token(scopes: readonly string[] = ['openid'], nonce?: string | null): string {
    const { header, claims, token = String } = this.script
    const head = { alg: 'ES256', ...header }
    const pair = pairs[head.alg as keyof typeof pairs] ?? pairs.ES256
    const now = Math.floor(Date.now() / 1000)
    const usual = { iss: this.issuer, sub: 'ada', aud: this.clientId, iat: now, exp: now + 600, nonce, policy: 'readwrite' }
    const signed = `${encode({ kid: head.alg, ...head })}.${encode({ ...usual, ...(typeof claims === 'function' ? claims(scopes) : claims) })}`
    const signature = sign(head.alg === 'EdDSA' ? null : 'sha256', Buffer.from(signed), { key: pair.privateKey, dsaEncoding: 'ieee-p1363' })
    return token(`${signed}.${signature.toString('base64url')}`)
  }

  /** Signs the user in. @returns the query with which the browser returns. */
  authorize(url: string): string {
    const [code, asked] = [randomUUID(), new URL(url).searchParams]
    this.#asked.set(code, asked)
    const query = Object.entries({ code, state: asked.get('state'), ...this.script.callback })
    return String(
      new URLSearchParams(query.flatMap(([name, value]): [string, string][] => (value === undefined ? [] : [[name, String(value)]]))),
    )
  }

  async #answer(request: IncomingMessage): Promise<Answer> {
    const { discovery, exchange, answers = {} } = this.script
    const [path, { issuer }] = [request.url ?? '', this]
    if (answers[path]) return answers[path]
    if (path === '/keys')
      return [200, { keys: Object.entries(pairs).map(([kid, { publicKey }]) => ({ ...publicKey.export({ format: 'jwk' }), kid })) }]
    if (path === '/.well-known/openid-configuration') {
      const endpoints = ['authorization', 'token', 'userinfo'].map((name) => [`${name}_endpoint`, `${issuer}/${name}`])
      return [200, { issuer, jwks_uri: `${issuer}/keys`, ...Object.fromEntries(endpoints), ...discovery }]
    }
    if (path !== '/token') return [404, 'Not found', 'text/plain']
    const form = new URLSearchParams(await text(request))
    const { authorization } = request.headers
    const special = exchange?.(authorization && Buffer.from(authorization.slice('Basic '.length), 'base64').toString(), form)
    if (special) return special
    const asked = this.#asked.get(form.get('code') ?? '')
    if (!asked) return [400, { error: 'invalid_grant' }]
    return [200, { token_type: 'Bearer', access_token: 'opaque', id_token: this.token(asked.get('scope')?.split(' '), asked.get('nonce')) }]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections()
  }
}
