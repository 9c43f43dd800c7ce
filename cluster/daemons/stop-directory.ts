// Stops the daemons of a data directory from another program. Afterwards no daemon is starting or exiting, and nothing restarts one.
import { basename, dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive, isStarting } from '../../src/datadir/daemon-state.ts'
import { isSameFile } from '../../src/datadir/disk-links.ts'
import { type ClusterLayout, DASHBOARD, daemonsOf, paths } from '../../src/datadir/layout.ts'
import { isSupervised } from '../../src/datadir/owner-process.ts'
import { findWrappers, resumeWrapper } from '../../src/env/node/mod.ts'
import { processRunner } from './process-runner.ts'
import { stopAll } from './runner.ts'

const WAIT_MS = 30_000
const POLL_MS = 20

/**
 * @returns the names of the daemons that were running.
 * @throws SepiolaError ETIMEDOUT if a daemon's process remains, or EBUSY if another command may still start daemons.
 */
export async function stopDirectory(dir: string, layout: ClusterLayout): Promise<string[]> {
  const runner = processRunner(dir, () => layout)
  const names = [DASHBOARD, ...daemonsOf(layout).map(({ name }) => name)]
  const notes = names.map((name) => basename(paths.ended(dir, name)))
  const isOwn = (note: string): boolean => notes.includes(basename(note)) && isSameFile(dirname(note), paths.run(dir))
  const stopped = new Set<string>()
  const stop = async (): Promise<void> => {
    for (const { name } of runner.states().filter(isAlive)) stopped.add(name)
    await stopAll(layout, runner)
  }
  await stop()
  for (const until = performance.now() + WAIT_MS; ; await sleep(POLL_MS)) {
    // The lock's holder and the supervisor come first, because they can start a process until they have ended.
    const isLocked = isStarting(dir)
    const mayRestart = isLocked || isSupervised(dir)
    // A process has no pid file at its beginning and at its end.
    const wrappers = findWrappers(isOwn)
    const registered = names.filter((name) => daemonState(dir, name).state !== 'stopped')
    const isLate = performance.now() > until
    if (isLate && isLocked)
      throw new SepiolaError(
        'EBUSY',
        `another command is starting or changing the cluster in ${dir}: wait for it or stop it, then try again`,
      )
    if (wrappers.length + registered.length === 0 && (!mayRestart || isLate)) return [...stopped]
    if (isLate) {
      const left = [...new Set([...registered, ...wrappers.map(({ name }) => name)])].join(', ')
      throw new SepiolaError('ETIMEDOUT', `${left} did not exit within ${WAIT_MS / 1000} s: check the disks, then try again`)
    }
    for (const wrapper of wrappers) resumeWrapper(wrapper)
    if (registered.length > 0 && !isLocked) await stop()
  }
}
