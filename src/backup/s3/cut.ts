// A consistent cut: snapshots of several pools that together show one instant. docs/internals/backup.md has the proof.
//
//   create the snapshots, which hold writes -> read from every PG under a map that has them all -> release the writes
//
// An OSD of format 2 holds no writes. With such an OSD, a cut counts only if no PG took a write until the records were listed.
import { allEnded, forEachLimit, range, SepiolaError } from '../../base/mod.ts'
import { sleep } from '../../env/mod.ts'
import { isCode, type Rados, type RadosIoCtx } from '../../librados/mod.ts'
import { holdSnapshotName, type OSDMap, type Pool, releaseSnapshotName, WRITE_HOLD_MS_MAX } from '../../maps/mod.ts'

const ATTEMPTS = 12
const FIRST_HOLD_MS = 2000
/** The share of a hold that a cut may use. The rest allows for clocks that run at different rates. */
const USABLE = 0.8
const PGS_AT_A_TIME = 64
const RETRY_MS = 500

export interface CutRequest<T> {
  readonly rados: Rados
  readonly signal: AbortSignal
  /** The beginning of the snapshots' names. Snapshots of earlier cuts with this prefix are removed. */
  readonly prefix: string
  poolsOf(map: OSDMap): Promise<readonly Pool[]>
  /** Performs the listings that must show the cut. OSDs of an earlier release cannot list a snapshot later. */
  list(cut: Cut): Promise<T>
}

export class Cut {
  readonly #rados: Rados
  readonly #name: string
  readonly #pools: ReadonlyMap<string, RadosIoCtx>

  constructor(rados: Rados, name: string, pools: readonly RadosIoCtx[]) {
    this.#rados = rados
    this.#name = name
    this.#pools = new Map(pools.map((io) => [io.poolName, io]))
  }

  /** Returns a handle that reads the pool at the cut, or undefined if the pool is not part of it. */
  pool(name: string): RadosIoCtx | undefined {
    return this.#pools.get(name)
  }

  /** A removed snapshot reads as if it had no objects, so what was read counts only after this check. @throws SepiolaError ESTALE. */
  async checkIntact(): Promise<void> {
    await this.#rados.waitForLatestOsdMap()
    for (const { poolId, poolName, snap } of this.#pools.values()) {
      if (this.#rados.osdMap.pools.get(poolId)?.poolSnaps.some(({ id }) => id === snap)) continue
      throw new SepiolaError('ESTALE', `snapshot '${this.#name}' of pool '${poolName}' was removed during the backup; run the backup again`)
    }
  }
}

/** Removes the snapshots of all cuts with this prefix. */
export async function removeCuts(rados: Rados, prefix: string): Promise<void> {
  await rados.waitForLatestOsdMap()
  await forEachLimit([...rados.osdMap.pools.values()], PGS_AT_A_TIME, async ({ id, poolSnaps }) => {
    // A hold is older than its release, and is removed first so that it does not apply again.
    for (const { name } of poolSnaps) {
      if (!name.startsWith(`${prefix}.`)) continue
      await rados
        .openPool(id)
        .then((io) => io.snapRemove(name))
        .catch((error) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
    }
  })
}

/** Takes a cut. The caller removes it with `removeCuts`, also after a failure. @throws SepiolaError EAGAIN. */
export async function takeCut<T>(request: CutRequest<T>): Promise<{ cut: Cut; listed: T }> {
  const { rados, prefix, signal } = request
  let reason = ''
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (attempt > 0) await rados.awaited.during(sleep(rados.env.timers, RETRY_MS))
    signal.throwIfAborted()
    await removeCuts(rados, prefix)
    const outcome = await tryCut(request, Math.min(FIRST_HOLD_MS * (1 + (attempt >> 1)), WRITE_HOLD_MS_MAX)).catch((error) => {
      if (isCode(error, 'ETIMEDOUT')) return "a placement group or a monitor did not reply in time; check 'sepiola health detail'"
      throw error
    })
    if (typeof outcome !== 'string') return outcome
    reason = outcome
  }
  throw new SepiolaError('EAGAIN', `cannot take a consistent snapshot of the S3 pools in ${ATTEMPTS} attempts: ${reason}`)
}

/** @returns the reason if the attempt failed. */
async function tryCut<T>(request: CutRequest<T>, holdMs: number): Promise<{ cut: Cut; listed: T } | string> {
  const { rados, prefix, signal } = request
  const { clock } = rados.env
  const pools = await request.poolsOf(rados.osdMap)
  const handles = await Promise.all(pools.map(({ id }) => rados.openPool(id)))
  // No writer is held while a PG is known to be unavailable.
  await readEveryPg(rados, handles, signal, undefined)
  const before = rados.osdMap
  const canHold = await allCanHold(rados, signal)
  const quiet = canHold ? undefined : await lastWrites(rados, pools, signal)
  const name = holdSnapshotName(prefix, before.epoch, holdMs)
  const deadline = clock.monotonic() + holdMs * USABLE
  const snaps = await all(handles.map((io) => io.snapCreate(name, { signal })))
  await rados.waitForLatestOsdMap()
  await readEveryPg(rados, handles, signal, Math.max(1, deadline - clock.monotonic()))
  const isInTime = clock.monotonic() < deadline
  await all(handles.map((io) => io.snapCreate(releaseSnapshotName(name), { signal })))
  await rados.waitForLatestOsdMap()
  const after = rados.osdMap
  if (!isInTime) return 'the cluster replied too slowly; try again when it is less busy'
  if (after.osds.some(({ upFrom }) => upFrom > before.epoch)) return 'OSDs keep restarting; try again when the cluster is stable'
  const shapeOf = (some: readonly Pool[]): string => some.map(({ id, name, pgNumEpoch }) => `${id} ${name} ${pgNumEpoch}`).join()
  if (shapeOf(await request.poolsOf(after)) !== shapeOf(pools)) return 'the pools keep changing; try again when pg_num is stable'
  const cut = new Cut(
    rados,
    name,
    handles.map((io, n) => io.withSnap(snaps[n] as number)),
  )
  const listed = await request.list(cut)
  if (quiet !== undefined && quiet !== (await lastWrites(rados, pools, signal)))
    return 'OSDs of an earlier release cannot delay writes, and clients kept writing; stop the clients for a moment, or upgrade every machine'
  return { cut, listed }
}

/** Like Promise.all, but no call is still running when it rejects. */
async function all<T>(calls: readonly Promise<T>[]): Promise<T[]> {
  await allEnded(calls)
  return Promise.all(calls)
}

/** An OSD serves a read only with the client's map or a later one. Afterwards the PG orders no write under an earlier map. */
async function readEveryPg(rados: Rados, pools: readonly RadosIoCtx[], signal: AbortSignal, timeoutMs: number | undefined): Promise<void> {
  const pgs = pools.flatMap((io) =>
    [...range(0, rados.osdMap.pools.get(io.poolId)?.pgNum ?? 0)].map((seed) => ({ io, cursor: io.listRangeOfPg(seed).start })),
  )
  await forEachLimit(pgs, PGS_AT_A_TIME, ({ io, cursor }) => io.listPage({ allNamespaces: true, cursor, pageSize: 1, signal, timeoutMs }))
}

/** A cluster of format 3 has no OSD of an earlier release. */
async function allCanHold(rados: Rados, signal: AbortSignal): Promise<boolean> {
  if (rados.osdMap.format >= 3) return true
  const asked = rados.osdMap.osds.filter(({ up }) => up).map(({ id }) => rados.tellOsd(id, { prefix: 'dump_write_holds' }, { signal }))
  return all(asked).then(
    () => true,
    (error) => (isCode(error, 'EINVAL') ? false : Promise.reject(error)),
  )
}

/** Returns a text that changes with every client write to the pools. */
async function lastWrites(rados: Rados, pools: readonly Pool[], signal: AbortSignal): Promise<string> {
  const versions: string[] = []
  const pgs = pools.flatMap(({ id, pgNum }) => [...range(0, pgNum)].map((seed) => `${id}.${seed.toString(16)}`))
  await forEachLimit(pgs, PGS_AT_A_TIME, async (pgid) => {
    const { json } = await rados.tellPg(pgid, { prefix: 'query' }, { signal })
    versions.push(`${pgid} ${(json as { info: { last_user_version: number } }).info.last_user_version}`)
  })
  return versions.sort().join()
}
