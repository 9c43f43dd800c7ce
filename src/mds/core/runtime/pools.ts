// The data pools of the file system: where files go by default, and how much room there is.
import type { Layout } from '../format/records.ts'

const OBJECT_SIZE = 4 << 20

export interface PoolsHost {
  /** The first is the default one. */
  readonly options: { readonly dataPools: readonly { readonly id: number; readonly name: string }[] }
}

export class DataPools {
  readonly #host: PoolsHost
  /** As far as it was last heard of. */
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
  /** By name or number; undefined: not of this file system. */
  find(nameOrId: string): number | undefined {
    return this.#host.options.dataPools.find((pool) => pool.name === nameOrId || String(pool.id) === nameOrId)?.id
  }
  space(usedBytes: number): { totalBytes: number; usedBytes: number; availBytes: number } {
    const availBytes = this.capacity?.availBytes ?? 0
    return { totalBytes: usedBytes + availBytes, usedBytes, availBytes }
  }
}
