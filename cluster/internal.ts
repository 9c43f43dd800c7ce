// Functions for the command line that the package does not export. Everything in mod.ts is a released interface.
export { addedButStopped } from './bring-up/missing-daemons.ts'
export { removeAfterKill } from './daemons/sweeper.ts'
export { removeTemporaryCluster } from './directory/creation.ts'
export { assertNotInUseElsewhere, assertRunFilesKept, assertStatesKnown } from './directory/in-use.ts'
