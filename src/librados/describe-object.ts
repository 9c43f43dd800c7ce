// Rados.describeObject: queries every OSD that should store an object for the state of its replica.
import { errno, errorText, eversionString } from '../base/mod.ts'
import { ITEM_NONE } from '../crush/mod.ts'
import type { OSDMap } from '../maps/mod.ts'
import type { Objecter } from './objecter/objecter.ts'
import type { CopyReply } from './ports/osds.ts'
import { type ObjectCopy, type ObjectLocation, type ObjectPlacement, RadosError } from './types.ts'

export interface DescribeOptions {
  namespace?: string
  snap?: number
  byte?: number
  timeoutMs?: number
  signal?: AbortSignal
}

const versionText = (v: { epoch?: number | null; version?: number | null } | null | undefined): string =>
  eversionString({ epoch: v?.epoch ?? 0, version: Number(v?.version ?? 0) })

/** @throws RadosError if the OSD returned an error. */
function copyFrom(reply: CopyReply): Omit<ObjectCopy, 'osd' | 'role'> {
  if (reply.result === -errno.ENOENT) return { state: 'no pg' }
  if (reply.result < 0) throw RadosError.of(reply.result, `cannot query an OSD for its replica: ${errorText(reply.result)}`)
  const seen = reply.exists
    ? { version: versionText(reply.version), size: reply.size, mtime: new Date(reply.mtimeMs), clone: reply.clone }
    : {}
  const pgState = reply.primary ? { pgState: reply.pgState.join('+') } : {}
  const state = reply.missing ? 'missing' : reply.notBackfilled ? 'backfill' : reply.exists ? 'ok' : 'absent'
  const place = reply.diskOffset == null ? {} : { diskOffset: reply.diskOffset }
  return { state, ...seen, ...place, ...pgState, ...(reply.missing ? { need: versionText(reply.need) } : {}) }
}

export async function describeObject(
  objecter: Objecter,
  location: ObjectLocation & { readonly pool: string; readonly oid: string },
  { namespace = '', snap = 0, byte, timeoutMs = 2000, signal }: DescribeOptions,
): Promise<ObjectPlacement> {
  const map = objecter.map as OSDMap
  const target = { pool: location.pg.pool, name: location.oid, namespace, snap }
  const osds = [...new Set([...location.acting, ...location.up])].filter((osd) => osd !== ITEM_NONE)
  const copies = osds.map(async (osd): Promise<ObjectCopy> => {
    const role = osd === location.actingPrimary ? 'primary' : location.acting.includes(osd) ? 'replica' : 'stray'
    if (!map.isUp(osd)) return { osd, role, state: 'down' }
    try {
      return { osd, role, ...copyFrom(await objecter.copy(osd, target, { timeoutMs, signal }, byte)) }
    } catch (error) {
      if (error instanceof RadosError && error.code === 'ETIMEDOUT') return { osd, role, state: 'no answer' }
      throw error
    }
  })
  return { ...location, namespace, snap, hash: map.objectHash(location.oid, namespace), copies: await Promise.all(copies) }
}
