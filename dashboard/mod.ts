// The dashboard: a server for whoever starts a cluster, and the page that it serves (docs/internals/dashboard.md).

export { startDashboard } from './server/server.ts'
