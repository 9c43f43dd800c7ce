// Puts the objects of a running OSD in memory back to what they were, without a restart. Maps and versions go on, so clients notice nothing else.
//
// It is right only if all OSDs of the cluster do it in one turn, each at rest: then all members of a PG have the same last update before and after.
// The log is trimmed to that update, for it tells of objects as they no longer are; whoever lacks anything from before is backfilled.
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
  /** By collection. Undefined: the OSD was not at rest, and only a restart goes back to this. */
  readonly pgs: ReadonlyMap<string, PgCounts> | undefined
}

interface RewindHost {
  readonly isActive: boolean
  readonly isAlteredByCommand?: boolean
  readonly pgs: ReadonlyMap<string, Pg>
  readonly clientSessions: { has(peer: string): boolean }
  /** Asks the store for its space. */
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
  /** A PG holds these contents for as long as this is its last update. */
  readonly #restored = new WeakMap<Pg, { readonly contents: OsdContents; readonly lastUpdate: Eversion }>()

  constructor(osd: RewindHost, disk: MemoryDisk) {
    this.#osd = osd
    this.#disk = disk
  }

  /** Every PG is clean, and nothing works on any. */
  get isAtRest(): boolean {
    return this.#osd.isActive && [...this.#osd.pgs.values()].every(isAtRest)
  }

  /** Only a restart brings the OSD back to an earlier state. */
  get needsRestart(): boolean {
    return this.#osd.isAlteredByCommand === true
  }

  /** A text that changes with every write to one of these pools. */
  versionOf(pools: readonly number[]): string {
    const pgs = [...this.#osd.pgs.values()].filter(({ core }) => pools.includes(core.pg.pool))
    return JSON.stringify(pgs.map(({ cid, core }) => [cid, core.info.lastUpdate]))
  }

  /** Until its session has ended here, what a client sent before it was killed may still come. */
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

  /** Whether the same PGs are here, and none of the objects is from their future. */
  canRewind({ pgs }: OsdContents): boolean {
    if (pgs?.size !== this.#osd.pgs.size) return false
    return [...pgs].every(([cid, { lastUpdate, lastUserVersion }]) => {
      const info = this.#osd.pgs.get(cid)?.core.info
      if (!info || lastUserVersion > info.lastUserVersion) return false
      return lastUpdate.epoch <= info.lastUpdate.epoch && lastUpdate.version <= info.lastUpdate.version
    })
  }

  /** @param leftPools these stay as they are. */
  rewind(contents: OsdContents, leftPools: readonly number[]): void {
    for (const [cid, { objects, bytes }] of contents.pgs ?? []) {
      const pg = this.#osd.pgs.get(cid) as Pg
      const { info } = pg.core
      const held = this.#restored.get(pg)
      if (leftPools.includes(pg.core.pg.pool)) continue
      if (held?.contents === contents && compareEversion(held.lastUpdate, info.lastUpdate) === 0) continue
      Object.assign(info, { objects, bytes })
      pg.core.trimLog(info.lastUpdate)
      pg.objects = new ObjectTable()
      pg.watches.reset()
      pg.persist()
      // It makes what is queued durable, so the trimmed log and the objects are one step.
      this.#disk.revert(cid, contents.image, PG_META)
      pg.publish()
      this.#restored.set(pg, { contents, lastUpdate: info.lastUpdate })
    }
    this.#osd.look()
  }
}
