// Supervision of the daemons and the dashboard of a cluster that runs as a service.

import { SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { DASHBOARD } from '../../src/datadir/layout.ts'
import { movedText } from '../../src/datadir/owner-process.ts'
import type { Cluster } from '../cluster.ts'
import { processRestarts, Supervisor } from '../daemons/supervisor.ts'
import { findDashboard } from '../dashboard/find.ts'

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
  const unstarted = states().flatMap((state) => (isAlive(state) ? [] : state.name))
  const end = await new Supervisor({ dir, states, unstarted, restarts: processRestarts(start, report) }).run(signal)
  if (end === 'moved') throw new SepiolaError('ENOENT', movedText(dir))
}
