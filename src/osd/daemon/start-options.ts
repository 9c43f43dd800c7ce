// The options that start an OSD, and the handle of a running OSD.
import type { Logger, Options } from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import type { MonClient } from '../../msg/mod.ts'
import type { MemoryDisk, ObjectStore } from '../../store/mod.ts'
import type { OsdDaemon } from './daemon.ts'

export interface StartOsdOptions {
  readonly env: Env
  readonly id: number
  readonly dataDir: string
  /** 'memory' forgets everything when it stops. */
  readonly store: 'block' | 'memory'
  /** The disk of a memory store, for whoever keeps it from one life to the next. */
  readonly memory?: { readonly disk: MemoryDisk; readonly commitDelayMs: number | (() => number) }
  readonly monHosts: readonly Endpoint[]
  readonly secret: Uint8Array
  readonly host: string
  readonly port?: number
  readonly crushLocation: Readonly<Record<string, string>>
  readonly options: Options
  readonly log: Logger
  /** It cannot go on (a failed store, a broken invariant): the process must end. */
  readonly onFatal?: (error: Error) => void
}

export interface Osd {
  readonly id: number
  readonly addr: Endpoint & { readonly nonce: number }
  /** 'preboot', 'booting', 'active', 'stopping', 'stopped'. */
  readonly state: string
  /** For tests and inspection. */
  readonly daemon: OsdDaemon
  readonly store: ObjectStore
  readonly monClient: Pick<MonClient, 'monHosts'>
  dump(): ReturnType<OsdDaemon['dump']>
  /** Its key has been replaced (Ceph's rotate-key): from now on the monitors are shown this one. */
  useSecret(secret: Uint8Array): void
  /** Tells the monitors, finishes what is queued, closes the store. */
  stop(): Promise<void>
}
