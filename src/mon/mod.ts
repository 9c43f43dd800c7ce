// The monitors, which replicate the cluster's maps, keys, configuration and log with Paxos.
export { monCommands } from './commands.ts'
export type { MonPlace } from './core/cluster/mon-addresses.ts'
export { unsupportedCommandHints } from './core/commands/unsupported.ts'
export { parseCommandLine } from './core/common/command-line.ts'
export { verbatimCommands } from './core/common/command-output.ts'
export { parseToken, type Token, tokenEntity } from './core/machines/token-text.ts'
export * from './deprecated.ts'
/** @internal */
export { managerIdentity } from './manager/runner.ts'
export { type Monitor, type StartMonitorOptions, startMonitor } from './start.ts'
export { checkMonitorStore, isMonitorFolder, type MonitorCheck } from './store/check.ts'
export { type MkfsMonitorOptions, type MonMapSeed, mkfsMonitor } from './store/mkfs.ts'
