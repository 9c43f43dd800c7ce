// The interface for controlling daemons, whether they run inline or as separate processes.
import { type AbortOptions, isAbortSignal } from '../../src/base/mod.ts'
import type { DaemonState } from '../../src/datadir/daemon-state.ts'
import { BACKUP, type ClusterLayout, DASHBOARD, daemonsOf } from '../../src/datadir/layout.ts'
import { abortable } from '../abortable.ts'
import { awaitSpaceKnown, type SpaceViews } from '../faults/disk-space.ts'
import type { Faults } from '../faults/injected.ts'
import type { Cut, Partition } from '../faults/links.ts'

/**
 * Starts and stops the daemons of a data directory, and injects faults into them. A change is in effect when its call resolves. An
 * AbortSignal ends the wait for that, and undoes nothing.
 */
export interface Runner {
  /** Whether the daemons run inside this process. */
  readonly isInline: boolean
  /** Starts a daemon and resolves when it is ready. @param signal cancels the start and stops the daemon. */
  start(name: string, signal?: AbortSignal): Promise<void>
  /** Stops a daemon gracefully. */
  stop(name: string, signal?: AbortSignal): Promise<void>
  /** Terminates a daemon immediately, like kill -9, or sends it the given process signal. */
  kill(name: string, how?: NodeJS.Signals, signal?: AbortSignal): Promise<void>
  pause(name: string, signal?: AbortSignal): Promise<void>
  resume(name: string, signal?: AbortSignal): Promise<void>
  partition(partition: Partition, signal?: AbortSignal): Promise<void>
  /** Returns the current partition. */
  partitioned(): Partition
  /** @internal Replaces the cut links. */
  setCuts(cuts: readonly Cut[], signal?: AbortSignal): Promise<void>
  /** @internal */
  cuts(): readonly Cut[]
  /** Replaces the faults of a daemon; `{}` clears them. Faults persist when the daemon restarts. */
  inject(name: string, faults: Faults, signal?: AbortSignal): Promise<void>
  /** Returns the faults of every daemon that has any. */
  faults(): Readonly<Record<string, Faults>>
  /** @internal Asks the running OSDs for their views. An answer may arrive only with a later call. */
  spaceViews(): Promise<SpaceViews>
  states(): DaemonState[]
}

/** Adds what all runners share: the AbortSignals, and the wait until the other OSDs know about a disk that became full or free. */
export function completeRunner<R extends Runner>(runner: R): R {
  // A method that is used as a callback receives an index here.
  const until = (signal: AbortSignal | undefined, work: () => Promise<void>) => abortable(isAbortSignal(signal) ? { signal } : {}, work)
  const shared: Partial<Runner> = {
    stop: (name, signal) => until(signal, () => runner.stop(name)),
    kill: (name, how, signal) => until(signal, () => runner.kill(name, how)),
    pause: (name, signal) => until(signal, () => runner.pause(name)),
    resume: (name, signal) => until(signal, () => runner.resume(name)),
    partition: (partition, signal) => until(signal, () => runner.partition(partition)),
    setCuts: (cuts, signal) => until(signal, () => runner.setCuts(cuts)),
    inject: (name, faults, signal) =>
      until(signal, async () => {
        const concernsSpace = faults.diskFull || runner.faults()[name]?.diskFull
        await runner.inject(name, faults)
        if (concernsSpace) await awaitSpaceKnown(runner, name)
      }),
  }
  return { ...runner, ...shared }
}

/** Whether the network is partitioned, or has a cut link. */
export const hasBrokenLinks = (runner: Runner): boolean => runner.partitioned().length > 0 || runner.cuts().length > 0

/** Removes the partition and all cuts. */
export async function healNetwork(runner: Runner): Promise<void> {
  await Promise.all([runner.partition([]), runner.setCuts([])])
}

/** Whether every daemon is running, and no link is broken. */
export const isFullyRunning = (runner: Runner): boolean =>
  runner.states().every(({ state }) => state === 'running') && !hasBrokenLinks(runner)

/** Returns the pid of the program in which the daemons are embedded, or undefined if each has its own process. */
export const sharedPid = (states: readonly DaemonState[]): number | undefined =>
  states.flatMap(({ pid }) => pid ?? []).find((pid, n, all) => all.indexOf(pid) < n)

type Stopper = Pick<Runner, 'stop'> & Partial<Runner>

/** Stops the dashboard's process and all daemons. */
export function stopAll(layout: ClusterLayout, runner: Stopper, options?: AbortOptions): Promise<void> {
  return abortable(options, async () => {
    await runner.stop(DASHBOARD)
    await stopDaemons(layout, runner)
  })
}

/** Stops a backup job, gateways and metadata servers first, so that they can finish their writes, and monitors last. */
export async function stopDaemons(layout: ClusterLayout, runner: Stopper): Promise<void> {
  const daemons = daemonsOf(layout)
  await runner.stop(BACKUP)
  for (const kinds of [['rgw', 'mds'], ['osd'], ['mon']]) {
    await Promise.all(daemons.filter((d) => kinds.includes(d.kind)).map(({ name }) => runner.stop(name)))
  }
}
