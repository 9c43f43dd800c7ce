// Times one real read or write, using the stopwatches of the PG's OSDs.
//
// - A write never modifies the user's object. It goes to a probe: an object in a separate namespace whose name hashes to the same PG.
// - The probe is deleted after the write, without a timeout, so a delayed write leaves nothing behind either.
// - A PG's probe always has the same name, so the next timing deletes a probe left by a killed server.
import { isInterruption, logFailure, logUnless, pgIdString, processLog, SepiolaError } from '../../../src/base/mod.ts'
import { Lock, withDeadline } from '../../../src/env/mod.ts'
import { timers } from '../../../src/env/node/timers.ts'
import { absent, isCode, type Rados } from '../../../src/librados/mod.ts'
import { parseInstance } from '../../../src/maps/mod.ts'
import type { OpEvent } from '../../../src/osd/mod.ts'
import { type ObjectPosition, PROBE_BYTES, PROBE_NAMESPACE, type Timing } from '../../contract/follow.ts'
import { stagesOf } from './stages.ts'

const TELL_TIMEOUT_MS = 1500
const WAITING_MAX = 4
const REMOVALS_MAX = 16
const BYTES_SHOWN = 16

export class Timings {
  /** An OSD has only one stopwatch, so timings are serialised. */
  readonly #stopwatch = new Lock()
  #waiting = 0
  #removals = 0

  /** @throws SepiolaError ETIMEDOUT, EBUSY, or the OSD's error. */
  async take(rados: Rados, kind: Timing['kind'], spot: ObjectPosition, timeoutMs: number): Promise<Timing> {
    if (this.#waiting >= WAITING_MAX) throw new SepiolaError('EBUSY', 'too many timing measurements are in progress; try again later')
    this.#waiting++
    const timing = this.#stopwatch.run(() => (kind === 'read' ? read(rados, spot, timeoutMs) : this.#write(rados, spot, timeoutMs)))
    return timing.finally(() => this.#waiting--)
  }

  async #write(rados: Rados, spot: ObjectPosition, timeoutMs: number): Promise<Timing> {
    if (this.#removals >= REMOVALS_MAX)
      throw new SepiolaError('EBUSY', 'cannot time a write: earlier test writes are still waiting for their PGs; try again later')
    const probe = probeBeside(rados, spot)
    const { oid } = probe
    const io = await rados.openPool(probe.pool, { namespace: probe.namespace })
    const written = timed(rados, probe, () => io.writeFull(oid, new Uint8Array(PROBE_BYTES).fill(0x2e), { timeoutMs }))
    const remove = () => absent(io.withFullTry().inBackground().remove(oid, { timeoutMs: 0 }))
    this.#removals++
    const removed = written
      .then(remove, remove)
      .then(
        () => true,
        (error) => logUnless(error, processLog, 'cannot remove the object of a timing measurement', isInterruption) ?? false,
      )
      .finally(() => this.#removals--)
    const { totalMs, stages } = await written
    const isRemoved = await withDeadline(timers, { ms: timeoutMs, late: () => false }, removed)
    return { kind: 'write', totalMs, stages, probe: { oid, isRemoved } }
  }
}

async function read(rados: Rados, spot: ObjectPosition, timeoutMs: number): Promise<Timing> {
  const { pool, namespace, oid, snap, offset } = spot
  const io = (await rados.openPool(pool, { namespace })).withSnap(snap)
  const { result, ...times } = await timed(rados, spot, () => absent(io.read(oid, { offset, length: PROBE_BYTES, timeoutMs })))
  return { kind: 'read', ...times, bytes: [...(result?.subarray(0, BYTES_SHOWN) ?? [])] }
}

/** Finds a probe name in the same PG. This takes about as many attempts as the pool has PGs. */
function probeBeside(rados: Rados, { pool, namespace, oid }: ObjectPosition): ObjectPosition {
  const { pg } = rados.locate(pool, oid, namespace)
  for (let n = 0; ; n++) {
    const name = `probe.${n}`
    const { seed } = rados.osdMap.objectToPg(pg.pool, { name, namespace: PROBE_NAMESPACE }) ?? pg
    if (seed === pg.seed && name !== oid) return { pool, namespace: PROBE_NAMESPACE, oid: name, snap: 0, offset: 0 }
  }
}

async function timed<T>(rados: Rados, { pool, namespace, oid }: ObjectPosition, operate: () => Promise<T>) {
  const { pg, acting, up } = rados.locate(pool, oid, namespace)
  const osds = [...new Set([...acting, ...up])].filter((osd) => rados.osdMap.isUp(osd))
  const tellAll = (prefix: string, args = {}) =>
    Promise.all(
      osds.map((osd) =>
        rados
          .tellOsd(osd, { prefix, ...args }, { timeoutMs: TELL_TIMEOUT_MS })
          .catch(logFailure(processLog, `osd.${osd} did not run '${prefix}'`, isInterruption, 'ENXIO')),
      ),
    )
  // This also opens the connections, which would otherwise add to the measured time.
  await tellAll('stopwatch start', { objname: oid, nonce: parseInstance(rados.addr)?.nonce })
  const began = rados.env.clock.monotonic()
  const result = await operate().catch((error) => {
    void tellAll('stopwatch stop')
    throw isCode(error, 'ETIMEDOUT') ? new SepiolaError('ETIMEDOUT', `PG ${pgIdString(pg)}: ${(error as Error).message}`) : error
  })
  const totalMs = rados.env.clock.monotonic() - began
  const told = await tellAll('stopwatch stop')
  const events = osds.map((osd, i) => [osd, (told[i]?.json as { events: OpEvent[] } | undefined)?.events ?? []] as const)
  return { result, totalMs, stages: stagesOf(totalMs, new Map(events)) }
}
