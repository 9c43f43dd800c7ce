// States of the cluster of a directory, for the command line: one that runs goes on running, one that is stopped stays so.
import { SepiolaError } from '../../src/base/mod.ts'
import { isAlive } from '../../src/datadir/daemon-state.ts'
import { lockDirectory } from '../../src/datadir/directory-lock.ts'
import { followLayout, hasCluster, readLayout } from '../../src/datadir/layout.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { Connections } from '../connections.ts'
import { endAbandoned, processRunner } from '../daemons/process-runner.ts'
import { sharedPid } from '../daemons/runner.ts'
import { SnapshotManager } from './snapshot-manager.ts'
import { makeFromState } from './start-from.ts'

/** @returns whether the cluster runs. */
async function withStates(
  dir: string,
  signal: AbortSignal,
  work: (states: SnapshotManager, isRunning: boolean) => Promise<void>,
): Promise<boolean> {
  const layout = followLayout(dir, readLayout(dir))
  await endAbandoned(dir, layout())
  const runner = processRunner(dir, layout)
  const running = runner.states().filter(isAlive)
  const shared = sharedPid(running)
  if (shared !== undefined) {
    const text = `the cluster in ${dir} runs inside a program (process ${shared}): cluster.snapshot() and cluster.restore() do this there`
    throw new SepiolaError('EBUSY', text)
  }
  const connections = new Connections({ dir, layout, signal })
  const states = new SnapshotManager({ env: createNodeEnv(), dir, isTemporary: false, runner, connections, signal, layout })
  await work(states, running.length > 0).finally(() => connections.closeAdmin())
  return running.length > 0
}

/** @throws SepiolaError ENOENT (no cluster), ESHUTDOWN (its data was in memory), and what the file does. */
export function saveDirectory(dir: string, file: string, signal: AbortSignal): Promise<boolean> {
  return withStates(dir, signal, async (states, isRunning) => {
    if (!isRunning && readLayout(dir).store === 'memory')
      throw new SepiolaError('ESHUTDOWN', `the cluster in ${dir} kept its data in memory and is not running: there is nothing to save`)
    await states.save(file)
  })
}

/** A directory without a cluster gets one. @returns whether the cluster runs. @throws SepiolaError as `ClusterState.load`. */
export async function restoreDirectory(dir: string, file: string, signal: AbortSignal): Promise<boolean> {
  if (hasCluster(dir)) return withStates(dir, signal, (states, isRunning) => states.restore(file, isRunning))
  const env = createNodeEnv()
  const claim = await lockDirectory(env.disk, dir)
  await makeFromState(env, dir, file, { dir, mode: 'processes' }).finally(() => claim.release())
  return false
}
