// The state of an upgrade, for programs that do not load the monitor itself.
export * from './core/upgrade/survey.ts'
