// The exchange of scrub maps. The primary requests the maps of a chunk or of single objects, and each member builds them from its own
// store.
import type { MessageBody, pb } from '../../../proto/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import type { RunningPg } from '../common/running-pg.ts'
import {
  keyOf,
  type LoggedObject,
  loggedObjects,
  newestLogged,
  type ObjectKey,
  objectFromPb,
  type PgLog,
  type ScrubCopy,
  versionFromPb,
} from '../core/mod.ts'
import { buildScrubMap, copyFromPb, isInRange, type ScrubRange, scanObjects } from './map.ts'

/** By object, then by member. */
type Copies = ReadonlyMap<string, ReadonlyMap<number, ScrubCopy>>
/** The members' replicas of the requested objects, and the newest log entry of each object. */
export interface ScrubMaps {
  readonly copies: Copies
  readonly logged: ReadonlyMap<string, LoggedObject>
}
interface MemberScrubMap {
  readonly copies: readonly ScrubCopy[]
  readonly logged: readonly LoggedObject[]
}
interface ScrubMapQuery {
  readonly range: ScrubRange
  /** Single objects to scan instead of the range. */
  readonly objects?: readonly ObjectKey[]
  readonly deep: boolean
}
/** The cancellation signal: `preempted` is set and `preemption` resolves when the maps are no longer needed. */
interface Preemption {
  readonly preempted: boolean
  readonly preemption: Promise<void>
}

interface ExchangeHost extends Pick<RunningPg, 'cid' | 'core' | 'host' | 'interval'> {
  /** Set in an erasure-coded pool. */
  readonly shards: object | undefined
}

export class ScrubExchange {
  readonly #pg: ExchangeHost
  #tid = 0
  /** The pending replies, by transaction id and member. */
  readonly #awaited = new Map<string, (reply: MemberScrubMap) => void>()
  /** On a member: the sequence number of the latest requested chunk. */
  #serving = 0

  constructor(pg: ExchangeHost) {
    this.#pg = pg
  }
  reset(): void {
    this.#awaited.clear()
    this.#serving++
  }

  /** Collects the scrub maps of all acting members. Returns undefined if preempted. Never resolves if the interval ends first. */
  async ask({ range, objects, deep }: ScrubMapQuery, interval: PgInterval, stop?: Preemption): Promise<ScrubMaps | undefined> {
    const pg = this.#pg
    const { core, host, cid } = pg
    const tid = ++this.#tid
    const strideBytes = host.options.get('osd_deep_scrub_stride_bytes')
    const wanted = (): boolean => interval === pg.interval && !stop?.preempted
    const others = core.now.acting.filter((member) => member !== core.whoami)
    const fields = { after: range.after ?? null, until: range.until ?? null, deep, stride: strideBytes, objects: [...(objects ?? [])] }
    const theirs = others.map(async (osd) => {
      const reply = new Promise<MemberScrubMap>((resolve) => this.#awaited.set(`${tid} ${osd}`, resolve))
      interval.send(osd, 'ScrubMapRequest', { epoch: core.map.epoch, pg: core.pg, tid, ...fields })
      return { osd, ...(await reply) }
    })
    const own = async (): Promise<MemberScrubMap & { osd: number }> => {
      const look = { deep, strideBytes, wanted, coded: pg.shards !== undefined }
      const found = objects ? await scanObjects(host.store, cid, objects, look) : await buildScrubMap(host.store, cid, range, look)
      return { osd: core.whoami, copies: found?.map(copyFromPb) ?? [], logged: loggedOf(core.log, range, objects) }
    }
    const all = Promise.all([own(), ...theirs])
    const maps = stop ? await Promise.race([all, stop.preemption]) : await all
    for (const osd of others) this.#awaited.delete(`${tid} ${osd}`)
    if (!maps || stop?.preempted) return undefined
    const found = new Map<string, Map<number, ScrubCopy>>()
    for (const { osd, copies } of maps) {
      for (const copy of copies) {
        const key = keyOf(copy.oid)
        const known = found.get(key)
        if (known) known.set(osd, copy)
        else found.set(key, new Map([[osd, copy]]))
      }
    }
    return { copies: found, logged: newestLogged(maps.map(({ logged }) => logged)) }
  }
  onMap(from: number, { epoch, tid }: MessageBody<'ScrubMap'>, reply: MemberScrubMap): void {
    if (epoch < this.#pg.core.intervalSince) return
    const key = `${tid} ${from}`
    const resolve = this.#awaited.get(key)
    this.#awaited.delete(key)
    resolve?.(reply)
  }

  onRequest(from: number, body: MessageBody<'ScrubMapRequest'>, range: ScrubRange, objects: readonly ObjectKey[]): void {
    const pg = this.#pg
    const { core, host, cid, interval } = pg
    if (body.epoch < core.intervalSince || from !== core.now.actingPrimary || core.phase !== 'replica') return
    const single = objects.length > 0
    // Only the latest chunk is needed, because an earlier one was preempted.
    const serving = single ? this.#serving : ++this.#serving
    const wanted = (): boolean => interval === pg.interval && (single || serving === this.#serving)
    const look = { deep: body.deep, strideBytes: Math.max(4096, body.stride), wanted, coded: pg.shards !== undefined }
    const map: Promise<pb.ScrubObject.$Properties[] | undefined> = single
      ? scanObjects(host.store, cid, objects, look)
      : buildScrubMap(host.store, cid, range, look)
    map.then(
      (found) => {
        if (!found || !wanted()) return
        const logged = loggedOf(core.log, range, single ? objects : undefined)
        interval.send(from, 'ScrubMap', { epoch: core.map.epoch, pg: core.pg, tid: body.tid, objects: found, logged, result: 0 })
      },
      (error) => {
        if (interval === pg.interval) host.fatal(error)
      },
    )
  }
}

/** Returns the newest log entries for the objects in a range, or for `objects` if given. */
function loggedOf(log: PgLog, range: ScrubRange, objects: readonly ObjectKey[] | undefined): LoggedObject[] {
  const keys = objects && new Set(objects.map(keyOf))
  return loggedObjects(log, (oid) => (keys ? keys.has(keyOf(oid)) : isInRange(oid, range)))
}
/** @throws SepiolaError EINVAL for an object without a name. */
export const loggedFromPb = (p: pb.ScrubLogged.$Properties): LoggedObject => ({
  oid: objectFromPb(p.oid),
  version: versionFromPb(p.version),
  removed: p.removed ?? false,
})
