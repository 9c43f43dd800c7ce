// The rebuild of the snapshot index after a split or merge, when the index may lack clones. The clones' object infos are read page by page,
// concurrently with other work. The trimmer removes any extra entries. Trimming is suspended until the rebuild has finished. It
// concerns only this OSD's replica, so it continues in later intervals.

import { logFailure } from '../../base/mod.ts'
import { toStoreOps } from '../../store/mod.ts'
import { decodeObjectInfo, OBJECT_INFO_ATTR, type ObjectKey } from '../core/mod.ts'
import { isMember } from '../disk/pg-store.ts'
import { indexed } from '../disk/snap-index.ts'
import type { ReindexHost } from './host.ts'

const PAGE = 128

/** Rebuilds the index if it is stale. A rebuild that is interrupted by a restart starts from the beginning. */
export function reindexSnapshots(pg: ReindexHost): void {
  if (!pg.core.snapIndexStale || pg.reindexing || pg.removed) return
  pg.reindexing = true
  reindex(pg).then(
    () => {
      pg.reindexing = false
      // A PG that was merged in meanwhile may have objects before the position that the scan had reached.
      if (pg.core.snapIndexStale) reindexSnapshots(pg)
    },
    (error) => {
      if (!pg.removed) pg.host.fatal(error)
    },
  )
}

async function reindex(pg: ReindexHost): Promise<void> {
  const { cid, core, host, merges } = pg
  let after: ObjectKey | undefined
  for (let end = false; !end; ) {
    const page = await host.store.listObjects(cid, after ? { after, max: PAGE } : { max: PAGE })
    if (pg.removed) return
    for (const oid of page.objects) {
      if (!isMember(oid) || oid.snap === 0) continue
      const record = await host.store
        .getAttr(cid, oid, OBJECT_INFO_ATTR)
        .catch(logFailure(host.log, 'cannot index the snapshots of a clone', 'ENOENT', 'ESHUTDOWN'))
      if (pg.removed) return
      // An unreadable object info is repaired by the next read of the object, and the clone is indexed then.
      if (record) pg.interval.queue(toStoreOps(cid, oid, [indexed(oid, decodeObjectInfo(record).snaps ?? [])]))
    }
    end = page.end
    after = page.objects.at(-1) ?? after
    await new Promise<void>((resolve) => pg.whenDurable(resolve))
    if (pg.removed) return
  }
  if (merges !== pg.merges) return
  core.snapIndexStale = false
  pg.interval.persist()
  pg.trimmer.kick()
}
