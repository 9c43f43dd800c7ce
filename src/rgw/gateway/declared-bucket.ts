// Creates a bucket of the server's configuration, and records that a restore may replace it.
import type { Store } from '../service/store.ts'
import type { Bucket } from '../storage/buckets/layout.ts'
import { Declared } from '../storage/declared.ts'

export async function createDeclaredBucket(store: Store, name: string, owner: string, settings: Bucket['settings'] = []): Promise<Bucket> {
  const bucket = await store.buckets.create(name, owner, 0, '', { settings })
  await new Declared(store.context.pools).addIdentity(bucket.id)
  return bucket
}
