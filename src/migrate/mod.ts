// Migration of buckets and identities between this cluster and other S3 servers (`sepiola migrate`).
export { readIdentities } from './identities/read.ts'
export { parseLocations } from './locations.ts'
export { type Migration, migrate } from './migration.ts'
export { type LeftBehind, Report, type Totals } from './report.ts'
