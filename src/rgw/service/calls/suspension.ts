// The reach of a suspension. A suspended user cannot call. A standalone user is the root of an account of its own, so its suspension also
// stops that account's users and roles, and closes its buckets to everybody but admins.
//
// The state is stored only in the user's record, so there is nothing to keep in step. The checks return a promise only while that record is
// not cached, and the owner's own requests look nothing up.
import { isPromise } from '../../../base/mod.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { UserStore } from '../../storage/identities/user-store.ts'
import type { User } from '../../storage/identities/users.ts'

const ADVICE = "An administrator can end the suspension with 'sepiola user enable'."
const OF_CALLER = `This user is suspended. ${ADVICE}`
const OF_ROOT = `The root user of this account is suspended. ${ADVICE}`
const OF_OWNER = `The bucket's owner is suspended. ${ADVICE}`

function refuseIfSuspended(user: User | undefined, message: string): undefined {
  if (user?.suspended) throw new S3Error('UserSuspended', message)
}
function checkUser(users: UserStore, uid: string | undefined, message: string): Promise<void> | undefined {
  const user = uid === undefined ? undefined : users.byUidNow(uid)
  return isPromise(user) ? user.then((found) => refuseIfSuspended(found, message)) : refuseIfSuspended(user, message)
}

/** A role session belongs to two accounts: that of the user that opened it, and that of the role. @throws S3Error UserSuspended. */
export function checkCallerActive(users: UserStore, user: User, { rootUid }: Requester): Promise<void> | undefined {
  refuseIfSuspended(user, OF_CALLER)
  const pending = checkUser(users, user.rootUid, OF_ROOT)
  if (rootUid === user.rootUid) return pending
  return pending ? pending.then(() => checkUser(users, rootUid, OF_ROOT)) : checkUser(users, rootUid, OF_ROOT)
}

/** @param who a caller that has passed `checkCallerActive`, or undefined for the gateway's own writes. @throws S3Error UserSuspended. */
export function checkBucketOpen(users: UserStore, bucket: Bucket, who?: Requester): Promise<void> | undefined {
  if (bucket.ownedByAccount || who?.admin || who?.owner?.id === bucket.owner) return undefined
  return checkUser(users, bucket.owner, OF_OWNER)
}
