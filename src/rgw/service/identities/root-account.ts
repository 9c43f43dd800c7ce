// The account of the gateway's initial user. The setup file and single sign-on create their users in it, and name its policies.

import { SepiolaError } from '../../../base/mod.ts'
import { accountOf, type Membership, membershipFor, scopeOf } from '../../access/accounts.ts'
import { builtInPolicies, MINIO_POLICY } from '../../access/policies/built-in.ts'
import { policyArn } from '../../storage/identities/managed-policies.ts'
import { policyName } from '../../storage/identities/policy-names.ts'
import type { User } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

/** @throws SepiolaError ENOENT. */
export async function rootAccountOf(store: Store, rootKey: string): Promise<{ readonly root: User; readonly membership: Membership }> {
  const root = await store.users.byAccessKey(rootKey)
  if (!root) throw new SepiolaError('ENOENT', "the root user's access key has been removed; restart the server to restore it")
  return { root, membership: membershipFor(root) }
}

/** Returns the ARNs of an account's policies by name. Its own policies replace MinIO's built-in policies. */
export async function policyArnsOf(store: Store, account: Membership): Promise<Map<string, string>> {
  const own = (await store.policies.list(scopeOf(account))).filter((policy) => accountOf(policy) === accountOf(account))
  const arns = [...builtInPolicies.keys().filter((arn) => arn.startsWith(MINIO_POLICY)), ...own.map(policyArn)]
  return new Map(arns.map((arn) => [policyName(arn), arn]))
}
