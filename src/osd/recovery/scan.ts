// Listings of objects with their clones, which backfill uses to compare a target with the primary.
import type { MessageBody } from '../../../proto/mod.ts'
import { type Eversion, logFailure, ZERO_VERSION } from '../../base/mod.ts'
import { compareObjects, type ObjectKey, objectFromPb } from '../core/mod.ts'
import { isMember } from '../disk/pg-store.ts'
import type { RecoveryHost } from './host.ts'

export const SCAN_MAX = 256

/** Returns the key of the head, which backfill uses for an object and all its clones. */
export const headOf = (oid: ObjectKey): ObjectKey => ({ ...oid, snap: 0 })

export interface ScanEntry {
  readonly oid: ObjectKey
  readonly version: Eversion
}

/**
 * Lists objects with all their clones in listing order, each head after its clones. Returns at least one head unless the listing is at its
 * end.
 */
export async function listOwn(
  pg: RecoveryHost,
  after: ObjectKey | undefined,
  max: number,
): Promise<{ objects: ObjectKey[]; end: boolean }> {
  const { cid, host } = pg
  const objects: ObjectKey[] = []
  for (let cursor = after; ; ) {
    const page = await host.store.listObjects(cid, cursor ? { after: cursor, max } : { max })
    objects.push(...page.objects.filter(isMember))
    if (page.end) return { objects, end: true }
    cursor = page.objects.at(-1)
    const lastHead = objects.findLastIndex(({ snap }) => snap === 0)
    if (lastHead >= 0) return { objects: objects.slice(0, lastHead + 1), end: false }
  }
}

const scanned = async (pg: RecoveryHost, oid: ObjectKey): Promise<ScanEntry> => {
  const info = await pg
    .readObjectInfo(oid)
    .catch(logFailure(pg.host.log, 'cannot read the version of an object; backfill copies it again', 'ENOENT', 'ESHUTDOWN'))
  return { oid, version: info?.version ?? ZERO_VERSION }
}

/** On the target: replies with the local objects in the requested range. */
export function onScan(pg: RecoveryHost, from: number, body: MessageBody<'PgScan'>): void {
  const { core, host } = pg
  const { interval } = pg
  const after = body.fromStart || !body.after ? undefined : objectFromPb(body.after)
  const until = body.toEnd || !body.until ? undefined : objectFromPb(body.until)
  const scan = async (): Promise<void> => {
    const items: ScanEntry[] = []
    let end = false
    const page = await listOwn(pg, after, Math.min(Math.max(1, body.max), SCAN_MAX * 4))
    end = page.end
    for (const oid of page.objects) {
      if (until && compareObjects(oid, until) > 0) {
        end = true
        break
      }
      items.push(await scanned(pg, oid))
    }
    if (interval === pg.interval) interval.send(from, 'PgScanReply', { epoch: core.map.epoch, pg: core.pg, items, end, result: 0 })
  }
  scan().catch((error) => {
    if (interval === pg.interval) host.fatal(error)
  })
}

/** On a peer with an incomplete backfill: replies with the local versions of the named objects. */
export function onNamedScan(pg: RecoveryHost, from: number, { named }: MessageBody<'PgScan'>): void {
  const { core, host, interval } = pg
  Promise.all(named.map((one) => scanned(pg, objectFromPb(one)))).then(
    (items) => {
      if (interval === pg.interval)
        interval.send(from, 'PgScanReply', { epoch: core.map.epoch, pg: core.pg, items, named: true, end: true, result: 0 })
    },
    (error) => {
      if (interval === pg.interval) host.fatal(error)
    },
  )
}
