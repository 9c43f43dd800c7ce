// Public policies: detects a policy that grants access to principals that it does not name (S3 user guide, "The meaning of 'public'").

import { isFixed } from '../principals.ts'
import { type AddressRange, parseRange } from './address.ts'
import type { Condition } from './conditions.ts'
import type { Policy, Statement } from './policy.ts'

/** Keys that identify the requester if a condition restricts them to fixed values. */
const naming = new Set([
  'aws:sourceip',
  'aws:sourcearn',
  'aws:sourceaccount',
  'aws:userid',
  'aws:username',
  'aws:principalarn',
  'aws:principalaccount',
])
const fixing = /^(ForAnyValue:)?(StringEquals|StringEqualsIgnoreCase|StringLike|ArnEquals|ArnLike|IpAddress)$/i

/** AWS treats a range as public if it is wider than /8 (IPv4) or /32 (IPv6). */
const isNarrow = ({ bits, prefix }: AddressRange): boolean => prefix >= (bits === 32 ? 8 : 32)

function names({ operator, key, values }: Condition): boolean {
  if (!naming.has(key) || !fixing.test(operator) || values.length === 0) return false
  return values.every((value) => {
    if (key !== 'aws:sourceip') return !/[*?]|\$\{/.test(value) && value.toLowerCase() !== 'anonymous'
    const range = parseRange(value)
    return range !== undefined && isNarrow(range)
  })
}

const isPublicStatement = ({ effect, principals, conditions, unsupported }: Statement): boolean =>
  effect === 'Allow' && unsupported === undefined && principals !== undefined && !isFixed(principals) && !conditions.some(names)

export const isPublicPolicy = ({ statements }: Policy): boolean => statements.some(isPublicStatement)
