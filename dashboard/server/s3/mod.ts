// The routes for access keys. An administrator manages the keys for a bucket, which belong to the bucket's owner. An S3 user manages their
// own service accounts, unless they signed in with a service account or a subuser's key, which must not widen its own access.
import { splitBucketName } from '../../../src/rgw/access/accounts.ts'
import type { RequestNotes } from '../../../src/rgw/for-request-log.ts'
import { type AccessKey, isBucketName, type Store, type User } from '../../../src/rgw/mod.ts'
import { type Administration, asCaller, asOperator } from '../../../src/rgw/service/identities/administration.ts'
import type { Caller } from '../../../src/rgw/service/identities/caller.ts'
import { isPermitted, ownKeysNeed, permit } from '../../../src/rgw/service/identities/permissions/minio.ts'
import { rightsEndMs } from '../../../src/rgw/service/sign-on/validity.ts'
import { type KeyAccess, type KeyEntry, type KeyList, keyAccesses, type NewKey } from '../../contract/access-keys.ts'
import { policyForBucket } from '../../contract/policies.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, type Routes } from '../http/route.ts'
import { bucketOf, nonEmpty } from '../parameters.ts'
import { Gateways } from './gateways.ts'
import { reported } from './report.ts'
import { userOf } from './sign-in.ts'
import { withStore } from './store.ts'

const ALL_RIGHTS = { name: '', description: '' }

type KeyChange = 'CreateServiceAccount' | 'RemoveServiceAccount'

/** The user whose keys a call addresses, and the keys that the caller may see. */
interface Keyring {
  readonly user: User
  readonly keys: readonly AccessKey[]
  readonly mayCreate: boolean
  readonly endMs?: number | undefined
  /** @throws HttpError 403. */
  administer(action: KeyChange): Administration
}

const policyFor = (bucket: string, access: KeyAccess): string => JSON.stringify(policyForBucket(bucket, access))

function entryOf({ accessKey, subuser, service, inactive }: AccessKey): KeyEntry {
  const isActive = !inactive && (service?.expiresMs ?? Number.POSITIVE_INFINITY) > Date.now()
  if (!service) return { accessKey, kind: subuser === undefined ? 'user' : 'subuser', name: subuser ?? '', isActive }
  const access = keyAccesses.find((one) => service.policy === policyFor(service.name, one))
  return { accessKey, kind: 'service', name: service.name, access, isActive }
}

/** Returns the user that owns a bucket, or the first root user of the account that owns it. @throws HttpError 404, 409. */
async function ownerOfBucket(store: Store, name: string): Promise<User> {
  const bucket = await store.buckets.find(name.replace(':', '/'))
  if (!bucket) throw new HttpError(404, `bucket '${name}' does not exist`)
  const { owner } = bucket
  const user = (await store.users.find(owner)) ?? (await store.users.membersOf(owner)).find(({ accountRoot }) => accountRoot)
  if (user) return user
  throw new HttpError(
    409,
    `bucket '${name}' belongs to '${owner}', which is neither a user nor an account with a root user; create such a user first`,
  )
}

const shortName = (bucket: string): string => splitBucketName(bucket.replace(':', '/')).name

async function keyringOf(store: Store, call: Call): Promise<Keyring> {
  const { userKey } = call
  if (!userKey) {
    const user = await ownerOfBucket(store, bucketOf(call))
    const keys = user.keys.filter((key) => key.service?.name === shortName(bucketOf(call)) && entryOf(key).access)
    return { user, keys, mayCreate: true, administer: () => asOperator(store) }
  }
  const { user, requester, isOwnKey } = await userOf(store, userKey)
  const keys = user.keys.filter(({ accessKey }) => isOwnKey || accessKey === userKey.accessKeyId)
  const peer = call.client
  const caller: Caller = { id: '', user, requester, peer, headers: new Map(), region: '', store, grant: undefined }
  const may = (action: KeyChange): boolean => isOwnKey && isPermitted(caller, ownKeysNeed(caller, action))
  function administer(action: KeyChange): Administration {
    if (!may(action))
      throw new HttpError(
        403,
        "this session cannot manage service accounts: it must use one of the user's own keys, and no policy may deny the action",
      )
    permit(caller, ownKeysNeed(caller, action))
    return asCaller(caller)
  }
  return { user, keys, mayCreate: may('CreateServiceAccount'), endMs: user.signOn && rightsEndMs(store, user.signOn), administer }
}

export function routes(host: ClusterHost): Routes {
  const gateways = new Gateways(host)
  const withKeyring = <T>(call: Call, work: (keyring: Keyring) => T | Promise<T>): Promise<T> =>
    withStore(host, async (store) => work(await keyringOf(store, call)), call.party)

  /** As `withKeyring`, for a change. `work` names the key in the notes. */
  const changeKeyring = <T>(call: Call, name: string, work: (keyring: Keyring, notes: RequestNotes) => Promise<T>): Promise<T> =>
    reported(host, call, (notes) => {
      notes.name = name
      return withKeyring(call, (keyring) => work(keyring, notes))
    })

  async function forBucket(call: Call): Promise<NonNullable<AccessKey['service']>> {
    const [bucket, asked] = [call.userKey ? bucketOf(call) : shortName(bucketOf(call)), nonEmpty(call, 'access')]
    const access = keyAccesses.find((one) => one === asked)
    if (!access) throw new HttpError(400, `invalid access '${asked}': expected ${keyAccesses.join(' or ')}`)
    if (!isBucketName(bucket)) throw new HttpError(400, `cannot create a key for '${bucket}': it is not a valid S3 bucket name`)
    if (call.userKey) await gateways.until(call.signal, call)({ method: 'HEAD', bucket })
    return { name: bucket, description: `${access} access to the bucket`, policy: policyFor(bucket, access) }
  }

  return {
    'GET keys': (call) =>
      withKeyring(call, ({ keys, mayCreate, endMs }): KeyList => ({ keys: keys.map(entryOf), mayManage: mayCreate, endMs })),

    'POST keys': async (call): Promise<NewKey> => {
      const service = call.userKey && !call.query.has('bucket') && !call.query.has('access') ? ALL_RIGHTS : await forBucket(call)
      const { endpoint, region } = gateways.seenBy(call)
      return changeKeyring(call, 'AddServiceAccount', async ({ user: { uid, suspended }, administer }, notes) => {
        const admin = administer('CreateServiceAccount')
        if (suspended)
          throw new HttpError(409, `the bucket's owner '${uid}' is suspended, so its keys would not work; enable the user first`)
        // The store appends the new key.
        const { accessKey, secretKey } = (await admin.addKey(uid, { service })).keys.at(-1) as AccessKey
        notes.parameters = Object.entries({ accessKey, uid, bucket: service.name })
        return { accessKey, secretKey, uid, endpoint, region, bucket: service.name }
      })
    },

    'DELETE keys': (call) =>
      changeKeyring(call, 'DeleteServiceAccount', async ({ user, keys, administer }, notes) => {
        const wanted = nonEmpty(call, 'accessKey')
        notes.parameters = Object.entries({ accessKey: wanted, uid: user.uid })
        const admin = administer('RemoveServiceAccount')
        if (!keys.some(({ accessKey, service }) => accessKey === wanted && service))
          throw new HttpError(404, `user '${user.uid}' has no such service account: '${wanted}'`)
        await admin.removeKey(user.uid, wanted)
      }),
  }
}
