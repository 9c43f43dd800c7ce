// Sign-in through an OpenID Connect provider, with an authorization code and PKCE.
//
// The server stores nothing between the two steps. The browser's tab keeps a random secret, from which the state, the nonce and the PKCE
// verifier are derived, so only the tab that began a sign-in can finish it. The gateway's code verifies the token, as it does for STS.

import { hash, randomBytes } from 'node:crypto'
import { FormatTooOld } from '../../../src/base/mod.ts'
import { claimNameOf, type OpenIdProvider } from '../../../src/rgw/access/openid.ts'
import { ServiceError } from '../../../src/rgw/common/service-error.ts'
import { asOperator } from '../../../src/rgw/service/identities/administration.ts'
import { claimTexts, type Scopes } from '../../../src/rgw/service/sign-on/claims.ts'
import { type Discovery, discover, endpointOf, verifySignOnToken } from '../../../src/rgw/service/sign-on/provider.ts'
import { signIn } from '../../../src/rgw/service/sign-on/sign-in.ts'
import { ProviderKeys } from '../../../src/rgw/storage/identities/provider-keys.ts'
import { CALLBACK_PATH, type SignOnAttempt } from '../../contract/session.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError } from '../http/route.ts'
import type { Identity } from '../http/sessions.ts'
import { errorText, redeemCode } from './code-exchange.ts'
import { identityOf } from './sign-in.ts'
import { withStore } from './store.ts'

type Fields = Readonly<Record<string, unknown>>

const SESSION_S = 12 * 3600
/** Anybody can begin a sign-in, so the provider is asked at most once in this time. */
const DISCOVERY_KEPT_MS = 2000
/** Proxies refuse longer URLs. Without the token, the provider asks the user to confirm the sign-out. */
const TOKEN_IN_URL_MAX = 4000

function text(fields: Fields, name: string): string {
  const value = fields[name]
  if (typeof value === 'string' && value !== '') return value
  throw new HttpError(400, `the request must have the field '${name}'`)
}

/** Everything that the gateway's code refuses before the sign-in itself has come from the provider. */
function blameProvider(error: unknown): never {
  if (!(error instanceof ServiceError)) throw error
  throw new HttpError(502, `${error.message.replace(/\.$/, '')}. Access keys can still sign in`)
}

const discovered = new WeakMap<OpenIdProvider, { readonly at: number; readonly discovery: Promise<Discovery> }>()

function discoveryOf(provider: OpenIdProvider): Promise<Discovery> {
  const known = discovered.get(provider)
  if (known && performance.now() - known.at < DISCOVERY_KEPT_MS) return known.discovery
  const discovery = discover(provider)
  discovered.set(provider, { at: performance.now(), discovery })
  return discovery
}

function clientOf(host: ClusterHost, fields: Fields): { readonly provider: OpenIdProvider; readonly redirectUri: string } {
  const provider: OpenIdProvider | undefined = host.layout().s3.openId?.find(({ clientId }) => clientId === text(fields, 'provider'))
  if (!provider) throw new HttpError(404, 'this identity provider is not configured; reload this page')
  // The provider accepts only the URIs that are registered with it.
  const redirectUri = URL.parse(provider.redirectUri ?? CALLBACK_PATH, text(fields, 'page'))?.href
  if (!redirectUri) throw new HttpError(400, "the field 'page' must be the dashboard's URL")
  return { provider, redirectUri }
}

function checksOf({ clientId }: OpenIdProvider, secret: string) {
  const derive = (purpose: string): string => hash('sha256', JSON.stringify([purpose, clientId, secret]), 'base64url')
  return { state: derive('state'), nonce: derive('nonce'), verifier: derive('verifier') }
}

/**
 * MinIO requests every scope that the provider offers. Keycloak refuses that if one of them belongs to another client, and others ask the
 * user for consent to each. So the server requests only the scopes that are likely to carry the user's name or policies.
 */
function scopesOf(provider: OpenIdProvider, discovery: Discovery): Scopes {
  const offered = claimTexts(discovery['scopes_supported'] ?? ['profile', 'email'])
  const isLikely = (scope: string): boolean =>
    ['profile', 'email', 'groups', claimNameOf(provider)].includes(scope) || /minio|sepiola/i.test(scope)
  const requested = [...new Set(['openid', ...(provider.scopes ?? offered.filter(isLikely))])]
  return { requested, others: offered.filter((scope) => !requested.includes(scope)) }
}

function withQuery(url: URL, query: Readonly<Record<string, string>>): string {
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value)
  return url.href
}

async function attemptAt(provider: OpenIdProvider, redirectUri: string): Promise<SignOnAttempt> {
  const discovery = await discoveryOf(provider)
  const secret = randomBytes(32).toString('base64url')
  const { state, nonce, verifier } = checksOf(provider, secret)
  const url = withQuery(endpointOf(provider, discovery, 'authorization_endpoint'), {
    response_type: 'code',
    client_id: provider.clientId,
    redirect_uri: redirectUri,
    scope: scopesOf(provider, discovery).requested.join(' '),
    state,
    nonce,
    code_challenge: hash('sha256', verifier, 'base64url'),
    code_challenge_method: 'S256',
  })
  return { url, secret }
}

/** @throws HttpError 400, 404, 502. */
export function beginSignOn(host: ClusterHost, fields: Fields): Promise<SignOnAttempt> {
  const { provider, redirectUri } = clientOf(host, fields)
  return attemptAt(provider, redirectUri).catch(blameProvider)
}

function refusalIn(response: URLSearchParams, { requested }: Scopes, redirectUri: string): HttpError {
  const error = response.get('error')
  const said = `the identity provider refused the sign-in (${errorText(error, response.get('error_description')) || 'it sent no code'})`
  if (error === 'access_denied') return new HttpError(403, `${said}. Ask its administrator to give you access to this application`)
  if (error === 'invalid_scope')
    return new HttpError(502, `${said}. Allow the scopes ${requested.join(', ')} for the client, or list the allowed ones in SCOPES`)
  return new HttpError(502, `${said}. Check that the client may use the authorization code flow, with the redirect URI ${redirectUri}`)
}

/** RFC 9207. All providers share the redirect URI, so one of them must not receive the code of another. */
function checkResponseIssuer(
  response: URLSearchParams,
  { issuer, authorization_response_iss_parameter_supported: isSent }: Discovery,
): void {
  const said = response.get('iss')
  if (said === issuer || (said === null && isSent !== true)) return
  throw new HttpError(
    502,
    `the response names the issuer '${said ?? ''}', but the discovery document names '${issuer}'; give the provider one fixed public URL, or correct CONFIG_URL`,
  )
}

/** OpenID Connect RP-Initiated Logout. It names no page to return to, because a provider refuses to sign out if that is not registered. */
function signOutUrlOf(provider: OpenIdProvider, discovery: Discovery, idToken: string): string | undefined {
  const url = URL.parse(claimTexts(discovery['end_session_endpoint'])[0] ?? '')
  const hint = idToken.length <= TOKEN_IN_URL_MAX && { id_token_hint: idToken }
  return url && /^https?:$/.test(url.protocol) ? withQuery(url, { client_id: provider.clientId, ...hint }) : undefined
}

async function confirm(provider: OpenIdProvider, redirectUri: string, response: URLSearchParams, secret: string) {
  const { state, nonce, verifier } = checksOf(provider, secret)
  if (response.get('state') !== state) throw new HttpError(400, "the response's state belongs to another sign-in; sign in again")
  const discovery = await discoveryOf(provider)
  const scopes = scopesOf(provider, discovery)
  const code = response.get('code')
  if (!code || response.has('error')) throw refusalIn(response, scopes, redirectUri)
  checkResponseIssuer(response, discovery)
  const { idToken, accessToken } = await redeemCode(provider, discovery, { code, code_verifier: verifier, redirect_uri: redirectUri })
  // Only a valid code gets this far, so each sign-in can fetch the keys, and a rotated key works immediately.
  const clock = { now: () => Date.now(), monotonic: () => performance.now() }
  const { claims } = await verifySignOnToken({ clock, keys: new ProviderKeys(clock) }, provider, idToken, accessToken)
  if (claims['nonce'] !== nonce)
    throw new HttpError(502, "the ID token lacks this sign-in's nonce; sign in again, and make the provider copy the nonce into the token")
  return { claims, scopes, signOutUrl: signOutUrlOf(provider, discovery, idToken) }
}

/** @throws HttpError 400, 401, 403, 404, 502. */
export async function finishSignOn(host: ClusterHost, call: Call, fields: Fields): Promise<Identity> {
  const { provider, redirectUri } = clientOf(host, fields)
  const response = new URLSearchParams(text(fields, 'response'))
  const { claims, scopes, signOutUrl } = await confirm(provider, redirectUri, response, text(fields, 'secret')).catch(blameProvider)
  await host.started
  const headers = new Map(Object.entries(call.request.headers).map(([name, value]) => [name, String(value)]))
  const sender = { id: '', peer: call.client, headers, region: host.layout().s3.region }
  const request = { ...sender, provider, claims, scopes, wish: { seconds: SESSION_S, isDefault: true } }
  const { accessKey, secretKey, token, expiresMs } = await withStore(host, async (store) => {
    const { session, seconds } = await signIn(store, request)
    return asOperator(store).openSession(session, seconds)
  }).catch((error: Error & { status?: number }) => {
    throw error.status === 403 || error instanceof FormatTooOld ? new HttpError(403, error.message) : error
  })
  const identity = await identityOf(host, { accessKeyId: accessKey, secretAccessKey: secretKey, session: { token, expiresMs } })
  return { ...identity, signOutUrl }
}
