// The stored list of the objects whose data `fsck --repair` could not read. The OSD checks them at its next start (daemon/pgs/suspects.ts).
import type { ObjectKey, ObjectStore } from '../../store/types.ts'

const SUSPECTS = 'suspect_objects'
/** These raise the health error, and `damage scan` finds the others. */
const SUSPECTS_MAX = 1000

export const noteSuspects = (store: ObjectStore, oids: readonly ObjectKey[]): Promise<void> =>
  store.setMeta(SUSPECTS, JSON.stringify(oids.slice(0, SUSPECTS_MAX)))
export const readSuspects = async (store: ObjectStore): Promise<ObjectKey[]> => JSON.parse((await store.getMeta(SUSPECTS)) || '[]')
export const clearSuspects = (store: ObjectStore): Promise<void> => store.setMeta(SUSPECTS, '')
