// The profile of a cluster: the parts that depend on the program that runs it, and that users cannot set. A server has its own.
import type { Logger } from '../src/base/mod.ts'
import type { ClusterLayout } from '../src/datadir/layout.ts'
import { daemonTls } from '../src/datadir/tls.ts'
import type { Env } from '../src/env/mod.ts'
import { createNodeEnv } from '../src/env/node/mod.ts'
import type { InlineSettings } from './daemons/inline-runner.ts'
import { clusterPolicy } from './startup/policies.ts'
import type { PolicyChoice } from './startup/types.ts'

export interface Profile extends InlineSettings {
  readonly choosePolicy: PolicyChoice
  createEnv(dir: string, layout: () => ClusterLayout, options: { readonly logger: Logger; readonly isBackground: boolean }): Env
  /** Whether the start waits until the gateway has applied the setup file, and reports its problems. */
  readonly awaitsSetup: boolean
  /** Whether the dashboard's settings are discarded if they are damaged. Otherwise the dashboard does not start. */
  readonly discardsDamagedSettings: boolean
  /** Whether the start warns about an upgrade that has not been finalized. */
  readonly reportsUpgrade?: boolean
  /** The time after which an unused connection for commands is closed. By default it stays open. */
  readonly adminKeptMs?: number
}

export const DEFAULT_PROFILE: Profile = {
  choosePolicy: clusterPolicy,
  createEnv: (dir, layout, options) => createNodeEnv({ ...options, tls: daemonTls(dir, layout()) }),
  awaitsSetup: true,
  discardsDamagedSettings: false,
}
