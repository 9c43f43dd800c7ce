// Completes the index of snapshots after a split or a merge, when it may lack clones that are here by now: their records say what belongs
// into it. They are read page by page, beside all that goes on; an entry too much is taken off by whoever trims. Until this is done nothing
// is trimmed.

import { toStoreOps } from '../../store/mod.ts'
import { decodeObjectInfo, OBJECT_INFO_ATTR, type ObjectKey } from '../core/mod.ts'
import { isMember } from '../disk/pg-store.ts'
import { indexed } from '../disk/snap-index.ts'
import type { ReindexHost } from './host.ts'

const PAGE = 128

/** Brings the index up to date if it is not; what has been done of it when the OSD ends is done again. */
export function reindexSnapshots(pg: ReindexHost): void {
  if (!pg.core.snapIndexStale || pg.reindexing || pg.removed) return
  pg.reindexing = true
  reindex(pg).then(
    () => {
      pg.reindexing = false
      // What was merged in meanwhile may lie before where it had come to.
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
      const record = await host.store.getAttr(cid, oid, OBJECT_INFO_ATTR).catch(() => undefined)
      if (pg.removed) return
      // A damaged record is fetched anew by who reads the object, and indexed then.
      if (record) pg.queue(toStoreOps(cid, oid, [indexed(oid, decodeObjectInfo(record).snaps ?? [])]))
    }
    end = page.end
    after = page.objects.at(-1) ?? after
    await new Promise<void>((resolve) => pg.whenDurable(resolve))
    if (pg.removed) return
  }
  if (merges !== pg.merges) return
  core.snapIndexStale = false
  pg.persist()
  pg.trimmer.kick()
}
