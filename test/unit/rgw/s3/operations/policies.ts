// Gives a caller exactly the permissions that a test names: through a bucket policy, or through the policy of a role session.
import type { S3 } from '@aws-sdk/client-s3'
import { withSetting } from '../../../../../src/rgw/storage/buckets/settings.ts'
import type { Fixture } from '../../harness.ts'
import { sendSigned } from '../../wire.ts'

export interface Statement {
  readonly Effect?: 'Deny'
  readonly Action: string | readonly string[]
  readonly Resource?: string | readonly string[]
  readonly NotResource?: string
  readonly Principal?: unknown
  readonly Condition?: object
}

export const arnOf = (bucket: string, key?: string): string => `arn:aws:s3:::${bucket}${key === undefined ? '' : `/${key}`}`
const documentOf = (statements: readonly Statement[], defaults: Partial<Statement>): string =>
  JSON.stringify({
    Version: '2012-10-17',
    Statement: statements.map((one) => ({ Effect: 'Allow', ...defaults, ...(one.NotResource ? { Resource: undefined } : {}), ...one })),
  })

/** By default a statement is about the user `guest`, the bucket and all of its objects. */
export async function setPolicy({ rgw }: Fixture, bucket: string, ...statements: Statement[]): Promise<void> {
  const text = documentOf(statements, { Principal: { AWS: 'arn:aws:iam:::user/guest' }, Resource: [arnOf(bucket), arnOf(bucket, '*')] })
  await rgw.store.buckets.update(bucket, (current) => withSetting(current, 'policy', statements.length > 0 ? Buffer.from(text) : undefined))
}

async function callService(fixture: Fixture, service: 'iam' | 'sts', params: Record<string, string>): Promise<string> {
  const body = new URLSearchParams({ Version: service === 'iam' ? '2010-05-08' : '2011-06-15', ...params }).toString()
  const reply = await sendSigned(fixture, 'POST', '/', { service, body, headers: { 'content-type': 'application/x-www-form-urlencoded' } })
  if (reply.status !== 200) throw new Error(reply.body)
  return reply.body
}

/** A role of the first user that may do everything in S3. */
export async function createRole(fixture: Fixture): Promise<void> {
  const trust = documentOf([{ Action: 'sts:AssumeRole', Principal: { AWS: 'arn:aws:iam:::user/tester' } }], {})
  await callService(fixture, 'iam', { Action: 'CreateRole', RoleName: 'worker', AssumeRolePolicyDocument: trust })
  const PolicyDocument = documentOf([{ Action: 's3:*', Resource: '*' }], {})
  await callService(fixture, 'iam', { Action: 'PutRolePolicy', RoleName: 'worker', PolicyName: 'all', PolicyDocument })
}

/** A session of that role, limited to the statements. */
export async function sessionWith(fixture: Fixture, ...statements: Statement[]): Promise<S3> {
  const Policy = documentOf([{ Action: 's3:GetObjectTorrent' }, ...statements], { Resource: '*' })
  const reply = await callService(fixture, 'sts', {
    Action: 'AssumeRole',
    RoleArn: 'arn:aws:iam:::role/worker',
    RoleSessionName: 'job',
    Policy,
  })
  const text = (name: string): string => new RegExp(`<${name}>([^<]*)`).exec(reply)?.[1] ?? ''
  return fixture.client({
    credentials: { accessKeyId: text('AccessKeyId'), secretAccessKey: text('SecretAccessKey'), sessionToken: text('SessionToken') },
  })
}
