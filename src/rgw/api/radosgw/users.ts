// /admin/user: users, and their keys, subusers, capabilities and quotas.

import { compareUtf8 } from '../../../base/mod.ts'
import { tenantOf } from '../../access/accounts.ts'
import { ServiceError } from '../../common/service-error.ts'
import { AdminError, named } from '../../service/admin/errors.ts'
import { capsJson, keysJson, quotaJson, subusersJson, swiftKeysJson, userJson } from '../../service/admin/json.ts'
import { qualifiedUid } from '../../service/admin/owners.ts'
import { ownerTally, tallyJson } from '../../service/admin/usage.ts'
import type { UserSettings } from '../../service/admin/user-changes.ts'
import { type SubuserChange, subuserNames } from '../../service/admin/users.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { canUse } from '../../service/identities/permissions/capabilities.ts'
import { checkKey, type User } from '../../storage/identities/users.ts'
import { type AdminCall, type AdminOperation, type AdminOperations, invalidArgument, type Parameters, pageOf } from './call.ts'
import { bothQuotasOf, QUOTA_PARAMETERS, quotaChangeOf } from './quotas.ts'

const uidOf = (params: Parameters): string => qualifiedUid(params.must('uid'), params.text('tenant'))
const userOf = ({ store, params }: AdminCall): Promise<User> => named('NoSuchUser', store.users.info(uidOf(params)))

/** Returns the user and the name of the call's subuser. UID:NAME makes the parameter `uid` optional. */
async function subuserOf({ store, params }: AdminCall): Promise<{ readonly user: User; readonly name: string }> {
  const given = params.has('uid') ? uidOf(params) : undefined
  const text = params.must('subuser')
  const { uid, name } = subuserNames(given, text.includes(':') ? qualifiedUid(text, params.text('tenant') ?? tenantOf(given ?? '')) : text)
  return { user: await named('NoSuchUser', store.users.info(uid)), name }
}

/** Ceph lists keys and subusers in the order of their names. */
const byName = ({ keys, subusers, swiftKeys, ...user }: User): User => ({
  ...user,
  keys: keys.toSorted((a, b) => compareUtf8(a.accessKey, b.accessKey)),
  subusers: subusers.toSorted((a, b) => compareUtf8(a.name, b.name)),
  swiftKeys: swiftKeys.toSorted((a, b) => compareUtf8(a.name, b.name)),
})
const withState = (keys: readonly object[]): object[] => keys.map((key) => ({ ...key, active: !('active' in key) }))
const s3Keys = (user: User): object[] => withState(keysJson(byName(user)))
const swiftKeys = (user: User): object[] => withState(swiftKeysJson(byName(user)))
/** The fields of a user that hold secret keys. As in Ceph, a response omits them if the caller cannot see the keys. */
export const WITHOUT_KEYS = { keys: undefined, swift_keys: undefined, temp_url_keys: undefined }
/** The API's format differs from radosgw-admin's in a few fields. @param isAllowed whether the call's capability covers keys. */
function shown(call: AdminCall, user: User, isAllowed = true): object {
  const { uid, admin } = user
  const names = { full_user_id: uid, tenant: tenantOf(uid), user_id: uid.slice(uid.indexOf('$') + 1) }
  const hidden = isAllowed && asCaller(call).showsKeysOf(user) ? {} : WITHOUT_KEYS
  return { ...userJson(byName(user)), ...names, keys: s3Keys(user), swift_keys: swiftKeys(user), system: false, admin, ...hidden }
}

function keyTypeOf(params: Parameters, fallback: 's3' | 'swift'): string {
  const type = params.text('key-type') ?? fallback
  if (type !== 's3' && type !== 'swift') throw new AdminError('InvalidKeyType', `invalid key type '${type}': expected s3 or swift`)
  return type
}

interface GivenKey {
  readonly accessKey: string | undefined
  readonly secretKey: string | undefined
}
/** Returns the parts of the key that the call gives. @param owner the user that may already have the access key. */
async function keyOf({ store, params }: AdminCall, owner: string): Promise<GivenKey> {
  const [accessKey, secretKey] = [params.text('access-key'), params.text('secret-key') ?? params.text('secret')]
  const checks = {
    InvalidAccessKey: { accessKey: accessKey ?? 'A', secretKey: 'S' },
    InvalidSecretKey: { accessKey: 'A', secretKey: secretKey ?? 'S' },
  }
  for (const [code, key] of Object.entries(checks)) {
    try {
      checkKey(key)
    } catch (error) {
      throw new ServiceError(code, (error as Error).message)
    }
  }
  const holder = accessKey === undefined ? undefined : await store.users.byAccessKey(accessKey)
  if (holder && holder.uid !== owner) throw new AdminError('KeyExists', `access key '${accessKey}' already belongs to user '${holder.uid}'`)
  return { accessKey, secretKey }
}
/** Refuses a key with a missing part, unless the call allows generating that part. */
function checkComplete({ accessKey, secretKey }: GivenKey, generate: boolean): void {
  if (generate) return
  if (accessKey === undefined) throw new AdminError('InvalidAccessKeyId', "the key has no 'access-key'; give one, or set generate-key=true")
  if (secretKey === undefined) throw new AdminError('InvalidSecretKey', "the key has no 'secret-key'; give one, or set generate-key=true")
}
/** Returns the key that a call adds to the user itself, if any. */
async function ownKeyOf(call: AdminCall, uid: string, generate: boolean): Promise<GivenKey | undefined> {
  const key = await keyOf(call, uid)
  const isWanted = generate || key.accessKey !== undefined || key.secretKey !== undefined
  if (keyTypeOf(call.params, 's3') === 'swift' && isWanted) throw new AdminError('InvalidKeyType', 'a Swift key requires a subuser')
  if (isWanted) checkComplete(key, generate)
  return isWanted ? key : undefined
}

const SETTINGS =
  'uid tenant display-name email key-type access-key secret-key generate-key max-buckets suspended system op-mask default-placement ' +
  'default-storage-class placement-tags account-id account-root path'

async function settingsOf({ store, params }: AdminCall, before?: User): Promise<UserSettings> {
  if (params.flag('system')) throw invalidArgument('system users are not supported, because the cluster has a single zone')
  const email = params.raw('email')
  if (email && email !== before?.email && (await store.users.byEmail(email)).some(({ uid }) => uid !== before?.uid))
    throw new AdminError('EmailExists', `email address '${email}' already belongs to another user`)
  const [target, storageClass] = [params.text('default-placement'), params.text('default-storage-class')]
  return {
    displayName: params.text('display-name'),
    email,
    maxBuckets: params.integer('max-buckets'),
    suspended: params.flag('suspended'),
    opMask: params.text('op-mask'),
    placement: storageClass === undefined ? target : `${target ?? 'default-placement'}/${storageClass}`,
    placementTags: params.raw('placement-tags')?.split(/[,; ]/).filter(Boolean),
    accountId: params.text('account-id'),
    accountRoot: params.flag('account-root'),
    path: params.text('path'),
  }
}

async function getUser(call: AdminCall): Promise<object> {
  const { store, params } = call
  const accessKey = params.text('uid') === undefined ? params.text('access-key') : undefined
  const holder = accessKey === undefined ? await userOf(call) : await store.users.byAccessKey(accessKey)
  if (!holder) throw invalidArgument(`access key '${accessKey}' does not exist`)
  const user = await named('NoSuchUser', store.users.info(holder.uid))
  const stats = params.flag('stats') ? { stats: tallyJson(await ownerTally(store, user.uid)) } : {}
  return { ...shown(call, user, canUse(call, 'users=read')), ...stats }
}

async function putUser(call: AdminCall): Promise<object> {
  const { store, params } = call
  const [uid, displayName] = [uidOf(params), params.must('display-name')]
  if (await store.users.find(uid)) throw new ServiceError('UserAlreadyExists', `user '${uid}' already exists`, 409)
  const settings = await settingsOf(call)
  const key = await ownKeyOf(call, uid, params.flag('generate-key') ?? true)
  const given = { ...settings, ...key, uid, displayName, keyless: !key, caps: params.text('user-caps') }
  return shown(call, await asCaller(call).createUser(given))
}

async function postUser(call: AdminCall): Promise<object> {
  const { params, signal } = call
  const before = await userOf(call)
  const key = await ownKeyOf(call, before.uid, params.flag('generate-key') ?? false)
  const [admin, settings] = [asCaller(call), await settingsOf(call, before)]
  if (key) admin.checkKeysOf(before)
  const user = await admin.modifyUser(before.uid, settings, { signal })
  return shown(call, key ? await named('KeyExists', admin.addKey(user.uid, key)) : user)
}

async function createKey(call: AdminCall): Promise<object[]> {
  const [admin, { params }] = [asCaller(call), call]
  const { user, name: subuser } = params.text('subuser') ? await subuserOf(call) : { user: await userOf(call), name: undefined }
  const key = await keyOf(call, user.uid)
  const [generate, active] = [params.flag('generate-key'), params.flag('active')]
  if (keyTypeOf(params, subuser === undefined ? 's3' : 'swift') === 'swift') {
    if (subuser === undefined) throw new AdminError('InvalidKeyType', 'a Swift key requires a subuser')
    if (active === false) throw invalidArgument('a Swift key cannot be deactivated; remove it instead')
    // As in Ceph, the access key of a Swift key is always the name of the subuser.
    checkComplete({ ...key, accessKey: subuser }, generate ?? true)
    return swiftKeys(await admin.setSwiftKey(user.uid, subuser, key.secretKey))
  }
  const isKnown = user.keys.some(({ accessKey }) => accessKey === key.accessKey)
  const keepsSecret = isKnown && active !== undefined && key.secretKey === undefined && !generate
  if (!keepsSecret) checkComplete(key, generate ?? true)
  const status = active === undefined ? {} : { inactive: !active }
  if (!keepsSecret) return s3Keys(await named('KeyExists', admin.addKey(user.uid, { ...key, subuser, ...status })))
  const accessKey = key.accessKey as string
  const missing = (): Error => new AdminError('InvalidAccessKeyId', `user '${user.uid}' has no access key '${accessKey}'`)
  return s3Keys(await admin.updateKey(user.uid, accessKey, missing, () => status))
}

async function removeKey(call: AdminCall): Promise<void> {
  const { store, params } = call
  const subuser = params.text('subuser') ? await subuserOf(call) : undefined
  if (keyTypeOf(params, subuser && !params.text('access-key') ? 'swift' : 's3') === 'swift') {
    if (!subuser) throw new AdminError('InvalidKeyType', 'a Swift key requires a subuser')
    return void (await asCaller(call).removeSwiftKey(subuser.user.uid, subuser.name))
  }
  const accessKey = params.must('access-key')
  const user = subuser?.user ?? (params.text('uid') ? await userOf(call) : undefined)
  if (subuser && !user?.keys.some((key) => key.accessKey === accessKey && key.subuser === subuser.name))
    throw new AdminError('InvalidAccessKeyId', `subuser '${subuser.name}' has no access key '${accessKey}'`)
  const uid = user?.uid ?? (await named('InvalidAccessKeyId', store.users.holder(accessKey)))
  await named('InvalidAccessKeyId', asCaller(call).removeKey(uid, accessKey))
}

const SUBUSER = 'uid tenant subuser access key-type access-key secret-key secret generate-secret gen-access-key'
const asksForKey = (params: Parameters): boolean =>
  ['access-key', 'secret-key', 'secret'].some((name) => params.text(name)) ||
  ['generate-secret', 'gen-access-key'].some((name) => params.flag(name))

/** A new subuser always gets a key. As in Ceph, a call without `access` leaves the subuser without access. */
async function changeSubuser(call: AdminCall, isCreation: boolean): Promise<object[]> {
  const { params } = call
  const { user, name } = await subuserOf(call)
  const access = params.text('access')?.replace('read-write', 'readwrite').replace('full-control', 'full') ?? ''
  const before = user.subusers.find((one) => one.name === name)
  if (isCreation && before && (before.value !== access || asksForKey(params)))
    throw new AdminError('SubuserExists', `subuser '${user.uid}:${name}' already exists`)
  const key = await keyOf(call, user.uid)
  const type = keyTypeOf(params, key.accessKey !== undefined || params.flag('gen-access-key') ? 's3' : 'swift')
  if (type === 'swift' && key.accessKey !== undefined) throw new AdminError('InvalidKeyType', 'a Swift key has no access key')
  const change: SubuserChange = type === 's3' ? { key } : { swiftKey: { secretKey: key.secretKey } }
  const withKey = asksForKey(params) || (isCreation && !before) ? change : {}
  const changed = await named('KeyExists', asCaller(call).setSubuser(user.uid, name, { access, ...withKey }, !isCreation))
  return subusersJson(byName(changed))
}

const capsOperation = (add: boolean): AdminOperation => ({
  needs: ['users=write'],
  takes: 'uid tenant user-caps',
  async run(call) {
    const { uid } = await userOf(call)
    const caps = call.params.text('user-caps')
    if (caps === undefined) throw new AdminError('InvalidCapability', "the parameter 'user-caps' is required")
    return capsJson(await asCaller(call).changeCaps(uid, caps, add))
  },
})

function quotaFieldOf(params: Parameters): 'quota' | 'bucketQuota' | undefined {
  const type = params.text('quota-type')
  if (type !== undefined && type !== 'user' && type !== 'bucket')
    throw invalidArgument(`invalid quota type '${type}': expected user or bucket`)
  return type && (type === 'user' ? 'quota' : 'bucketQuota')
}

export const userOperations: AdminOperations = {
  'PUT key': { needs: ['users=write'], takes: 'uid tenant subuser key-type access-key secret-key generate-key active', run: createKey },
  'DELETE key': { needs: ['users=write'], takes: 'uid tenant subuser key-type access-key', run: removeKey },
  'PUT subuser': { needs: ['users=write'], takes: SUBUSER, run: (call) => changeSubuser(call, true) },
  'POST subuser': { needs: ['users=write'], takes: SUBUSER, run: (call) => changeSubuser(call, false) },
  'DELETE subuser': {
    needs: ['users=write'],
    // As in Ceph, the keys are removed regardless of `purge-keys`.
    takes: 'uid tenant purge-keys',
    async run(call) {
      const { user, name } = await subuserOf(call)
      await asCaller(call).removeSubuser(user.uid, name)
    },
  },
  'PUT caps': capsOperation(true),
  'DELETE caps': capsOperation(false),
  'GET quota': {
    needs: ['users=read'],
    takes: 'uid tenant quota-type',
    async run(call) {
      const [field, user] = [quotaFieldOf(call.params), await userOf(call)]
      return field ? quotaJson(user[field]) : { bucket_quota: quotaJson(user.bucketQuota), user_quota: quotaJson(user.quota) }
    },
  },
  'PUT quota': {
    needs: ['users=write'],
    takes: `uid tenant quota-type ${QUOTA_PARAMETERS}`,
    takesBody: true,
    async run(call) {
      const [field, { uid }] = [quotaFieldOf(call.params), await userOf(call)]
      await asCaller(call).changeOwnerQuota(uid, field ? { [field]: quotaChangeOf(call) } : bothQuotasOf(call))
    },
  },
  'GET list': {
    needs: ['users=read'],
    takes: 'marker max-entries',
    async run({ store, params }) {
      const { page, rest } = pageOf(await store.users.ls(), params)
      return { keys: page, ...rest }
    },
  },
  // The statistics are always current, so `sync` has nothing to do.
  GET: { needs: ['users=read', 'user-info-without-keys=read'], takes: 'uid tenant access-key stats sync', run: getUser },
  // An existing user is always an error, as `exclusive` requests.
  PUT: { needs: ['users=write'], takes: `${SETTINGS} user-caps exclusive`, run: putUser },
  POST: { needs: ['users=write'], takes: SETTINGS, run: postUser },
  DELETE: {
    needs: ['users=write'],
    takes: 'uid tenant purge-data',
    async run(call) {
      const purge = { isWanted: call.params.flag('purge-data') ?? false, name: 'purge-data=true' }
      await asCaller(call).removeUser((await userOf(call)).uid, purge, { signal: call.signal })
    },
  },
}
