// The managed policies of a user, group or role. A user of single sign-on has two lists: `attached`, which only administrators change, and
// the policies that its latest sign-in has granted. A policy can be in both, and it applies for as long as it is in either.
import type { pb } from '../../../../proto/mod.ts'
import { policyName } from './policy-names.ts'

export interface PolicyLists {
  readonly attached: readonly string[]
  readonly signOn?: { readonly policies: readonly string[] } | undefined
}

const union = (...lists: (readonly string[])[]): string[] => [...new Set(lists.flat())]
const without = (arns: readonly string[], arn: string): string[] => arns.filter((one) => one !== arn)

/** Returns the ARNs of all managed policies that a holder has itself, from either source. */
export const policiesOf = ({ attached, signOn }: PolicyLists): readonly string[] => (signOn ? union(attached, signOn.policies) : attached)

/** Whether a holder has a policy, also as its permissions boundary. */
export const usesPolicy = (holder: PolicyLists & { readonly boundary?: string | undefined }, arn: string): boolean =>
  policiesOf(holder).includes(arn) || holder.boundary === arn

/** Removes an administrator's attachment of a policy. If there is none, it removes the provider's grant, which the next sign-in can renew. */
export function detached<T extends PolicyLists>(holder: T, arn: string): T {
  const { attached, signOn } = holder
  if (!signOn || attached.includes(arn)) return { ...holder, attached: without(attached, arn) }
  return { ...holder, signOn: { ...signOn, policies: without(signOn.policies, arn) } }
}

/** Replaces a policy by another in each list that has it. */
export function withReplacedPolicy<T extends PolicyLists>(holder: T, from: string, to: string): T {
  const replace = (arns: readonly string[]): string[] => union(arns.map((arn) => (arn === from ? to : arn)))
  const { attached, signOn } = holder
  return { ...holder, attached: replace(attached), ...(signOn && { signOn: { ...signOn, policies: replace(signOn.policies).sort() } }) }
}

/**
 * Reads the two lists from a user's record. Release 0.2.0 keeps only their union, and the names that the sign-in has granted. A policy with
 * such a name counts as granted only, as it does in that release, so that no right of a claim becomes permanent.
 */
export function listsOfRecord({ attached, signOn }: pb.RgwUser): { readonly attached: string[]; readonly granted: string[] } {
  if (!signOn) return { attached, granted: [] }
  if (signOn.isApart) return { attached: signOn.attached ?? [], granted: signOn.policies ?? [] }
  // An account's own policy may have replaced the built-in policy that was granted.
  const names = new Set(signOn.policies?.map(policyName))
  const isGranted = (arn: string): boolean => names.has(policyName(arn))
  return { attached: attached.filter((arn) => !isGranted(arn)), granted: attached.filter(isGranted).sort() }
}

/** Returns the fields of a record with these lists. Release 0.2.0 reads their union, so it still applies every Deny after a rollback. */
export function recordOfLists(attached: readonly string[], signOn: pb.RgwSignOn.$Properties | null | undefined) {
  return { attached: union(attached, signOn?.policies ?? []), signOn: signOn && { ...signOn, attached: [...attached], isApart: true } }
}
