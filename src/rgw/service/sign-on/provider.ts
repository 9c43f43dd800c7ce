// What the dashboard and STS ask of a provider for single sign-on: its discovery document, and the verified claims of one of its tokens.
import { jsonOrUndefined, trimTrailing } from '../../../base/mod.ts'
import type { OpenIdProvider } from '../../access/openid.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { isObject } from '../../common/json.ts'
import { ServiceError } from '../../common/service-error.ts'
import { ConnectionError } from '../../http/client/exchange.ts'
import { fetchJson, requestText } from '../../http/client/json.ts'
import { claimTexts, type VerifiedClaims } from './claims.ts'
import { decodeToken, invalidToken, type Verifier, verifyToken } from './web-token.ts'

export type Discovery = Readonly<Record<string, unknown>> & { readonly issuer: string }

const WELL_KNOWN = '/.well-known/openid-configuration'
/** Google's tokens name their issuer with or without its scheme. */
const GOOGLE = 'accounts.google.com'

const providerFault = (message: string): ServiceError => new ServiceError('IDPCommunicationError', message)

/** Returns why a request to a provider has failed. A failed connection gets its remedy, and any other failure gets `remedy`. */
export function withRemedy(error: Error, remedy: string): string {
  const ofConnection =
    'check that the server can reach this address, set HTTPS_PROXY if it needs a proxy, and put a private CA in CAs/ under --certs-dir'
  return `${error.message}; ${error instanceof ConnectionError ? ofConnection : remedy}`
}

async function documentAt(url: string): Promise<Discovery> {
  const document = await fetchJson(url)
  if (isObject(document) && typeof document['issuer'] === 'string') return document as Discovery
  throw new Error(`${url} names no issuer`)
}

/** CONFIG_URL can also be the issuer's URL. @throws ServiceError IDPCommunicationError. */
export async function discover({ configUrl }: OpenIdProvider): Promise<Discovery> {
  const fetched = configUrl.includes('/.well-known/')
    ? documentAt(configUrl)
    : documentAt(trimTrailing(configUrl, '/') + WELL_KNOWN).catch((error: Error) => {
        if (error instanceof ConnectionError) throw error
        return documentAt(configUrl)
      })
  const discovery = await fetched.catch((error: Error) => {
    const remedy = `set CONFIG_URL to the address that returns it without a redirect, which ends with ${WELL_KNOWN}`
    throw providerFault(`cannot read the identity provider's discovery document: ${withRemedy(error, remedy)}`)
  })
  if (!discovery.issuer.includes('{tenantid}')) return discovery
  throw providerFault(
    "the discovery document is for all tenants, and its issuer contains {tenantid}; use your tenant's URL: in CONFIG_URL, replace 'common' or 'organizations' with your tenant ID",
  )
}

/** @param name such as token_endpoint. @throws ServiceError IDPCommunicationError. */
export function endpointOf({ configUrl }: OpenIdProvider, discovery: Discovery, name: string): URL {
  const url = URL.parse(claimTexts(discovery[name])[0] ?? '')
  if (url?.protocol === 'https:' || (url?.protocol === 'http:' && configUrl.startsWith('http:'))) return url
  throw providerFault(
    url?.protocol === 'http:'
      ? `the identity provider's ${name} ${quote(url.href)} must use HTTPS, because CONFIG_URL does; if the provider is behind a proxy, set its public URL in its own settings`
      : `the identity provider's discovery document has no valid ${name}; enable that endpoint at the provider, or correct CONFIG_URL`,
  )
}

async function userInfoOf(endpoint: URL, accessToken: string, subject: string): Promise<VerifiedClaims> {
  const failed = (error: Error): never => {
    const remedy = "use an access token with the scope 'openid', or turn CLAIM_USERINFO off"
    throw providerFault(`The user's claims could not be fetched: ${withRemedy(error, remedy)}`)
  }
  const { status, type, text } = await requestText(endpoint.href, { headers: { authorization: `Bearer ${accessToken}` } }).catch(failed)
  // The response comes directly from the provider, so a signed one needs no more checks than a plain one.
  const claims = status !== 200 ? undefined : type.startsWith('application/jwt') ? decodeToken(text).claims : jsonOrUndefined(text)
  if (!isObject(claims)) return failed(new Error(`the UserInfo endpoint returned status ${status} without claims`))
  if (claims['sub'] !== subject) throw invalidToken('the access token belongs to another user; use the two tokens of one sign-in')
  return claims
}

export interface SignOnToken {
  readonly subject: string
  readonly audience: string | undefined
  readonly issuer: string
  readonly claims: VerifiedClaims
}

/** @param accessToken for the UserInfo endpoint. @throws ServiceError. */
export async function verifySignOnToken(
  { clock, keys }: Omit<Verifier, 'fetchJson'>,
  provider: OpenIdProvider,
  text: string,
  accessToken: string | undefined,
): Promise<SignOnToken> {
  const token = decodeToken(text)
  const { configUrl, clientId } = provider
  const source = { url: configUrl, configUrl, clientIds: [clientId], thumbprints: [], createdMs: 0 }
  const fetchDocument = (url: string): Promise<unknown> =>
    url === configUrl
      ? discover(provider)
      : fetchJson(url).catch((error: Error) => {
          throw new Error(withRemedy(error, "check the jwks_uri in the provider's discovery document"))
        })
  const { subject, audience } = await verifyToken({ clock, keys, fetchJson: fetchDocument }, token, source)
  const discovery = keys.configurationOf(source) as Discovery
  const { issuer } = discovery
  const said = token.claims['iss']
  if ((said === GOOGLE ? `https://${GOOGLE}` : said) !== issuer)
    throw invalidToken(
      `the token's issuer (iss) is ${quote(claimTexts(said).join())}, but the discovery document names ${quote(issuer)}; give the provider one fixed public URL, or set CONFIG_URL to the document of the token's issuer`,
    )
  const verified = { subject, audience, issuer, claims: { ...token.claims, iss: issuer } }
  if (!provider.usesUserInfo) return verified
  if (accessToken === undefined)
    throw new ServiceError('ValidationError', 'WebIdentityAccessToken is required, because claims come from the UserInfo endpoint.')
  const more = await userInfoOf(endpointOf(provider, discovery, 'userinfo_endpoint'), accessToken, subject)
  return { ...verified, claims: { ...more, ...verified.claims } }
}
