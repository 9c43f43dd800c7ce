// Rewinding of a running in-memory OSD's objects to an earlier state, without a restart. Map epochs and versions keep increasing, so
// clients notice only the changed objects.
//
// A rewind is correct only if all OSDs of the cluster are idle and rewind in the same event-loop turn. All members of a PG then have the
// same last update before and after. The log is trimmed to that update, because its entries no longer describe the objects. A replica that
// lacks anything earlier is backfilled.
import { compareEversion, type Eversion } from '../../base/mod.ts'
import type { DiskImage, MemoryDisk } from '../../store/mod.ts'
import { ObjectTable } from '../common/object-table.ts'
import { PG_META } from '../disk/pg-store.ts'
import type { Pg } from '../pg/pg.ts'

interface PgCounts {
  readonly lastUpdate: Eversion
  readonly lastUserVersion: number
  readonly objects: number
  readonly bytes: number
}
export interface OsdContents {
  readonly image: DiskImage
  /** The counts of each PG, by collection. Undefined if the OSD was not idle, in which case only a restart can restore this state. */
  readonly pgs: ReadonlyMap<string, PgCounts> | undefined
}

interface RewindHost {
  readonly isActive: boolean
  readonly isAlteredByCommand?: boolean
  readonly pgs: ReadonlyMap<string, Pg>
  readonly clientSessions: { has(peer: string): boolean }
  /** Refreshes the free space of the store. */
  look(): void
}

function isAtRest({ core, ops, writes, scrubber, trimmer }: Pg): boolean {
  const { lastUpdate, rolledTo = lastUpdate, statsInvalid } = core.info
  if (core.phase !== 'replica' && !(core.phase === 'active' && core.clean)) return false
  if (statsInvalid || compareEversion(rolledTo, lastUpdate) !== 0) return false
  return ops.size === 0 && writes.inFlight.size === 0 && scrubber.states.length === 0 && trimmer.state === undefined
}

export class Rewinder {
  readonly #osd: RewindHost
  readonly #disk: MemoryDisk
  /** The contents that each PG is known to hold, as long as its last update is unchanged. */
  readonly #restored = new WeakMap<Pg, { readonly contents: OsdContents; readonly lastUpdate: Eversion }>()

  constructor(osd: RewindHost, disk: MemoryDisk) {
    this.#osd = osd
    this.#disk = disk
  }

  /** Whether every PG is clean and has no work in progress. */
  get isAtRest(): boolean {
    return this.#osd.isActive && [...this.#osd.pgs.values()].every(isAtRest)
  }

  /** Whether only a restart can restore an earlier state, because a command has changed the OSD. */
  get needsRestart(): boolean {
    return this.#osd.isAlteredByCommand === true
  }

  /** Returns a string that changes with every write to any of these pools. */
  versionOf(pools: readonly number[]): string {
    const pgs = [...this.#osd.pgs.values()].filter(({ core }) => pools.includes(core.pg.pool))
    return JSON.stringify(pgs.map(({ cid, core }) => [cid, core.info.lastUpdate]))
  }

  /** Whether the client still has a session here. Messages from a killed client can arrive until its session has closed. */
  mayHearFrom(client: string): boolean {
    return this.#osd.clientSessions.has(client)
  }

  contents(): OsdContents {
    const counts = ({ core: { info } }: Pg): PgCounts => {
      const { lastUpdate, lastUserVersion, objects, bytes } = info
      return { lastUpdate, lastUserVersion, objects, bytes }
    }
    const pgs = [...this.#osd.pgs.values()]
    const contents = { image: this.#disk.image(), pgs: this.isAtRest ? new Map(pgs.map((pg) => [pg.cid, counts(pg)])) : undefined }
    for (const pg of pgs) this.#restored.set(pg, { contents, lastUpdate: pg.core.info.lastUpdate })
    return contents
  }

  /** Whether the OSD has the same PGs as the saved contents, and the contents are not newer than any PG. */
  canRewind({ pgs }: OsdContents): boolean {
    if (pgs?.size !== this.#osd.pgs.size) return false
    return [...pgs].every(([cid, { lastUpdate, lastUserVersion }]) => {
      const info = this.#osd.pgs.get(cid)?.core.info
      if (!info || lastUserVersion > info.lastUserVersion) return false
      return lastUpdate.epoch <= info.lastUpdate.epoch && lastUpdate.version <= info.lastUpdate.version
    })
  }

  /** Restores the saved objects. @param leftPools the pools to leave unchanged. */
  rewind(contents: OsdContents, leftPools: readonly number[]): void {
    for (const [cid, { objects, bytes }] of contents.pgs ?? []) {
      const pg = this.#osd.pgs.get(cid) as Pg
      const { info } = pg.core
      const held = this.#restored.get(pg)
      if (leftPools.includes(pg.core.pg.pool)) continue
      if (held?.contents === contents && compareEversion(held.lastUpdate, info.lastUpdate) === 0) continue
      Object.assign(info, { objects, bytes })
      pg.core.trimLog(info.lastUpdate)
      pg.objects = new ObjectTable(pg.host.cachedObjectsPerPg)
      pg.watches.reset()
      pg.persist()
      // `revert` also commits the queued transactions, so the trimmed log and the objects change atomically.
      this.#disk.revert(cid, contents.image, PG_META)
      pg.publish()
      this.#restored.set(pg, { contents, lastUpdate: info.lastUpdate })
    }
    this.#osd.look()
  }
}
