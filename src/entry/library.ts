// `sepiola`, the package's main export: clusters, connected to the dashboard.
import { installDashboard } from './dashboard.ts'

export * from '../../cluster/mod.ts'

installDashboard()
