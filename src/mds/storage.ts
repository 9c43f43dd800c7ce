// The MDS's RADOS I/O: omap reads and writes in the metadata pool, and jobs on file data.
import { VOUCHER_XATTR } from '../../proto/mod.ts'
import { allEnded, forEachLimit, type Logger, range } from '../base/mod.ts'
import { type Env, sleep } from '../env/mod.ts'
import { absent, firstPartialObject, type IoCtx, isCode, objectBytes, objectToFile, type Rados, RadosError } from '../librados/mod.ts'
import type { MdsMap } from '../maps/mod.ts'
import type { Layout } from './core/format/records.ts'
import type { ObjectUpdate, OmapRead, Writeback } from './core/metadata/overlay.ts'
import type { Effect, Event, Job, NewObject, SnapSet } from './core/runtime/effects.ts'
import { SnapIds } from './snap-ids.ts'

/** The maximum number of keys per operation. */
const KEYS_PER_OP = 500
const PARALLEL_WRITES = 8
const PARALLEL_DATA_OPS = 16
const RETRY_MS = 1000
/** The delay before a process is checked. An exiting process closes its connections slightly before it disappears. */
const PROCESS_ENDS_MS = 20

const NO_SNAPS: SnapSet = { seq: 0, snaps: [] }

type Load = Extract<Effect, { type: 'load' }>
/** The result of a job. See the `done` event. */
type JobResult = Pick<Extract<Event, { type: 'done' }>, 'value' | 'mtimeMs' | 'data'>

const dataOid = (ino: number, n: number): string => `${ino.toString(16)}.${n.toString(16).padStart(8, '0')}`

/** Returns the number of objects in the object sets that the first `bytes` bytes touch. */
const objectsOfSets = ({ stripeCount, objectSize }: Layout, bytes: number): number =>
  Math.ceil(bytes / (objectSize * stripeCount)) * stripeCount
/** Returns the file offset just after the first `length` bytes of object `n`. */
function fileEnd(layout: Layout, n: number, length: number): number {
  const [last] = length === 0 ? [] : objectToFile(layout, n, length - 1, 1)
  return last ? last.offset + 1 : 0
}

export class Storage {
  readonly #env: Env
  readonly #rados: Rados
  readonly #meta: IoCtx
  readonly #log: Logger
  readonly #snapIds: SnapIds
  #stopped = false
  readonly #running = new Set<Promise<unknown>>()

  constructor(options: { env: Env; rados: Rados; meta: IoCtx; fs: () => MdsMap; log: Logger }) {
    this.#env = options.env
    this.#rados = options.rados
    this.#meta = options.meta
    this.#snapIds = new SnapIds(options.rados, options.fs, options.log)
    this.#log = options.log
  }
  stop(): void {
    this.#stopped = true
  }
  /** Resolves when no tracked operation is in flight. */
  async idle(): Promise<void> {
    while (this.#running.size > 0) await allEnded([...this.#running])
  }
  track<T>(work: Promise<T>): Promise<T> {
    this.#running.add(work)
    const end = (): void => void this.#running.delete(work)
    work.then(end, end)
    return work
  }

  // --- metadata ---
  async load({ oid, range }: Load): Promise<OmapRead> {
    try {
      if ('keys' in range) {
        if (range.keys.length === 0) {
          const [header] = await this.#meta.operateRead(oid, (op) => op.assertExists().omapGetHeader())
          return { exists: true, header, entries: [], more: false }
        }
        const [header, found] = await this.#meta.operateRead(oid, (op) => op.assertExists().omapGetHeader().omapGetByKeys(range.keys))
        return { exists: true, header, entries: [...found], more: false }
      }
      const [header, page] = await this.#meta.operateRead(oid, (op) =>
        op.assertExists().omapGetHeader().omapGet({ after: range.after, max: range.max }),
      )
      return { exists: true, header, entries: page.entries, more: page.more }
    } catch (error) {
      if (isCode(error, 'ENOENT')) return { exists: false, header: undefined, entries: [], more: false }
      throw error
    }
  }
  async write({ updates }: Writeback): Promise<void> {
    await forEachLimit(updates, PARALLEL_WRITES, (update) => this.#persist(() => this.#update(update)))
  }
  async #update({ oid, set, remove, header }: ObjectUpdate): Promise<void> {
    for (let at = 0; at === 0 || at < Math.max(set.length, remove.length); at += KEYS_PER_OP) {
      const puts = set.slice(at, at + KEYS_PER_OP)
      const gone = remove.slice(at, at + KEYS_PER_OP)
      // An update that only removes keys must not create the object.
      const makes = puts.length > 0 || (at === 0 && header !== undefined)
      const change = this.#meta.operate(oid, (op) => {
        if (makes) op.create()
        else op.assertExists()
        if (at === 0 && header) op.omapSetHeader(header)
        if (puts.length > 0) op.omapSet(puts.map(({ key, value }) => [key, value] as const))
        if (gone.length > 0) op.omapRmKeys(gone)
      })
      await (makes ? change : absent(change))
    }
  }
  async #writeObject({ oid, header, entries }: NewObject): Promise<void> {
    for (let at = 0; at === 0 || at < entries.length; at += KEYS_PER_OP) {
      const puts = entries.slice(at, at + KEYS_PER_OP)
      await this.#meta.operate(oid, (op) => {
        op.create()
        if (at === 0) op.omapClear().omapSetHeader(header)
        if (puts.length > 0) op.omapSet(puts)
      })
    }
  }
  /** Retries while the pool is full or unavailable, because journaled changes must eventually reach the omaps. */
  async #persist(work: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await work()
        return
      } catch (error) {
        const code = error instanceof RadosError ? error.code : ''
        if (this.#stopped || !['ENOSPC', 'EDQUOT', 'EAGAIN', 'ETIMEDOUT'].includes(code)) throw error
        this.#log.warn({ err: String(error) }, 'cannot write metadata; retrying')
        await sleep(this.#env.timers, RETRY_MS)
      }
    }
  }

  // --- jobs ---
  async job(job: Job): Promise<number | JobResult> {
    switch (job.kind) {
      case 'removeData':
        if (await this.#isDeleted(job.layout.pool)) return 0
        await this.#removeData(await this.#data(job.layout, job.snaps), job.ino, 0, objectsOfSets(job.layout, job.bytes))
        return 0
      case 'removeObjects':
        await forEachLimit(job.oids, PARALLEL_WRITES, (oid) => absent(this.#meta.remove(oid)))
        return 0
      case 'clearObject': {
        await absent(this.#clear(job.oid))
        return 0
      }
      case 'truncate':
        await this.#truncate(job)
        return 0
      case 'probe':
        return this.#probe(job)
      case 'voucher':
        return (await absent(this.#voucher(job))) ?? 0
      case 'blocklist':
        return this.#rados.blocklistAdd(job.addr)
      case 'process':
        await sleep(this.#env.timers, PROCESS_ENDS_MS)
        return this.#env.processes?.isGone(job.name) ? 1 : 0
      case 'createSnap':
        return this.#snapIds.allocate()
      case 'removeSnap':
        await this.#snapIds.remove(job.snapid)
        return 0
      case 'sweepSnaps':
        await this.#snapIds.sweep(job.last, job.kept)
        return 0
      case 'writeObjects':
        await forEachLimit(job.objects, PARALLEL_WRITES, (object) => this.#writeObject(object))
        return 0
    }
  }
  /** Removes all keys in batches, because omapClear would also remove the header. */
  async #clear(oid: string): Promise<void> {
    for (;;) {
      const page = await this.#meta.omapGet(oid, { max: KEYS_PER_OP })
      if (page.entries.length === 0) return
      await this.#meta.omapRmKeys(
        oid,
        page.entries.map(([key]) => key),
      )
    }
  }
  /** Returns whether a pool has been deleted, and its data with it. */
  async #isDeleted(pool: number): Promise<boolean> {
    if (!this.#rados.osdMap.pools.has(pool)) await this.#rados.waitForLatestOsdMap()
    return !this.#rados.osdMap.pools.has(pool)
  }
  async #data({ pool: id, poolNamespace }: Layout, snaps: SnapSet): Promise<IoCtx> {
    const pool = this.#rados.osdMap.pools.get(id)
    if (!pool) throw new RadosError('ENOENT', `pool ${id} does not exist`)
    const io = await this.#rados.openPool(pool.name, { namespace: poolNamespace })
    return snaps.seq === 0 ? io : io.withSnapContext(snaps)
  }
  async #removeData(io: IoCtx, ino: number, from: number, to: number): Promise<void> {
    await forEachLimit(range(from, to), PARALLEL_DATA_OPS, async (n) => {
      this.#mustRun()
      await absent(io.remove(dataOid(ino, n)))
    })
  }
  async #truncate({ ino, layout, size, from, snaps }: Extract<Job, { kind: 'truncate' }>): Promise<void> {
    const io = await this.#data(layout, snaps)
    const first = firstPartialObject(layout, size)
    await forEachLimit(range(first, objectsOfSets(layout, from)), PARALLEL_DATA_OPS, async (n) => {
      this.#mustRun()
      const length = objectBytes(layout, n, size)
      const oid = dataOid(ino, n)
      if (length === 0) await absent(io.remove(oid))
      else if (length < objectBytes(layout, n, from)) await absent(this.#cut(io, oid, length))
    })
  }
  /** Truncates an object but never extends it, because its end may be a hole. */
  async #cut(io: IoCtx, oid: string, length: number): Promise<void> {
    const { size } = await io.stat(oid)
    if (size > length) await io.operate(oid, (op) => op.assertExists().truncate(length))
  }
  /** Scans the object sets from last to first. The first set with data determines the size. */
  async #probe({ ino, layout, from, to }: Extract<Job, { kind: 'probe' }>): Promise<JobResult> {
    const io = await this.#data(layout, NO_SNAPS)
    const sets = objectsOfSets(layout, to) / layout.stripeCount
    const lowest = Math.floor(from / (layout.objectSize * layout.stripeCount))
    const setsPerBatch = Math.max(1, Math.floor(PARALLEL_DATA_OPS / layout.stripeCount))
    let mtimeMs = 0
    for (let high = sets; high > lowest; high -= setsPerBatch) {
      let end = 0
      const low = Math.max(lowest, high - setsPerBatch)
      await forEachLimit(range(low * layout.stripeCount, high * layout.stripeCount), PARALLEL_DATA_OPS, async (n) => {
        this.#mustRun()
        const found = await absent(io.stat(dataOid(ino, n)))
        if (!found) return
        end = Math.max(end, fileEnd(layout, n, found.size))
        mtimeMs = Math.max(mtimeMs, found.mtime.getTime())
      })
      if (end > 0) return { value: Math.max(from, end), mtimeMs }
    }
    return { value: from, mtimeMs }
  }
  async #voucher({ ino, layout }: Extract<Job, { kind: 'voucher' }>): Promise<JobResult> {
    const io = await this.#data(layout, NO_SNAPS)
    const [{ size }, xattrs] = await io.operateRead(dataOid(ino, 0), (op) => op.stat().getXattrs())
    const data = xattrs.get(VOUCHER_XATTR)
    return data ? { value: size, data } : { value: size }
  }
  #mustRun(): void {
    if (this.#stopped) throw new RadosError('ESHUTDOWN', 'this MDS has stopped')
  }
}
