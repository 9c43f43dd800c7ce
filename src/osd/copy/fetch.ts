// The fetcher for copy_from. It reads the source object in pieces from the primary of the source's PG. Each piece carries the object's
// version, and a version change restarts the fetch. If the PG moves, the request is resent according to the newest map until it succeeds or
// is cancelled.
import { type MessageBody, type MessageName, pb } from '../../../proto/mod.ts'
import { type Chunks, EMPTY_BYTES, errno, logFailure, type Options, type PgId, reportedElsewhere } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import { pairsFromPb } from '../../store/mod.ts'
import type { CopiedObject } from '../ops/copy-source.ts'
import { StepFailed } from '../ops/result.ts'
import { Throttle } from '../throttling/throttle.ts'
import type { Spool } from './spool.ts'

export interface CopySource {
  readonly pool: number
  readonly name: string
  readonly namespace: string
  readonly snap: number
  readonly locator: string
}
export interface CopyHost {
  readonly env: Env
  readonly map: OSDMap
  readonly whoami: number
  send<N extends MessageName>(osd: number, type: N, body: MessageBody<N> | object, data?: Chunks): void
  readonly options: Options
}
export type CopyGetFields = Omit<MessageBody<'CopyGet'>, '$unknowns'>

const PIECE_BYTES = 4 << 20
/** A larger omap is spooled on the PG's members as it arrives. */
const OMAP_KEYS_MAX = 1000
const OMAP_BYTES_MAX = 1 << 20
/** The copy fails if the source changes during this many consecutive attempts. */
const ATTEMPTS_MAX = 10
const RESEND_MS = 1000

interface Piece {
  readonly userVersion: number
  readonly piece: pb.CopyPiece
  readonly data: Uint8Array
}
interface PendingFetch {
  readonly source: CopySource
  readonly fields: { readonly offset: number; readonly length: number; readonly after: string | undefined; readonly version: number }
  readonly isStale: () => boolean
  readonly settle: (answer: Piece | StepFailed) => void
  sentTo: string
  timer: TimerHandle | undefined
}

export class CopyFetcher {
  readonly #host: CopyHost
  readonly #pending = new Map<number, PendingFetch>()
  readonly #writing = new Set<{ readonly isStale: () => boolean; readonly giveUp: () => void }>()
  #lastTid = 0

  /** Limits concurrent copies, because each object stays in memory until it is written. */
  readonly slots = new Throttle(() => this.#host.options.get('osd_max_copies'))
  /** Serves the request when this OSD is the source's primary. */
  readonly #serveHere: (body: CopyGetFields) => void

  constructor(host: CopyHost, serveHere: (body: CopyGetFields) => void) {
    this.#host = host
    this.#serveHere = serveHere
  }

  /**
   * Fetches a whole object.
   * @param version the required user version, or 0 for any.
   * @param spoolFor creates the spool for a large omap.
   * @throws StepFailed ENOENT, ERANGE, EOVERFLOW, EFBIG, EAGAIN, ENOSPC, EDQUOT.
   */
  async bring(source: CopySource, version: number, bytesMax: number, isStale: () => boolean, spoolFor: () => Spool): Promise<CopiedObject> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#bringOnce(source, version, bytesMax, isStale, spoolFor())
      } catch (error) {
        const changed = error instanceof StepFailed && (error.rval === -errno.ERANGE || error.rval === -errno.EOVERFLOW)
        if (!changed || version !== 0) throw error
        if (attempt === ATTEMPTS_MAX) throw new StepFailed(-errno.EAGAIN)
      }
    }
  }

  async #bringOnce(source: CopySource, version: number, bytesMax: number, isStale: () => boolean, spool: Spool): Promise<CopiedObject> {
    const data: Uint8Array[] = []
    let omap: (readonly [string, Uint8Array])[] = []
    let omapBytes = 0
    let spooling: Promise<void> | undefined
    const ask = (at: number, after: string | undefined, of: number): Promise<Piece> =>
      this.#ask(source, { offset: at, length: PIECE_BYTES, after, version: of }, isStale)
    // The next piece is fetched while the previous one is being written.
    const keepAside = async (): Promise<void> => {
      await spooling
      if (isStale()) throw new StepFailed(-errno.EAGAIN)
      spooling = this.#whileWanted(spool.add(omap), isStale)
      spooling.catch(reportedElsewhere)
      omap = []
      omapBytes = 0
    }
    try {
      const first = await ask(0, undefined, version)
      const { size } = first.piece
      if (size > bytesMax) throw new StepFailed(-errno.EFBIG)
      let offset = 0
      let after: string | undefined
      for (let piece = first; ; piece = await ask(offset, after, first.userVersion)) {
        if (piece.data.length > 0) data.push(piece.data)
        offset += piece.data.length
        for (const pair of pairsFromPb(piece.piece.omap)) {
          omap.push(pair)
          omapBytes += pair[0].length + pair[1].length
        }
        after = omap.at(-1)?.[0] ?? after
        const isLarge = omap.length > OMAP_KEYS_MAX || omapBytes > OMAP_BYTES_MAX
        if (isLarge || (spooling && omap.length > 0) || spool.early) await keepAside()
        if (piece.piece.end) break
      }
      await spooling
      const { attrs, omapHeader, mtimeMs, mtimeNs } = first.piece
      const about = { userVersion: first.userVersion, size, attrs: new Map(pairsFromPb(attrs)), omapHeader: omapHeader ?? EMPTY_BYTES }
      return { ...about, mtimeMs, mtimeNs: mtimeNs || undefined, data, omap, spool: spooling && spool }
    } catch (error) {
      await spooling?.catch(logFailure(this.#host.env.log, 'cannot spool the omap of a copy', isStale, (other) => other === error))
      if (!isStale())
        await this.#whileWanted(spool.drop(), isStale).catch(
          logFailure(this.#host.env.log, 'cannot remove the spool of a failed copy', isStale),
        )
      throw error
    }
  }

  /** Wraps a promise that never resolves after the interval ends, so that it rejects in that case. */
  #whileWanted(work: Promise<void>, isStale: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const wait = { isStale, giveUp: () => reject(new StepFailed(-errno.EAGAIN)) }
      this.#writing.add(wait)
      work.then(resolve, reject).finally(() => this.#writing.delete(wait))
    })
  }

  #ask(source: CopySource, fields: PendingFetch['fields'], isStale: () => boolean): Promise<Piece> {
    return new Promise((resolve, reject) => {
      const tid = ++this.#lastTid
      const pending: PendingFetch = {
        source,
        fields,
        isStale,
        sentTo: '',
        timer: undefined,
        settle: (answer) => {
          this.#pending.delete(tid)
          pending.timer?.cancel()
          if (answer instanceof StepFailed) reject(answer)
          else resolve(answer)
        },
      }
      this.#pending.set(tid, pending)
      this.#place(tid, pending)
      const again = (): void => {
        pending.sentTo = ''
        this.#place(tid, pending)
        if (this.#pending.has(tid)) pending.timer = this.#host.env.timers.after(RESEND_MS, again)
      }
      if (this.#pending.has(tid)) pending.timer = this.#host.env.timers.after(RESEND_MS, again)
    })
  }

  /** Sends the request unless it has already been sent to the primary in the current map. */
  #place(tid: number, pending: PendingFetch): void {
    const { source, fields } = pending
    const { map, whoami } = this.#host
    if (pending.isStale()) {
      pending.settle(new StepFailed(-errno.EAGAIN))
      return
    }
    const key = source.locator
    const pg = map.objectToPg(source.pool, { name: source.name, namespace: source.namespace, key })
    if (!pg) {
      pending.settle(new StepFailed(-errno.ENOENT))
      return
    }
    const { acting, actingPrimary } = map.pgToUpActing(pg)
    if (actingPrimary < 0 || !map.isUp(actingPrimary)) return // a later map may have a primary
    const sentTo = `${actingPrimary}@${map.osd(actingPrimary)?.upFrom} ${acting.join()} ${pg.seed}`
    if (sentTo === pending.sentTo) return
    pending.sentTo = sentTo
    const hash = map.objectHash(source.name, source.namespace, key)
    const oid = { name: source.name, namespace: source.namespace, hash, snap: source.snap, key }
    const body = { epoch: map.epoch, tid, pg: pg as PgId, oid, ...fields }
    if (actingPrimary === whoami) this.#serveHere(body)
    else this.#host.send(actingPrimary, 'CopyGet', body)
  }

  mapChanged(): void {
    for (const [tid, pending] of [...this.#pending]) this.#place(tid, pending)
    for (const wait of this.#writing) {
      if (!wait.isStale()) continue
      this.#writing.delete(wait)
      wait.giveUp()
    }
  }

  /** @throws SepiolaError, or the decoder's error, if the piece cannot be decoded. */
  onReply(body: { tid: number; result: number; retarget: boolean; userVersion: number; piece: Uint8Array }, data: Uint8Array): void {
    const pending = this.#pending.get(body.tid)
    // The OSD is no longer the primary, or not yet. The request is resent by the timer or after a map change.
    if (!pending || body.retarget) return
    if (body.result < 0) pending.settle(new StepFailed(body.result))
    else pending.settle({ userVersion: body.userVersion, piece: pb.CopyPiece.decode(body.piece), data })
  }

  close(): void {
    for (const { timer } of this.#pending.values()) timer?.cancel()
    this.#pending.clear()
  }
}
