// The types of the machine protocol, for programs that do not load the monitor itself.
export * from './core/machines/types.ts'
