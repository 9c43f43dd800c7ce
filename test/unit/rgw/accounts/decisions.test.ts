// Access decisions for every combination of requester, bucket owner and grant, against the rules of AWS's "Policy evaluation logic".
import { expect, test } from 'vitest'
import { accountIdOf } from '../../../../src/rgw/access/accounts.ts'
import { decide } from '../../../../src/rgw/access/decide.ts'
import { parsePolicy } from '../../../../src/rgw/access/policies/parse-policy.ts'
import type { Policy, Requester } from '../../../../src/rgw/access/policies/policy.ts'
import { allow, policy } from '../iam/harness.ts'

const [A, B] = ['111111111111', 'RGW22222222222222222']
const ACTION = 's3:ListBucket'
const identity = (Effect: string, Action = ACTION): Policy => parsePolicy(policy({ ...allow(Action), Effect }), { kind: 'identity' }, 'p')
const owner = (id: string, tenant = '') => ({ id, displayName: '', maxBuckets: 0, tenant })
const role = { name: 'job', path: '/', id: 'AROA1', session: 's' }

interface Caller {
  readonly who: Omit<Requester, 'policies' | 'admin'>
  readonly isRoot: boolean
  /** The account field of its ARNs. */
  readonly account: string
  /** Its own ARN without the prefix; undefined for a root user. */
  readonly self?: string
}
const callers: Record<string, Caller> = {
  root: { who: { uid: 'r', accountId: A, accountRoot: true, owner: owner(A) }, isRoot: true, account: A },
  user: { who: { uid: 'u', name: 'ann', accountId: A, owner: owner(A) }, isRoot: false, account: A, self: 'user/ann' },
  session: { who: { uid: 'u', role, accountId: A, owner: owner(A) }, isRoot: false, account: A, self: 'assumed-role/job/s' },
  standalone: { who: { uid: 'sam', owner: owner('sam') }, isRoot: true, account: accountIdOf('sam'), self: 'user/sam' },
  "standalone user's user": {
    who: { uid: 'ann', rootUid: 'sam', owner: owner('sam') },
    isRoot: false,
    account: accountIdOf('sam'),
    self: 'user/ann',
  },
  tenant: { who: { uid: 't$tom', owner: owner('t$tom', 't') }, isRoot: true, account: 't', self: 'user/tom' },
}
const owners = [A, B, 'sam', 'other', 't$tom']
const grants = ['none', 'self', 'account', 'anybody', 'namesake', 'acl', 'deny self', 'deny account', 'deny namesake'] as const
const ownPolicies = ['none', 'Allow', 'Deny'] as const
const boundaries = ['none', 'wide', 'narrow'] as const

const combinations = owners.flatMap((of) =>
  grants.flatMap((grant) => ownPolicies.flatMap((own) => boundaries.map((boundary) => ({ of, grant, own, boundary })))),
)
type Combination = (typeof combinations)[number]

function expected({ who, isRoot, self }: Caller, { of, grant, own, boundary }: Combination): boolean {
  // A Deny with any account ID applies to a namesake in the shared namespace, whose ARNs had no account in earlier releases.
  const deniesNamesake = grant === 'deny namesake' && self !== undefined && who.accountId === undefined && who.owner?.tenant === ''
  if (own === 'Deny' || grant === 'deny self' || grant === 'deny account' || deniesNamesake) return false
  const isSame = who.owner?.id === of
  const isShared = who.accountId === undefined && who.owner?.tenant === '' && (of === 'sam' || of === 'other')
  if (!isSame && !isShared)
    return boundary !== 'narrow' && (isRoot || own === 'Allow') && ['self', 'account', 'anybody', 'acl'].includes(grant)
  if (grant === 'self' && self !== undefined) return true
  if (boundary === 'narrow') return false
  return own === 'Allow' || grant === 'anybody' || (isRoot && (isSame || ['self', 'account', 'acl'].includes(grant)))
}

function actual({ who, account, self = 'root' }: Caller, { of, grant, own, boundary }: Combination): boolean {
  const arn = (field: string, name: string) => ({ AWS: `arn:aws:iam::${field}:${name}` })
  const named = { self: arn(account, self), account: arn(account, 'root'), namesake: arn('999999999999', self), anybody: '*' }
  const Principal = named[grant.replace('deny ', '') as keyof typeof named]
  const statement = { ...allow(ACTION), Principal, Effect: grant.startsWith('deny') ? 'Deny' : 'Allow' }
  const requester = {
    ...who,
    admin: false,
    policies: own === 'none' ? [] : [identity(own)],
    boundary: boundary === 'none' ? undefined : identity('Allow', boundary === 'wide' ? '*' : 's3:PutObject'),
  }
  const bucket = {
    owner: of,
    isOwnedByAccount: of === A || of === B,
    tenant: of === 't$tom' ? 't' : '',
    policy: Principal ? parsePolicy(policy(statement), { kind: 'bucket' }, 'b') : undefined,
    acl: grant === 'acl' ? [{ id: who.owner?.id, permission: 'READ' as const }] : undefined,
    ownership: 'ObjectWriter' as const,
    isPolicyPublic: false,
    ignorePublicAcls: false,
    restrictPublicBuckets: false,
  }
  return decide({ who: requester, action: ACTION, resource: 'arn:aws:s3:::b', keys: () => undefined }, bucket).allowed
}

test.each(Object.entries(callers))('a %s gets the access that both sides give it', (_name, caller) => {
  expect(combinations.filter((one) => actual(caller, one) !== expected(caller, one))).toEqual([])
  expect(new Set(combinations.map((one) => expected(caller, one))).size).toBe(2)
})
