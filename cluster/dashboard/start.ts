// Starts a cluster's dashboard where its daemons are: inside this process, or in one of its own.
import type { ServedCluster } from '../../dashboard/mod.ts'
import { spawnDaemon, stopDaemon } from '../daemons/processes.ts'
import { writeFileDurably } from '../directory/files.ts'
import { DASHBOARD, paths } from '../directory/layout.ts'
import { accessBy, type DashboardAccess, type DashboardSettings } from './settings.ts'

export interface RunningDashboard {
  readonly access: DashboardAccess
  stop(): Promise<void>
}

/** @throws SepiolaError when it cannot listen. */
export async function launchDashboard(cluster: ServedCluster, settings: DashboardSettings): Promise<RunningDashboard> {
  const { dir } = cluster
  writeFileDurably(paths.dashboard(dir), `${JSON.stringify({ formatVersion: 1, ...settings }, null, 2)}\n`)
  const access = accessBy(settings)
  if (cluster.isInline) {
    const { startDashboard } = await import('../../dashboard/mod.ts')
    const { stop } = await startDashboard({ ...settings, cluster: { ...cluster, password: settings.password } })
    return { access, stop }
  }
  await spawnDaemon(dir, DASHBOARD)
  return { access, stop: () => stopDaemon(dir, DASHBOARD) }
}
