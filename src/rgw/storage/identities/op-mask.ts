// Ceph's operation mask, which limits a user to reading, writing or deleting. A user's record stores the kinds that the mask excludes.

import { settingPolicy } from '../../access/policies/built-in.ts'
import { knownActions } from '../../access/policies/known-actions.ts'
import type { Policy } from '../../access/policies/policy.ts'
import { invalid } from './records.ts'

const kinds = ['read', 'write', 'delete']
const NONE = '<none>'

/** Parses a mask such as `read, write`, and returns the kinds that it excludes. @throws SepiolaError EINVAL. */
export function parseOpMask(text: string): string[] {
  const given = text.split(/[\s,]+/).filter((word) => word !== '' && word !== NONE)
  if (given.some((word) => word !== '*' && !kinds.includes(word)))
    throw invalid(`invalid operation mask '${text}': expected a list of read, write and delete, or *`)
  return given.includes('*') ? [] : kinds.filter((kind) => !given.includes(kind))
}
export const opMaskText = (denied: readonly string[] = []): string => kinds.filter((kind) => !denied.includes(kind)).join(', ') || NONE

/** As in Ceph, removing a setting such as a bucket policy counts as a write. */
const kindOf = (action: string): string =>
  /^s3:(?:Get|List)/.test(action)
    ? 'read'
    : /^s3:(?:Delete(?:Bucket|Object|ObjectVersion)|AbortMultipartUpload|ReplicateDelete)$/.test(action)
      ? 'delete'
      : 'write'

/** Returns the policies that enforce a mask on S3 and Swift requests. */
export function opMaskPolicies(denied: readonly string[] | undefined): Policy[] {
  if (!denied?.length) return []
  const Action = knownActions.filter((action) => action.startsWith('s3:') && denied.includes(kindOf(action)))
  const document = JSON.stringify({ Version: '2012-10-17', Statement: { Effect: 'Deny', Action, Resource: '*' } })
  return [settingPolicy(document, `the operation mask '${opMaskText(denied)}'`)]
}
