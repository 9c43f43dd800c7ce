// Reads one RADOS object from the stores of stopped OSDs: from any replica that has the bytes, or from any k shards.
import { SepiolaError } from '../../base/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import type { ObjectInfo, ObjectKey } from '../core/mod.ts'
import { ErasureCode } from '../ec/codec/reed-solomon.ts'
import { Layout } from '../ec/stripes.ts'

const PAGE = 1000

/** A replica or a shard. */
export interface Copy {
  readonly store: ObjectStore
  readonly cid: string
  readonly oid: ObjectKey
  readonly shard: number | undefined
  readonly info: ObjectInfo
}

const codes = new WeakMap<Pool, ErasureCode>()

export class StoredObject {
  readonly name: string
  /** Why the object may be outdated. */
  readonly doubt: string | undefined
  readonly #copies: readonly Copy[]
  readonly #pool: Pool | undefined

  /** @param copies all have the same version. Without any, the object is known to exist, and every read fails. */
  constructor(name: string, copies: readonly Copy[], pool: Pool | undefined, doubt: string | undefined) {
    this.name = name
    this.doubt = doubt
    this.#copies = copies
    this.#pool = pool
  }

  get size(): number {
    return this.#copies[0]?.info.size ?? 0
  }
  /** @throws SepiolaError EIO. */
  attribute(name: string): Promise<Uint8Array | undefined> {
    return this.#fromAny(({ store, cid, oid }) => store.getAttr(cid, oid, name))
  }
  /** @throws SepiolaError EIO. */
  async *omap(prefix: string): AsyncGenerator<[string, Uint8Array]> {
    for (let after: string | undefined; ; ) {
      const { pairs, more } = await this.#fromAny(({ store, cid, oid }) => store.omapRange(cid, oid, { prefix, after, max: PAGE }))
      yield* pairs
      if (!more) return
      after = pairs.at(-1)?.[0]
    }
  }
  /** Reads exactly this range. @throws SepiolaError EIO. */
  async read(offset: number, length: number): Promise<Uint8Array> {
    const isSharded = this.#copies[0]?.shard !== undefined
    const bytes = await (isSharded
      ? this.#decode(offset, length)
      : this.#fromAny((one) => one.store.read(one.cid, one.oid, offset, length)))
    if (bytes.length < length || offset + length > this.size) throw new SepiolaError('EIO', `the RADOS object ${this.name} is too short`)
    return bytes
  }

  async #fromAny<T>(read: (copy: Copy) => Promise<T>): Promise<T> {
    let failure = new SepiolaError('EIO', `the record of the RADOS object ${this.name} is lost`)
    for (const copy of this.#copies) {
      try {
        return await read(copy)
      } catch (error) {
        if (!(error instanceof SepiolaError)) throw error
        failure = error
      }
    }
    throw failure
  }

  async #decode(offset: number, length: number): Promise<Uint8Array> {
    const pool = this.#pool
    if (!pool?.dataChunks) throw new SepiolaError('EIO', 'the object is erasure-coded, and the OSD maps that describe its pool are lost')
    const { k, unit, width } = new Layout(pool.dataChunks, pool.stripeWidth)
    const [first, end] = [Math.floor(offset / width), Math.ceil((offset + length) / width)]
    const have = new Map<number, Uint8Array>()
    for (const { store, cid, oid, shard = 0 } of this.#copies.toSorted((a, b) => (a.shard ?? 0) - (b.shard ?? 0))) {
      if (have.size === k || have.has(shard)) continue
      const bytes = await store.read(cid, oid, first * unit, (end - first) * unit).catch((error: unknown) => {
        if (!(error instanceof SepiolaError)) throw error
      })
      // A shard may end before the zeros that pad it.
      if (bytes) have.set(shard, Buffer.concat([bytes], (end - first) * unit))
    }
    if (have.size < k) throw new SepiolaError('EIO', `only ${have.size} of the ${k} necessary shards of ${this.name} are readable`)
    const code = codes.get(pool) ?? new ErasureCode(k, pool.codingChunks ?? 0)
    codes.set(pool, code)
    const bytes = new Uint8Array(length)
    new Layout(k, width).join(code.decode(have, [...Array(k).keys()]), first * width, bytes, offset)
    return bytes
  }
}
