// The names of managed policies. IAM allows few characters, but MinIO allows almost any, so that a policy can have the name of a group of
// an identity provider. An ARN separates the name from its path by the last slash, so it escapes the name's own slashes.
import { quote } from '../../access/policies/policy-error.ts'
import { invalid } from './records.ts'

const NAME_MAX = 256

/** Whether IAM allows the name. Release 0.2.0 knows no others. */
export const isIamPolicyName = (name: string): boolean => /^[\w+=,.@-]{1,128}$/.test(name)

/** Validates the name of a managed policy, and returns it. @throws SepiolaError EINVAL. */
export function checkPolicyName(name: string): string {
  if (name.length <= NAME_MAX && /^[^\p{Cc}\p{Cs}\uFFFE\uFFFF]+$/u.test(name) && name.trim() === name) return name
  throw invalid(
    `invalid policy name ${quote(name)}: expected 1 to ${NAME_MAX} characters, without control characters and without a space at either end`,
  )
}

/** Returns a name as the last part of an ARN. */
export const nameInArn = (name: string): string => name.replaceAll('%', '%25').replaceAll('/', '%2F')
/** Returns the name of the policy with this ARN. */
export const policyName = (arn: string): string =>
  arn
    .slice(arn.lastIndexOf('/') + 1)
    .replaceAll('%2F', '/')
    .replaceAll('%25', '%')
