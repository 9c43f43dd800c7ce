// The newest log entry of each scrubbed object. Without it, a deleted object that one member still has would look like an object that the
// other members lost.
import { compareEversion, type Eversion } from '../../base/mod.ts'
import type { PgLog } from './log.ts'
import { keyOf, LogOp, type ObjectKey } from './types.ts'

export interface LoggedObject {
  readonly oid: ObjectKey
  readonly version: Eversion
  /** Whether the newest entry is a deletion. */
  readonly removed: boolean
}

/** Returns the newest entry of each wanted object. */
export function loggedObjects(log: PgLog, isWanted: (oid: ObjectKey) => boolean): LoggedObject[] {
  const newest = new Map<string, LoggedObject>()
  for (const { oid, version, op } of log.entries()) {
    if (oid.name !== '' && isWanted(oid)) newest.set(keyOf(oid), { oid, version, removed: op === LogOp.delete })
  }
  return [...newest.values()]
}

/**
 * Combines the results of several members. A log may have lost its end or entries in the middle, so the newest entry of each object wins.
 */
export function newestLogged(perMember: Iterable<readonly LoggedObject[]>): Map<string, LoggedObject> {
  const newest = new Map<string, LoggedObject>()
  for (const objects of perMember) {
    for (const one of objects) {
      const key = keyOf(one.oid)
      const known = newest.get(key)
      if (!known || compareEversion(one.version, known.version) > 0) newest.set(key, one)
    }
  }
  return newest
}
