// A machine leaves its cluster for good: data moves away while its daemons run, then they stop, the monitors forget it, and its files go.
import { setTimeout as sleep } from 'node:timers/promises'
import { checkOptions, fromUtf8, hostPort, SepiolaError } from '../../src/base/mod.ts'
import { abandonCreation, clearDirectory } from '../../src/datadir/creation.ts'
import { assertReplaceable } from '../../src/datadir/folder-ownership.ts'
import { crushLocation } from '../../src/datadir/identity.ts'
import { assertRunFilesKept } from '../../src/datadir/in-use.ts'
import { askMonitors } from '../../src/datadir/keys.ts'
import { type ClusterLayout, daemonsOf, hasJoined, isAmongOthers, paths, readLayout } from '../../src/datadir/layout.ts'
import { processRunner } from '../daemons/process-runner.ts'
import { stopAll } from '../daemons/runner.ts'
import { withDirectoryLock } from '../provision/osds.ts'
import { probeMonitors } from './reachability.ts'
import { openSession, ownCaller, type Session } from './session.ts'

interface LeaveOptions {
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((text: string) => void) | undefined
}
const QUORUM_MS = 15_000
const POLL_MS = 250
const codeOf = (error: unknown): unknown => (error as { code?: unknown }).code

async function untilDrained({ command }: Session, { osds }: ClusterLayout, { signal, onProgress }: LeaveOptions): Promise<void> {
  for (; osds.length > 0; await sleep(POLL_MS, undefined, { signal })) {
    const { pgmap } = await askMonitors<{ pgmap: { pgs_by_state: { state_name: string; count: number }[] } }>(command, { prefix: 'status' })
    const unclean = pgmap.pgs_by_state.filter(({ state_name }) => !state_name.split('+').includes('clean'))
    onProgress?.(`data leaves this machine: ${unclean.map(({ count, state_name }) => `${count} PGs ${state_name}`).join(', ')}`)
    if (unclean.length > 0) continue
    try {
      await command({ prefix: 'osd safe-to-destroy', ids: osds.map(({ id }) => id) })
      return
    } catch (error) {
      if (codeOf(error) !== 'EBUSY' && codeOf(error) !== 'EAGAIN') throw error
    }
  }
}

/** Monitors go one at a time, and OSDs that have just stopped may still be up in the map. */
async function untilRemoved({ command }: Session, name: string, signal: AbortSignal | undefined): Promise<void> {
  for (const until = performance.now() + 4 * QUORUM_MS; ; await sleep(POLL_MS, undefined, { signal })) {
    try {
      if (fromUtf8(await command({ prefix: 'machine rm', name })) === '') return
    } catch (error) {
      // The answer was lost with the monitor that gave it, and the machine's key has gone.
      if (codeOf(error) === 'EACCES') return
      if ((codeOf(error) !== 'EBUSY' && codeOf(error) !== 'EAGAIN') || performance.now() > until) throw error
    }
  }
}

/**
 * Interrupted, it goes on when it is called again. The keyring of client.admin stays: it may be the only one. So does every file that Sepiola did not create.
 * @returns the machine's name. @throws SepiolaError EBUSY (the cluster cannot do without it), EEXIST (a daemon's folder holds foreign files), ETIMEDOUT, EINVAL.
 */
export async function leave(dir: string, leaving: LeaveOptions = {}): Promise<string> {
  checkOptions(leaving, { signal: 'signal', onProgress: 'function' })
  const layout = readLayout(dir)
  if (!isAmongOthers(dir, layout))
    throw new SepiolaError('EINVAL', `no other machine is part of the cluster in ${dir}: 'sepiola down' stops it`)
  return withDirectoryLock(dir, async () => {
    await assertRunFilesKept(dir, layout)
    assertReplaceable(
      dir,
      daemonsOf(layout).map((daemon) => daemon.name),
    )
    const name = layout.machine?.name ?? (crushLocation()['host'] as string)
    const { monHosts, failures } = await probeMonitors(layout.monHosts, leaving.signal)
    if (monHosts.length === 0) throw new SepiolaError('ETIMEDOUT', `no monitor can be reached (${failures.join('; ')})`)
    const caller = ownCaller(dir, layout)
    const runner = processRunner(dir, () => layout)
    // Its own monitors are about to go: those that stay tell how that has ended.
    const staying = monHosts.filter((at) => !layout.mons.map(hostPort).includes(at))
    await using session = await openSession(staying.length > 0 ? staying : monHosts, caller, QUORUM_MS, leaving.signal)
    await session.command({ prefix: 'machine drain', name })
    await untilDrained(session, layout, leaving)
    await stopAll({ ...layout, mons: [] }, runner)
    await untilRemoved(session, name, leaving.signal)
    await stopAll(layout, runner)
    abandonCreation(dir)
    clearDirectory(dir, hasJoined(layout) ? [] : [paths.keyring(dir)])
    return name
  })
}
