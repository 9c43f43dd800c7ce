// Removes a temporary cluster whose daemons were inside a program that has been killed. Daemons in their own processes do this themselves.
import { setTimeout as sleep } from 'node:timers/promises'
import { removeTemporaryCluster } from '../../src/datadir/creation.ts'
import { lostOwner, own } from '../../src/datadir/owner-process.ts'
import { runAfterExit } from '../../src/env/node/mod.ts'
import { entryPoint } from './processes.ts'

const EXIT_WITHIN_MS = 5000

/** @returns a function that cancels the removal. */
export function removeAfterKill(dir: string): () => Promise<void> {
  own(dir, true)
  return runAfterExit([entryPoint(), 'daemon', 'sweeper', '--dir', dir])
}

/** The body of `sepiola daemon sweeper`. It does nothing unless the directory is temporary and its owner has exited. */
export async function sweeperMain(dir: string): Promise<void> {
  for (const until = performance.now() + EXIT_WITHIN_MS; !lostOwner(dir) && performance.now() < until; ) await sleep(20)
  if (lostOwner(dir)?.temporary) removeTemporaryCluster(dir)
}
