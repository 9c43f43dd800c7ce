// Accounts, as Ceph's "User Accounts" describes them. An account owns the buckets and objects that its users and roles create.

import { pb } from '../../../../proto/mod.ts'
import { checkOptions, SepiolaError } from '../../../base/mod.ts'
import type { Env } from '../../../env/mod.ts'
import { accountIdOf, isAccountId, isTenant } from '../../access/accounts.ts'
import type { Pools } from '../../common/rados.ts'
import type { Threads } from '../../common/threads/mod.ts'
import { TtlCache } from '../buckets/cache.ts'
import { decodeRecord, encodeRecord } from '../buckets/layout.ts'
import { type Quota, quotaOf, quotaRecord } from './quota.ts'
import { invalid } from './records.ts'
import { Table, type TableFormat } from './table.ts'

/** The limits of an account. A negative value imposes no limit of the account's own, except for `maxBuckets`. */
export interface AccountLimits {
  readonly maxUsers: number
  readonly maxRoles: number
  readonly maxGroups: number
  /** For each user. */
  readonly maxAccessKeys: number
  /** As for a user: 0 imposes no limit, and a negative value allows no new bucket. */
  readonly maxBuckets: number
}
export interface Account extends AccountLimits {
  readonly id: string
  /** Unique unless empty. */
  readonly name: string
  /** Unique unless empty. */
  readonly email: string
  readonly tenant: string
  readonly createdMs: number
  readonly quota?: Quota | undefined
  /** The quota of each bucket that has none of its own. */
  readonly bucketQuota?: Quota | undefined
}
export type NewAccount = { readonly [field in 'id' | 'name' | 'email' | 'tenant' | keyof AccountLimits]?: Account[field] | undefined }

const defaultLimits: AccountLimits = { maxUsers: 1000, maxRoles: 1000, maxGroups: 1000, maxAccessKeys: 4, maxBuckets: 1000 }
const limitNames = Object.keys(defaultLimits) as (keyof AccountLimits)[]
const ACCOUNTS_MAX = 10_000
/** The most users, groups, roles or policies in a namespace, whatever its account allows. */
const ENTITIES_MAX = 100_000
const ALL = ''

const format: TableFormat<Account> = {
  table: 'accounts',
  noun: 'account',
  nameOf: ({ id }) => id,
  encode: (account) =>
    encodeRecord(pb.RgwAccount, { ...account, quota: quotaRecord(account.quota), bucketQuota: quotaRecord(account.bucketQuota) }),
  decode(bytes) {
    const record = decodeRecord(pb.RgwAccount, bytes, 'an account')
    const { id, name, email, tenant, createdMs, maxUsers, maxRoles, maxGroups, maxAccessKeys, maxBuckets } = record
    const limits = { maxUsers, maxRoles, maxGroups, maxAccessKeys, maxBuckets }
    return { id, name, email, tenant, createdMs, ...limits, quota: quotaOf(record.quota), bucketQuota: quotaOf(record.bucketQuota) }
  },
}

function check(account: Account): void {
  const { id, name, email, tenant } = account
  if (!isAccountId(id)) throw invalid(`invalid account ID '${id}': expected 12 digits, or RGW and 17 digits`)
  if (!/^[^\p{Cc}\p{Cs}$:]{0,128}$/u.test(name))
    throw invalid(`invalid account name '${name}': expected at most 128 characters without '$', ':' or control characters`)
  if (!/^[^\p{Cc}\p{Cs}]{0,320}$/u.test(email)) throw invalid('invalid email address: expected at most 320 printable characters')
  if (tenant !== '' && !isTenant(tenant))
    throw invalid(`invalid tenant '${tenant}': expected 1 to 64 letters, digits or underscores, other than 'oidc'`)
  for (const limit of limitNames) {
    if (account[limit] !== (account[limit] | 0)) throw invalid(`invalid value ${account[limit]} for ${limit}: expected a 32-bit integer`)
  }
}

export class Accounts {
  readonly #env: Pick<Env, 'clock' | 'random'>
  readonly #users: Pools['users']
  readonly #table: Table<Account>
  readonly #cache: TtlCache<Account | undefined>
  readonly #gate: Pools['format']

  constructor(env: Pick<Env, 'clock' | 'random'>, pools: Pick<Pools, 'users' | 'format'>, threads: Threads, onChange?: () => void) {
    this.#gate = pools.format
    this.#env = env
    this.#users = pools.users
    this.#cache = new TtlCache(env.clock, threads, 'accounts')
    this.#table = new Table(threads, pools.users.withNamespace('iam'), format, () => {
      this.#cache.clear()
      onChange?.()
    })
  }

  /** @throws SepiolaError EEXIST (ID, name or email address), EINVAL, EDQUOT. */
  async create(given: NewAccount = {}): Promise<Account> {
    const numbers = Object.fromEntries(limitNames.map((name) => [name, 'number' as const]))
    given = checkOptions(given as object, { id: 'string', name: 'string', email: 'string', tenant: 'string', ...numbers })
    const id = given.id ?? accountIdOf(Buffer.from(this.#env.random.bytes(16)).toString('base64'))
    const chosen = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
    const account = { name: '', email: '', tenant: '', ...defaultLimits, ...chosen, id, createdMs: this.#env.clock.now() }
    check(account)
    await this.#gate.require('an account')
    // Buckets, ACLs and policies name accounts and standalone users in the same fields.
    for await (const { oid } of given.id === undefined ? [] : this.#users.list()) {
      if (accountIdOf(oid) === id) throw new SepiolaError('EEXIST', `account ID '${id}' already belongs to user '${oid}'`)
    }
    return this.#table.create(ALL, account, ACCOUNTS_MAX, () => this.#checkUnique(account))
  }
  async #checkUnique({ id, name, email, tenant }: Account): Promise<void> {
    for (const other of name === '' && email === '' ? [] : await this.list()) {
      if (other.id === id) continue
      if (name !== '' && other.name === name && other.tenant === tenant)
        throw new SepiolaError('EEXIST', `account name '${name}' already belongs to account '${other.id}'`)
      if (email !== '' && other.email.toLowerCase() === email.toLowerCase())
        throw new SepiolaError('EEXIST', `email address '${email}' already belongs to account '${other.id}'`)
    }
  }

  async find(id: string): Promise<Account | undefined> {
    return isAccountId(id) ? this.#table.find(ALL, id) : undefined
  }
  /** Like `find`, but the result is cached for 5 seconds. */
  brief(id: string): Promise<Account | undefined> {
    return this.#cache.get(id, () => this.find(id))
  }
  /** @throws SepiolaError ENOENT. */
  async info(id: string): Promise<Account> {
    const account = await this.find(id)
    if (!account) throw new SepiolaError('ENOENT', `account '${id}' does not exist`)
    return account
  }
  async byName(name: string, tenant = ''): Promise<Account | undefined> {
    return (await this.list()).find((one) => name !== '' && one.name === name && one.tenant === tenant)
  }
  async byEmail(email: string): Promise<Account | undefined> {
    return (await this.list()).find((one) => email !== '' && one.email.toLowerCase() === email.toLowerCase())
  }
  /** Lists all accounts, sorted by ID. */
  list(): Promise<Account[]> {
    return this.#table.list(ALL)
  }
  /** Returns the limit that applies in a namespace. @throws SepiolaError ENOENT. */
  async limit(scope: string, name: keyof AccountLimits | 'maxPolicies'): Promise<number> {
    const account = scope === '' ? undefined : await this.info(scope)
    const own = name === 'maxPolicies' ? -1 : (account?.[name] ?? -1)
    return own < 0 ? ENTITIES_MAX : Math.min(own, ENTITIES_MAX)
  }

  /** The ID and the tenant cannot change. @throws SepiolaError ENOENT, EEXIST, EINVAL, and any error from `change`. */
  update(id: string, change: (account: Account) => Account): Promise<Account> {
    return this.#table.update(ALL, id, async (before) => {
      const account = change(before)
      if (account.id !== before.id || account.tenant !== before.tenant) throw invalid("an account's ID and tenant cannot be changed")
      check(account)
      if (account.name !== before.name || account.email !== before.email) await this.#checkUnique(account)
      return account
    })
  }
  /** Removes the record without looking at what the account owns. The caller checks that. @throws SepiolaError ENOENT. */
  removeRecord(id: string): Promise<void> {
    return this.#table.remove(ALL, id)
  }
}
