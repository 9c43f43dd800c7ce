// Supervision of the daemons and the dashboard of a cluster that runs as a service.
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError, unless } from '../../src/base/mod.ts'
import { daemonState, settledStates } from '../../src/datadir/daemon-state.ts'
import { DASHBOARD } from '../../src/datadir/layout.ts'
import { isMoved, movedText } from '../../src/datadir/owner-process.ts'
import type { Cluster } from '../cluster.ts'
import { findDashboard } from '../dashboard/find.ts'
import { Restarts } from './restarts.ts'

const CHECK_EVERY_MS = 1000

/**
 * Resolves when the signal aborts, or when `sepiola down` has stopped all daemons.
 * @throws SepiolaError ENOENT if the data directory is moved or removed.
 */
export async function supervise(
  cluster: Cluster,
  hasDashboard: boolean,
  signal: AbortSignal,
  report: (text: string) => void,
): Promise<void> {
  const { dir } = cluster
  const states = () => [...cluster.daemons(), ...(hasDashboard ? [daemonState(dir, DASHBOARD)] : [])]
  const start = (name: string) => (name === DASHBOARD ? findDashboard(dir) : cluster.start(name))
  const restarts = new Restarts({ start, report }, states())
  while (await unless(sleep(CHECK_EVERY_MS, true, { signal }), 'AbortError')) {
    if (isMoved(dir)) throw new SepiolaError('ENOENT', movedText(dir))
    const now = settledStates(dir, states)
    if (!now) continue
    if (now.every(({ name, state }) => state === 'stopped' || name === DASHBOARD)) return
    restarts.check(now, performance.now())
  }
}
