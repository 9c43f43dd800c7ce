// The options that start an OSD, and the handle of a running OSD.
import type { Logger, Options } from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import type { MonClient } from '../../msg/mod.ts'
import type { MemoryDisk, ObjectStore } from '../../store/mod.ts'
import type { LeftLoans } from '../clients/loans.ts'
import type { OsdDaemon } from './daemon.ts'

export interface StartOsdOptions {
  readonly env: Env
  readonly id: number
  readonly dataDir: string
  /** The path of the OSD's own disk, if it has one. It is reported in the OSD's metadata. */
  readonly disk?: string | undefined
  /** The type of object store. A 'memory' store loses all data when the OSD stops. */
  readonly store: 'block' | 'memory'
  /** The disk of a memory store, for callers that preserve it across restarts. */
  readonly memory?: { readonly disk: MemoryDisk; readonly commitDelayMs: number | (() => number) }
  /** The size of a block store's cache of object metadata. Default: 12 MiB. */
  readonly cacheBytes?: number | undefined
  /** @internal The number of objects whose state each PG keeps decoded. */
  readonly cachedObjectsPerPg?: number | undefined
  /** @internal The OSD continues the loans in this list, and puts its own there when it stops. */
  readonly leftLoans?: LeftLoans | undefined
  readonly monHosts: readonly Endpoint[]
  readonly secret: Uint8Array
  readonly host: string
  readonly port?: number
  readonly crushLocation: Readonly<Record<string, string>>
  readonly options: Options
  readonly log: Logger
  /** Called after a fatal error, such as a store failure or a failed assertion. The process must then exit. */
  readonly onFatal?: (error: Error) => void
}

export interface Osd {
  readonly id: number
  readonly addr: Endpoint & { readonly nonce: number }
  /** One of 'preboot', 'booting', 'active', 'stopping' and 'stopped'. */
  readonly state: string
  /** For tests and inspection. */
  readonly daemon: OsdDaemon
  readonly store: ObjectStore
  readonly monClient: Pick<MonClient, 'monHosts'>
  dump(): ReturnType<OsdDaemon['dump']>
  /** Uses this secret to authenticate to the monitors from now on, after a key rotation (Ceph's rotate-key). */
  useSecret(secret: Uint8Array): void
  /** Notifies the monitors, completes the queued transactions and closes the store. */
  stop(): Promise<void>
}
