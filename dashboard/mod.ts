// The dashboard: an HTTP server that runs with a cluster, and the web application that it serves (docs/internals/cluster.md).

export { startDashboard } from './server/server.ts'
