// The handlers of `radosgw-admin key|role|subuser|caps ...`, which manage identities.

import { parseJsonFile, SepiolaError } from '../../base/mod.ts'
import {
  attach,
  attachedJson,
  checkPolicy,
  checkSessionLength,
  providerJson,
  type Role,
  roleJson,
  type Store,
  type SubuserChange,
  subuserNames,
  userJson,
} from '../../rgw/mod.ts'
import { attaching, scopeOf } from '../../rgw/service/admin/mod.ts'
import { asOperator } from '../../rgw/service/identities/administration.ts'
import type { ParsedFlags } from './flags.ts'
import type { Command } from './usage.ts'

type Handler = (store: Store, given: ParsedFlags) => Promise<unknown>

const role = (given: ParsedFlags): string => given.must('role-name')
const policy = (given: ParsedFlags): string => given.must('policy-name')
/** Returns the namespace of a role or a provider: the ID of an existing account, or ''. */
async function scope(store: Store, given: ParsedFlags): Promise<string> {
  const id = given.get('account-id')
  return id === undefined ? '' : (await store.accounts.info(id)).id
}
const readRole = async (store: Store, given: ParsedFlags): Promise<Role> => store.roles.info(role(given), await scope(store, given))
async function updateRole(store: Store, given: ParsedFlags, change: (role: Role) => Role): Promise<void> {
  await asOperator(store).updateRole(await readRole(store, given), change)
}
/** A policy usually comes from "$(cat FILE)": it may have a byte order mark, and a syntax error should name its line. */
function documentOf(given: ParsedFlags, flag: 'assume-role-policy-doc' | 'policy-doc'): string {
  const text = given.must(flag).replace(/^\ufeff/, '')
  parseJsonFile(text, `--${flag}`)
  return text
}
const subuser = (given: ParsedFlags): { uid: string; name: string } => subuserNames(given.get('uid'), given.must('subuser'))
/** As in radosgw-admin, a subuser's key is a Swift key unless --key-type or an access key selects S3. */
function keyOf(given: ParsedFlags): SubuserChange {
  const [accessKey, secretKey] = [given.get('access-key'), given.get('secret-key')]
  const type = given.get('key-type') ?? (accessKey !== undefined || given.has('gen-access-key') ? 's3' : 'swift')
  return type === 's3' ? { key: { accessKey, secretKey } } : { swiftKey: { secretKey } }
}
const asksForKey = (given: ParsedFlags): boolean =>
  ['key-type', 'access-key', 'secret-key', 'gen-access-key', 'gen-secret'].some((flag) => given.has(flag) || given.get(flag) !== undefined)

export const identity = {
  'key create': async (store, given) => {
    if (given.get('subuser') === undefined) {
      const key = { accessKey: given.get('access-key'), secretKey: given.get('secret-key') }
      return userJson(await asOperator(store).addKey(given.must('uid'), key))
    }
    const { uid, name } = subuser(given)
    return userJson(await asOperator(store).setSubuser(uid, name, keyOf(given), true))
  },
  'key rm': async (store, given) => {
    const key = given.get('access-key')
    if (key !== undefined) return userJson(await asOperator(store).removeKey(given.get('uid') ?? (await store.users.holder(key)), key))
    if (given.get('key-type') === 's3') throw new SepiolaError('EINVAL', 'missing --access-key: specify the S3 key to remove')
    const { uid, name } = subuser(given)
    return userJson(await asOperator(store).removeSwiftKey(uid, name))
  },
  'caps add': async (store, given) => userJson(await asOperator(store).changeCaps(given.must('uid'), given.must('caps'), true)),
  'caps rm': async (store, given) => userJson(await asOperator(store).changeCaps(given.must('uid'), given.must('caps'), false)),
  'subuser create': async (store, given) => {
    const { uid, name } = subuser(given)
    const isNew = !(await store.users.info(uid)).subusers.some((one) => one.name === name)
    const key = isNew || asksForKey(given) ? keyOf(given) : {}
    return userJson(await asOperator(store).setSubuser(uid, name, { access: given.get('access'), ...key }))
  },
  'subuser modify': async (store, given) => {
    const { uid, name } = subuser(given)
    return userJson(
      await asOperator(store).setSubuser(uid, name, { access: given.get('access'), ...(asksForKey(given) && keyOf(given)) }, true),
    )
  },
  'subuser rm': async (store, given) => {
    const { uid, name } = subuser(given)
    return userJson(await asOperator(store).removeSubuser(uid, name))
  },
  'user policy attach': async (store, given) => {
    const uid = given.must('uid')
    await asOperator(store).updateUser(uid, await attaching(store, scopeOf(await store.users.info(uid)), given.must('policy-arn')))
  },
  'user policy detach': async (store, given) =>
    void (await asOperator(store).updateUser(given.must('uid'), (user) => attach(user, given.must('policy-arn'), false))),
  'user policy list attached': async (store, given) => attachedJson(await store.users.info(given.must('uid'))),
  'user group forget': async (store, given) =>
    userJson(
      await asOperator(store).updateUser(given.must('uid'), async (user) => ({
        groups: (await store.groups.ofUser(user)).map(({ id }) => id),
      })),
    ),

  'oidc-provider create': async (store, given) => {
    const clientId = given.get('client-id')
    const provider = { url: given.must('provider-url'), clientIds: clientId ? clientId.split(',') : [] }
    return providerJson(await asOperator(store).createProvider(await scope(store, given), provider))
  },
  'oidc-provider get': async (store, given) =>
    providerJson(await store.providers.info(given.must('provider-url'), await scope(store, given))),
  'oidc-provider list': async (store, given) => (await store.providers.list(await scope(store, given))).map((one) => providerJson(one)),
  'oidc-provider rm': async (store, given) => asOperator(store).removeProvider(await scope(store, given), given.must('provider-url')),

  'role create': async (store, given) => {
    const made = { name: role(given), trust: documentOf(given, 'assume-role-policy-doc'), path: given.get('path') }
    const [seconds, accountId] = [given.get('max-session-duration'), given.get('account-id')]
    return roleJson(
      await asOperator(store).createRole({ ...made, accountId, maxSessionS: seconds === undefined ? undefined : Number(seconds) }),
    )
  },
  'role get': async (store, given) => roleJson(await readRole(store, given)),
  'role list': async (store, given) => (await store.roles.list(given.get('path-prefix'), await scope(store, given))).map(roleJson),
  'role update': (store, given) => {
    const maxSessionS = checkSessionLength(Number(given.must('max-session-duration')))
    return updateRole(store, given, (one) => ({ ...one, maxSessionS }))
  },
  'role rm': async (store, given) => asOperator(store).removeRole(await readRole(store, given)),
  'role policy attach': async (store, given) =>
    updateRole(store, given, await attaching(store, await scope(store, given), given.must('policy-arn'))),
  'role policy detach': (store, given) => updateRole(store, given, (one) => attach(one, given.must('policy-arn'), false)),
  'role policy list attached': async (store, given) => attachedJson(await readRole(store, given)),
  'role-trust-policy modify': async (store, given) => {
    const trust = checkPolicy(documentOf(given, 'assume-role-policy-doc'), 'trust')
    await updateRole(store, given, (one) => ({ ...one, trust }))
  },
  'role-policy put': async (store, given) => {
    const [name, value] = [policy(given), checkPolicy(documentOf(given, 'policy-doc'), 'identity')]
    await updateRole(store, given, (one) => ({
      ...one,
      policies: [...one.policies.filter((other) => other.name !== name), { name, value }],
    }))
  },
  'role-policy list': async (store, given) => (await readRole(store, given)).policies.map(({ name }) => name),
  'role-policy get': async (store, given) => {
    const found = (await readRole(store, given)).policies.find(({ name }) => name === policy(given))
    if (!found) throw new SepiolaError('ENOENT', `role '${role(given)}' has no policy '${policy(given)}'`)
    return { 'Permission policy': found.value }
  },
  'role-policy rm': async (store, given) => {
    await updateRole(store, given, (one) => {
      if (!one.policies.some(({ name }) => name === policy(given)))
        throw new SepiolaError('ENOENT', `role '${role(given)}' has no policy '${policy(given)}'`)
      return { ...one, policies: one.policies.filter(({ name }) => name !== policy(given)) }
    })
  },
} satisfies Partial<Record<Command, Handler>>
