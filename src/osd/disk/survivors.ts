// Compares the objects that a damaged store still has with the logs of its PGs.
import { compareEversion, type PgId, parsePgId } from '../../base/mod.ts'
import { Damage, isLostCollection } from '../../store/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import {
  decodeObjectInfo,
  type LoggedObject,
  loggedObjects,
  newestLogged,
  OBJECT_INFO_ATTR,
  type ObjectInfo,
  type ObjectKey,
} from '../core/mod.ts'
import { loadPg, recordedPg, type StoredPg } from './pg-store.ts'

const PAGE = 1000

/** A collection that holds objects of a PG. */
export interface PgRemains {
  readonly cid: string
  readonly pg: PgId
  /** The PG's metadata, or the reason why it cannot be loaded. */
  readonly stored: StoredPg | string
}

/** Finds the collections of PGs. A collection that has lost its name is recognised by the PG record in it. */
export async function remainsIn(store: ObjectStore): Promise<PgRemains[]> {
  const found: PgRemains[] = []
  for (const cid of await store.listCollections()) {
    const pg = isLostCollection(cid) ? await recordedPg(store, cid) : parsePgId(cid)
    if (pg) found.push({ cid, pg, stored: await loadPg(store, cid, pg) })
  }
  return found
}

/** The store-wide value that lists the collections whose pools a repair could not identify. */
export const UNPLACED = 'unplaced_collections'
export const unplacedIn = async (store: ObjectStore): Promise<string[]> => (await store.getMeta(UNPLACED))?.split(' ') ?? []

export async function* objectsIn(store: ObjectStore, cid: string): AsyncGenerator<ObjectKey> {
  for (let after: ObjectKey | undefined; ; ) {
    const { objects, end } = await store.listObjects(cid, { after, max: PAGE })
    yield* objects
    if (end) return
    after = objects.at(-1)
  }
}

/** Returns the newest known change of each object, by `keyOf`. */
export function newestChanges(remains: readonly PgRemains[]): Map<string, LoggedObject> {
  const pgs = remains.flatMap(({ stored }) => (typeof stored === 'string' ? [] : [stored]))
  return newestLogged(
    pgs.flatMap(({ log, missing }) => [
      loggedObjects(log, () => true),
      [...missing.values()].map(({ oid, need }) => ({ oid, version: need, removed: false })),
    ]),
  )
}

/** @returns 'damaged' if the object's record exists but cannot be read. */
export async function infoIn(store: ObjectStore, cid: string, oid: ObjectKey): Promise<ObjectInfo | 'damaged' | undefined> {
  try {
    const bytes = await store.getAttr(cid, oid, OBJECT_INFO_ATTR)
    return bytes && decodeObjectInfo(bytes)
  } catch (error) {
    if (error instanceof Damage) return 'damaged'
    throw error
  }
}

/** Whether a log proves that an object has been changed or deleted since it had this info. */
export const isSuperseded = ({ version }: ObjectInfo, logged: LoggedObject | undefined): boolean =>
  logged !== undefined && compareEversion(version, logged.version) < 0
