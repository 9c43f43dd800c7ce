// The stored list of objects whose data is known to be damaged before any client has read them. `fsck --repair` finds such objects, and so
// does the mount of a block file that is too short. The OSD checks them at its start, and then clears the list.
import type { ObjectKey, ObjectStore } from './types.ts'

/** The name of the store-wide value. */
export const SUSPECTS = 'suspect_objects'
/** A list of this length may be incomplete, so the OSD then checks all its objects. */
export const SUSPECTS_MAX = 1000

export const encodeSuspects = (oids: readonly ObjectKey[]): string => JSON.stringify(oids.slice(0, SUSPECTS_MAX))
export const decodeSuspects = (text: string | undefined): ObjectKey[] => JSON.parse(text || '[]')

export const noteSuspects = (store: ObjectStore, oids: readonly ObjectKey[]): Promise<void> => store.setMeta(SUSPECTS, encodeSuspects(oids))
export const readSuspects = async (store: ObjectStore): Promise<ObjectKey[]> => decodeSuspects(await store.getMeta(SUSPECTS))
