// PG creation. An OSD creates a PG when it is the first primary, or from the history that a peer sends. The PG starts at a past epoch and
// advances through all later maps. This is synchronous if the maps are in memory, and otherwise waits for the store.
import { type PgId, pgIdString, SepiolaError } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import { type CommonOptions, createdInfo, memberOf, type PastInterval, PgCore, type PgHistory, servedAs, viewFor } from '../../core/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import { Pg } from '../../pg/pg.ts'
import type { PgsHost } from './advance.ts'
import type { LostRecords } from './lost-records.ts'

export interface CreateHost extends PgsHost {
  readonly epoch: number
  readonly isRunning: boolean
  readonly ofCores: CommonOptions
  readonly lostRecords: Pick<LostRecords, 'infoOfAbsent'>
  /** Called after a PG has been added to `pgs`. */
  created(): void
}

export class PgCreator {
  readonly #host: CreateHost
  readonly #maps: MapStore
  /** The PGs whose creation is waiting for maps from the store. */
  readonly #creating = new Set<string>()

  constructor(host: CreateHost, maps: MapStore) {
    this.#host = host
    this.#maps = maps
  }

  /** The oldest map epoch that a pending creation needs. */
  get oldestMap(): number {
    let oldest = Number.POSITIVE_INFINITY
    if (this.#creating.size === 0) return oldest
    for (const pool of this.#host.map.pools.values()) {
      for (const cid of this.#creating) if (cid.startsWith(`${pool.id}.`)) oldest = Math.min(oldest, pool.createdEpoch)
    }
    return oldest
  }

  /** Creates the PGs for which this OSD is primary and which do not exist here, starting from the first map of their pool. */
  createNew(): void {
    const { map, whoami, pgs } = this.#host
    for (const pool of map.pools.values()) {
      // All original PGs were created before pg_num first changed. Later PGs come from splits.
      if (pool.pgNumEpoch > 0) continue
      for (let seed = 0; seed < pool.pgNum; seed++) {
        const pg = servedAs(map, { pool: pool.id, seed }, whoami)
        if (!pg) continue
        const cid = pgIdString(pg)
        if (pgs.has(cid) || this.#creating.has(cid)) continue
        const created = Math.max(1, pool.createdEpoch)
        // Without the maps since the pool's creation, the past intervals are unknown. Wait for a notify from another replica.
        if (!this.#maps.has(created)) continue
        const info = createdInfo(pg, created, this.#host.env.clock.now())
        this.create(pg, created, info.history, [])
      }
    }
  }

  /** Creates a PG as of `epoch`, advances it to the current map, and then calls `then`. */
  create(pg: PgId, epoch: number, history: PgHistory, past: readonly PastInterval[], then?: () => void): void {
    const host = this.#host
    const cid = pgIdString(pg)
    const recent = this.#maps.recent(epoch)
    const begin = (map: OSDMap): PgCore =>
      new PgCore({
        pg,
        whoami: memberOf(host.whoami, pg.shard),
        map: viewFor(map, pg),
        info: { ...host.lostRecords.infoOfAbsent(pg), history: { ...history } },
        past,
        ...host.ofCores,
      })
    if (recent) {
      const core = begin(recent)
      if (this.#catchUp(core)) {
        this.#install(core, epoch, then)
        return
      }
    }
    if (!this.#maps.has(epoch) || this.#creating.has(cid)) return
    this.#creating.add(cid)
    const slow = async (): Promise<void> => {
      const core = begin(await this.#maps.get(epoch))
      while (!this.#catchUp(core)) {
        const next = await this.#maps.get(core.map.epoch + 1)
        core.step({ type: 'advance', prev: core.map, next: viewFor(next, pg) })
      }
      this.#creating.delete(cid)
      if (host.isRunning && host.map.pools.has(pg.pool)) this.#install(core, epoch, then)
    }
    slow().catch((error) => {
      this.#creating.delete(cid)
      if (error instanceof SepiolaError && error.code === 'ENOENT') return
      host.fatal(error)
    })
  }
  /** Advances the PG through the maps in memory. Returns false if a map is not in memory. */
  #catchUp(core: PgCore): boolean {
    while (core.map.epoch < this.#host.epoch) {
      const next = this.#maps.recent(core.map.epoch + 1)
      if (!next) return false
      core.step({ type: 'advance', prev: core.map, next: viewFor(next, core.pg) })
    }
    return true
  }
  #install(core: PgCore, epoch: number, then: (() => void) | undefined): void {
    const { pgs } = this.#host
    const cid = pgIdString(core.pg)
    if (!pgs.has(cid) && (!then || core.intervalSince <= epoch)) {
      const pg = new Pg(this.#host, core)
      pgs.set(cid, pg)
      pg.create()
      pg.step({ type: 'activate', primaryKnows: then !== undefined })
      this.#host.created()
    }
    const pg = pgs.get(cid)
    if (!pg || !then) return
    then()
    // The message did not activate the PG, and its primary may have changed since, so notify the current primary.
    if (pg.core.phase === 'stray') pg.step({ type: 'activate' })
  }
}
