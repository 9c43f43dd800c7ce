// An OSD whose files were removed makes all its PGs refuse writes. If their other replicas are complete and enough, it has itself marked down.
// Its process keeps running, because the data is lost when it ends. It boots again if the files return, or if a PG needs it, as when the other
// OSDs have lost their files too. In that case it does not withdraw again.
import type { OSDMap } from '../../maps/mod.ts'
import type { Pg } from '../pg/pg.ts'

interface Host {
  readonly whoami: number
  readonly map: OSDMap
  readonly isActive: boolean
  readonly pgs: ReadonlyMap<string, Pg>
  readonly disk: { readonly detachedFile: string | undefined }
  readonly scrubs: { clog(level: 'error', text: string): void }
}

const isClean = ({ core }: Pg): boolean => core.info.history.lastEpochClean >= core.info.history.sameIntervalSince

export class Withdrawal {
  readonly #host: Host
  #state: 'serving' | 'withdrawn' | 'needed' = 'serving'

  constructor(host: Host) {
    this.#host = host
  }

  /** Updates the state. @returns whether the OSD should be down. */
  isDue(): boolean {
    const { disk, isActive, pgs, scrubs, whoami } = this.#host
    if (disk.detachedFile === undefined) this.#state = 'serving'
    else if (this.#state === 'withdrawn' && !this.#canBeSpared) this.#state = 'needed'
    else if (this.#state === 'serving' && isActive && pgs.size > 0 && [...pgs.values()].every(isClean) && this.#canBeSpared) {
      this.#state = 'withdrawn'
      scrubs.clog('error', `osd.${whoami} stops serving because ${JSON.stringify(disk.detachedFile)} was removed or replaced`)
    }
    return this.#state === 'withdrawn'
  }

  get #canBeSpared(): boolean {
    const { map, pgs, whoami } = this.#host
    return [...pgs.values()].every(({ core: { pg } }) => {
      const others = map.pgToUpActing(pg).acting.filter((osd) => osd !== whoami && map.isUp(osd))
      return others.length >= (map.pools.get(pg.pool)?.minSize ?? 0)
    })
  }
}
