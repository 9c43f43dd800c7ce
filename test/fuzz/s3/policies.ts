// Bucket, identity, trust, session and topic policies. An accepted policy is also evaluated.
import type { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { oddText } from '../mutate/text.ts'
import { CONTENT, elementOf, GUEST, startGateway } from './gateway.ts'
import { request } from './request.ts'

interface Input {
  readonly kind: 'bucket' | 'identity' | 'trust' | 'session' | 'topic'
  readonly policy: string
  /** Of the requests on which the policy is evaluated. */
  readonly agent: string
}

const TopicArn = 'arn:aws:sns:default::guarded'
const variable = (text: string): string => `$\{${text}}`
const conditions = [
  { StringLike: { 'aws:UserAgent': ['*a?b*', `${variable("aws:username, 'x'")}*`] } },
  { StringEqualsIgnoreCaseIfExists: { 'aws:Referer': 'A' } },
  { NumericLessThan: { 'aws:EpochTime': '4000000000.5' } },
  { NumericNotEquals: { 'aws:UserAgent': 1 } },
  { DateGreaterThan: { 'aws:CurrentTime': '2020-01-01T00:00:00Z' } },
  { IpAddress: { 'aws:SourceIp': ['127.0.0.0/8', '::1/128'] } },
  { Bool: { 'aws:SecureTransport': false }, Null: { 'aws:TokenIssueTime': 'true' } },
  { ArnLike: { 'aws:PrincipalArn': 'arn:aws:iam::*:user/g*' } },
  { 'ForAnyValue:StringEquals': { 'aws:username': ['guest', 'admin'] } },
]
const principals = ['*', { AWS: ['arn:aws:iam:::user/guest'] }, { AWS: 'guest' }]
const words = [
  'Allow',
  'Deny',
  'NotAction',
  'NotResource',
  'NotPrincipal',
  'Federated',
  'Service',
  'BinaryEquals',
  'DateEquals',
  's3:*',
  '*a',
  '*?',
  variable('*'),
  variable('aws:UserAgent'),
  '/33',
  '2008-10-17',
]

function policyOf(draw: Draw, kind: Input['kind']): object {
  const statement = (): object => ({
    Sid: `s${draw.below(1e6)}`,
    Effect: draw.pick(['Allow', 'Deny']),
    ...(kind !== 'identity' && kind !== 'session' ? { Principal: draw.pick(principals) } : {}),
    ...(kind === 'trust'
      ? { Action: 'sts:AssumeRole' }
      : kind === 'topic'
        ? { Action: 'sns:*', Resource: TopicArn }
        : {
            Action: ['s3:Get*', 's3:PutObject'],
            Resource: ['arn:aws:s3:::BUCKET/*', `arn:aws:s3:::BUCKET/${variable('aws:username')}/*`],
          }),
    Condition: draw.pick(conditions),
  })
  return { Version: '2012-10-17', Statement: draw.list(1, 2, statement) }
}

export const target: Target<Input> = async (harness) => {
  const gateway = await startGateway(harness)
  const { s3, must } = gateway
  const iam = (params: Record<string, string>) => gateway.call('iam', Object.entries(params))
  const assume = (role: string, more = {}) =>
    gateway.call(
      'sts',
      Object.entries({ Action: 'AssumeRole', RoleArn: `arn:aws:iam:::role/${role}`, RoleSessionName: 'fuzz', ...more }),
      GUEST,
    )
  const trust = JSON.stringify({ Statement: { Effect: 'Allow', Principal: principals[1], Action: 'sts:AssumeRole' } })
  for (const RoleName of ['fixed', 'changed']) await must(iam({ Action: 'CreateRole', RoleName, AssumeRolePolicyDocument: trust }))
  await must(gateway.call('sns', Object.entries({ Action: 'CreateTopic', Name: 'guarded' })))
  return {
    ...gateway,
    generate(draw) {
      const kind = draw.pick(['bucket', 'bucket', 'identity', 'trust', 'session', 'topic'])
      const policy = mutateJson(draw, policyOf(draw, kind), { words, max: kind === 'bucket' ? 20_000 : 2000 })
      return { kind, policy, agent: draw.chance(0.3) ? 'a'.repeat(8000) : oddText(draw) }
    },
    async send({ kind, policy, agent }) {
      const get = (headers = {}, keys = GUEST) => s3(request('GET /BUCKET/key', { 'user-agent': agent, ...headers }), keys)
      if (kind === 'bucket') await gateway.newBucket()
      const answer = await {
        bucket: () => s3(request('PUT /BUCKET?policy', {}, policy)),
        identity: () => iam({ Action: 'PutUserPolicy', UserName: 'guest', PolicyName: 'p', PolicyDocument: policy }),
        trust: () => iam({ Action: 'UpdateAssumeRolePolicy', RoleName: 'changed', PolicyDocument: policy }),
        session: () => assume('fixed', { Policy: policy }),
        topic: () =>
          gateway.call('sns', Object.entries({ Action: 'SetTopicAttributes', TopicArn, AttributeName: 'Policy', AttributeValue: policy })),
      }[kind]()
      if (!answer.ok) return false
      if (kind === 'trust') await assume('changed')
      else if (kind === 'topic') await gateway.call('sns', Object.entries({ Action: 'GetTopicAttributes', TopicArn }), GUEST)
      else if (kind === 'session') {
        const keys = { accessKey: elementOf(answer, 'AccessKeyId'), secretKey: elementOf(answer, 'SecretAccessKey') }
        await get({ 'x-amz-security-token': elementOf(answer, 'SessionToken') }, keys)
      } else {
        await get()
        await s3(request('PUT /BUCKET/guest/key', {}, CONTENT), GUEST)
        await s3(request('GET /BUCKET?policyStatus'))
      }
      return true
    },
  }
}
