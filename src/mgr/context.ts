// The context that the manager's modules share during one term, and the interface of a module.
import type { ManagerHost, ManagerRequest } from '../mon/types.ts'
import type { Arguments } from './arguments.ts'
import type { Connection } from './connection.ts'
import type { Monitor } from './monitor.ts'
import type { Output } from './results.ts'

export interface Context extends Pick<ManagerHost, 'env' | 'log' | 'fsMap' | 'osdRates' | 'serviceStatus'> {
  readonly monitor: Monitor
  readonly connection: Connection
  /** Aborts when the term ends. */
  readonly stopped: AbortSignal
}

export interface Call extends Omit<ManagerRequest, 'args'> {
  readonly prefix: string
  readonly args: Arguments
}

/** A group of commands, with the background work that they start. */
export interface Module {
  run(call: Call): Promise<Output>
  /** Whether background work needs the connection. */
  readonly isBusy: boolean
  /** Called before an idle connection is closed. */
  release?(): Promise<void>
  /** Called when the term has ended. */
  stop?(): void
}
