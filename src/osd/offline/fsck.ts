// fsck for a stopped OSD. After the store's own repair, it restores the OSD's identity and names the objects that are lost. The OSD finishes
// the repair at its next start, when the monitors' maps show which PGs have no other replica (daemon/pgs/sole-replicas.ts).
import { SepiolaError, silentLogger } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import {
  compareObjectKeys,
  describeObject,
  type FsckError,
  type FsckReport,
  type FsckResult,
  isAcceptedLoss,
  isLostCollection,
  noteSuspects,
  openBlockStore,
  REPAIRED_LOSS,
  runFsck,
} from '../../store/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import { CopyDoubt, type LoggedObject } from '../core/mod.ts'
import { MAPS, META } from '../disk/map-store.ts'
import { isMember } from '../disk/pg-store.ts'
import { infoIn, isSuperseded, newestChanges, objectsIn, type PgRemains, remainsIn, unplacedIn } from '../disk/survivors.ts'

/** An OSD that is being examined keeps its blocks where they are. */
export const WITHOUT_SHRINKING = { log: silentLogger, tunables: { shrinkMinBytes: Number.MAX_SAFE_INTEGER } } as const

/** What a repair could not restore. Objects are those of the store, of which one S3 object, image or file can have several. */
export interface Losses {
  /** The objects that are gone, or that have lost their newest version. */
  readonly objects: number
  /** The metadata records that are gone, including those of the objects. It is a lower bound. */
  readonly records: number
  /** The objects that remain, but cannot be read whole. */
  readonly damagedObjects: number
}

export interface OsdFsckReport extends Omit<FsckReport, 'errors'> {
  /** Set after a repair that has finished. */
  readonly lost?: Losses
  /** Set after a repair if objects may be lost that `errors` does not name, and that `lost` may not count. */
  readonly isLossListIncomplete?: true
  readonly errors: (Omit<FsckError, 'kind'> & { readonly kind: FsckError['kind'] | 'identity' | 'pg' | 'lost' | 'outdated' })[]
}
type Errors = OsdFsckReport['errors']

/** Whether a repair has accepted a loss of records. */
export const hasLoss = (errors: Errors): boolean => errors.some(isAcceptedLoss)

/** Whether an error keeps the store from opening. */
export const isFatal = ({ kind, repaired }: Errors[number]): boolean => kind === 'superblock' && !repaired

/** Returns the content of osd.json, or undefined if the file is missing or damaged. */
async function identityIn({ disk }: Env, dataDir: string): Promise<Record<string, unknown> | undefined> {
  try {
    const file = await disk.open(`${dataDir}/osd.json`, 'r')
    return JSON.parse(new TextDecoder().decode(await file.read(0, 65_536).finally(() => file.close()))) ?? undefined
  } catch (error) {
    if (error instanceof SyntaxError || (error instanceof SepiolaError && ['ENOENT', 'EIO'].includes(error.code))) return undefined
    throw error
  }
}

async function restoreIdentity(store: ObjectStore, identity: Record<string, unknown>, errors: Errors): Promise<void> {
  for (const key of ['whoami', 'ceph_fsid', 'osd_fsid']) {
    if (identity[key] === undefined || (await store.getMeta(key)) !== undefined) continue
    await store.setMeta(key, String(identity[key]))
    errors.push({ kind: 'identity', detail: `the store had lost the value '${key}', which osd.json has too`, repaired: true })
  }
}

/** A listing reads only keys, so it also finds an object whose record is damaged. */
async function holdsMaps(store: ObjectStore, cid: string): Promise<boolean> {
  for await (const oid of objectsIn(store, cid)) if (compareObjectKeys(oid, MAPS) === 0) return true
  return false
}

/** Gives the collection of the OSD's maps its name again. */
export async function restoreMeta(store: ObjectStore): Promise<void> {
  if (await store.collectionExists(META)) return
  for (const cid of (await store.listCollections()).filter(isLostCollection)) {
    if (!(await holdsMaps(store, cid))) continue
    const rename = { op: 'splitCollection', cid, to: META, bits: 0, seed: 0 } as const
    return store.queueTransaction([rename, { op: 'removeCollection', cid }])
  }
}

const OBJECT_LOSSES = {
  record: 'its record is lost',
  version: 'its newest version is lost, and its older version will not be served',
} as const
/** The number of objects that the logs show to have each loss. */
type NamedLosses = Record<keyof typeof OBJECT_LOSSES, number>

/** Says how an object differs from its newest logged change. @param cids the collections that may hold the object. */
async function lossOf(store: ObjectStore, cids: readonly string[], logged: LoggedObject): Promise<keyof NamedLosses | undefined> {
  for (const cid of cids) {
    const info = await infoIn(store, cid, logged.oid)
    if (!info) continue
    if (info === 'damaged' || !isSuperseded(info, logged)) return undefined
    return logged.removed ? undefined : 'version'
  }
  return logged.removed ? undefined : 'record'
}

function flawsOf({ stored }: PgRemains): readonly string[] {
  if (typeof stored === 'string') return [stored]
  if (stored.info.blankSince > 0) return ['its record was lost earlier']
  return stored.info.doubt === CopyDoubt.lacking ? [...stored.flaws, 'it has lost records earlier'] : stored.flaws
}

/** Whether a PG's log goes back to the PG's creation, so that it names every object. */
const namesAllObjects = (one: PgRemains): boolean =>
  typeof one.stored !== 'string' && flawsOf(one).length === 0 && one.stored.info.logTail.version === 0

/** @returns whether the logs name every object of every PG that is left. */
async function checkPgs(store: ObjectStore, errors: Errors, named: NamedLosses): Promise<boolean> {
  const remains = await remainsIn(store)
  const nameless = (await store.listCollections()).filter(isLostCollection)
  for (const one of remains) {
    for (const flaw of flawsOf(one)) errors.push({ kind: 'pg', detail: `PG ${one.cid}: ${flaw}`, repaired: true })
    const isRecovering = typeof one.stored !== 'string' && one.stored.info.doubt === CopyDoubt.none && one.stored.missing.size > 0
    if (isRecovering || (typeof one.stored !== 'string' && one.stored.info.lastBackfill !== 'max')) continue
    for (const logged of newestChanges([one]).values()) {
      const loss = await lossOf(store, [one.cid, ...nameless], logged)
      if (loss === undefined) continue
      named[loss]++
      errors.push({ kind: 'lost', object: describeObject(one.cid, logged.oid), detail: OBJECT_LOSSES[loss], repaired: true })
    }
  }
  const unplaced = await unplacedIn(store)
  let waiting = 0
  for (const cid of nameless.filter((name) => !remains.some((one) => one.cid === name))) {
    let objects = 0
    for await (const oid of objectsIn(store, cid)) objects += Number(isMember(oid))
    const detail = `the ${objects} objects in ${cid} belong to an unknown pool; 'sepiola salvage' and 'objectstore export' can read them`
    if (unplaced.includes(cid)) errors.push({ kind: 'pg', detail, repaired: false })
    else waiting += objects
  }
  const plan = 'if this OSD has their only replica, its next start returns them to the pools that their names and hashes identify'
  if (waiting > 0) errors.push({ kind: 'pg', detail: `${waiting} objects have lost their PGs; ${plan}`, repaired: true })
  return waiting === 0 && remains.length > 0 && remains.every(namesAllObjects)
}

/** The store's totals and the PGs' logs are two witnesses of the same missing objects, and either of them can be damaged too. */
function countLosses(result: FsckResult, named: NamedLosses, errors: Errors): Losses {
  const { missingObjects, missingEarlier, damagedObjects, unreadableRecords } = result
  const objects = Math.max(missingObjects + missingEarlier, named.record) + named.version
  const others = errors.filter(({ kind, repaired }) => repaired && ['record', 'collection', 'identity'].includes(kind)).length
  return { objects, records: Math.max(objects + others, unreadableRecords), damagedObjects }
}

/** Checks the directory of a stopped OSD. @throws SepiolaError ENOENT (no store), EBUSY (in use). */
export async function fsckOsd(env: Env, dataDir: string, repair: boolean, { skipsData = false } = {}): Promise<OsdFsckReport> {
  const identity = await identityIn(env, dataDir)
  const result = await runFsck(env, dataDir, { repair, skipsData, isKnown: identity?.['store'] === 'block' })
  const { report, outdated, damaged } = result
  if (!repair || report.errors.some(isFatal)) return report
  const losses = { record: 0, version: 0 }
  const errors: Errors = []
  if (result.missingEarlier > 0)
    errors.push({ kind: 'totals', detail: `an earlier repair found ${result.missingEarlier} objects missing`, repaired: true })
  let namesAll = false
  const store = await openBlockStore(env, dataDir, WITHOUT_SHRINKING)
  try {
    await restoreIdentity(store, identity ?? {}, errors)
    await restoreMeta(store)
    if (identity) namesAll = await checkPgs(store, errors, losses)
    if (identity && damaged.length > 0) await noteSuspects(store, damaged)
    const found = errors.find(({ repaired }) => repaired)
    if (found && !(await store.getMeta(REPAIRED_LOSS)))
      await store.setMeta(REPAIRED_LOSS, [found.object ?? [], found.detail].flat().join(': '))
  } finally {
    await store.close()
  }
  const named = new Set(errors.map(({ object }) => object))
  for (const { name, oid } of outdated) {
    const detail = 'a newer version or a deletion may have been lost'
    if (isMember(oid) && oid.name !== MAPS.name && !named.has(name)) errors.push({ kind: 'outdated', object: name, detail, repaired: true })
  }
  const all = [...report.errors, ...errors]
  // Only the logs name lost objects. A lost frame or range of records can take a log's newest entries, or a whole PG, without a trace.
  const isIncomplete = hasLoss(all) && (!namesAll || all.some(({ kind }) => kind === 'log' || kind === 'orphan'))
  return { ...report, errors: all, lost: countLosses(result, losses, all), ...(isIncomplete && { isLossListIncomplete: true }) }
}
