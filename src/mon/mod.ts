// The monitors: the cluster's maps, keys, configuration and log, agreed by Paxos.
export { monCommands } from './commands.ts'
export type { MonPlace } from './core/cluster/places.ts'
export { instead } from './core/commands/instead.ts'
export { verbatimCommands } from './core/common/answer.ts'
export { parseCommandLine } from './core/common/command-line.ts'
export { type MkfsMonitorOptions, type MonMapSeed, mkfsMonitor } from './mkfs.ts'
export { type Monitor, type StartMonitorOptions, startMonitor } from './start.ts'
export { checkMonitorStore, isMonitorFolder, type MonitorCheck } from './store-check.ts'
