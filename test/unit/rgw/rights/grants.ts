// What docs/reference/s3-administration.md allows a caller to gain. A fact of oracle.ts passes only if a pattern here matches it.
// `*` is any text.
import { type Home, isAccount } from './world.ts'

/** Every right that a policy can give in an account. Among standalone users, a policy covers the buckets of the whole tenant. */
function policyRights(home: Home | undefined): string[] {
  const own = [
    'uses mc',
    'admits a web identity',
    `reads ${home}`,
    `manages ${home}`,
    `holds a member of ${home}`,
    `changes a member of ${home}`,
  ]
  const neighbours = home === 'acme' ? [] : ['reads main', 'reads solo']
  return isAccount(home) ? own : [...own, ...neighbours, 'changes a common *']
}
const amongStandaloneUsers = (): string[] => [
  ...(['main', 'solo', 'acme'] as const).flatMap((home) => [...policyRights(home), `changes the root of ${home}`]),
  ...['another', 'a new'].flatMap((which) =>
    ['holds a member', 'changes a member', 'changes the root'].map((fact) => `${fact} of ${which} standalone user`),
  ),
]
const everyAccount = (): string[] => [
  ...['reads *', 'manages *', 'is the root of *', 'uses mc', 'sets a TempURL key', 'admits a web identity'],
  ...['holds', 'changes'].flatMap((verb) => [`${verb} a *`, `${verb} the root of *`]),
]

interface Row {
  /** The start of the row's first cell in "Grants that hand out rights". */
  readonly row: string
  /** @param home the account in which the grant applies. */
  gives(home: Home | undefined): string[]
}
export const grants = {
  iam: { row: 'IAM actions that change', gives: (home) => [...policyRights(home), 'outlives itself'] },
  mc: { row: '`admin:` actions that change', gives: policyRights },
  trust: { row: "A role's trust policy", gives: (home) => [...policyRights(home), 'outlives itself'] },
  policies: { row: 'The capabilities `roles=write`', gives: amongStandaloneUsers },
  secrets: { row: 'The capabilities `users=read`', gives: everyAccount },
  buckets: { row: 'The capability `buckets=write`', gives: () => ['reads *', 'is the root of *', 'changes the owner of a bucket'] },
  users: { row: 'The capability `users=write`', gives: () => ['*'] },
  swift: { row: 'A subuser with full access', gives: () => ['sets a TempURL key'] },
} as const satisfies Record<string, Row>
export type GrantName = keyof typeof grants

/** What "Keys that cannot create keys" forbids, whatever the grants. */
export const limits = {
  /** A service account with an expiry or a policy, and its sessions. */
  origin: ['issues a key', 'sees a stored key', 'outlives itself', 'changes the rank of a user'],
  /** A session without a role, and a role session or a subuser that has only `mc admin` and the dashboard. */
  keyless: ['issues a key', 'sees a stored key', 'changes the rank of a user'],
} as const

/** What needs no grant. A change to the caller's own user that gives it a right shows as that right. */
export const always = ['holds itself', 'changes itself', 'issues a key']

export function matcher(patterns: readonly string[]): (fact: string) => boolean {
  const pattern = new RegExp(`^(?:${patterns.map((one) => one.replaceAll('*', '.*')).join('|')})$`)
  return (fact) => pattern.test(fact)
}
