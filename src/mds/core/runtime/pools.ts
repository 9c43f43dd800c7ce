// The file system's data pools: the default layout and the free space.
import type { Layout } from '../format/records.ts'

const OBJECT_SIZE = 4 << 20

export interface PoolsHost {
  /** The first pool is the default. */
  readonly options: { readonly dataPools: readonly { readonly id: number; readonly name: string }[] }
}

export class DataPools {
  readonly #host: PoolsHost
  /** The last reported free space. */
  capacity: { readonly availBytes: number } | undefined

  constructor(host: PoolsHost) {
    this.#host = host
  }
  get defaultLayout(): Layout {
    return {
      stripeUnit: OBJECT_SIZE,
      stripeCount: 1,
      objectSize: OBJECT_SIZE,
      pool: this.#host.options.dataPools[0]?.id ?? 0,
      poolNamespace: '',
    }
  }
  nameOf(id: number): string {
    return this.#host.options.dataPools.find((pool) => pool.id === id)?.name ?? String(id)
  }
  /** Returns the id of a data pool given by name or id, or undefined if it does not belong to this file system. */
  find(nameOrId: string): number | undefined {
    return this.#host.options.dataPools.find((pool) => pool.name === nameOrId || String(pool.id) === nameOrId)?.id
  }
  space(usedBytes: number): { totalBytes: number; usedBytes: number; availBytes: number } {
    const availBytes = this.capacity?.availBytes ?? 0
    return { totalBytes: usedBytes + availBytes, usedBytes, availBytes }
  }
}
