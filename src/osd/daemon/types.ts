// An OSD's identity and the options of its daemon.
import type { Logger, Options } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { OwnObjectStore } from '../../store/types.ts'

export interface OsdIdentity {
  readonly id: number
  readonly fsid: string
  readonly uuid: string
}
export interface OsdDaemonOptions {
  readonly env: Env
  readonly store: OwnObjectStore
  readonly identity: OsdIdentity
  readonly options: Options
  readonly log: Logger
  readonly crushLocation: Readonly<Record<string, string>>
  readonly onFatal: (error: Error) => void
  /** 'block' or 'memory'. Reported to the monitors in the OSD's metadata. */
  readonly objectStore?: string
  /** @internal */
  readonly cachedObjectsPerPg?: number | undefined
}
