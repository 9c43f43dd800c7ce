// Compound operations on one object: their steps by kind (data, attributes, omap, guards, snapshots), and the run that puts them together.
export { checkObjectName } from './names.ts'
export type { ObjectReader, OpOutcome } from './op-context.ts'
export { runSteps, STEPS_MAX } from './run.ts'
