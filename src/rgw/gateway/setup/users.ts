// Applies the users of a setup file and their keys, and warns about the rights and keys that the file does not declare.
import { accountOf, tenantOf, userName } from '../../access/accounts.ts'
import { type AccessKey, type User, uniqueIdOf } from '../../storage/identities/users.ts'
import { fail } from './fields.ts'
import type { Setup } from './format.ts'
import type { Grants } from './grants.ts'
import { type IdentitySetup, storedPolicy } from './identities.ts'
import { type Run, the, warnOpen } from './run.ts'
import { placeholderInFile } from './secrets.ts'

type DeclaredUser = Setup['users'][number]
type DeclaredKey = NonNullable<DeclaredUser['keys']>[number]

/** The key with the user's own name is the only one that is not a service account. */
function keysOf({ name, secretKey, keys = [] }: DeclaredUser): DeclaredKey[] {
  return secretKey === undefined || secretKey === 'none'
    ? keys
    : [{ accessKey: name, secretKey, policy: undefined, enabled: undefined }, ...keys]
}

/** A key keeps its expiry, and a status or a policy that the file does not give. */
function keyAfter({ accessKey, secretKey, policy, enabled }: DeclaredKey, isService: boolean, found?: AccessKey): AccessKey {
  const limit = policy === 'none' ? undefined : policy ? storedPolicy(policy) : found?.service?.policy
  const service = isService ? { name: '', description: '', ...found?.service, policy: limit } : undefined
  return { accessKey, secretKey, service, inactive: enabled === undefined ? (found?.inactive ?? false) : !enabled }
}

const hasPlaceholder = ({ secretKey, inactive }: AccessKey): boolean => !inactive && placeholderInFile(secretKey) !== undefined

export class UserSetup {
  readonly #identities: IdentitySetup
  readonly #root: User
  readonly #isInFile: (text: string) => boolean

  /** @param isInFile tells whether the file has this text before variables are expanded. */
  constructor(identities: IdentitySetup, root: User, isInFile: (text: string) => boolean) {
    this.#identities = identities
    this.#root = root
    this.#isInFile = isInFile
  }

  /** Whatever ends access comes first, so that no other problem keeps it open. Whatever opens access comes after every declared Deny. */
  async apply(run: Run, declared: DeclaredUser): Promise<void> {
    const { name, enabled, policies, groups } = declared
    const identities = this.#identities
    const { store, admin, scope, account } = identities
    const grants = run.grants.of('user', name)
    const found = identities.own(await store.users.byName(scope, name))
    const tenant = tenantOf(this.#root.uid)
    const uid = found?.uid ?? (scope === '' ? name : `${tenant && `${tenant}$`}${scope}-${name}`)
    const suspend = (suspended: boolean) => run.change(suspended ? 'disable it' : 'enable it', () => admin.modifyUser(uid, { suspended }))
    if (found && enabled === false && !found.suspended) await suspend(true)
    const kept = found ? await this.#changeKeys(run, found, declared) : []
    const added = keysOf(declared).filter(({ accessKey }) => !kept.some((key) => key.accessKey === accessKey))
    for (const { accessKey } of added) {
      const holder = await store.users.byAccessKey(accessKey)
      if (holder) fail(`the user '${userName(holder)}' has the access key '${accessKey}'`)
    }
    const ofPolicies = await identities.policyChange(grants, policies, found)
    const ofGroups = await identities.groupChange(grants, groups, found)
    if (!found) {
      await run.change('create it', async () =>
        identities.noteCreated(uniqueIdOf(await admin.createUser({ uid, displayName: name, keyless: true, ...account }))),
      )
      if (enabled === false) await suspend(true)
    }
    const steps = [...ofPolicies.steps, ...ofGroups.steps]
    if (steps.length > 0)
      await run.change(steps.join(', '), () =>
        admin.updateUser(uid, (now) => ({ attached: ofPolicies.apply(now.attached), groups: ofGroups.apply(now.groups) })),
      )
    grants.note('policies', policies)
    grants.note('groups', groups)
    for (const key of added)
      await run.change(`add the key '${key.accessKey}'`, () => admin.addKey(uid, keyAfter(key, key.accessKey !== name)))
    grants.note(
      'keys',
      declared.keys?.map(({ accessKey }) => accessKey),
    )
    grants.note('secretKey', declared.secretKey === undefined ? undefined : declared.secretKey === 'none' ? [] : [name])
    if (found?.suspended && enabled) await suspend(false)

    if (!found || !(enabled ?? !found.suspended)) return
    await identities.warnAboutPolicies(run, found, ofPolicies)
    await identities.warnAboutGroups(run, ofGroups)
    this.#warnAboutKeys(run, { ...found, keys: kept }, declared)
  }

  /** Changes and removes the keys that exist. @returns the remaining keys, as they were before. */
  async #changeKeys(run: Run, { uid, keys: present }: User, declared: DeclaredUser): Promise<AccessKey[]> {
    const { admin } = this.#identities
    const { name, secretKey, keys } = declared
    const listed = keys?.map(({ accessKey }) => accessKey)
    const former = [...(listed ? run.grants.of('user', name).former('keys', listed) : []), ...(secretKey === 'none' ? [name] : [])]
    const kept = present.filter(({ accessKey }) => !former.includes(accessKey))
    for (const { accessKey } of present.filter((key) => !kept.includes(key)))
      await run.change(`remove the key '${accessKey}'`, () => admin.removeKey(uid, accessKey))
    for (const wanted of keysOf(declared)) {
      const found = kept.find(({ accessKey }) => accessKey === wanted.accessKey)
      if (found) await this.#changeKey(run, uid, found, keyAfter(wanted, wanted.accessKey !== name, found))
    }
    return kept
  }

  async #changeKey(run: Run, uid: string, found: AccessKey, wanted: AccessKey): Promise<void> {
    const { accessKey, secretKey: old } = found
    if (!found.service !== !wanted.service) fail(`the access key '${accessKey}' already exists, and is of another kind`)
    // Release 0.2.0 stored $$ as it is, and the clients have that secret.
    const keepsDollars =
      old.includes('$$') && old.split('$$').join('$') === wanted.secretKey && !hasPlaceholder(found) && this.#isInFile(old)
    if (keepsDollars)
      run.warn(`keeps the secret of the key '${accessKey}', in which an earlier release stored $$; write $$$$ in the setup file`)
    const after = keepsDollars ? { ...wanted, secretKey: old } : wanted
    const steps = [
      ...(after.secretKey === old ? [] : ['replace the secret of']),
      ...(after.service?.policy === found.service?.policy ? [] : [`${after.service?.policy ? 'set' : 'remove'} the policy of`]),
      ...(!after.inactive === !found.inactive ? [] : [after.inactive ? 'disable' : 'enable']),
    ]
    if (steps.length === 0) return
    const missing = (): Error => new Error(`the access key '${accessKey}' has just been removed`)
    await run.change(steps.map((step) => `${step} the key '${accessKey}'`).join(', '), () =>
      this.#identities.admin.updateKey(uid, accessKey, missing, () => after),
    )
  }

  /** A user whose entry has never had a secret key gets it elsewhere, so the key with its name is expected. */
  #warnAboutKeys(run: Run, user: User, declared: DeclaredUser): void {
    const listed = keysOf(declared).map(({ accessKey }) => accessKey)
    const others = user.keys.filter(({ accessKey, inactive }) => !inactive && !listed.includes(accessKey))
    const own = others.find(({ accessKey }) => accessKey === declared.name)
    if (own && (hasPlaceholder(own) || run.grants.of('user', declared.name).former('secretKey').length > 0))
      warnOpen(run, 'its former secret key still works', "declare one, or add 'secretKey: none'")
    const names = [...others.filter((key) => key !== own).map(({ accessKey }) => accessKey), ...user.swiftKeys.map(({ name }) => name)]
    if (names.length > 0) warnOpen(run, `it has ${the('key', names)}`, "declare that in its field keys, or use 'mc admin accesskey rm'")
    if (user.admin || user.accountRoot || user.caps.length > 0)
      warnOpen(run, 'it has the rights of an administrator', "remove them with 'sepiola user modify' or 'sepiola caps rm'")
  }

  /** Warns about the users that an earlier file has declared. Those of release 0.2.0 are known only if their secret is a placeholder. */
  async warnAboutFormer(grants: Grants, { users }: Setup, runFor: (name: string) => Run): Promise<void> {
    const { store, scope, account } = this.#identities
    const ofRelease = grants.isNew ? await store.users.membersOf(accountOf(account) ?? '') : []
    const names = new Set([
      ...grants.formerEntries('user', users),
      ...ofRelease.filter(({ keys }) => keys.some(hasPlaceholder)).map(userName),
    ])
    for (const { name } of users) names.delete(name)
    for (const name of names) {
      const user = await store.users.byName(scope, name)
      if (!user) {
        grants.forget('user', name)
        continue
      }
      grants.of('user', name)
      if (user.suspended || user.keys.every(({ inactive }) => inactive)) continue
      const what = `the file no longer has this user, whose keys still work${user.keys.some(hasPlaceholder) ? ' and have a placeholder as a secret' : ''}`
      warnOpen(runFor(name), what, "declare it with 'enabled: false', or use 'mc admin user rm'")
    }
  }
}
