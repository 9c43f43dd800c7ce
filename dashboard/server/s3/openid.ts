// Sign-in through an OpenID Connect provider, with an authorization code and PKCE.
//
// The server stores nothing between the two steps. The browser's tab keeps a random secret, from which the state, the nonce and the PKCE
// verifier are derived, so only the tab that began a sign-in can finish it.

import { hash, randomBytes } from 'node:crypto'
import * as openid from 'openid-client'
import { FormatTooOld } from '../../../src/base/mod.ts'
import { claimNameOf, type OpenIdProvider } from '../../../src/rgw/access/openid.ts'
import { ConnectionError } from '../../../src/rgw/http/client/exchange.ts'
import { boundedFetch } from '../../../src/rgw/http/client/json.ts'
import { asOperator } from '../../../src/rgw/service/identities/administration.ts'
import type { VerifiedClaims } from '../../../src/rgw/service/sign-on/claims.ts'
import { signIn } from '../../../src/rgw/service/sign-on/sign-in.ts'
import { CALLBACK_PATH, type SignOnAttempt } from '../../contract/session.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError } from '../http/route.ts'
import type { Identity } from '../http/sessions.ts'
import { identityOf } from './sign-in.ts'
import { withStore } from './store.ts'

type Fields = Readonly<Record<string, unknown>>

const SESSION_S = 12 * 3600
const TIMEOUT_S = 10
/** Anybody can begin a sign-in, so the provider is asked at most once in this time. */
const DISCOVERY_KEPT_MS = 2000

function text(fields: Fields, name: string): string {
  const value = fields[name]
  if (typeof value === 'string' && value !== '') return value
  throw new HttpError(400, `the request must have the field '${name}'`)
}

function causeOf(error: Error & { error?: string; error_description?: string; code?: string; syscall?: string }): string {
  if (error.error) return [error.error, error.error_description].filter(Boolean).join(': ')
  if (error instanceof ConnectionError) return error.message
  if (error.cause instanceof Error) return causeOf(error.cause)
  if (error.cause instanceof Response) return `${error.message} (status ${error.cause.status})`
  return (error.syscall || !error.message ? error.code : error.message) ?? error.message
}

const fetchFromProvider: openid.CustomFetch = (url, init) => boundedFetch(url, init as RequestInit, TIMEOUT_S * 1000)

const discovered = new WeakMap<OpenIdProvider, { readonly at: number; readonly metadata: Promise<openid.ServerMetadata> }>()
const extensionsOf = ({ configUrl }: OpenIdProvider) => (configUrl.startsWith('http:') ? [openid.allowInsecureRequests] : [])

/** @throws HttpError 502. */
function metadataOf(provider: OpenIdProvider): Promise<openid.ServerMetadata> {
  const known = discovered.get(provider)
  if (known && performance.now() - known.at < DISCOVERY_KEPT_MS) return known.metadata
  const options = { timeout: TIMEOUT_S, execute: extensionsOf(provider), [openid.customFetch]: fetchFromProvider }
  const metadata = openid.discovery(new URL(provider.configUrl), provider.clientId, undefined, undefined, options).then(
    (found) => found.serverMetadata() as openid.ServerMetadata,
    (error: Error) => {
      throw new HttpError(502, `cannot read the identity provider's discovery document: ${causeOf(error)}. Access keys can still sign in`)
    },
  )
  discovered.set(provider, { at: performance.now(), metadata })
  return metadata
}

/** A new configuration fetches the provider's keys again, so a rotated key works immediately. */
async function configurationOf(provider: OpenIdProvider, authentication?: openid.ClientAuth): Promise<openid.Configuration> {
  const configuration = new openid.Configuration(await metadataOf(provider), provider.clientId, undefined, authentication)
  configuration.timeout = TIMEOUT_S
  configuration[openid.customFetch] = fetchFromProvider
  for (const extend of [...extensionsOf(provider), openid.enableNonRepudiationChecks]) extend(configuration)
  return configuration
}

function providerOf(host: ClusterHost, fields: Fields): { readonly provider: OpenIdProvider; readonly redirectUri: URL } {
  const provider: OpenIdProvider | undefined = host.layout().s3.openId?.find(({ clientId }) => clientId === text(fields, 'provider'))
  if (!provider) throw new HttpError(404, 'this identity provider is not configured; reload this page')
  // The provider accepts only the URIs that are registered with it.
  const redirectUri = URL.parse(provider.redirectUri ?? CALLBACK_PATH, text(fields, 'page'))
  if (!redirectUri) throw new HttpError(400, "the field 'page' must be the dashboard's URL")
  return { provider, redirectUri }
}

function checksOf({ clientId }: OpenIdProvider, secret: string) {
  const derive = (purpose: string): string => hash('sha256', JSON.stringify([purpose, clientId, secret]), 'base64url')
  return { expectedState: derive('state'), expectedNonce: derive('nonce'), pkceCodeVerifier: derive('verifier') }
}

/** @throws HttpError 400, 404, 502. */
export async function beginSignOn(host: ClusterHost, fields: Fields): Promise<SignOnAttempt> {
  const { provider, redirectUri } = providerOf(host, fields)
  const configuration = await configurationOf(provider)
  const offered = [configuration.serverMetadata().scopes_supported ?? ['profile', 'email']].flat()
  const scopes = provider.scopes ?? ['profile', 'email', 'groups', claimNameOf(provider)].filter((scope) => offered.includes(scope))
  const secret = randomBytes(32).toString('base64url')
  const checks = checksOf(provider, secret)
  const url = openid.buildAuthorizationUrl(configuration, {
    redirect_uri: redirectUri.href,
    scope: [...new Set(['openid', ...scopes])].join(' '),
    state: checks.expectedState,
    nonce: checks.expectedNonce,
    code_challenge: await openid.calculatePKCECodeChallenge(checks.pkceCodeVerifier),
    code_challenge_method: 'S256',
  })
  return { url: url.href, secret }
}

async function redeem(provider: OpenIdProvider, callback: URL, secret: string, authentication: openid.ClientAuth): Promise<VerifiedClaims> {
  const configuration = await configurationOf(provider, authentication)
  const tokens = await openid.authorizationCodeGrant(configuration, callback, checksOf(provider, secret))
  // The check of the nonce requires an ID token.
  const claims = tokens.claims() as openid.IDToken
  return { ...(provider.usesUserInfo && (await openid.fetchUserInfo(configuration, tokens.access_token, claims.sub))), ...claims }
}

/** Discovery does not show in which of the two ways a client is registered to send its secret. */
function claimsOf(provider: OpenIdProvider, callback: URL, secret: string): Promise<VerifiedClaims> {
  const { clientSecret } = provider
  if (!clientSecret) return redeem(provider, callback, secret, openid.None())
  return redeem(provider, callback, secret, openid.ClientSecretBasic(clientSecret)).catch((error: { status?: number; error?: string }) => {
    if (error.status !== 401 && error.error !== 'invalid_client') throw error
    return redeem(provider, callback, secret, openid.ClientSecretPost(clientSecret))
  })
}

/** @throws HttpError 400, 401, 403, 404, 502. */
export async function finishSignOn(host: ClusterHost, call: Call, fields: Fields): Promise<Identity> {
  const { provider, redirectUri } = providerOf(host, fields)
  const callback = new URL(`?${text(fields, 'response')}`, redirectUri)
  const claims = await claimsOf(provider, callback, text(fields, 'secret')).catch((error: Error) => {
    if (error instanceof HttpError) throw error
    // Only a wrong code counts as a failed attempt. A provider's fault must not lock the users of access keys out.
    const status = error instanceof openid.ResponseBodyError && error.error === 'invalid_grant' ? 401 : 502
    throw new HttpError(status, `the identity provider did not confirm the sign-in: ${causeOf(error)}`)
  })
  await host.started
  const headers = new Map(Object.entries(call.request.headers).map(([name, value]) => [name, String(value)]))
  const sender = { id: '', peer: call.client, headers, region: host.layout().s3.region }
  const request = { ...sender, provider, claims, hasOwnScopes: true, wish: { seconds: SESSION_S, isDefault: true } }
  const { accessKey, secretKey, token, expiresMs } = await withStore(host, async (store) => {
    const { session, seconds } = await signIn(store, request)
    return asOperator(store).openSession(session, seconds)
  }).catch((error: Error & { status?: number }) => {
    throw error.status === 403 || error instanceof FormatTooOld ? new HttpError(403, error.message) : error
  })
  return identityOf(host, { accessKeyId: accessKey, secretAccessKey: secretKey, session: { token, expiresMs } })
}
