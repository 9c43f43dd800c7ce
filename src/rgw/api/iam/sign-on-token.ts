// MinIO's form of AssumeRoleWithWebIdentity: verifies a token of a provider for single sign-on, which needs no IAM role.
import { type OpenIdProvider, roleArnOf } from '../../access/openid.ts'
import { isObject } from '../../common/json.ts'
import { ServiceError } from '../../common/service-error.ts'
import { requestJson } from '../../http/client/json.ts'
import type { VerifiedClaims } from '../../service/sign-on/claims.ts'
import type { ServiceCall } from './call.ts'
import { decodeToken, invalidToken, verifyToken } from './web-identity.ts'

function providerOf({ input, store }: ServiceCall): OpenIdProvider {
  const providers = store.signOn?.providers ?? []
  const arn = input.text('RoleArn') ?? ''
  const ofRole = providers.find((one) => one.rolePolicies && roleArnOf(one, arn.split(':')[3]) === arn)
  // SDKs require a RoleArn, so clients of the provider without a role send a placeholder.
  const provider = ofRole ?? providers.find(({ rolePolicies }) => !rolePolicies)
  if (provider) return provider
  const message =
    providers.length > 0
      ? 'RoleArn must name the role of an identity provider. The server prints these ARNs when it starts.'
      : 'RoleArn must name an IAM role, because single sign-on is not configured.'
  throw new ServiceError('ValidationError', message)
}

async function userInfoOf(endpoint: unknown, accessToken: string | undefined, subject: string): Promise<VerifiedClaims> {
  if (accessToken === undefined)
    throw new ServiceError('ValidationError', 'WebIdentityAccessToken is required, because claims come from the UserInfo endpoint.')
  const failed = (why: string): ServiceError => new ServiceError('IDPCommunicationError', `The user's claims could not be fetched: ${why}`)
  if (typeof endpoint !== 'string') throw failed('the identity provider has no UserInfo endpoint')
  const { status, json } = await requestJson(endpoint, { headers: { authorization: `Bearer ${accessToken}` } }).catch((error: Error) => {
    throw failed(error.message)
  })
  if (status !== 200 || !isObject(json)) throw failed(`the UserInfo endpoint returned status ${status} without claims`)
  if (json['sub'] !== subject) throw invalidToken('WebIdentityAccessToken belongs to another user')
  return json
}

/** @throws ServiceError. */
export async function signOnTokenOf(call: ServiceCall) {
  const provider = providerOf(call)
  const token = decodeToken(call)
  const source = { url: provider.configUrl, configUrl: provider.configUrl, clientIds: [provider.clientId], thumbprints: [], createdMs: 0 }
  const { subject, audience } = await verifyToken(call, token, source)
  const { issuer, userinfo_endpoint: endpoint } = call.store.providers.keys.configurationOf(source)
  if (typeof issuer !== 'string' || token.claims['iss'] !== issuer)
    throw invalidToken(`the token's issuer (iss) is not ${JSON.stringify(issuer)}, which the provider's discovery document names`)
  const more = provider.usesUserInfo ? await userInfoOf(endpoint, call.input.text('WebIdentityAccessToken'), subject) : {}
  return { provider, subject, audience, issuer, claims: { ...more, ...token.claims } }
}
