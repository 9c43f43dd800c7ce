// The parts that the records of users, roles, groups and policies have in common, and their validation.

import type { pb } from '../../../../proto/mod.ts'
import { causedBy } from '../../../base/causes.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { Random } from '../../../env/mod.ts'
import type { Membership } from '../../access/accounts.ts'
import { parsePolicy } from '../../access/policies/parse-policy.ts'
import { PolicyError } from '../../access/policies/policy-error.ts'

/** A name-value pair. */
export interface NameValue {
  readonly name: string
  readonly value: string
}

export const invalid = (message: string): SepiolaError => new SepiolaError('EINVAL', message)

export const namedOf = (pairs: readonly pb.RgwPair.$Properties[]): NameValue[] =>
  pairs.map(({ name, value }) => ({ name: name ?? '', value: value ?? '' }))

/** Returns only the membership fields of a record or an entity, without the empty ones. */
export const membershipOf = ({ accountId, rootUid }: Membership): Membership => (accountId ? { accountId } : rootUid ? { rootUid } : {})

/** Returns a new unique ID in AWS's form, such as AROA... for a role. */
export const newEntityId = (random: Random, prefix: string): string => prefix + Buffer.from(random.bytes(8)).toString('hex').toUpperCase()

/** Validates the IAM name of a `noun`, and returns it. @throws SepiolaError EINVAL. */
export function checkName(noun: string, name: string, max: number): string {
  if (name.length > max || !/^[\w+=,.@-]+$/.test(name))
    throw invalid(`invalid ${noun} name '${name}': expected 1 to ${max} letters, digits or characters from + = , . @ _ -`)
  return name
}
/** Validates the IAM path of a `noun`, and returns it. @throws SepiolaError EINVAL. */
export function checkPath(noun: string, path: string): string {
  if (!/^\/(?:[\x21-\x7e]{0,510}\/)?$/.test(path))
    throw invalid(`invalid ${noun} path '${path}': expected up to 512 printable ASCII characters that start and end with '/'`)
  return path
}

/**
 * The maximum size of a trust policy, of a managed policy, and of all inline policies of a user, group or role, excluding white space. AWS
 * allows at most half of this.
 */
export const POLICIES_MAX = 20_480

export const policySize = (text: string): number => text.replace(/\s/g, '').length

export const invalidPolicy = (why: string): SepiolaError => causedBy(invalid(`the policy is not valid: ${why}`), { kind: 'invalid-policy' })

/** Validates an identity-based policy or a trust policy, and returns it. @throws SepiolaError EINVAL. */
export function checkPolicy(text: string, kind: 'identity' | 'trust'): string {
  if (policySize(text) > POLICIES_MAX) throw invalidPolicy(`it has more than ${POLICIES_MAX} characters`)
  try {
    parsePolicy(text, { kind }, '')
    return text
  } catch (error) {
    if (error instanceof PolicyError) throw invalidPolicy(error.message)
    throw error
  }
}

/** Of concurrent changes to one record, one succeeds in each round. Terraform sends ten at a time by default. */
export const UPDATE_ATTEMPTS = 100
