// Applies the policies, groups and users of a setup file to the root user's account. Attachments and memberships are only added.

import { accountOf, type Membership, scopeOf, tenantOf } from '../../access/accounts.ts'
import { builtInPolicies, MINIO_POLICY } from '../../access/policies/built-in.ts'
import { type Administration, asOperator } from '../../service/identities/administration.ts'
import { policyFromMinio } from '../../service/identities/minio-dialect.ts'
import { policyArnsOf } from '../../service/identities/root-account.ts'
import type { Store } from '../../service/store.ts'
import { Declared } from '../../storage/declared.ts'
import { type PolicyLists, policiesOf, withReplacedPolicy } from '../../storage/identities/attachments.ts'
import { defaultDocument, policyArn, withDocument } from '../../storage/identities/managed-policies.ts'
import { type AccessKey, type User, uniqueIdOf } from '../../storage/identities/users.ts'
import { fail } from './fields.ts'
import type { Setup } from './file.ts'
import { placeholderInFile } from './secrets.ts'

const union = (present: readonly string[] = [], added: readonly string[]): string[] => [...new Set([...present, ...added])]
const hasAll = (present: readonly string[] = [], wanted: readonly string[]): boolean => wanted.every((one) => present.includes(one))
const stored = (policy: object): string => policyFromMinio(JSON.stringify(policy))

/** Apply all policies first, then the groups, and then the users. */
export class IdentitySetup {
  readonly #store: Store
  readonly #admin: Administration
  readonly #root: User
  readonly #account: Membership
  readonly #scope: string
  #arns: Promise<Map<string, string>> | undefined

  readonly #isWritten: (text: string) => boolean
  readonly #warnings: string[]

  constructor(store: Store, root: User, account: Membership, isWritten: (text: string) => boolean, warnings: string[]) {
    this.#isWritten = isWritten
    this.#warnings = warnings
    this.#store = store
    this.#admin = asOperator(store)
    this.#root = root
    this.#account = account
    this.#scope = scopeOf(account)
  }

  #own<T extends Membership>(found: T | undefined): T | undefined {
    return !found || accountOf(found) === accountOf(this.#account) ? found : fail("the name is in use outside the root user's account")
  }

  async #arnsOf(names: readonly string[]): Promise<string[]> {
    const arns = await (this.#arns ??= policyArnsOf(this.#store, this.#account))
    return names.map((name) => arns.get(name) ?? fail(`the policy '${name}' does not exist`))
  }

  async policy({ name, document: given }: Setup['policies'][number]): Promise<void> {
    const document = stored(given)
    const found = this.#own(await this.#store.policies.find(this.#scope, name))
    const arn = policyArn(found ?? (await this.#admin.createPolicy({ name, document, ...this.#account })))
    if (builtInPolicies.has(MINIO_POLICY + name)) await this.#replace(MINIO_POLICY + name, arn)
    if (found && defaultDocument(found) !== document)
      await this.#admin.updatePolicy(found, (policy) => withDocument(policy, document, this.#store.context.env.clock.now()))
  }

  /** As in MinIO, a policy with the name of a built-in policy replaces it for the users and groups that have it. */
  async #replace(builtIn: string, own: string): Promise<void> {
    const owner = accountOf(this.#account) ?? ''
    const hasIt = (holder: Membership & PolicyLists): boolean => accountOf(holder) === owner && policiesOf(holder).includes(builtIn)
    const replaced = <T extends PolicyLists>(holder: T): T => withReplacedPolicy(holder, builtIn, own)
    for (const { uid } of (await this.#store.users.membersOf(owner)).filter(hasIt)) await this.#admin.updateUser(uid, replaced)
    for (const group of (await this.#store.groups.list(this.#scope)).filter(hasIt)) await this.#admin.updateGroup(group, replaced)
  }

  async group({ name, policies }: Setup['groups'][number]): Promise<void> {
    const attached = union([], await this.#arnsOf(policies))
    const found = this.#own(await this.#store.groups.find(this.#scope, name))
    if (!found) await this.#noteCreated((await this.#admin.createGroup({ name, attached, ...this.#account })).id)
    else if (!hasAll(found.attached, attached))
      await this.#admin.updateGroup(found, (group) => ({ ...group, attached: union(group.attached, attached) }))
  }

  /** Changed secrets come first, so that no other problem keeps an old secret valid. New keys come last, after every declared Deny. */
  async user({ name, secretKey, policies, groups: groupNames, keys }: Setup['users'][number]): Promise<void> {
    const found = this.#own(await this.#store.users.byName(this.#scope, name))
    const services = keys.map(({ policy, ...key }) => ({
      ...key,
      service: { name: '', description: '', policy: policy && stored(policy) },
    }))
    const added: AccessKey[] = []
    for (const key of [...(secretKey === undefined ? [] : [{ accessKey: name, secretKey }]), ...services]) {
      const present = found?.keys.find(({ accessKey }) => accessKey === key.accessKey)
      if (found && present) await this.#changeKey(found.uid, present, key)
      else added.push(key)
    }
    for (const { accessKey } of added)
      if (await this.#store.users.byAccessKey(accessKey)) fail(`another user has the access key '${accessKey}'`)
    const attached = await this.#arnsOf(policies)
    const groups = await Promise.all(groupNames.map((group) => this.#idOfGroup(group)))
    const user = found ?? (await this.#createUser(name))
    if (!hasAll(user.attached, attached) || !hasAll(user.groups, groups))
      await this.#admin.updateUser(user.uid, (now) => ({ attached: union(now.attached, attached), groups: union(now.groups, groups) }))
    for (const key of added) await this.#admin.addKey(user.uid, key)
  }

  async #idOfGroup(name: string): Promise<string> {
    return this.#own(await this.#store.groups.find(this.#scope, name))?.id ?? fail(`the group '${name}' does not exist`)
  }

  #noteCreated(id: string): Promise<void> {
    return new Declared(this.#store.context.pools).addIdentity(id)
  }

  async #createUser(name: string): Promise<User> {
    const tenant = tenantOf(this.#root.uid)
    const uid = this.#scope === '' ? name : `${tenant && `${tenant}$`}${this.#scope}-${name}`
    const user = await this.#admin.createUser({ uid, displayName: name, keyless: true, ...this.#account })
    await this.#noteCreated(uniqueIdOf(user))
    return user
  }

  /** The key keeps its status, its expiry, and a policy that the file does not replace. */
  async #changeKey(uid: string, found: AccessKey, wanted: AccessKey): Promise<void> {
    const { accessKey } = wanted
    const old = found.secretKey
    const keepsDollars =
      old !== wanted.secretKey && old.split('$$').join('$') === wanted.secretKey && !placeholderInFile(old) && this.#isWritten(old)
    if (keepsDollars)
      this.#warnings.push(`the access key '${accessKey}' keeps its secret with $$, which an earlier release stored; write $$$$ in the file`)
    const secretKey = keepsDollars ? old : wanted.secretKey
    if (!found.service !== !wanted.service) fail(`the access key '${accessKey}' already exists, and is of another kind`)
    const policy = wanted.service?.policy ?? found.service?.policy
    if (found.secretKey === secretKey && found.service?.policy === policy) return
    const missing = (): Error => new Error(`the access key '${accessKey}' has just been removed`)
    await this.#admin.updateKey(uid, accessKey, missing, ({ service }) => ({ secretKey, service: service && { ...service, policy } }))
  }
}
