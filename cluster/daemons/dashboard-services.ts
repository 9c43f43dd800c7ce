// The URLs that `mgr services` reports: those of the dashboard's server on this machine, while it runs.
import { hostPort, isMissingPath, logUnless, processLog } from '../../src/base/mod.ts'
import { savedConsoleAddress } from '../../src/datadir/console-url.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { DASHBOARD, paths } from '../../src/datadir/layout.ts'

/** The data directories whose dashboard runs inside this process. Such a dashboard has no pid file. */
export const inlineDashboards = new Set<string>()

/** @param ownHost replaces a wildcard address. */
export function dashboardServices(dir: string, ownHost = '127.0.0.1'): Record<string, string> {
  try {
    if (!inlineDashboards.has(dir) && !isAlive(daemonState(dir, DASHBOARD))) return {}
    const { host, port, tls } = savedConsoleAddress(dir)
    const url = `${tls ? 'https' : 'http'}://${hostPort({ host: host === '0.0.0.0' || host === '::' ? ownHost : host, port })}/`
    return { dashboard: url, prometheus: url }
  } catch (error) {
    // `status` must work even if the dashboard's files are damaged. `sepiola dashboard` reports that.
    logUnless(error, processLog, `cannot read ${paths.dashboard(dir)}`, isMissingPath)
    return {}
  }
}
