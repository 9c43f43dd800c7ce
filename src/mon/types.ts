// The monitors' contract with the machines that run daemons, for programs that load no monitor.
export * from './core/machines/types.ts'
