// Compound operations on one object: the steps by kind (data, attributes, omap, guards, snapshots) and the code that runs them.
export { checkObjectName } from './names.ts'
export type { ObjectReader, OpOutcome } from './op-context.ts'
export { runSteps, STEPS_MAX } from './run.ts'
