// The permission to change a Swift account, whose metadata holds the keys that sign TempURLs.
import { ownerOf } from '../../../access/accounts.ts'
import { S3Error } from '../../../common/errors.ts'
import type { Caller } from '../caller.ts'

/** Whether the caller owns an account in Swift's sense: it is a subuser of that user with full access. */
const ownsAccount = ({ user, requester }: Pick<Caller, 'user' | 'requester'>, uid: string): boolean =>
  requester.uid === uid && user.subusers.some(({ name, value }) => name === requester.subuser && value === 'full')

/** Whether the caller can set a TempURL key on a container of `owner`. The key's URLs have only the caller's own rights. */
export const maySetTempUrlKey = (caller: Pick<Caller, 'user' | 'requester'>, owner: string): boolean =>
  ownsAccount(caller, caller.user.uid) && ownerOf(caller.user) === owner

/** @throws S3Error AccessDenied. */
export function permitAccount(caller: Caller, uid: string): void {
  if (!ownsAccount(caller, uid)) throw new S3Error('AccessDenied', "Only a subuser with full access can change its user's account.")
  caller.grant = { by: 'self', action: 'swift:PostAccount' }
}
