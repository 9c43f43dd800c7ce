// The dashboard: a server for whoever starts a cluster, and the page that it serves (docs/internals/dashboard.md).

export { defaultShape, type LabOrigin } from './contract/lab.ts'
export { LAB_ADDRESS, labLink, workloadNames } from './contract/lab-seeds.ts'
export type { ServedCluster } from './server/host.ts'
export { type DashboardServer, startDashboard } from './server/server.ts'
