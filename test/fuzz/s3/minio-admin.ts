// Calls of MinIO's admin API: parameters, JSON documents before they are encrypted, and the encrypted bytes.
import { randomBytes } from 'node:crypto'
import { encryptBody, PBKDF2_AES } from '../../../src/rgw/api/minio/encrypted-body.ts'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { mutateValue } from '../mutate/text.ts'
import { startGateway } from './gateway.ts'
import { ADMIN, type Request, request } from './request.ts'

interface Input extends Request {
  readonly body: string
  /** The length to which the encrypted body is cut. */
  readonly cut?: number
}

const statement = { Sid: 'a', Effect: 'Allow', Principal: '*', Action: ['s3:GetObject', 's3:ListBucket'], Resource: ['arn:aws:s3:::b/*'] }
const policy = { ID: 'x', Version: '2012-10-17', Statement: [statement, { Effect: 'Deny', Action: 'admin:*' }] }
const expiration = '2999-01-01T00:00:00Z'
const calls: readonly (readonly [line: string, document?: object])[] = [
  ['PUT add-user?accessKey=alice', { secretKey: 'alice-secret', status: 'enabled' }],
  ['PUT add-canned-policy?name=p', policy],
  ['PUT update-group-members', { group: 'g', members: ['alice'], groupStatus: '', isRemove: false }],
  ['POST idp/builtin/policy/attach', { policies: ['p', 'readonly'], user: 'alice' }],
  ['POST idp/builtin/policy/detach', { policies: ['p'], group: 'g' }],
  ['PUT add-service-account', { targetUser: 'alice', accessKey: 'key', name: 'n', policy, expiration }],
  ['POST update-service-account?accessKey=key', { newPolicy: policy, newStatus: 'on', newExpiration: expiration }],
  ['PUT set-bucket-quota?bucket=second', { quota: 1, size: 0, quotatype: 'hard' }],
  ['PUT set-user-or-group-policy?policyName=p,readonly&userOrGroup=g&isGroup=true'],
  ['GET info-canned-policy?name=p&v=2'],
  ['GET info-service-account?accessKey=key'],
  ['GET user-info?accessKey=alice'],
  ['GET group?group=g'],
  ['GET list-access-keys-bulk?listType=all&users=alice'],
  ['GET idp/builtin/policy-entities?user=alice&policy=p'],
]
const valid = ([line, document]: (typeof calls)[number]): Input => ({
  ...request(line.replace(' ', ' /minio/admin/v3/'), { 'user-agent': 'madmin-go/3' }),
  body: JSON.stringify(document) ?? '',
})
const words = ['NotAction', 'NotResource', 'AsInMinio1', 'admin:*', '__proto__', 'guest', 'admin', ADMIN.accessKey, 'readonly']

export const target: Target<Input> = async (harness) => {
  const gateway = await startGateway(harness)
  const owner = { secret: ADMIN.secretKey, uid: 'fuzz', signal: new AbortController().signal }
  async function send({ cut, ...input }: Input): Promise<boolean> {
    const isEncrypted = input.body !== '' && /user|service-account|tach/.test(input.path)
    const plain = Buffer.from(input.body)
    const body = isEncrypted ? await encryptBody(plain, owner, PBKDF2_AES, { bytes: (length) => randomBytes(length) }) : plain
    return (await gateway.s3({ ...input, body: body.subarray(0, cut) })).ok
  }
  for (const call of calls) await send(valid(call))
  return {
    ...gateway,
    send,
    generate(draw) {
      const call = draw.pick(calls)
      const input = valid(call)
      if (call[1] && draw.chance(0.1)) return { ...input, cut: draw.below(100) }
      if (call[1] && draw.chance(0.8)) return { ...input, body: mutateJson(draw, call[1], { words }) }
      return {
        ...input,
        query: input.query.map(([name, value]) => [name, draw.chance(0.6) ? mutateValue(draw, value, { words, max: 2000 }) : value]),
      }
    },
  }
}
