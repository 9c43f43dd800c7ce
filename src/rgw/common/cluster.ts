// The gateway's view of a RADOS connection, and of the kind of cluster that it reaches.
import { type AdminCommand, adminCommand, ask, type Monitors } from '../../base/commands/ask.ts'
import { type FormatSource, SepiolaError, UNNAMED_FORMAT } from '../../base/mod.ts'
import type { CommandResult, CreatePoolOptions, IoCtx, Rados } from '../../librados/mod.ts'

/** A pool in the OSD map. */
export interface PoolFacts {
  readonly type: number
  readonly flags: number
  /** @internal */
  readonly size?: number
  readonly application: Readonly<Record<string, unknown>>
}

/** The methods of a RADOS connection that the gateway uses. */
export interface RgwRados {
  /** The ID of the cluster. */
  readonly fsid?: string
  /** The protocol of the connection. Default: sepiola. */
  readonly protocol?: 'sepiola' | 'ceph'
  /** With these two, other gateways can fence this gateway after it has exited, and release its leases early. */
  readonly addr?: string
  blocklistAdd?(addr: string): Promise<unknown>
  createPool(name: string, options?: CreatePoolOptions): Promise<unknown>
  openPool(name: string): Promise<IoCtx>
  /** Required for Ceph's protocol, and for server-side encryption, which stores its master keys on the monitors. */
  monCommand?(args: Readonly<Record<string, unknown>>): Promise<CommandResult>
  /** With this and `monCommand`, the gateway removes deleted data without delay if it is damaged. */
  tellPg?: Rados['tellPg']
  /** @internal With this, the gateway refuses listings that a loss of records may have left incomplete. */
  tellOsd?: Rados['tellOsd']
  /** With these two, the gateway refuses the features that the cluster's format does not allow yet. */
  readonly osdMap?: {
    readonly format: number
    poolByName?(name: string): PoolFacts | undefined
    /** @internal */
    readonly osds?: readonly { readonly id: number; readonly up: boolean; readonly upFrom: number }[]
  }
  waitForLatestOsdMap?(): Promise<unknown>
  /** @internal Required for the option rgw_stall_timeout_ms. */
  limitWaits?(limitMs: number, knownCause: () => string | undefined): void
  /** @internal With this, admin calls end with an error if the cluster does not answer. */
  oldestWait?(): { readonly id: number; readonly cause: string } | undefined
}

export type ClusterKind = 'sepiola' | 'ceph'

/** A connection that a program passes to the gateway may have no access to the monitors. */
export const hasMonitors = <T extends Pick<RgwRados, 'monCommand'>>(rados: T): rados is T & Monitors => rados.monCommand !== undefined

/** Returns the monitors for one purpose, which completes "cannot ...". Their commands throw SepiolaError EACCES or EIO. */
export function monitorsFor(rados: Pick<RgwRados, 'monCommand'>, purpose: string): AdminCommand {
  if (!hasMonitors(rados)) throw new SepiolaError('EOPNOTSUPP', `cannot ${purpose}: the connection has no monCommand method`)
  return adminCommand(rados, {
    explain: ({ prefix, code, rc, outs }) =>
      code === 'EACCES'
        ? new SepiolaError('EACCES', `cannot ${purpose}: the client's mon capabilities do not allow '${prefix}'`)
        : new SepiolaError('EIO', `cannot ${purpose}: ${outs || `'${prefix}' failed with error code ${rc}`}`),
  })
}

/** Returns whether the daemons are Sepiola's or Ceph's. Both speak Ceph's protocol, but Sepiola's monitors name it in their version. */
export async function clusterKindOf(rados: Pick<RgwRados, 'protocol' | 'monCommand'>): Promise<ClusterKind> {
  if (rados.protocol !== 'ceph') return 'sepiola'
  const { version } = await ask(monitorsFor(rados, 'identify the cluster'), { prefix: 'version' })
  return version.includes('sepiola') ? 'sepiola' : 'ceph'
}

/** Returns the source of the cluster's format, or undefined if there is no limit: no release with an older format can reach Ceph. */
export async function formatSourceOf(rados: RgwRados, kind: ClusterKind): Promise<Partial<FormatSource> | undefined> {
  if (kind === 'ceph') return undefined
  if (rados.protocol !== 'ceph') return rados
  // Ceph's encoding of the OSD map has no field for the format.
  const osdMap = { format: UNNAMED_FORMAT }
  const waitForLatestOsdMap = async (): Promise<void> => {
    const status = hasMonitors(rados) && (await ask(rados, { prefix: 'upgrade status' }, { tolerate: 'all' }))
    if (status) osdMap.format = status.format
  }
  await waitForLatestOsdMap()
  return { osdMap, waitForLatestOsdMap }
}
