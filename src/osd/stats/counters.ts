// The OSD's performance counters: in total, by pool and by RBD image. The totals never decrease when a PG or pool is removed.
import { type OsdPerfDump, type PerfOps, type PerfWork, perfLatency } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'

/** The maximum number of images with counters. The image that was added first is evicted. */
const IMAGES_MAX = 1024
const IMAGE_DATA = 'rbd_data.'
/** rbd_data.ID.NUMBER, or in a data pool rbd_data.POOL.ID.NUMBER. */
const IMAGE_OBJECT = /^rbd_data\.(?:(\d{1,10})\.)?(\w{1,64})\.\w{16}$/

class Sums {
  readonly reads = { count: 0, sumMs: 0, bytes: 0 }
  readonly writes = { count: 0, sumMs: 0, bytes: 0 }
  readonly recovered = { count: 0, bytes: 0 }

  add(isWrite: boolean, tookMs: number, bytes: number): void {
    const sum = isWrite ? this.writes : this.reads
    sum.count++
    sum.sumMs += tookMs
    sum.bytes += bytes
  }
  get ops(): PerfOps {
    const { reads, writes } = this
    return {
      op_r: reads.count,
      op_r_out_bytes: reads.bytes,
      op_r_latency: perfLatency(reads.count, reads.sumMs),
      op_w: writes.count,
      op_w_in_bytes: writes.bytes,
      op_w_latency: perfLatency(writes.count, writes.sumMs),
    }
  }
  get work(): PerfWork {
    return { ...this.ops, recovery_ops: this.recovered.count, recovery_bytes: this.recovered.bytes }
  }
}

function sumsOf<K>(table: Map<K, Sums>, key: K): Sums {
  const known = table.get(key)
  if (known) return known
  const fresh = new Sums()
  table.set(key, fresh)
  return fresh
}

export class OsdCounters {
  #all = new Sums()
  readonly #pools = new Map<number, Sums>()
  readonly #images = new Map<string, Sums>()
  readonly #senders = new Map<number, Sums>()

  /** @param bytes the size of the data written or read. */
  answered(pool: number, { isWrite, oid }: Pick<ClientOp, 'isWrite' | 'oid'>, tookMs: number, bytes: number): void {
    this.#all.add(isWrite, tookMs, bytes)
    sumsOf(this.#pools, pool).add(isWrite, tookMs, bytes)
    const image = oid.name.startsWith(IMAGE_DATA) && IMAGE_OBJECT.exec(oid.name)
    if (!image) return
    sumsOf(this.#images, `${image[1] ?? pool}/${oid.namespace}/${image[2]}`).add(isWrite, tookMs, bytes)
    if (this.#images.size > IMAGES_MAX) this.#images.delete(this.#images.keys().next().value as string)
  }
  recovered(pool: number, objects: number, bytes: number): void {
    for (const { recovered } of [this.#all, sumsOf(this.#pools, pool)]) {
      recovered.count += objects
      recovered.bytes += bytes
    }
  }
  /** Counts a piece of recovery or backfill data received from another OSD. */
  received(from: number, objects: number, bytes: number): void {
    const { recovered } = sumsOf(this.#senders, from)
    recovered.count += objects
    recovered.bytes += bytes
  }

  keepOnly(pools: ReadonlyMap<number, unknown>): void {
    for (const pool of this.#pools.keys()) if (!pools.has(pool)) this.#pools.delete(pool)
  }
  reset(): void {
    this.#all = new Sums()
    this.#pools.clear()
    this.#images.clear()
    this.#senders.clear()
  }

  get inAll(): PerfWork & Pick<OsdPerfDump['osd'], 'op' | 'op_in_bytes' | 'op_out_bytes' | 'op_latency'> {
    const { reads, writes, work } = this.#all
    const op = reads.count + writes.count
    return { op, op_in_bytes: writes.bytes, op_out_bytes: reads.bytes, op_latency: perfLatency(op, reads.sumMs + writes.sumMs), ...work }
  }
  get byPool(): OsdPerfDump['pools'] {
    return Object.fromEntries([...this.#pools].map(([pool, { work }]) => [pool, work]))
  }
  get bySender(): OsdPerfDump['recovery_from'] {
    return Object.fromEntries([...this.#senders].map(([osd, { recovered }]) => [osd, { objects: recovered.count, bytes: recovered.bytes }]))
  }
  get byImage(): OsdPerfDump['images'] {
    return Object.fromEntries([...this.#images].map(([image, { ops }]) => [image, ops]))
  }
}
