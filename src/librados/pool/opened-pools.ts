// The pools that a connection has opened. After a restore, the cluster reuses pool IDs. An IoCtx from before the restore must not reach a
// new pool that has its ID.
import type { OSDMap } from '../../maps/mod.ts'

export interface OpenedPool {
  readonly id: number
  readonly name: string
  /** Differs from `name` if the pool has been renamed since it was opened. */
  lastName?: string
  /** A restore has removed the pool. It can be used again once its id has one of these names again. */
  isMissing?: boolean
}

export class OpenedPools {
  readonly #pools = new Map<string, OpenedPool>()

  open({ id, name }: OpenedPool): OpenedPool {
    const key = `${id}/${name}`
    const pool = this.#pools.get(key) ?? { id, name, lastName: name, isMissing: false }
    this.#pools.set(key, pool)
    return pool
  }

  /** @param isRestored the cluster has been restored since the previous map. */
  follow(map: OSDMap, isRestored: boolean): void {
    for (const pool of this.#pools.values()) {
      const name = map.pools.get(pool.id)?.name
      if (isRestored || pool.isMissing) pool.isMissing = name !== pool.name && name !== pool.lastName
      if (!pool.isMissing && name !== undefined) pool.lastName = name
    }
  }
}
