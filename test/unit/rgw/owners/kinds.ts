// The kinds of user that can own buckets. The gateway's tests run for each of them.
import type { Membership } from '../../../../src/rgw/access/accounts.ts'

export const ACCOUNT = '900000000001'
const TENANT = 'acme'

export interface Kind extends Membership {
  readonly tenant?: string
  readonly admin?: boolean
  readonly accountRoot?: boolean
  /** Its buckets pass to another account as it creates them, with a policy that allows it everything. */
  readonly isGuest?: boolean
}

export const KINDS = {
  'an admin': { admin: true },
  'a standalone user': {},
  "an account's root": { accountId: ACCOUNT, accountRoot: true },
  "an account's IAM user": { accountId: ACCOUNT },
  'a user in a tenant': { tenant: TENANT },
  'an IAM user of a user in a tenant': { tenant: TENANT, rootUid: `${TENANT}$parent` },
  'the root of an account in a tenant': { tenant: TENANT, accountId: ACCOUNT, accountRoot: true },
  'a caller from another account': { accountId: ACCOUNT, isGuest: true },
} satisfies Record<string, Kind>
export type KindName = keyof typeof KINDS

export function kindNamed(name: string): Kind {
  if (!Object.hasOwn(KINDS, name)) throw new Error(`'${name}' is not a kind of owner; use one of: ${Object.keys(KINDS).join(', ')}`)
  return KINDS[name as KindName]
}
