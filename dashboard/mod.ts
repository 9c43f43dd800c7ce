// The dashboard: a server for whoever starts a cluster, and the page that it serves (docs/internals/dashboard.md).

export type { ServedCluster } from './server/host.ts'
export { type DashboardServer, startDashboard } from './server/server.ts'
