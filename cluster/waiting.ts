// Waits for a running cluster to become clean, and watches its daemons for state changes.
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError, unless } from '../src/base/mod.ts'
import { type DaemonState, settledStates } from '../src/datadir/daemon-state.ts'
import { hasOtherMachines } from '../src/datadir/other-machines.ts'
import { withDeadline } from '../src/env/mod.ts'
import { referencedTimers } from '../src/env/node/timers.ts'
import { queryTimeoutMs } from './provision/deadline.ts'
import { allClean, type ClusterStatus, describe } from './startup/status.ts'

interface WatchedCluster {
  readonly dir: string
  status(): Promise<ClusterStatus>
  daemons(): DaemonState[]
}

export async function waitForClean(cluster: WatchedCluster, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs
  let last: ClusterStatus | undefined
  let running = 0
  while (performance.now() < deadline) {
    const status = await withDeadline(referencedTimers, { ms: queryTimeoutMs(deadline) }, cluster.status())
    if (!status) break
    last = status
    running = cluster.daemons().filter((d) => d.name.startsWith('osd.') && d.pid !== undefined && d.state !== 'paused').length
    const up = last.osdmap.num_up_osds
    if ((up === running || (up > running && hasOtherMachines(cluster.dir))) && allClean(last)) return
    await sleep(50)
  }
  const up = last?.osdmap.num_up_osds ?? running
  const unnoticed = up === running ? '' : `; ${running} OSDs are running, but the monitors have not noticed yet`
  throw new SepiolaError(
    'ETIMEDOUT',
    `the cluster is not clean after ${timeoutMs} ms: ${last ? describe(last) : 'no reply from the monitors'}${unnoticed}`,
  )
}

/** Returns a function that selects the daemons whose state has changed since its last call, or differs from `known` at first. */
export function changeFinder(known: readonly DaemonState[]): (states: readonly DaemonState[]) => DaemonState[] {
  const seen = new Map(known.map(({ name, state }) => [name, state]))
  return (states) => {
    const changed = states.filter(({ name, state }) => seen.get(name) !== state)
    for (const { name, state } of changed) seen.set(name, state)
    return changed
  }
}

export async function watchDaemons(
  cluster: WatchedCluster,
  signal: AbortSignal,
  onChange: (daemon: DaemonState) => Promise<void>,
): Promise<boolean> {
  const changed = changeFinder(cluster.daemons())
  while (!signal.aborted) {
    await unless(sleep(1000, undefined, { signal }), 'AbortError')
    if (signal.aborted) break
    const states = settledStates(cluster.dir, () => cluster.daemons())
    if (!states) continue
    if (states.every((d) => d.state === 'stopped')) return true
    for (const daemon of changed(states)) await onChange(daemon)
  }
  return false
}
