// Connects clusters, the dashboard and the command line, which do not import each other in that direction:
// a cluster starts the dashboard's server, and the server runs commands.
import { setDashboardStarter } from '../../cluster/dashboard/starter.ts'

/** Makes the dashboard available in this process. Its code is loaded only when a server is started. */
export function installDashboard(): void {
  setDashboardStarter(async (options) => {
    const [{ startDashboard }, commands] = await Promise.all([import('../../dashboard/mod.ts'), import('../cli/embedded.ts')])
    return startDashboard(options, commands)
  })
}
