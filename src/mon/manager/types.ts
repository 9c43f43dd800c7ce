// The interface between a monitor and the manager. The monitor does not import the manager: the code that starts it supplies one.
import type { Logger } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { FSMap } from '../../maps/mod.ts'
import type { ManagerDescription, ManagerReply, ManagerRequest } from '../core/manager/types.ts'

/** The config keys with this prefix hold the manager's unfinished work. A new leader starts the manager if there are any. */
export const MANAGER_KEYS = 'mgr/sepiola/'

/** What the leading monitor provides to the manager for one term. */
export interface ManagerHost {
  readonly env: Env
  readonly log: Logger
  /** The credentials of the manager's own connection to the cluster. */
  readonly access: { readonly name: string; readonly key: Uint8Array; readonly monHosts: readonly string[] }
  /** Runs a monitor command with all rights. It rejects with ESHUTDOWN once the term has ended, and then no longer takes effect. */
  command(args: object): Promise<{ readonly rc: number; readonly outs: string; readonly out: Uint8Array }>
  fsMap(): FSMap | undefined
  /** Returns the last status that each registered daemon has reported, by service and daemon. */
  serviceStatus(): object
  /** Returns the client operations and bytes per second in the PGs whose primary is this OSD. */
  osdRates(osd: number): Readonly<Record<'reads' | 'readBytes' | 'writes' | 'writeBytes', number>>
}

/** The manager during one term of its monitor. */
export interface ActiveManager {
  /** Never rejects. */
  run(request: ManagerRequest): Promise<ManagerReply>
  stop(): Promise<void>
}

/** The manager that a monitor runs while it leads. */
export interface ManagerProgram extends ManagerDescription {
  /** Loads the manager, which resumes its unfinished work. */
  start(host: ManagerHost): Promise<ActiveManager>
}
