// Starts a cluster's dashboard in the same way as its daemons: inside this process, or in its own process.
import { existsSync } from 'node:fs'
import { removeWithCopy } from '../../src/datadir/copies/copy-file.ts'
import { readSmallFile } from '../../src/datadir/copies/small-files.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { DASHBOARD, paths } from '../../src/datadir/layout.ts'
import { inlineDashboards } from '../daemons/dashboard-services.ts'
import { spawnDaemon, stopDaemon } from '../daemons/processes.ts'
import { accessBy, type DashboardAccess, type DashboardSettings } from './settings.ts'
import { type ServedCluster, startDashboardServer } from './starter.ts'

export interface RunningDashboard {
  readonly access: DashboardAccess
  stop(): Promise<void>
}

/**
 * Saves the settings and starts the dashboard. If it fails to start, the previous settings are restored. @throws SepiolaError if it cannot
 * listen.
 */
async function startWith(
  dir: string,
  settings: DashboardSettings,
  start: () => Promise<RunningDashboard['stop']>,
): Promise<RunningDashboard> {
  const path = paths.dashboard(dir)
  const before = existsSync(path) ? readSmallFile(path).toString() : undefined
  const text = `${JSON.stringify({ formatVersion: 1, ...settings }, null, 2)}\n`
  if (text !== before) writeFileDurably(path, text)
  try {
    return { access: accessBy(settings), stop: await start() }
  } catch (error) {
    if (before === undefined) removeWithCopy(path)
    else writeFileDurably(path, before)
    throw error
  }
}

export const spawnDashboard = (dir: string, settings: DashboardSettings): Promise<RunningDashboard> =>
  startWith(dir, settings, async () => {
    await spawnDaemon(dir, DASHBOARD)
    return () => stopDaemon(dir, DASHBOARD)
  })

export function launchDashboard(cluster: ServedCluster, settings: DashboardSettings): Promise<RunningDashboard> {
  if (!cluster.runner.isInline) return spawnDashboard(cluster.dir, settings)
  return startWith(cluster.dir, settings, async () => {
    const server = await startDashboardServer({ ...settings, cluster: { ...cluster, password: settings.password } })
    inlineDashboards.add(cluster.dir)
    return () => {
      inlineDashboards.delete(cluster.dir)
      return server.stop()
    }
  })
}
