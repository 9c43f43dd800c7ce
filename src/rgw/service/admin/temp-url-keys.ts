// Removes the TempURL keys of a former subuser. Such a key names its setter, and would otherwise give the rights of a new subuser with that
// name to everybody who knows the key.
import type { pb } from '../../../../proto/mod.ts'
import { forEachLimit } from '../../../base/mod.ts'
import { ownerOf } from '../../access/accounts.ts'
import type { User } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

const BUCKETS_AT_A_TIME = 8

/** Runs before the subuser is created, so that no earlier removal or rename has to find the keys. */
export async function removeTempUrlKeys({ users, buckets }: Store, user: User, subuser: string): Promise<void> {
  const isStale = ({ setter }: pb.RgwSwiftItem.$Properties): boolean => setter === `${user.uid}:${subuser}`
  if (user.swiftMetadata.some(isStale))
    await users.update(user.uid, (current) => ({ ...current, swiftMetadata: current.swiftMetadata.filter((item) => !isStale(item)) }))
  await forEachLimit(await buckets.list(ownerOf(user)), BUCKETS_AT_A_TIME, async ({ name }) => {
    buckets.forget(name)
    if (!(await buckets.find(name))?.swiftMetadata.some(isStale)) return
    await buckets.update(name, (current) => ({ ...current, swiftMetadata: current.swiftMetadata.filter((item) => !isStale(item)) }))
  })
}
