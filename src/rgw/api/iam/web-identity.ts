// Web identities: verifies an ID token (OpenID Connect Core, "ID Token") with the keys that its provider publishes.

import { createPublicKey, type JsonWebKey, verify } from 'node:crypto'
import { jsonOrUndefined, unlessMalformed } from '../../../base/mod.ts'
import { sessionClaims } from '../../access/policies/condition-keys.ts'
import { ServiceError } from '../../common/service-error.ts'
import { claimTexts } from '../../service/sign-on/claims.ts'
import type { Issuer, SigningKey } from '../../storage/identities/provider-keys.ts'
import type { Provider } from '../../storage/identities/providers.ts'
import type { ServiceCall } from './call.ts'
import { type SessionTags, TAGS_CLAIM, tagsOfClaim } from './session-tags.ts'

export interface WebIdentity {
  readonly provider: Provider
  readonly subject: string
  readonly audience: string
  /** The claims that policy conditions can test, by lower-case name. */
  readonly claims: Readonly<Record<string, readonly string[]>>
  readonly tags: SessionTags
}

type Json = Readonly<Record<string, unknown>>
const SKEW_S = 60
/** OpenID Connect Core, section 2. */
const SUBJECT_MAX = 255
/** Claims with which a provider asks AWS for session tags, a source identity or limits on the session. */
const AWS_CLAIMS = 'https://aws.amazon.com/'

export const invalidToken = (why: string): ServiceError =>
  new ServiceError('InvalidIdentityToken', `The web identity token is not valid: ${why}.`)

function parse(part: string | undefined): Json {
  const value = jsonOrUndefined(Buffer.from(part ?? '', 'base64url').toString())
  if (typeof value === 'object' && value !== null) return value as Json
  throw invalidToken('the value of WebIdentityToken is not a JSON Web Token')
}

/** RSA and elliptic curves only. Any client could forge a token with an HMAC algorithm or with `none`. */
const algorithms = /^(RS|PS|ES)(256|384|512)$/

function isSigned(algorithm: string, key: JsonWebKey, signed: string, signature: Buffer): boolean {
  const [, family, bits] = algorithms.exec(algorithm) ?? []
  const isValid = unlessMalformed(() => {
    const options = { key: createPublicKey({ key, format: 'jwk' }), ...(family === 'PS' ? { padding: 6, saltLength: -1 } : {}) }
    if (options.key.asymmetricKeyType !== (family === 'ES' ? 'ec' : 'rsa')) return false
    return verify(`sha${bits}`, Buffer.from(signed), { ...options, dsaEncoding: 'ieee-p1363' }, signature)
  })
  return isValid === true
}

const registeredClaims = new Set([...sessionClaims, 'iss', 'exp', 'nbf', 'iat', 'jti', 'client_id', 'email_verified', 'oaud'])

/** Claim names are case-sensitive and condition keys are not. A claim never stands in for a registered one, or for one in lower case. */
function claimsOf(said: Json): Record<string, string[]> {
  const claims = new Map<string, string[]>()
  for (const [claim, value] of Object.entries(said)) {
    const name = claim.toLowerCase()
    if (claim !== name && (registeredClaims.has(name) || Object.hasOwn(said, name))) continue
    if (claims.has(name)) throw invalidToken("two of the token's claims have names that differ only in case")
    claims.set(name, claimTexts(value))
  }
  return Object.fromEntries(claims)
}

/** Decodes the call's token, without verifying it. @throws ServiceError InvalidIdentityToken. */
export function decodeToken({ input }: ServiceCall) {
  const [head, body, signature, ...rest] = input.required('WebIdentityToken').split('.')
  if (signature === undefined || rest.length > 0) throw invalidToken('the value of WebIdentityToken is not a JSON Web Token')
  const [{ alg, kid, crit }, said] = [parse(head), parse(body)]
  if (typeof alg !== 'string' || !algorithms.test(alg))
    throw invalidToken("the token's signing algorithm (alg) is not supported; use an RS, PS or ES algorithm such as RS256")
  // RFC 7515, 4.1.11: the gateway understands no extension.
  if (crit !== undefined) throw invalidToken("the token's header contains critical extensions (crit), which are not supported")
  if (kid !== undefined && typeof kid !== 'string') throw invalidToken("the token's key ID (kid) is not a string")
  return { alg, kid, claims: said, signed: `${head}.${body}`, signature }
}

/** @throws ServiceError InvalidIdentityToken, ExpiredTokenException, IDPCommunicationError. */
export async function verifyToken(
  { store, fetchJson }: ServiceCall,
  { alg, kid, claims: said, signed, signature }: ReturnType<typeof decodeToken>,
  provider: Issuer & Pick<Provider, 'clientIds'>,
): Promise<{ readonly subject: string; readonly audience: string | undefined }> {
  const bytes = Buffer.from(signature, 'base64url')
  const verifies = (key: SigningKey): boolean => (key.use ?? 'sig') === 'sig' && isSigned(alg, key, signed, bytes)
  const keys = await store.providers.keys.find(provider, fetchJson, kid === undefined ? verifies : (key) => key.kid === kid)
  if (kid === undefined ? keys.length === 0 : !keys.some(verifies))
    throw invalidToken("the token's signature does not match any of the identity provider's signing keys")

  const now = store.context.env.clock.now() / 1000
  const { exp, nbf = now, sub: subject } = said
  if (typeof exp !== 'number' || exp + SKEW_S < now) throw new ServiceError('ExpiredTokenException', 'The web identity token has expired.')
  if (typeof nbf !== 'number' || nbf - SKEW_S > now) throw invalidToken("the token's start time (nbf) is in the future or is not a number")
  const audiences = [...claimTexts(said['aud']), ...claimTexts(said['azp']), ...claimTexts(said['client_id'])]
  const audience = audiences.find((one) => provider.clientIds.length === 0 || provider.clientIds.includes(one))
  if (audience === undefined && provider.clientIds.length > 0)
    throw invalidToken("the token's audience (aud) is not one of the client IDs registered for the identity provider")
  if (typeof subject !== 'string' || subject === '' || subject.length > SUBJECT_MAX || /[\p{Cc}\p{Cs}]/u.test(subject))
    throw invalidToken(`the token's subject (sub) is not a string of 1 to ${SUBJECT_MAX} printable characters`)
  return { subject, audience }
}

/** @param scope the namespace of the provider. @throws ServiceError InvalidIdentityToken, ExpiredTokenException, IDPCommunicationError. */
export async function webIdentityOf(call: ServiceCall, scope: string): Promise<WebIdentity> {
  const token = decodeToken(call)
  const said = token.claims
  const provider = typeof said['iss'] === 'string' ? await call.store.providers.find(said['iss'], scope) : undefined
  if (!provider)
    throw invalidToken(
      `the token's issuer (iss) is not a registered identity provider; register it with 'sepiola oidc-provider create'${scope && ' and the flag --account-id'}`,
    )
  const { subject, audience } = await verifyToken(call, token, provider)
  const unsupported = Object.keys(said).find((claim) => claim.startsWith(AWS_CLAIMS) && claim !== TAGS_CLAIM)
  if (unsupported) throw invalidToken(`the token contains the unsupported claim ${unsupported}`)
  // `app_id` is Ceph's key for the registered client id, and `oaud` is AWS's for the claim `aud`.
  const claims = { ...claimsOf(said), app_id: claimTexts(audience), oaud: claimTexts(said['aud']) }
  return { provider, subject, audience: audience ?? '', claims, tags: tagsOfClaim(said[TAGS_CLAIM]) }
}
