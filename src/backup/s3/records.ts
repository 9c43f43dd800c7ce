// The gateway's records other than buckets: users, keys, accounts, groups, roles, policies, providers, topics, storage classes and the
// usage log. The root and meta pools are copied whole, so a new kind of record needs no change here. A restore only adds what is missing.
import { pb } from '../../../proto/mod.ts'
import { compareBytes, equalBytes, fromUtf8, joinChunks, mapAheadAndDrain, SepiolaError } from '../../base/mod.ts'
import { absent, type IoCtx, isCode } from '../../librados/mod.ts'
import type { Store } from '../../rgw/service/store.ts'
import {
  DECLARED_LISTS,
  DECLARED_NAMESPACE,
  Declared,
  decodeRecord,
  encodeRecord,
  type Pools,
  queueName,
  userBuckets,
} from '../../rgw/stored-format.ts'
import { isUnreadable, lostIfDamaged } from '../errors.ts'
import type { Entry } from '../pools/attributes.ts'
import type { ObjectContent } from '../pools/batches.ts'
import { createObject } from '../pools/create-object.ts'
import { contentOf, ObjectCopier } from '../pools/objects.ts'
import { decodeValue, joinKey, splitKey } from '../pools/records.ts'
import type { CaptureContext, Gap, RestoreContext } from '../section.ts'
import { Counterparts } from './counterparts.ts'
import { RESTORES_NAMESPACE } from './restore-bucket.ts'
import { isDeclaredAs, isSameUser, mergeUser, notePlaceholders, withGroupIds, withoutRootKeys } from './users.ts'

/** The record keys are POOL, NAMESPACE, NAME, where POOL is root, meta or log. */
const SECTION = 's3/records'
const TOPICS = 'topics'
const AT_A_TIME = 16
const ATTEMPTS = 20

const poolsByRole = ({ root, users, gc }: Pools): Readonly<Record<string, IoCtx>> => ({ root, meta: users, log: gc })
export function placeOf(pools: Pools, key: Uint8Array): { role: string; io: IoCtx; oid: string } {
  const [role = '', namespace = '', oid = ''] = splitKey(key)
  const pool = poolsByRole(pools)[role]
  if (!pool) throw new SepiolaError('EBADMSG', `the backup has an S3 record of the unknown pool '${role}'`)
  return { role, io: pool.withNamespace(namespace), oid }
}
export const isIn = (io: IoCtx, place: IoCtx): boolean => io.poolId === place.poolId && io.namespace === place.namespace

/** Lists the buckets' names and the keys of the other records. The log pool has mostly queues of work, which a backup leaves out. */
export async function listRecords(pools: Pools, signal: AbortSignal): Promise<{ buckets: string[]; keys: Uint8Array[] }> {
  const buckets: string[] = []
  const keys = [joinKey('log', pools.events.namespace, TOPICS)]
  for await (const { oid } of pools.usage.list({ signal })) keys.push(joinKey('log', pools.usage.namespace, oid))
  for await (const { oid, namespace } of pools.root.list({ allNamespaces: true, signal })) keys.push(joinKey('root', namespace, oid))
  for await (const { oid, namespace } of pools.users.list({ allNamespaces: true, signal })) {
    const isBucketList = namespace === pools.users.namespace && oid.endsWith(userBuckets(''))
    const isOfThisStore = namespace === RESTORES_NAMESPACE || (namespace === DECLARED_NAMESPACE && oid !== DECLARED_LISTS)
    if (namespace === pools.buckets.namespace) buckets.push(oid)
    else if (!isBucketList && !isOfThisStore) keys.push(joinKey('meta', namespace, oid))
  }
  return { buckets: buckets.sort(), keys: keys.sort(compareBytes) }
}

const recordName = ({ role, io, oid }: ReturnType<typeof placeOf>): string => `S3 record '${oid}' (${io.namespace || role})`

export async function captureRecords(context: CaptureContext, pools: Pools, keys: readonly Uint8Array[]): Promise<void> {
  const copier = new ObjectCopier()
  // A user's record decides on the access to all its buckets.
  const vital: CaptureContext = { ...context, put: (bytes) => context.put(bytes, { isVital: true }) }
  await context.section(SECTION, async (writer) => {
    const capture = async (key: Uint8Array) => {
      const place = placeOf(pools, key)
      try {
        return (await copier.capture(place.role === 'log' ? context : vital, writer, { ...place, key }))?.record
      } catch (error) {
        if (!isUnreadable(error)) throw error
        const earlier = await writer.previous(key)
        context.unreadable({ name: recordName(place), reason: error.message, copy: earlier ? 'earlier' : 'none' })
        return earlier
      }
    }
    for await (const record of mapAheadAndDrain(keys, AT_A_TIME, capture)) if (record) await writer.add(record)
  })
}

async function* savedRecords(context: RestoreContext, pools: Pools, prefix?: Uint8Array) {
  const onGap = ({ from, error }: Gap): void =>
    context.lost({ name: `S3 users and settings from '${splitKey(from).join('/')}' on`, reason: error.message })
  for (const section of context.sections(SECTION)) {
    for await (const { key, value, chunks } of section.records(prefix, onGap)) {
      const [object, place] = [decodeValue(pb.BackupRadosObject, value), placeOf(pools, key)]
      yield { ...place, name: recordName(place), content: () => contentOf(context, object, chunks) }
    }
  }
}
async function dataOf(content: ObjectContent): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const { data } of content.data) chunks.push(data)
  return joinChunks(chunks)
}

/** Whether a user of the backup has the ID of an unrelated user of the cluster, who would receive its buckets. */
export async function hasUserConflict(context: RestoreContext, pools: Pools): Promise<boolean> {
  let found = false
  const declared = context.isForeign ? await new Declared(pools).identities() : undefined
  for await (const { io, oid, name, content } of savedRecords(context, pools, joinKey('meta', pools.users.namespace))) {
    const existing = await absent(io.read(oid))
    const saved = existing && (await dataOf(content()).catch(lostIfDamaged(context, name)))
    if (!saved || isSameUser(existing, saved) || isDeclaredAs(existing, saved, declared)) continue
    context.note(`the cluster has another S3 user with the ID '${oid}'; rename it with 'sepiola user rename'`)
    found = true
  }
  return found
}

interface SavedRecord extends ReturnType<typeof placeOf> {
  readonly name: string
  content(): ObjectContent
}

async function restoreUser(context: RestoreContext, { io, oid, content }: SavedRecord, counterparts?: Counterparts): Promise<void> {
  const data = withGroupIds(await withoutRootKeys(context, io, oid, await dataOf(content())), counterparts?.groupIds)
  async function* whole() {
    yield { offset: 0, data }
  }
  if (!(await createObject(context, io, oid, { ...content(), size: data.length, data: whole() })))
    await mergeUser(context, io, oid, data, counterparts?.declared)
  await notePlaceholders(context, io, oid, data)
}

async function restoreRecord(context: RestoreContext, pools: Pools, record: SavedRecord, counterparts?: Counterparts): Promise<void> {
  const { role, io, oid, name: what, content } = record
  if (isIn(io, pools.users)) return restoreUser(context, record, counterparts)
  if (role === 'meta' && io.namespace === DECLARED_NAMESPACE)
    return context.isForeign ? new Declared(pools).addLists(await dataOf(content())) : undefined
  // Every visible topic has a queue.
  if (isIn(io, pools.events)) {
    for await (const { omap } of content().attributes) for (const [name] of omap) await io.operate(queueName(name), (op) => op.create())
  }
  if (await createObject(context, io, oid, content())) return
  // Each cluster has its own zone record and its own key for sessions.
  if (role !== 'root' && !equalBytes(await io.read(oid), await dataOf(content())))
    context.note(`${what} exists and differs from the backup; it was kept`)
  for await (const { omap } of content().attributes) {
    const kept = await addEntries(io, oid, omap, isIn(io, pools.iam))
    for (const name of isIn(io, pools.usage) ? [] : kept)
      if (!counterparts?.has(oid, `n${name}`)) context.note(`'${name}' in ${what} exists and differs from the backup; it was kept`)
  }
}

async function findCounterparts(context: RestoreContext, store: Store): Promise<Counterparts> {
  const { pools } = store.context
  const counterparts = await Counterparts.open(store)
  for await (const { oid, name, content } of savedRecords(context, pools, joinKey('meta', pools.iam.namespace))) {
    const match = async (): Promise<void> => {
      for await (const { omap } of content().attributes) await counterparts.match(oid, omap)
    }
    if (await absent(pools.iam.stat(oid))) await match().catch(lostIfDamaged(context, name))
  }
  return counterparts
}

export async function restoreRecords(context: RestoreContext, store: Store): Promise<void> {
  const { pools } = store.context
  // Within one cluster, a group that was created again under the same name is another group.
  const counterparts = context.isForeign ? await findCounterparts(context, store) : undefined
  if (context.isForeign && (await new Declared(pools).hasLists()))
    context.note('if the setup file has changed since the backup, restart the server; until then, access is as it was in the backup')
  const restore = (record: SavedRecord) => restoreRecord(context, pools, record, counterparts).catch(lostIfDamaged(context, record.name))
  for await (const _ of mapAheadAndDrain(savedRecords(context, pools), AT_A_TIME, restore)) context.signal.throwIfAborted()
}

/**
 * Adds the omap entries that an object lacks. @returns the names of the entries that have another value.
 * @param isTable whether the object is an IAM table (src/rgw/storage/identities/table.ts). Its "i" entries precede the "n" entries that they name.
 */
export async function addEntries(io: IoCtx, oid: string, entries: readonly Entry[], isTable: boolean): Promise<string[]> {
  const ownerOf = ([key, value]: Entry): string => (isTable && key.startsWith('i') ? `n${fromUtf8(value).toLowerCase()}` : key)
  const keys = new Set(entries.flatMap((entry) => [entry[0], ownerOf(entry)]))
  for (let attempt = 0; entries.length > 0; attempt++) {
    const [{ version }, header, found] = await io.operateRead(oid, (op) => op.stat().omapGetHeader().omapGetByKeys(keys))
    const added = entries.filter((entry) => !found.has(entry[0]) && !found.has(ownerOf(entry)))
    try {
      if (added.length > 0)
        await io.operate(oid, (op) => {
          op.assertVersion(version).omapSet(added)
          if (!isTable) return
          const { count } = decodeRecord(pb.RgwTableHeader, header, 'the header of an IAM table')
          op.omapSetHeader(encodeRecord(pb.RgwTableHeader, { count: count + added.filter(([key]) => key.startsWith('n')).length }))
        })
      return entries.flatMap(([key, value]) => (equalBytes(found.get(key) ?? value, value) ? [] : key.slice(isTable ? 1 : 0)))
    } catch (error) {
      if (attempt >= ATTEMPTS || !isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
    }
  }
  return []
}
