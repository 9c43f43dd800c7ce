// Recovery in an erasure-coded PG. A member's shard is rebuilt piece by piece from k other shards.
import type { MessageBody } from '../../../proto/mod.ts'
import { type Eversion, SepiolaError } from '../../base/mod.ts'
import { sleep } from '../../env/mod.ts'
import { pairsToPb } from '../../store/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { decodeObjectInfo, keyOf, OBJECT_INFO_ATTR, type ObjectKey, shardOf } from '../core/mod.ts'
import { DamagedShards } from '../ec/reads.ts'
import type { PgShards } from '../ec/shards.ts'
import type { ObjectCopier } from './copier.ts'
import type { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { applyPiece } from './pieces.ts'

/** The maximum size of one piece of a shard. */
const PIECE_BYTES_MAX = 1 << 20
/** The delay before a backfill retries an object that has too few available shards. */
const RETRY_MS = 2000
const NO_BYTES = new Uint8Array(0)

/** Returns the PgPush fields for a piece of a shard of `size` bytes. */
const pieceBody = (offset: number, length: number, size: number, attrs: object[]): object => ({
  first: offset === 0,
  last: offset + length >= size,
  offset,
  size,
  attrs: offset === 0 ? attrs : [],
  omapHeader: NO_BYTES,
  omap: [],
  omapDone: true,
  result: 0,
})

export class ShardCopier implements ObjectCopier {
  readonly #pg: RecoveryHost
  readonly #shards: PgShards
  readonly #exchange: PendingReplies

  constructor(pg: RecoveryHost, shards: PgShards, exchange: PendingReplies) {
    this.#pg = pg
    this.#shards = shards
    this.#exchange = exchange
  }

  /** Rebuilds a piece of each member's shard. Returns undefined if too few other shards are available. */
  async #pieces(
    oid: ObjectKey,
    version: Eversion,
    offset: number,
    length: number,
    members: readonly number[],
    interval: PgInterval,
  ): Promise<Map<number, Uint8Array> | undefined> {
    const wanted = [...new Set(members.map(shardOf))]
    if (length === 0) return new Map(wanted.map((shard) => [shard, NO_BYTES]))
    try {
      return await this.#shards.reads.pieces(oid, version, offset, length, wanted, interval, new Set(members))
    } catch (error) {
      if (error instanceof DamagedShards && interval === this.#pg.interval) this.#pg.unreadable.addUnrecoverable(oid, interval)
      if (error instanceof SepiolaError && error.code === 'EIO') return undefined
      throw error
    }
  }

  async obtain(oid: ObjectKey, need: Eversion, interval: PgInterval): Promise<boolean> {
    const pg = this.#pg
    const { core } = pg
    const { reads, layout } = this.#shards
    const bad = new Set<number>([core.whoami])
    for (;;) {
      const source = [...reads.sources(oid, need, bad).values()][0]
      if (source === undefined) return false
      const { result, attrs } = await reads.ask(source, oid, need, 0, 0, true, interval)
      if (interval !== pg.interval) return false
      const record = attrs.find(([name]) => name === OBJECT_INFO_ATTR)?.[1]
      if (result < 0 || !record) {
        bad.add(source)
        continue
      }
      const size = layout.shardSize(decodeObjectInfo(record).size)
      for (let offset = 0; ; ) {
        const length = Math.min(PIECE_BYTES_MAX, size - offset)
        const data = (await this.#pieces(oid, need, offset, length, [core.whoami], interval))?.get(shardOf(core.whoami))
        if (interval !== pg.interval || !data) return false
        const body = { ...pieceBody(offset, length, size, pairsToPb(attrs)), version: need, removed: false } as MessageBody<'PgPush'>
        await new Promise<void>((resolve) => applyPiece(pg, body, data, oid, interval, resolve))
        if (interval !== pg.interval) return false
        pg.countRecovered({ bytes: data.length })
        offset += length
        if (offset >= size) return true
      }
    }
  }

  async give(members: readonly number[], oid: ObjectKey, need: Eversion, interval: PgInterval, backfill: boolean): Promise<boolean> {
    const pg = this.#pg
    const { core, host, cid } = pg
    const current = await pg.readObjectInfo(oid)
    if (interval !== pg.interval) return false
    const version = current?.version ?? need
    const size = this.#shards.layout.shardSize(current?.size ?? 0)
    const attrs = current ? pairsToPb(await host.store.getAttrs(cid, oid)) : []
    for (let offset = 0; ; ) {
      const length = Math.min(PIECE_BYTES_MAX, size - offset)
      const pieces = await this.#pieces(oid, version, offset, length, members, interval)
      if (interval !== pg.interval) return false
      if (!pieces) {
        if (!backfill) return false
        await sleep(host.env.timers, RETRY_MS)
        if (interval !== pg.interval) return false
        continue
      }
      const replies = members.map((member) => this.#exchange.expect<MessageBody<'PgPushReply'>>(`reply ${member} ${keyOf(oid)}`, interval))
      const head = { epoch: core.map.epoch, pg: core.pg, oid, version, backfill }
      const body = { ...head, ...(current ? pieceBody(offset, length, size, attrs) : { removed: true }) }
      for (const member of members) interval.send(member, 'PgPush', body, length > 0 ? [pieces.get(shardOf(member)) as Uint8Array] : [])
      await Promise.all(replies)
      if (interval !== pg.interval) return false
      pg.countRecovered({ bytes: length * members.length })
      offset += length
      if (offset >= size) return true
    }
  }
}
