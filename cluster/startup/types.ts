// The inputs and the result of a cluster's startup, shared by the procedures for one machine and for several.
import type { DaemonState } from '../../src/datadir/daemon-state.ts'
import type { AdminCommand } from '../../src/datadir/keys.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from '../config/options.ts'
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
export type StartupOptions = Pick<ClusterOptions, 'onProgress' | 'onWarning' | 'signal' | 'startsWithoutData' | 'timeoutMs'>

/** The result of a successful startup. */
export interface StartupResult {
  /** Undefined if there is no quorum yet because monitors on other machines are down. `waiting` then gives the reason. */
  readonly status: ClusterStatus | undefined
  readonly missing: readonly MissingDaemon[]
  readonly waiting?: string
}
