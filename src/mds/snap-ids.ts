// The file system's snapshot ids in its data pools. An id comes from the first data pool, and the monitors reserve it in the others.
// Those pools may also have ids of their own, such as the snapshots of images, so only reserved ids are ever removed from them.
// A pool that has left the file system reserves no further ids, so its clones of later snapshots are freed only if it is added again.
import { execute } from '../base/commands/ask.ts'
import { differenceOf, type Intervals, intersectionOf, type Logger, unionOf } from '../base/mod.ts'
import { type IoCtx, type Rados, RadosError } from '../librados/mod.ts'
import { type MdsMap, type Pool, PoolFlag } from '../maps/mod.ts'

const hasPoolSnaps = ({ flags }: Pool): boolean => (flags & PoolFlag.poolSnaps) !== 0

export class SnapIds {
  readonly #rados: Rados
  readonly #fs: () => MdsMap
  readonly #log: Logger

  constructor(rados: Rados, fs: () => MdsMap, log: Logger) {
    this.#rados = rados
    this.#fs = fs
    this.#log = log
  }
  get #dataPools(): Pool[] {
    return this.#fs().dataPools.flatMap((id) => this.#rados.osdMap.pools.get(id) ?? [])
  }
  async #firstPool(): Promise<IoCtx> {
    const id = this.#fs().dataPools[0] ?? 0
    const pool = this.#rados.osdMap.pools.get(id)
    if (!pool) throw new RadosError('ENOENT', `pool ${id} does not exist`)
    return this.#rados.openPool(pool.name)
  }

  /** Returns a new id, or 0 if a snapshot would not protect the files of some data pool. */
  async allocate(): Promise<number> {
    const pool = this.#dataPools.find(hasPoolSnaps)
    if (!pool) return (await this.#firstPool()).createSelfManagedSnap()
    const advice = "copy its files to another pool, and run 'fs rm_data_pool'"
    this.#log.warn({ pool: pool.name }, `cannot take a snapshot, because a data pool has had a pool snapshot; ${advice}`)
    return 0
  }
  /** Removes an id from the first data pool. */
  async remove(snapid: number): Promise<void> {
    await (await this.#firstPool()).removeSelfManagedSnap(snapid)
  }

  /** Removes the reserved ids up to `last` that are not in `kept`, also from pools that have left the file system. */
  async sweep(last: number, kept: readonly number[]): Promise<void> {
    // A pool that was added later, or used before format 4, reserves all the ids that it has missed with the next allocation.
    if (this.#dataPools.slice(1).some((pool) => pool.snapSeq < last && !hasPoolSnaps(pool)))
      await this.remove(await (await this.#firstPool()).createSelfManagedSnap())
    const pools = [...this.#rados.osdMap.pools.values()].filter((pool) => pool.reservedSnaps?.metadataPool === this.#fs().metadataPool)
    if (pools.length === 0) return
    const unused = differenceOf(
      [1, last],
      kept.reduce<Intervals>((set, snapid) => unionOf(set, [snapid, 1]), []),
    )
    const results = await Promise.allSettled(pools.map((pool) => this.#removeReserved(pool, unused)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }
  async #removeReserved({ id, name, reservedSnaps }: Pool, unused: Intervals): Promise<void> {
    const ids = intersectionOf(reservedSnaps?.ids ?? [], unused)
    for (let i = 0; i < ids.length; i += 2) {
      const command = { prefix: 'osd pool selfmanaged-snap rm', pool: name, pool_id: id, snapid: ids[i], count: ids[i + 1] }
      await execute(this.#rados, command, { explain: ({ outs }) => `pool ${name}: ${outs}` })
    }
  }
}
