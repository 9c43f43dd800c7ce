// Finds the dashboard of a running cluster, and starts it if necessary.

import { existsSync } from 'node:fs'
import { type AbortOptions, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { DASHBOARD, daemonsOf, paths, readLayout } from '../../src/datadir/layout.ts'
import { assertRunning } from '../../src/datadir/running.ts'
import { abortable } from '../abortable.ts'
import type { DashboardOptions } from '../config/options.ts'
import { isFree } from '../config/ports.ts'
import { stopDaemon } from '../daemons/processes.ts'
import { withDirectoryLock } from '../provision/osds.ts'
import { accessBy, checkDashboard, chooseSettings, type DashboardAccess, readSettings } from './settings.ts'
import { spawnDashboard } from './start.ts'

/** @throws SepiolaError EINVAL. */
async function ofProgram(dir: string, changes: DashboardOptions | undefined): Promise<DashboardAccess> {
  const settings = existsSync(paths.dashboard(dir)) && readSettings(dir)
  if (settings && !changes && !(await isFree(settings.host, settings.port))) return accessBy(settings)
  throw new SepiolaError(
    'EINVAL',
    'cannot start or configure the dashboard from here: this cluster runs inside another program. Pass the dashboard option to Cluster.start() in that program',
  )
}

/**
 * Returns the URL and password of the dashboard, and starts it if it is not running.
 * @param changes new settings. They restart the dashboard, which ends all sessions.
 * @throws SepiolaError ENOENT or ESHUTDOWN (the cluster does not exist or is stopped), EINVAL or EBUSY (the settings).
 */
export function findDashboard(dir: string, changes?: DashboardOptions, options?: AbortOptions): Promise<DashboardAccess> {
  return abortable(options, async () => {
    checkDashboard(changes)
    const layout = readLayout(dir)
    const running = () => (isAlive(daemonState(dir, DASHBOARD)) ? readSettings(dir) : undefined)
    const pids = daemonsOf(layout).flatMap(({ name }) => daemonState(dir, name).pid ?? [])
    if (new Set(pids).size < pids.length) return ofProgram(dir, changes)
    if (pids.length === 0 && !running()) await assertRunning(dir, layout)
    return withDirectoryLock(dir, async () => {
      const before = running()
      if (before && !changes) return accessBy(before)
      const settings = await chooseSettings(dir, layout, changes ?? {}, before?.port)
      await stopDaemon(dir, DASHBOARD)
      return (await spawnDashboard(dir, settings)).access
    })
  })
}
