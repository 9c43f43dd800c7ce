// Waits for the daemons' background work after the clock has moved.
import type { DaemonKind } from '../../src/datadir/layout.ts'
import { withDeadline } from '../../src/env/mod.ts'
import { referencedTimers } from '../../src/env/node/timers.ts'
import { isInlineRunner } from '../daemons/inline-runner.ts'
import { isFullyRunning, type Runner } from '../daemons/runner.ts'
import type { Lane } from './clock.ts'

export const LANES: Readonly<Record<DaemonKind, Lane>> = { mon: 'monitor', osd: 'daemon', mds: 'daemon', rgw: 'client' }

const WORK_MS_MAX = 60_000
/** A shorter limit for when daemons are down, because the work may be blocked on them. */
const DEGRADED_WORK_MS_MAX = 1000

/** Resolves when the gateways have applied the lifecycle rules that became due. */
export async function dueWork(runner: Runner): Promise<void> {
  if (!isInlineRunner(runner)) return
  const runs = [...runner.insides().values()].flatMap(({ rgw }) => rgw?.store.lifecycle.running ?? [])
  if (runs.length === 0) return
  await withDeadline(referencedTimers, { ms: isFullyRunning(runner) ? WORK_MS_MAX : DEGRADED_WORK_MS_MAX }, Promise.all(runs))
}
