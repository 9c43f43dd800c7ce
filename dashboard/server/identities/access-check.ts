// Answers "may this user do this?". An answer quotes policies and shows whether an object exists, so an S3 user gets one only within its
// own account, and only if it could read all of that itself.
import { isIP } from 'node:net'
import { s3Access } from '../../../cluster/mod.ts'
import { ask } from '../../../src/base/commands/ask.ts'
import { Options } from '../../../src/base/mod.ts'
import {
  Account,
  type AdminCall,
  anonymous,
  explainAccess,
  explainRefusal,
  lostKeyReason,
  ownerFor,
  type SupposedRequest,
} from '../../../src/rgw/for-dashboard.ts'
import type { User } from '../../../src/rgw/mod.ts'
import { holderOf } from '../../../src/rgw/service/callers/key-holder.ts'
import { permit } from '../../../src/rgw/service/identities/permissions/minio.ts'
import { type AccessAnswer, type AccessQuestion, type CheckedAction, checkedActions } from '../../contract/identities.ts'
import type { ClusterHost } from '../host.ts'
import { addressOf, type Call, HttpError, jsonBody } from '../http/route.ts'
import { withCaller } from './caller.ts'

type GatewaySettings = Pick<SupposedRequest, 'region' | 'options'>

/** @throws HttpError 400. */
async function questionOf(call: Call): Promise<AccessQuestion> {
  const body = await jsonBody(call)
  function field(name: string, bytesMax: number): string {
    const value = body[name] ?? ''
    if (typeof value === 'string' && value.isWellFormed() && Buffer.byteLength(value) <= bytesMax) return value
    throw new HttpError(400, `the field '${name}' must be a text of at most ${bytesMax} bytes`)
  }
  const [action, bucket, key] = [field('action', 64) as CheckedAction, field('bucket', 255).trim(), field('key', 1024)]
  const address = field('address', 64).trim() || addressOf(call)
  if (!Object.hasOwn(checkedActions, action))
    throw new HttpError(400, `cannot check the action '${action}': expected one of ${Object.keys(checkedActions).join(', ')}`)
  if (bucket === '' || bucket.includes('/')) throw new HttpError(400, `invalid bucket '${bucket}': expected a name without a slash`)
  if (key === '' && checkedActions[action] === 'object') throw new HttpError(400, `${action} needs the key of an object`)
  if (!isIP(address)) throw new HttpError(400, `invalid address '${address}': expected an IP address such as 192.0.2.1`)
  return { who: field('who', 128).trim(), action, bucket, key, address, isSecure: body['isSecure'] === true }
}

/** Options such as rgw_ignore_public_acls change decisions, and the dashboard's store has only their defaults. */
export async function gatewaySettings(host: ClusterHost): Promise<GatewaySettings> {
  const layout = host.layout()
  const central = await ask(host, { prefix: 'config get', who: `client.rgw.${layout.rgws[0]?.id}` })
  const options = new Options(layout.options)
  const values = Object.fromEntries(Object.entries(central).map(([name, { value }]) => [name, value]))
  options.configure(values, (name, why) => host.log.warn({ name, why }, 'the access check ignores an option'))
  return { options, region: s3Access(host.dir, layout).region }
}

/** @throws HttpError 404, AdminRefusal. */
async function subjectOf(caller: AdminCall, who: string, isAdministrator: boolean): Promise<User> {
  const [account, { users }] = [new Account(caller), caller.store]
  let user = who === '' ? anonymous : ((await account.holderOf(who)) ?? (await account.findUser(who)))
  if (isAdministrator) user ??= (await users.byAccessKey(who)) ?? (await users.find(who))
  permit(caller, { action: 'GetUser', iam: ['GetUser', 'GetUserPolicy'].map((action) => account.onUser(action, who, user)) })
  permit(caller, { action: 'GetPolicy', iam: [account.iam('GetPolicy', 'policy')] })
  if (!user) throw new HttpError(404, `'${who}' is neither a user nor an access key`)
  if (user.keys.some(({ accessKey, service }) => accessKey === who && service))
    permit(caller, { action: 'ListServiceAccounts', iam: [account.onUser('ListAccessKeys', who, user)] })
  return user
}

/** @throws HttpError 403. */
async function checkMayInspect(caller: AdminCall, gateway: GatewaySettings, bucket: string, key: string): Promise<void> {
  const { store, user, requester, peer } = caller
  const may = async (action: string, prefix?: string): Promise<boolean> =>
    (await explainAccess(store, { ...gateway, user, requester, peer, action, bucket, key: '', prefix })).isAllowed
  if (!(await may('s3:GetBucketPolicy')) || !(await may('s3:ListBucket', key)))
    throw new HttpError(403, `to check access to the bucket '${bucket}', you need s3:GetBucketPolicy and s3:ListBucket on it`)
}

export async function checkAccess(host: ClusterHost, call: Call): Promise<AccessAnswer> {
  const { who, action, bucket: name, key, address, isSecure } = await questionOf(call)
  return withCaller(host, call, async (caller) => {
    const { store } = caller
    const user = await subjectOf(caller, who, !call.userKey)
    const [gateway, ofUser] = await Promise.all([gatewaySettings(host), store.requesters.ofUser(user)])
    const bucket = await store.buckets.resolve(name, ownerFor(user, ofUser).tenant)
    if (call.userKey && action !== 's3:CreateBucket') await checkMayInspect(caller, gateway, bucket, key)
    const target = { object: { key }, prefix: { key: '', prefix: key }, bucket: { key: '' } }[checkedActions[action]]
    const request = { ...gateway, ...target, user, action, bucket, peer: { address, secure: isSecure } }
    if (!user.keys.some(({ accessKey }) => accessKey === who)) return explainAccess(store, { ...request, requester: ofUser })
    if (!(await store.users.byAccessKey(who))) return { isAllowed: false, source: 'setting', reason: lostKeyReason(user, who) }
    return holderOf(store, who, undefined).then(({ requester }) => explainAccess(store, { ...request, requester }), explainRefusal)
  })
}
