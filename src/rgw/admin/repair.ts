// `bucket check --check-objects --fix` for all buckets. After an OSD has lost records, it restores the record of each bucket that still has
// objects, and then rebuilds every index from the heads.
import { pb } from '../../../proto/mod.ts'
import { openHead } from '../bucket/heads.ts'
import { readHistory } from '../bucket/history.ts'
import { decodeRecord, encodeBucket, historyName, keyOfHead, userBuckets } from '../bucket/layout.ts'
import { newIndexFields } from '../bucket/shards/lifetime.ts'
import { isCode } from '../common/errors.ts'
import type { Store } from '../store.ts'
import type { BulkOptions } from './buckets.ts'
import { checkBucket } from './check.ts'

/** What the objects of a bucket show about its lost record. */
interface Traces {
  readonly owner: string
  readonly isVersioned: boolean
}

const ID = /^(?:\.ver\.)?(default\.[0-9a-f]+)_/

/** Finds the buckets that have objects, but whose IDs are not known. */
async function tracesOf({ context }: Store, known: ReadonlySet<string>): Promise<Map<string, Traces>> {
  const found = new Map<string, Traces>()
  const unknownIn = (oid: string): string | undefined => [ID.exec(oid)?.[1]].find((id) => id && !known.has(id) && !found.has(id))
  for await (const { oid } of context.pools.index.list()) {
    const id = unknownIn(oid)
    const newest = id && (await readHistory(context, id, oid.slice(historyName(id, '').length)))?.newest[0]
    if (id && newest) found.set(id, { owner: newest.entry?.owner ?? '', isVersioned: true })
  }
  for await (const { oid } of context.pools.data.list()) {
    const id = unknownIn(oid)
    const key = id && keyOfHead(id, oid)
    const opened = key && (await openHead(context, oid, key))
    if (id && opened) found.set(id, { owner: opened.head.owner, isVersioned: false })
  }
  return found
}

/** Returns the entries of all users' bucket lists with these IDs. */
async function listed({ context }: Store, ids: ReadonlyMap<string, unknown>): Promise<Map<string, pb.RgwBucket.$Properties>> {
  const { users } = context.pools
  const found = new Map<string, pb.RgwBucket.$Properties>()
  for await (const { oid } of users.list()) {
    if (!oid.endsWith(userBuckets(''))) continue
    for await (const [name, value] of users.omapEntries(oid)) {
      const { id, createdMs } = decodeRecord(pb.RgwUserBucket, value, "an entry of a user's bucket list")
      if (ids.has(id)) found.set(id, { name, createdMs, owner: oid.slice(0, -userBuckets('').length) })
    }
  }
  return found
}

/** A bucket whose name is lost or has been taken is named after its ID. @returns the name. */
async function restoreRecord(store: Store, id: string, traces: Traces, entry: pb.RgwBucket.$Properties | undefined): Promise<string> {
  const { context } = store
  const nowMs = context.env.clock.now()
  const isFree = entry?.name && !(await store.buckets.find(entry.name))
  const name = (isFree && entry.name) || `recovered-${id.slice(id.indexOf('.') + 1)}`
  const owner = entry?.owner ?? traces.owner
  const record = encodeBucket({
    ...{ name, id, owner, createdMs: entry?.createdMs ?? nowMs },
    ...(traces.isVersioned && { versioning: 'Enabled', versionedMs: nowMs, closed: true }),
    ...(await newIndexFields(context, id)),
    ownedByAccount: (await store.accounts.find(owner)) !== undefined,
  })
  await context.pools.buckets.operate(name, (op) => op.create({ exclusive: true }).writeFull(record))
  store.buckets.forget(name)
  return name
}

/** A restored bucket has lost its settings, such as its policy and its lifecycle rules. */
export async function repairBuckets(store: Store, options: BulkOptions): Promise<object> {
  const names = new Map<string, string>()
  for await (const { oid } of store.context.pools.buckets.list()) {
    const bucket = await store.buckets.find(oid)
    if (bucket) names.set(bucket.id, bucket.name)
  }
  const lost = await tracesOf(store, new Set(names.keys()))
  const entries = await listed(store, lost)
  const restored: string[] = []
  for (const [id, traces] of lost) restored.push(await restoreRecord(store, id, traces, entries.get(id)))
  const buckets: Record<string, object> = {}
  for (const name of [...names.values(), ...restored].sort()) {
    const bucket = await store.buckets.find(name)
    if (bucket && !bucket.unlinked) await store.buckets.relist(bucket)
    buckets[name] = await checkBucket(store, name, { ...options, fix: true, heads: true }).catch((error: Error) => {
      // The bucket was deleted meanwhile.
      if (!isCode(error, 'ENOENT')) throw error
      return { error: error.message }
    })
  }
  return { restored_without_settings: restored, buckets }
}
