// JSON Web Tokens, which are signed after mutation, and the key sets that the mock identity provider publishes.
import { generateKeyPairSync, sign } from 'node:crypto'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { oddText } from '../mutate/text.ts'
import { elementOf, serviceRequest, startGateway } from './gateway.ts'
import { request } from './request.ts'

interface Input {
  readonly head: string
  readonly claims: string
  /** POINTX and POINTY stand for the public key. */
  readonly keys: string
  readonly suffix: string
}

const head = { alg: 'ES256', typ: 'JWT', kid: 'one' }
const claims = { sub: 'someone', aud: ['app'], azp: 'app', exp: 4_000_000_000, nbf: 1, iat: 1, groups: ['a', 'b'] }
const keys = { keys: [{ kty: 'EC', crv: 'P-256', x: 'POINTX', y: 'POINTY', kid: 'one', use: 'sig', alg: 'ES256' }] }
const words = ['none', 'HS256', 'RS256', 'PS512', 'crit', 'SUB', 'iss', 'client_id', 'RSA', 'oct']

export const target: Target<Input> = async (harness) => {
  const gateway = await startGateway(harness)
  const iam = (params: Record<string, string>) => gateway.must(gateway.call('iam', Object.entries(params)))
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const { x = '', y = '' } = publicKey.export({ format: 'jwk' })
  const providers = new Map<string, { issuer: string; role: string }>()

  /** The gateway may keep a provider's keys, so each key set gets a provider of its own. */
  async function addProvider(keySet: string): Promise<{ issuer: string; role: string }> {
    const role = `web${providers.size}`
    const issuer = gateway.fillText(`MOCKURL/${role}`)
    gateway.documents.set(`/${role}/.well-known/openid-configuration`, JSON.stringify({ issuer, jwks_uri: `${issuer}/keys` }))
    gateway.documents.set(`/${role}/keys`, keySet.replaceAll('POINTX', x).replaceAll('POINTY', y))
    const created = await iam({ Action: 'CreateOpenIDConnectProvider', Url: issuer, 'ClientIDList.member.1': 'app' })
    const Principal = { Federated: elementOf(created, 'OpenIDConnectProviderArn') }
    const Condition = { StringLike: { [`MOCKHOST/${role}:sub`]: '*' } }
    const trust = JSON.stringify({ Statement: { Effect: 'Allow', Principal, Action: 'sts:AssumeRoleWithWebIdentity', Condition } })
    await iam({ Action: 'CreateRole', RoleName: role, AssumeRolePolicyDocument: trust })
    providers.set(keySet, { issuer, role })
    return { issuer, role }
  }
  return {
    ...gateway,
    generate(draw) {
      const valid = { head: JSON.stringify(head), claims: JSON.stringify(claims), keys: JSON.stringify(keys), suffix: '' }
      const mutated = (document: object): string => mutateJson(draw, document, { words, max: 14_000 })
      if (draw.chance(0.05)) return { ...valid, suffix: oddText(draw) }
      if (draw.chance(0.12) && providers.size < 50) return { ...valid, keys: mutated(keys) }
      return draw.chance(0.3) ? { ...valid, head: mutated(head) } : { ...valid, claims: mutated(claims) }
    },
    async send(input) {
      const { issuer, role } = providers.get(input.keys) ?? (await addProvider(input.keys))
      const parts = [input.head, input.claims.replace('{', `{"iss":"${issuer}",`)]
      const signed = parts.map((part) => Buffer.from(part).toString('base64url')).join('.')
      const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')
      const params = {
        RoleArn: `arn:aws:iam:::role/${role}`,
        RoleSessionName: 'fuzz',
        WebIdentityToken: `${signed}.${signature}${input.suffix}`,
      }
      const answer = await gateway.send(serviceRequest(Object.entries({ Action: 'AssumeRoleWithWebIdentity', ...params })))
      if (!answer.ok) return false
      const temporary = { accessKey: elementOf(answer, 'AccessKeyId'), secretKey: elementOf(answer, 'SecretAccessKey') }
      await gateway.s3(request('GET /BUCKET/key', { 'x-amz-security-token': elementOf(answer, 'SessionToken') }), temporary)
      return true
    },
  }
}
