// The details of a RADOS object: its placement, attributes, omap, locks, watchers and snapshots.
import { pb } from '../../../../proto/mod.ts'
import { pgIdString } from '../../../../src/base/mod.ts'
import { isCode, type Rados, type RadosIoCtx } from '../../../../src/librados/mod.ts'
import { nameInUrl, type ObjectDetails, PAGE_ENTRIES, type Page, type Value } from '../../../contract/browse.ts'
import { shownValue } from '../values.ts'

/** Erasure-coded pools have no omaps. */
function unlessErasure(error: unknown): undefined {
  if (!isCode(error, 'EOPNOTSUPP')) throw error
}

async function locksOf(io: RadosIoCtx, oid: string, signal: AbortSignal): Promise<ObjectDetails['locks']> {
  const [listed] = await io.operateRead(oid, (op) => op.exec('lock', 'list_locks'), { signal })
  const describe = async (name: string) => {
    const { type, lockers } = await io.lockInfo(oid, name, { signal })
    return {
      name,
      isShared: type === 'shared',
      holders: lockers.map(({ client, description }) => (description ? `${client} (${description})` : client)),
    }
  }
  const locks = await Promise.all(pb.LockNames.decode(listed).names.slice(0, PAGE_ENTRIES).map(describe))
  return locks.filter(({ holders }) => holders.length > 0)
}

export async function objectDetails(rados: Rados, io: RadosIoCtx, oid: string, signal: AbortSignal): Promise<ObjectDetails> {
  const isHead = io.snap === 0
  const [[{ size, mtime, version }, xattrs], header, locks, watchers, { clones }] = await Promise.all([
    io.operateRead(oid, (op) => op.stat().getXattrs(), { signal }),
    io.omapGetHeader(oid, { signal }).catch(unlessErasure),
    isHead ? locksOf(io, oid, signal) : [],
    isHead ? io.listWatchers(oid, { signal }) : [],
    io.withSnap(0).listSnaps(oid, { signal }),
  ])
  const { pg, acting } = rados.locate(io.poolName, io.locatorKey || oid, io.namespace)
  const names = new Map(io.snapList().map(({ id, name }) => [id, name]))
  const snapshots = clones.toReversed().flatMap((clone) => clone.snaps.map((id) => ({ id, name: names.get(id), size: clone.size })))
  return {
    size,
    modifiedMs: mtime.getTime(),
    version,
    pg: pgIdString(pg),
    osds: acting.filter((osd) => rados.osdMap.isUp(osd)),
    xattrs: [...xattrs].slice(0, PAGE_ENTRIES).map(([name, value]) => shownValue(name, value)),
    omapHeader: header?.length ? shownValue('', header) : undefined,
    locks,
    watchers: watchers.slice(0, PAGE_ENTRIES).map(({ client, addr }) => ({ client, addr })),
    snapshots: snapshots.slice(0, PAGE_ENTRIES),
  }
}

export async function omapPage(io: RadosIoCtx, oid: string, after: string | undefined, signal: AbortSignal): Promise<Page<Value>> {
  const page = await io.omapGet(oid, { after, max: PAGE_ENTRIES, signal }).catch(unlessErasure)
  const entries = page?.entries.map(([key, value]) => shownValue(key, value)) ?? []
  const last = entries.at(-1)
  return { entries, next: page?.more && last ? nameInUrl(last.name) : undefined }
}
