// Fetches the source objects of a write before the write runs. Meanwhile the write lends the target object's lock to readers. Otherwise two
// objects that are copied onto each other would deadlock.
import { OpCode, type pb } from '../../../proto/mod.ts'
import { errno } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { ObjectState } from '../common/object-table.ts'
import type { PgOsd, RunningPg } from '../common/running-pg.ts'
import type { CopiedObject } from '../ops/copy-source.ts'
import { StepFailed } from '../ops/result.ts'
import type { CopyFetcher, CopySource } from './fetch.ts'
import { Spool, type SpoolHost } from './spool.ts'

/** The PG that contains the target of a copy. */
export interface CopyingPg extends SpoolHost, Pick<RunningPg, 'interval'> {
  readonly host: SpoolHost['host'] & Pick<PgOsd, 'options'> & { readonly copies: CopyFetcher }
}

export type CopiedSources = ReadonlyMap<pb.Op.$Properties, CopiedObject>
/** The maximum number of sources per operation. Each source, except for a large omap, stays in memory until it is written. */
const SOURCES_MAX = 1

export const sourceOf = ({ src, srcPool }: pb.Op.$Properties): CopySource => ({
  pool: srcPool ?? 0,
  name: src?.name ?? '',
  namespace: src?.namespace ?? '',
  snap: Number(src?.snap ?? 0),
  locator: src?.key === src?.name ? '' : (src?.key ?? ''),
})
export const copiesFrom = (steps: readonly pb.Op.$Properties[]): pb.Op.$Properties[] => steps.filter(({ code }) => code === OpCode.copyFrom)

/** Returns the source of each step, a negative errno, or undefined if the interval has ended. */
export async function fetchSources(
  pg: CopyingPg,
  op: ClientOp,
  state: ObjectState,
  interval: PgInterval,
): Promise<CopiedSources | number | undefined> {
  const steps = copiesFrom(op.steps)
  if (steps.length > SOURCES_MAX) return -errno.EINVAL
  const isStale = (): boolean => interval !== pg.interval
  const { copies, options } = pg.host
  state.lend()
  await new Promise<void>((resolve) => copies.slots.take(resolve))
  const copied = new Map<pb.Op.$Properties, CopiedObject>()
  let rval = 0
  try {
    for (const step of steps) {
      const version = Number(step.version ?? 0)
      const bytesMax = options.get('osd_max_object_size_bytes')
      if (!isStale()) copied.set(step, await copies.bring(sourceOf(step), version, bytesMax, isStale, () => new Spool(pg, op, interval)))
    }
  } catch (error) {
    if (!(error instanceof StepFailed)) throw error
    rval = error.rval
  } finally {
    copies.slots.release()
    if (!isStale()) await state.reclaim()
  }
  if (isStale()) return undefined
  return rval < 0 ? rval : copied
}
