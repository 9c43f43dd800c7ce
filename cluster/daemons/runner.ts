import type { DaemonState } from '../../src/datadir/daemon-state.ts'
import { type ClusterLayout, DASHBOARD, daemonsOf } from '../../src/datadir/layout.ts'
import type { Faults } from '../faults/injected.ts'
import type { Partition } from '../faults/partitions.ts'

export interface Runner {
  /** The daemons are inside this process. */
  readonly isInline: boolean
  /** Resolves once it is ready. @param signal gives up, and ends what has been started. */
  start(name: string, signal?: AbortSignal): Promise<void>
  /** Ends it in order. */
  stop(name: string): Promise<void>
  /** Ends it at once, as kill -9 does. */
  kill(name: string, signal?: NodeJS.Signals): Promise<void>
  pause(name: string): Promise<void>
  resume(name: string): Promise<void>
  partition(partition: Partition): Promise<void>
  /** The partition in force. */
  partitioned(): Partition
  /** Replaces the faults of one daemon; {}: none. They outlive the daemon's process until they are cleared. */
  inject(name: string, faults: Faults): Promise<void>
  /** Of every daemon that has any. */
  faults(): Readonly<Record<string, Faults>>
  states(): DaemonState[]
}

/** Every daemon runs, and none is cut off by a partition. */
export const isFullyRunning = (runner: Runner): boolean =>
  runner.states().every(({ state }) => state === 'running') && runner.partitioned().length === 0

/** The process of a program that has daemons inside it; undefined: each has its own. */
export const sharedPid = (states: readonly DaemonState[]): number | undefined =>
  states.flatMap(({ pid }) => pid ?? []).find((pid, n, all) => all.indexOf(pid) < n)

type Stopper = Pick<Runner, 'stop'> & Partial<Runner>

/** With the dashboard's process. */
export async function stopAll(layout: ClusterLayout, runner: Stopper): Promise<void> {
  await runner.stop(DASHBOARD)
  await stopDaemons(layout, runner)
}

/** Gateways and metadata servers first, so that they finish with the cluster still there; monitors last. */
export async function stopDaemons(layout: ClusterLayout, runner: Stopper): Promise<void> {
  const daemons = daemonsOf(layout)
  for (const kinds of [['rgw', 'mds'], ['osd'], ['mon']]) {
    await Promise.all(daemons.filter((d) => kinds.includes(d.kind)).map(({ name }) => runner.stop(name)))
  }
}
