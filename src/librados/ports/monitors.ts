// The port between Rados and the monitors. Each protocol implements it: ../native/monitors.ts and ../ceph/monitors.ts.
import type { OSDMap } from '../../maps/mod.ts'
import type { CallOptions, CommandResult, TellResult } from '../types.ts'

export interface LogLine {
  readonly who: string
  readonly stampMs: number
  readonly level: string
  readonly channel: string
  readonly text: string
}

export interface MonitorEvents {
  /** @param hasGap epochs were skipped whose changes may have made OSDs drop requests. */
  onMap(map: OSDMap, hasGap: boolean): void
  /** The cluster has been restored from a snapshot. The next map may have any epoch. */
  onRestored(): void
  onLog(lines: LogLine[]): void
}

/** The promises reject with a SepiolaError, or with the reason of the call's signal. */
export interface MonitorPort {
  readonly globalId: number
  /** The host in this client's instance address. */
  readonly host: string
  /** Resolves when a monitor has authenticated the client and `onMap` has been called. */
  start(call: { signal?: AbortSignal | undefined; timeoutMs: number }): Promise<void>
  /** Reports that the client is waiting for the maps after this epoch. */
  wantMap(epoch: number): void
  newestEpoch(call: CallOptions): Promise<number>
  /** Runs a command. A command that fails resolves with a negative `rc`. */
  command(args: Readonly<Record<string, unknown>>, data: Uint8Array | undefined, call: CallOptions): Promise<CommandResult>
  /** Runs a command on the named monitor. */
  tell(monitor: string, command: object, call: CallOptions & { timeoutMs: number }): Promise<TellResult>
  /** Starts or stops the calls of `onLog`. */
  followLog(isWanted: boolean): void
  /** Authenticates with another key from now on. */
  useKey(key: Uint8Array): void
  stop(): Promise<void>
}
