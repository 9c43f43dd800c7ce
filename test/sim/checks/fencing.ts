// Checks of MDS fencing. Each incarnation of a rank belongs to exactly one daemon, and once a successor has written to a PG, no write of an
// earlier holder is accepted there. The checks use the FSMaps that clients receive, and the PG logs, which order all writes.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { FSMap } from '../../../src/maps/mod.ts'

interface LoggedWrite {
  readonly client: string
  /** The nonce of the librados instance that wrote. */
  readonly instance: number
}

/** Returns the first write of an earlier holder that follows a write of a later holder. Writers that never held the rank are ignored. */
export function unfenced(log: readonly LoggedWrite[], incarnationOf: (instance: number) => number | undefined): LoggedWrite | undefined {
  let newest = 0
  for (const written of log) {
    const incarnation = incarnationOf(written.instance)
    if (incarnation === undefined) continue
    if (incarnation < newest) return written
    newest = incarnation
  }
  return undefined
}

export class Fencing {
  readonly #cluster: SimCluster
  readonly #holders = new Map<number, { gid: number; name: string }>()
  readonly #incarnations = new Map<number, number>()
  #reported = false

  constructor(cluster: SimCluster) {
    this.#cluster = cluster
  }
  /** The number of holders of the rank seen so far. */
  get seen(): number {
    return this.#holders.size
  }

  take(map: FSMap): void {
    for (const mds of map.daemons) {
      if (mds.rank < 0) continue
      const known = this.#holders.get(mds.incarnation)
      if (known && known.gid !== mds.gid) {
        this.#cluster.violation(`mds.${known.name} and mds.${mds.name} both hold the rank as incarnation ${mds.incarnation}`)
      }
      this.#holders.set(mds.incarnation, { gid: mds.gid, name: mds.name })
      this.#incarnations.set(Number(mds.radosAddr.split('/').at(-1)), mds.incarnation)
    }
  }
  /** Checks the current log of every replica. */
  look(): void {
    for (const [id, osd] of this.#cluster.osds) {
      for (const pg of osd.daemon.pgs.values()) {
        const log = pg.core.log
          .entries()
          .flatMap(({ reqid }) => (reqid?.client.startsWith('mds.') ? [{ client: reqid.client, instance: reqid.incarnation }] : []))
        const late = unfenced(log, (instance) => this.#incarnations.get(instance))
        if (!late || this.#reported) continue
        this.#reported = true
        this.#cluster.violation(`osd.${id} accepted a write of ${late.client} in ${pg.cid} after a write of its successor`)
      }
    }
  }
}
