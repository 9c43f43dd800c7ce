// The caller's account as MinIO's clients see it: users, groups and policies by name. Entities of other accounts are reported as missing,
// even if they share the namespace.

import { accountOf, arnAccount, type Membership, membershipFor, scopeOf, userName } from '../../access/accounts.ts'
import { builtInPolicies, MINIO_POLICY } from '../../access/policies/built-in.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { ServiceError } from '../../common/service-error.ts'
import { type IamEquivalent, rootUsersOf } from '../../service/identities/permissions/minio.ts'
import type { Store } from '../../service/store.ts'
import type { Group } from '../../storage/identities/groups.ts'
import { defaultDocument, type ManagedPolicy, policyArn } from '../../storage/identities/managed-policies.ts'
import { nameInArn, policyName } from '../../storage/identities/policy-names.ts'
import type { User } from '../../storage/identities/users.ts'
import type { AdminCall } from './call.ts'

/** A built-in or customer-managed policy. */
export interface NamedPolicy {
  readonly name: string
  readonly arn: string
  readonly document: string
  /** Undefined for a built-in policy. */
  readonly stored?: ManagedPolicy
}

const named = (stored: ManagedPolicy): NamedPolicy => ({
  name: stored.name,
  arn: policyArn(stored),
  document: defaultDocument(stored),
  stored,
})
const builtIn: readonly NamedPolicy[] = [...builtInPolicies].map(([arn, document]) => ({ name: policyName(arn), arn, document }))

export const noSuch = (kind: 'User' | 'Group' | 'Policy', name: string): ServiceError =>
  new ServiceError(`XMinioAdminNoSuch${kind}`, `The ${kind.toLowerCase()} ${quote(name)} does not exist.`, 404)
export const notAllowed = (message: string): ServiceError => new ServiceError('XMinioIAMActionNotAllowed', message, 403)

export class Account {
  readonly membership: Membership
  readonly scope: string
  /** The account ID, or the uid of the standalone user that is the root. */
  readonly owner: string
  readonly #call: AdminCall
  readonly #store: Store

  constructor(call: AdminCall) {
    this.membership = membershipFor(call.requester)
    this.scope = scopeOf(this.membership)
    this.owner = accountOf(this.membership) ?? ''
    this.#call = call
    this.#store = call.store
  }

  has(entity: Membership): boolean {
    return accountOf(entity) === this.owner
  }
  isRoot(user: User): boolean {
    return this.has(user) ? user.accountRoot === true : user.uid === this.membership.rootUid
  }

  /** Returns the IAM request for an entity, which need not exist. Without a name, it is a request for a list. */
  iam(action: string, kind: 'user' | 'group' | 'policy', name = '', path = '/'): IamEquivalent {
    const arn = (account: string, at: string): string => `arn:aws:iam::${account}:${kind}${at}${kind === 'policy' ? nameInArn(name) : name}`
    const account = arnAccount(this.membership)
    return { action: `iam:${action}`, resource: arn(account, path), synonym: arn(this.scope, path), alias: arn(account, '/') }
  }
  onUser(action: string, name: string, user: User | undefined): IamEquivalent {
    return this.iam(action, 'user', user ? userName(user) : name, user?.path)
  }

  /** As in MinIO, a root user is not among the users, and names are case-sensitive. */
  async findUser(name: string): Promise<User | undefined> {
    const user = await this.#store.users.byName(this.scope, name)
    return user && this.has(user) && !user.accountRoot && userName(user) === name ? user : undefined
  }
  async users(): Promise<User[]> {
    return (await this.#store.users.membersOf(this.owner)).filter(({ accountRoot }) => !accountRoot)
  }
  roots(): Promise<User[]> {
    return rootUsersOf(this.#call)
  }

  /** Returns a user's name. The name of a root user is its access key. */
  nameOf(user: User): string {
    const keys = this.isRoot(user) ? user.keys.filter(({ service, subuser }) => !service && !subuser) : []
    return (keys.find(({ accessKey }) => accessKey === this.#call.accessKey) ?? keys[0])?.accessKey ?? userName(user)
  }
  /** Returns the user or root user that has an access key. */
  async holderOf(accessKey: string): Promise<User | undefined> {
    const cached = /^[\x21-\x2e\x30-\x7e]{1,128}$/.test(accessKey) ? await this.#store.users.byAccessKey(accessKey) : undefined
    const user = cached && (await this.#store.users.find(cached.uid))
    return user && (this.has(user) || this.isRoot(user)) ? user : undefined
  }
  /** Finds a user by its name, or a root user by its access key. */
  async findParent(name: string): Promise<User | undefined> {
    const user = (await this.findUser(name)) ?? (await this.holderOf(name))
    const isNamed = (one: User): boolean =>
      this.isRoot(one) ? one.keys.some((key) => key.accessKey === name && !key.service) : userName(one) === name
    return user && isNamed(user) ? user : undefined
  }

  async findGroup(name: string): Promise<Group | undefined> {
    const group = await this.#store.groups.find(this.scope, name)
    return group?.name === name && this.has(group) ? group : undefined
  }
  async groups(): Promise<Group[]> {
    return (await this.#store.groups.list(this.scope)).filter((group) => this.has(group))
  }

  /** The account's own policy replaces a built-in policy of the same name. */
  async findPolicy(name: string): Promise<NamedPolicy | undefined> {
    const stored = await this.#store.policies.find(this.scope, name)
    return stored && this.has(stored) ? named(stored) : builtIn.find((policy) => policy.name === name)
  }
  /** Omits AWS's built-in policies, although they can be attached by name. */
  async policies(): Promise<NamedPolicy[]> {
    const own = (await this.#store.policies.list(this.scope)).filter((policy) => this.has(policy)).map(named)
    return [...builtIn.filter(({ name, arn }) => arn.startsWith(MINIO_POLICY) && !own.some((policy) => policy.name === name)), ...own]
  }
}
