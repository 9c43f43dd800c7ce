// MinIO's form of AssumeRoleWithWebIdentity: selects the provider for single sign-on whose token a call has, which needs no IAM role.
import { type OpenIdProvider, roleArnOf } from '../../access/openid.ts'
import { ServiceError } from '../../common/service-error.ts'
import { claimTexts } from '../../service/sign-on/claims.ts'
import { type SignOnToken, verifySignOnToken } from '../../service/sign-on/provider.ts'
import { decodeToken } from '../../service/sign-on/web-token.ts'
import type { ServiceCall } from './call.ts'

export const providerByClaim = ({ store }: ServiceCall): OpenIdProvider | undefined =>
  store.signOn?.providers.find(({ rolePolicies }) => !rolePolicies)

function providerOf(call: ServiceCall, token: string): OpenIdProvider {
  const providers = call.store.signOn?.providers ?? []
  const arn = call.input.text('RoleArn') ?? ''
  const ofRole = providers.find((one) => one.rolePolicies && roleArnOf(one, arn.split(':')[3]) === arn)
  // SDKs require a RoleArn, so clients of the provider without a role send a placeholder.
  const provider = ofRole ?? providerByClaim(call)
  if (providers.length === 0)
    throw new ServiceError('ValidationError', 'RoleArn must name an IAM role, because single sign-on is not configured.')
  const audiences = claimTexts(decodeToken(token).claims['aud'])
  const meant = providers.find(({ clientId, rolePolicies }) => rolePolicies && audiences.includes(clientId))
  if (meant && !ofRole && !(provider && audiences.includes(provider.clientId)))
    throw new ServiceError(
      provider ? 'InvalidIdentityToken' : 'ValidationError',
      `This token's provider has a role. Set RoleArn to ${roleArnOf(meant)}.`,
    )
  if (provider) return provider
  throw new ServiceError(
    'ValidationError',
    'RoleArn must name the role of an identity provider. The server prints these ARNs when it starts.',
  )
}

/** @throws ServiceError. */
export async function signOnTokenOf(call: ServiceCall): Promise<SignOnToken & { readonly provider: OpenIdProvider }> {
  const { input, store } = call
  const token = input.required('WebIdentityToken')
  const provider = providerOf(call, token)
  const verifier = { clock: store.context.env.clock, keys: store.providers.keys }
  return { provider, ...(await verifySignOnToken(verifier, provider, token, input.text('WebIdentityAccessToken'))) }
}
