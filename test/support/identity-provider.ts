// A real OpenID Connect provider, the package oidc-provider, on loopback.

import { generateKeyPairSync, hash, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import Provider, { type ClientMetadata, type Configuration } from 'oidc-provider'
import { vi } from 'vitest'

export const CLIENT_SECRET = 'client-secret'
const LIFETIMES = Object.fromEntries(['AccessToken', 'IdToken', 'Grant', 'Interaction', 'Session'].map((name) => [name, 3600]))

export class RealProvider implements AsyncDisposable {
  /** The claims of each subject. */
  readonly accounts = new Map<string, Record<string, unknown>>()
  isDown = false
  readonly #server = createServer((request, response) => void this.#serve(request, response))
  readonly #redirectUri: string
  #provider!: Provider

  private constructor(redirectUri: string) {
    this.#redirectUri = redirectUri
  }
  /** The clients are `sepiola`, `partner`, and `public`, which has no secret. */
  static async start(redirectUri = 'http://127.0.0.1/oauth_callback'): Promise<RealProvider> {
    const provider = new RealProvider(redirectUri)
    await once(provider.#server.listen(0, '127.0.0.1'), 'listening')
    provider.restart()
    return provider
  }

  get #url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }
  /** Its host differs from the issuer's, as that of an internal address does. */
  get configUrl(): string {
    return `${this.#url}/.well-known/openid-configuration`
  }

  /** Starts again with a new signing key. */
  restart(more: Configuration = {}): void {
    const key = { ...generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'jwk' }), kid: randomUUID() }
    const shared = { client_secret: CLIENT_SECRET, redirect_uris: [this.#redirectUri], id_token_signed_response_alg: 'ES256' as const }
    const clients: ClientMetadata[] = [
      { ...shared, client_id: 'sepiola' },
      { ...shared, client_id: 'partner', token_endpoint_auth_method: 'client_secret_post' },
      { ...shared, client_id: 'public', token_endpoint_auth_method: 'none' },
    ]
    // The package warns that it keeps its state in memory.
    using _quiet = vi.spyOn(console, 'warn').mockReturnValue()
    this.#provider = new Provider('https://login.example', {
      clients,
      jwks: { keys: [key] },
      claims: { profile: ['preferred_username'], groups: ['groups'] },
      conformIdTokenClaims: false,
      features: { devInteractions: { enabled: false } },
      pkce: { required: () => true },
      ttl: LIFETIMES,
      findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ sub, ...this.accounts.get(sub) }) }),
      ...more,
    })
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    if (this.isDown) return request.socket.destroy()
    const { pathname, searchParams } = new URL(request.url ?? '', this.#url)
    if (!pathname.startsWith('/interaction/')) return this.#provider.callback()(request, response)
    const accountId = searchParams.get('name')
    if (!accountId) return response.setHeader('content-type', 'text/html').end('<form><label>Account <input name="name"></label></form>')
    if (!this.accounts.has(accountId)) return this.#provider.interactionFinished(request, response, { error: 'access_denied' })
    const { params } = await this.#provider.interactionDetails(request, response)
    const grant = new this.#provider.Grant({ accountId, clientId: String(params['client_id']) })
    grant.addOIDCScope(String(params['scope']))
    return this.#provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } })
  }

  /** Signs in as a browser would. @returns the query of the redirection to the client. */
  async authorize(start: string, account: string): Promise<URLSearchParams> {
    const cookies: string[] = []
    let url = new URL(start)
    while (!url.href.startsWith(this.#redirectUri)) {
      if (url.pathname.startsWith('/interaction/')) url.searchParams.set('name', account)
      const response = await fetch(url, { redirect: 'manual', headers: { cookie: cookies.join('; ') } })
      const [location, text] = [response.headers.get('location'), await response.text()]
      if (!location) throw new Error(text)
      cookies.unshift(...response.headers.getSetCookie().map((line) => line.split(';')[0] ?? ''))
      url = new URL(location, url)
    }
    return url.searchParams
  }

  /** Gives an account these claims, and signs it in. */
  async tokensOf(
    account: string,
    claims: Record<string, unknown>,
    client_id = 'sepiola',
  ): Promise<{ id_token: string; access_token: string }> {
    this.accounts.set(account, claims)
    const code_verifier = randomUUID().repeat(2)
    const client = { client_id, redirect_uri: this.#redirectUri }
    const challenge = { code_challenge: hash('sha256', code_verifier, 'base64url'), code_challenge_method: 'S256' }
    const query = new URLSearchParams({ ...client, ...challenge, response_type: 'code', scope: 'openid profile groups' })
    const code = (await this.authorize(`${this.#url}/auth?${query}`, account)).get('code') ?? ''
    const secret: Record<string, string> = client_id === 'public' ? {} : { client_secret: CLIENT_SECRET }
    const body = new URLSearchParams({ ...client, ...secret, code, code_verifier, grant_type: 'authorization_code' })
    return (await fetch(`${this.#url}/token`, { method: 'POST', body })).json() as never
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections()
  }
}
