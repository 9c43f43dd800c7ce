// Exchanges an authorization code for the provider's tokens (OpenID Connect Core, 3.1.3).
//
// The discovery document lists the methods by which the provider takes a client's secret, but not the method that this client must use.
// So each listed method is tried, beginning with the method that last worked.
import { jsonOrUndefined } from '../../../src/base/mod.ts'
import type { OpenIdProvider } from '../../../src/rgw/access/openid.ts'
import { requestText } from '../../../src/rgw/http/client/json.ts'
import { claimTexts } from '../../../src/rgw/service/sign-on/claims.ts'
import { type Discovery, endpointOf, withRemedy } from '../../../src/rgw/service/sign-on/provider.ts'
import { HttpError } from '../http/route.ts'

type Fields = Readonly<Record<string, string>>

interface Authentication {
  readonly method: string
  readonly authorization?: string
  readonly fields?: Fields
}
interface TokenResponse {
  readonly status: number
  readonly body: Readonly<Record<string, unknown>>
}

const TIMEOUT_MS = 10_000
const DESCRIPTION_MAX = 500
/** The position of the method to try first. */
const preferred = new WeakMap<OpenIdProvider, number>()

/** Returns the code and the description of an OAuth error (RFC 6749, 4.1.2.1 and 5.2). */
export const errorText = (error: unknown, description: unknown): string =>
  [error, description].flatMap(claimTexts).join(': ').slice(0, DESCRIPTION_MAX)

/** RFC 6749 escapes both parts of the Basic header, but some providers do not decode them. UUIDs and base64url need no escapes. */
function authenticationsOf({ clientId, clientSecret }: OpenIdProvider, discovery: Discovery): Authentication[] {
  if (!clientSecret) return [{ method: 'none', fields: { client_id: clientId } }]
  const literal = `${clientId}:${clientSecret}`
  const escaped = [clientId, clientSecret].map((part) => encodeURIComponent(part)).join(':')
  const basic = (pair: string): Authentication => ({
    method: 'client_secret_basic',
    authorization: `Basic ${Buffer.from(pair).toString('base64')}`,
  })
  const post = { method: 'client_secret_post', fields: { client_id: clientId, client_secret: clientSecret } }
  const all = escaped === literal ? [basic(escaped), post] : [basic(escaped), post, basic(literal)]
  const listed = all.filter(({ method }) => claimTexts(discovery['token_endpoint_auth_methods_supported']).includes(method))
  return listed.length > 0 ? listed : all
}

async function post(endpoint: URL, grant: Fields, { authorization, fields }: Authentication): Promise<TokenResponse> {
  const headers = { 'content-type': 'application/x-www-form-urlencoded', ...(authorization && { authorization }) }
  const sent = { method: 'POST', headers, body: String(new URLSearchParams({ ...grant, ...fields })), timeoutMs: TIMEOUT_MS }
  const { status, text } = await requestText(endpoint.href, sent).catch((error: Error) => {
    throw new HttpError(502, `cannot use the identity provider's token endpoint: ${withRemedy(error, "check the provider's log")}`)
  })
  return { status, body: Object(jsonOrUndefined(text)) }
}

/** Only a wrong code counts as a failed attempt. A provider's fault must not lock the users of access keys out. */
function refusalOf({ clientSecret }: OpenIdProvider, { status, body }: TokenResponse): HttpError {
  const said = `the identity provider did not confirm the sign-in (${errorText(body['error'], body['error_description']) || `status ${status}`})`
  if (body['error'] === 'invalid_grant')
    return new HttpError(401, `${said}. The code has expired or was used before, so sign in again. If this repeats, check the redirect URI`)
  if (status >= 500) return new HttpError(502, `${said}. Try again, and check the provider's log`)
  const remedy = clientSecret
    ? 'Check CLIENT_ID and CLIENT_SECRET. The secret must be current, and the client must use client_secret_basic or client_secret_post'
    : 'Check CLIENT_ID, and set CLIENT_SECRET unless the client is public'
  return new HttpError(502, `${said}. ${remedy}`)
}

/** @param grant the code, its verifier and the redirect URI. @throws HttpError 401 or 502, ServiceError. */
export async function redeemCode(provider: OpenIdProvider, discovery: Discovery, grant: Fields) {
  const endpoint = endpointOf(provider, discovery, 'token_endpoint')
  const ways = authenticationsOf(provider, discovery)
  const first = preferred.get(provider) ?? 0
  let refusal: HttpError | undefined
  for (const step of ways.keys()) {
    const position = (first + step) % ways.length
    const response = await post(endpoint, { grant_type: 'authorization_code', ...grant }, ways[position] as Authentication)
    const { id_token: idToken, access_token: accessToken, error } = response.body
    const isGranted = response.status === 200 && error === undefined
    // Providers refuse a client with many different errors. A refusal of the code shows that they have accepted the client.
    if (isGranted || error === 'invalid_grant') preferred.set(provider, position)
    if (error === 'invalid_grant') throw refusalOf(provider, response)
    if (isGranted && typeof idToken === 'string') return { idToken, accessToken: claimTexts(accessToken)[0] ?? '' }
    if (isGranted)
      throw new HttpError(502, "the identity provider sent no ID token; enable OpenID Connect and the scope 'openid' for the client")
    refusal ??= refusalOf(provider, response)
  }
  throw refusal
}
