// The interfaces to time, randomness, network and disk that all daemons and clients use. `env/node` is the real environment, and `env/sim`
// is the simulated environment.
/** @internal */
export { isRecoveryFile, KV_FILE, RECOVERY_FOLDER, SALVAGE_FOLDER } from './kv/files.ts'
/** @internal */
export { MixedFiles } from './kv/mixed-files.ts'
/** @internal */
export { NeedsRepair, needsRepair } from './kv/needs-repair.ts'
export { LocalNetwork } from './local/network.ts'
/** @internal */
export { type Deadline, withDeadline } from './scheduling/deadline.ts'
/** @internal */
export { Lock, NamedLocks } from './scheduling/lock.ts'
/** @internal */
export { sleep } from './scheduling/sleep.ts'
/** @internal */
export { delayToNextTick, everyUnlessResting, roundsUnlessResting } from './scheduling/ticks.ts'
/** @internal */
export { Worker } from './scheduling/worker.ts'
export type * from './types.ts'
