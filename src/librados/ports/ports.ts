// The two ports through which a connection reaches its cluster. ../native and ../ceph implement them.
import type { EntityName, Logger, Options } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { LockEncoding, Protocol } from '../types.ts'
import type { MonitorEvents, MonitorPort } from './monitors.ts'
import type { OsdPort } from './osds.ts'

interface Ports {
  readonly protocol: Protocol
  readonly monitors: MonitorPort
  readonly osds: OsdPort
  /** @internal Absent if the class `lock` takes Sepiola's encoding. */
  readonly lockEncoding?: LockEncoding
  /** @internal Tells the monitors how long an OSD has owed replies. Absent if the protocol has no such report. */
  readonly reportWait?: (osd: number, count: number, waitedMs: number) => void
}

/** A client instance, as both protocols need it. */
export interface ClientInstance {
  readonly name: EntityName
  /** The nonce of its instance address. */
  readonly nonce: number
  readonly env: Env
  readonly options: Options
  readonly log: Logger
}
export type OpenPorts = (instance: ClientInstance, events: MonitorEvents) => Ports
