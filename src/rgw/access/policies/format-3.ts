// The parts of policies that gateways of format 2 cannot parse. They would deny everything to the policy's user, or fail the bucket's
// requests.

import { OF_FORMAT_4, OF_FORMAT_5 } from '../../common/format-gate.ts'
import { knownActions } from './known-actions.ts'
import { parseStoredPolicy } from './parse-policy.ts'
import { Pattern } from './pattern.ts'

const NEW_ACTIONS = ['s3:TagResource', 's3:UntagResource', 's3:ListTagsForResource']
const OLD_MANAGED_POLICY =
  /^arn:aws:iam::aws:policy\/(?:AdministratorAccess|AmazonS3FullAccess|AmazonS3ReadOnlyAccess|IAMFullAccess|IAMReadOnlyAccess)$/

const isNewAction = (action: string): boolean => {
  const pattern = new Pattern(action.toLowerCase())
  return !knownActions.some((known) => !NEW_ACTIONS.includes(known) && pattern.matches(known.toLowerCase()))
}

/** Returns the features of a policy document that need format 3 or later. */
export function policyFeatures(text: string, kind: 'bucket' | 'identity' | 'trust'): unknown[] {
  const { statements } = parseStoredPolicy(text, kind, '')
  const sources = statements.map(({ source }) => source as Readonly<Record<string, unknown>>)
  const sids = statements.flatMap(({ sid }) => sid || [])
  const actions = kind === 'bucket' ? (sources.flatMap((source) => source['Action'] ?? source['NotAction'] ?? []) as string[]) : []
  const unbounded = kind === 'trust' ? [] : sources.filter((source) => !('Resource' in source || 'NotResource' in source))
  const limitsSignIn =
    /"sts:durationseconds"/i.test(JSON.stringify(sources)) ||
    unbounded.some((source) => /"sts:/i.test(JSON.stringify(source['Action'] ?? '')))
  return [
    new Set(sids).size < sids.length && 'a policy with a repeated Sid',
    unbounded.length > 0 && 'a policy without a Resource',
    limitsSignIn && OF_FORMAT_5.signInRule,
    /["{]jwt:[a-z]/i.test(JSON.stringify(sources)) && OF_FORMAT_4.jwtKey,
    ...actions.filter(isNewAction).map((action) => `a bucket policy with the action ${action}`),
  ]
}

/** Returns the attachments of managed policies that need format 3. */
export const attachmentFeatures = (arns: readonly string[]): string[] =>
  arns.filter((arn) => !OLD_MANAGED_POLICY.test(arn)).map((arn) => `attaching the policy ${arn}`)
