// The inputs, the policy and the result of a cluster's startup.

import type { AdminCommand } from '../../src/base/commands/ask.ts'
import type { DaemonState } from '../../src/datadir/daemon-state.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from '../config/options.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import type { StartDeadline } from './deadline.ts'
import type { AdviceContext, MissingDaemon } from './missing-daemons.ts'
import type { ClusterStatus } from './status.ts'

/** The cluster that is being started. */
export interface StartingCluster extends AdviceContext {
  /** The current contents of cluster.json. */
  readonly layout: ClusterLayout
  /** Resolves once the daemon is ready. */
  start(name: string): Promise<void>
  states(): DaemonState[]
  status(): Promise<ClusterStatus>
  readonly command: AdminCommand
}

/** A start in progress, as its policy sees it. */
export interface Start {
  readonly cluster: StartingCluster
  readonly prepared: PreparedCluster
  readonly options: ClusterOptions
  readonly deadline: StartDeadline
  /** The daemons that could not start, by name. */
  readonly failed: ReadonlyMap<string, MissingDaemon>
  readonly isOver: boolean
  /** Sends a command on the cluster's own connection, and repeats it after a timeout. */
  readonly command: AdminCommand
  /** Whether a step that has timed out is tried again. */
  readonly mayRepeat: () => boolean
  readonly warn: (text: string) => void
  /** Returns the daemons that should be running and are not. A daemon that failed earlier may have been repaired and started since. */
  absent(): MissingDaemon[]
  /** Whether the daemon has become ready, or has failed. */
  hasTried(name: string): boolean
  /** A failure is only recorded, unless the policy needs every daemon. */
  startDaemon(name: string): Promise<void>
}

/** The connection on which a start reaches the monitors. */
export interface Quorum extends AsyncDisposable {
  readonly command: AdminCommand
  status(): Promise<ClusterStatus>
}

/** What differs between the kinds of start. The steps are in startup.ts. */
export interface StartPolicy {
  /** If false, no step may wait indefinitely for the monitors: nothing is repeated, and the gateways are not awaited. */
  readonly needsQuorum: boolean
  readonly needsEveryDaemon: boolean
  /** Whether a failure before the cluster has run undoes the changes of cluster.json. If false, they stay once `applyChanges` has ended. */
  readonly rollsBack: boolean
  /** Whether the start fails when its deadline has passed. */
  readonly timesOut: boolean
  /** A fixed delay between two polls of the status. */
  readonly pollMs?: number

  /**
   * @param monitors resolves when each monitor has started or failed.
   * @returns the quorum, or a sentence that says why the daemons start without one.
   */
  findQuorum(monitors: Promise<unknown>): Promise<Quorum | string>
  /** Applies what must be in place before the other daemons start. */
  applyChanges?(quorum: Quorum): Promise<void>
  /** @param osds the starts of the OSDs. */
  whileDaemonsStart?(osds: readonly Promise<void>[]): Promise<unknown>
  /**
   * Returns a function that receives each status, and tells whether the cluster counts as started. It throws to give up.
   * @param isRecovered whether the PGs are in the state that is expected with all OSDs present.
   */
  judge(quorum: Quorum, isRecovered: (status: ClusterStatus) => boolean): (status: ClusterStatus) => Promise<boolean>
  /** Whether the cluster counts as started although the time is up. */
  acceptsAtTimeout?(status: ClusterStatus, absent: readonly MissingDaemon[]): boolean
  /** Called regularly while a start that needs a quorum waits. @throws if it cannot succeed without these daemons. */
  assertViable?(absent: readonly MissingDaemon[]): void
}
export type PolicyMaker = (start: Start) => StartPolicy
export type PolicyChoice = (dir: string, prepared: PreparedCluster) => Promise<PolicyMaker>

/** The result of a successful startup. */
export interface StartupResult {
  /** Undefined if there is no quorum yet because monitors on other machines are down. `waiting` then gives the reason. */
  readonly status: ClusterStatus | undefined
  readonly missing: readonly MissingDaemon[]
  readonly waiting?: string
}
