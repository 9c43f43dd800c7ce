// The log of bucket changes in progress. A bucket's record and its owner's list are separate objects, so a crash can separate them.
//
// A change is logged before the record changes, and its entries are removed after the list has followed. For a name with an entry, readers
// trust the record instead of the list.
import { pb } from '../../../../proto/mod.ts'
import { allEntries, EVEN_IF_FULL, type IoCtx } from '../../common/rados.ts'
import { newTag, type StoreContext } from './context.ts'
import { BUCKET_CHANGES, type Bucket, decodeRecord, encodeRecord } from './layout.ts'

/** A place in an owner's bucket list. */
export type OwnedName = Pick<Bucket, 'owner' | 'name'>
export interface LoggedChange extends OwnedName {
  readonly key: string
  readonly record: pb.RgwBucketChange
}

/** @param owner default: all owners. */
export async function readChanges(users: IoCtx, owner?: string): Promise<LoggedChange[]> {
  const entries = await allEntries(users, BUCKET_CHANGES, owner === undefined ? {} : { prefix: `${owner}\u0000` })
  return entries.map(([key, bytes]) => ({
    key,
    owner: key.slice(0, key.indexOf('\u0000')),
    name: key.slice(key.indexOf('\u0000') + 1, key.lastIndexOf('\u0000')),
    record: decodeRecord(pb.RgwBucketChange, bytes, 'a bucket change'),
  }))
}

/** Durable once resolved. @param deletedId the ID of the bucket that the change deletes. @returns the keys of the entries. */
export async function logChange(context: StoreContext, names: readonly OwnedName[], deletedId = ''): Promise<string[]> {
  const tag = newTag(context)
  const record = encodeRecord(pb.RgwBucketChange, { startedMs: context.env.clock.now(), gateway: context.roster?.self, deletedId })
  const keys = [...new Set(names.map(({ owner, name }) => `${owner}\u0000${name}\u0000${tag}`))]
  await context.pools.users.operate(BUCKET_CHANGES, (op) => op.omapSet(keys.map((key) => [key, record])), EVEN_IF_FULL)
  return keys
}

export async function endChange({ pools }: StoreContext, keys: readonly string[]): Promise<void> {
  await pools.users.operate(BUCKET_CHANGES, (op) => op.omapRmKeys([...keys]), EVEN_IF_FULL)
}
