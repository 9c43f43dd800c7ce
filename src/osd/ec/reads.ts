// Reads of erasure-coded objects on the primary. Each shard is read from any OSD that has the right version, and unavailable shards are
// reconstructed from k others. A shard that is damaged or has another version is not tried again in the same read. It is reported
// only if the read succeeds, because a shard that cannot be rebuilt must not be marked as missing.
import type { MessageBody } from '../../../proto/mod.ts'
import { type Eversion, errno, SepiolaError } from '../../base/mod.ts'
import { pairsFromPb, pairsToPb } from '../../store/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { type ObjectKey, objectFromPb, osdOf, sameVersion, shardOf, versionFromPb } from '../core/mod.ts'
import type { ErasureCode } from './codec/reed-solomon.ts'
import type { ShardsHost } from './host.ts'
import type { Layout } from './stripes.ts'

export interface ShardPiece {
  readonly result: number
  readonly data: Uint8Array
  readonly attrs: readonly (readonly [string, Uint8Array])[]
}
interface PendingRead {
  readonly member: number
  /** The instance of the OSD to which the request was sent. */
  readonly upFrom: number
  readonly answered: (piece: ShardPiece) => void
}
type OnDamaged = (member: number, oid: ObjectKey, version: Eversion, interval: PgInterval) => void

const NO_DATA = new Uint8Array(0)
const failed = (result: number): ShardPiece => ({ result, data: NO_DATA, attrs: [] })

/** Too few shards of an object can be read, and at least one of the others is damaged. */
export class DamagedShards extends SepiolaError {
  constructor() {
    super('EIO', 'too few shards of the object are intact')
  }
}

export class ShardReads {
  readonly #pg: ShardsHost
  readonly #layout: Layout
  readonly #code: ErasureCode
  /** Called for a shard that is damaged or has the wrong version. */
  readonly #damaged: OnDamaged
  readonly #pending = new Map<number, PendingRead>()
  #tid = 0

  constructor(pg: ShardsHost, layout: Layout, code: ErasureCode, damaged: OnDamaged) {
    this.#pg = pg
    this.#layout = layout
    this.#code = code
    this.#damaged = damaged
  }

  /** Drops the pending reads at the end of an interval. Their promises never resolve. */
  reset(): void {
    this.#pending.clear()
  }
  /** Fails the pending reads on OSDs that are down or have restarted, because they will not reply. */
  onMap(): void {
    const { map } = this.#pg.core
    for (const [tid, { member, upFrom, answered }] of this.#pending) {
      if (map.isUp(member) && map.osd(member)?.upFrom === upFrom) continue
      this.#pending.delete(tid)
      answered(failed(-errno.ENOTCONN))
    }
  }

  /** Returns, for each shard, a member that has this version of the object. */
  sources(oid: ObjectKey, version: Eversion, without: ReadonlySet<number>): Map<number, number> {
    const { core } = this.#pg
    const found = new Map<number, number>()
    for (const member of [...(core.missing.has(oid) ? [] : [core.whoami]), ...core.sourcesOf(oid, version)]) {
      if (!without.has(member) && !found.has(shardOf(member))) found.set(shardOf(member), member)
    }
    return found
  }

  /** Reads a range of the object, at the version in the local object info. @throws SepiolaError ENOENT, EIO. */
  async read(oid: ObjectKey, offset: number, length: number, interval: PgInterval, traceparent = ''): Promise<Uint8Array> {
    const info = await this.#pg.readObjectInfo(oid)
    if (!info) throw new SepiolaError('ENOENT', 'the object does not exist')
    const end = Math.min(offset + length, info.size)
    if (end <= offset) return NO_DATA
    const { k, unit, width } = this.#layout
    const [first, last] = [Math.floor(offset / width), Math.ceil(end / width)]
    // Within a single stripe, read only the stripe units that are needed.
    const lowest = last - first === 1 ? Math.floor((offset - first * width) / unit) : 0
    const highest = last - first === 1 ? Math.floor((end - 1 - first * width) / unit) : k - 1
    const wanted = Array.from({ length: highest - lowest + 1 }, (_, i) => lowest + i)
    const chunks = await this.pieces(oid, info.version, first * unit, (last - first) * unit, wanted, interval, undefined, traceparent)
    const out = new Uint8Array(end - offset)
    this.#layout.join(chunks, first * width, out, offset)
    return out
  }

  /** Reads the same range of each wanted shard, padded with zeros beyond its end. @throws DamagedShards, SepiolaError EIO. */
  async pieces(
    oid: ObjectKey,
    version: Eversion,
    offset: number,
    length: number,
    wanted: readonly number[],
    interval: PgInterval,
    without: ReadonlySet<number> = new Set(),
    traceparent = '',
  ): Promise<Map<number, Uint8Array>> {
    const bad = new Set(without)
    const have = new Map<number, Uint8Array>()
    const failures = new Map<number, number>()
    for (;;) {
      if (interval !== this.#pg.interval) throw new SepiolaError('EIO', 'the interval ended while shards were being read')
      const sources = this.sources(oid, version, bad)
      const direct = wanted.every((shard) => have.has(shard) || sources.has(shard))
      const others = [...sources.keys()].filter((shard) => !have.has(shard)).sort((a, b) => a - b)
      const ask = direct ? wanted.filter((shard) => !have.has(shard)) : others.slice(0, Math.max(0, this.#code.k - have.size))
      if (ask.length === 0) {
        if (!direct && have.size < this.#code.k && [...failures.values()].includes(-errno.EIO)) throw new DamagedShards()
        const chunks = this.#code.decode(have, wanted)
        for (const member of failures.keys()) this.#damaged(member, oid, version, interval)
        return chunks
      }
      await Promise.all(
        ask.map(async (shard) => {
          const member = sources.get(shard) as number
          const { result, data } = await this.ask(member, oid, version, offset, length, false, interval, traceparent)
          if (result === 0) {
            have.set(shard, padded(data, length))
            return
          }
          bad.add(member)
          if (result !== -errno.ENOTCONN) failures.set(member, result)
        }),
      )
    }
  }

  /** Reads a range of one member's shard. */
  async ask(
    member: number,
    oid: ObjectKey,
    version: Eversion,
    offset: number,
    length: number,
    attrs: boolean,
    interval: PgInterval,
    traceparent = '',
  ): Promise<ShardPiece> {
    const { core } = this.#pg
    if (member === core.whoami) return this.#own(oid, version, offset, length, attrs, traceparent)
    const tid = ++this.#tid
    return new Promise((answered) => {
      this.#pending.set(tid, { member, upFrom: core.map.osd(member)?.upFrom ?? 0, answered })
      interval.send(member, 'EcRead', { epoch: core.map.epoch, pg: core.pg, tid, oid, version, offset, length, attrs, traceparent })
    })
  }
  onReadReply(body: MessageBody<'EcReadReply'>, data: Uint8Array): void {
    const asked = this.#pending.get(body.tid)
    this.#pending.delete(body.tid)
    asked?.answered({ result: body.result, data, attrs: pairsFromPb(body.attrs) })
  }

  async #own(oid: ObjectKey, version: Eversion, offset: number, length: number, attrs: boolean, traceparent: string): Promise<ShardPiece> {
    const pg = this.#pg
    const { cid, core, host } = pg
    const span = host.tracer.follow(core.isPrimary ? 'internal' : 'server', traceparent)
    span?.describe('shard read', { 'rados.pg': cid, 'rados.osd': osdOf(core.whoami) })
    try {
      const info = await pg.readObjectInfo(oid)
      if (!info || !sameVersion(info.version, version) || core.missing.has(oid)) return failed(-errno.ENOENT)
      const list = attrs ? [...(await host.store.getAttrs(cid, oid))] : []
      return { result: 0, data: length > 0 ? await host.store.read(cid, oid, offset, length) : NO_DATA, attrs: list }
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      host.log.warn({ pg: pg.cid, object: oid.name, error: String(error) }, 'cannot read a shard')
      span?.end(error.code)
      return failed(-errno.EIO)
    } finally {
      span?.end()
    }
  }
  /** On a shard: serves a read from the primary. */
  onRead(from: number, body: MessageBody<'EcRead'>): void {
    const pg = this.#pg
    const { core, host } = pg
    if (from !== core.now.actingPrimary || (core.phase !== 'replica' && core.phase !== 'stray')) return
    const { interval } = pg
    this.#own(objectFromPb(body.oid), versionFromPb(body.version), body.offset, body.length, body.attrs, body.traceparent).then(
      ({ result, data, attrs }) => {
        if (interval !== pg.interval) return
        const reply = { epoch: core.map.epoch, pg: core.pg, tid: body.tid, result, attrs: pairsToPb(attrs) }
        interval.send(from, 'EcReadReply', reply, data.length > 0 ? [data] : [])
      },
      (error) => {
        if (interval === pg.interval) host.fatal(error)
      },
    )
  }

  describe(member: number): string {
    return `osd.${osdOf(member)} (shard ${shardOf(member)})`
  }
}

function padded(data: Uint8Array, length: number): Uint8Array {
  if (data.length === length) return data
  const whole = new Uint8Array(length)
  whole.set(data)
  return whole
}
