// Functions for the command line that the package does not export. Everything in mod.ts is a released interface.

export { removeTemporaryCluster } from '../src/datadir/creation.ts'
export { assertNotInUseElsewhere, assertRunFilesKept, assertStatesKnown } from '../src/datadir/in-use.ts'
export { checkClusterOptions } from './config/options.ts'
export { declareServerBackups, type ServerBackups } from './daemons/backup-jobs.ts'
export { stopDirectory } from './daemons/stop-directory.ts'
export { removeAfterKill } from './daemons/sweeper.ts'
export { faultRows } from './faults/advice.ts'
export { adoptContainerLimit } from './memory/container.ts'
export { GATEWAY_THREADS_MAX, serverSemiSpaceMib } from './memory/plan.ts'
export { startServer } from './server/start.ts'
export { addedButStopped } from './startup/missing-daemons.ts'
export { watchDaemons } from './waiting.ts'
