// The JSON requests and replies between the monitors and the machines that run a cluster's daemons.

export const DAEMON_KINDS = ['mon', 'osd', 'mds', 'rgw'] as const
export type DaemonKind = (typeof DAEMON_KINDS)[number]

/** A machine's name is also its CRUSH host and the prefix of its daemons' ids. */
export const isMachineName = (name: string): boolean => /^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$/.test(name)

/** The settings that all machines of a cluster share. The first machine announces them at each start. */
export interface SharedSettings {
  readonly store: 'block' | 'memory'
  readonly size: number
  /** True if the size was not set explicitly, so that it grows as hosts are added. */
  readonly sizeGrows?: boolean | undefined
  readonly options: Readonly<Record<string, string | number | boolean>>
  /** The gateway settings, including keys. Sent only to machines that run a gateway. */
  readonly s3?: SharedS3Settings | undefined
  /** Absent if the cluster does not use TLS. */
  readonly tls?: SharedTlsSettings | undefined
}
/** The monitors interpret only the revision, which counts the changes by machines that have joined. */
type SharedS3Settings = object & { readonly revision?: number | undefined }
export interface SharedTlsSettings {
  /** PEM. */
  readonly ca: string
  /** The SHA-256, in hex, of the certificate in `ca` that the monitors' certificates chain to. */
  readonly pin: string
  /** Names that every machine's certificate includes in addition to its own. */
  readonly names: readonly string[]
}

/** The ids of a machine's daemons. */
export interface Daemons {
  readonly mons: readonly string[]
  readonly osds: readonly { readonly id: number; readonly uuid: string }[]
  readonly mdss: readonly string[]
  readonly rgws: readonly string[]
}

/** The input of `machine announce`, sent by the machine on which the cluster was created. */
export interface Announcement extends Daemons {
  readonly name: string
  readonly host: string
  readonly charter: SharedSettings
  /** The CA's private key in PEM. Without it the monitors cannot sign certificates. */
  readonly authorityKey?: string | undefined
}

/** The input of `machine join` and `machine update`: the machine's complete set of daemons. The request is idempotent. */
export interface JoinRequest {
  /** The machine generates its uuid and its base64 key, and saves both to disk before it sends them to the monitors. */
  readonly uuid: string
  readonly key: string
  readonly name: string
  /** If true, a name that is in use is rejected. Otherwise a number is appended to it. */
  readonly insists?: boolean | undefined
  readonly host: string
  readonly mons: number
  /** The OSDs' UUIDs. */
  readonly osds: readonly string[]
  readonly mds: number
  readonly rgw: number
  /** For `machine update`: true if the machine is about to start all its daemons. */
  readonly isStarting?: boolean | undefined
  /** The PEM public key for which the monitors should issue a certificate. */
  readonly publicKey?: string | undefined
  /** For `machine update`: the next revision of the S3 settings, and the names that certificates need with them. */
  readonly s3?: { readonly settings: SharedS3Settings; readonly names: readonly string[] } | undefined
}
export interface JoinReply extends Daemons {
  readonly fsid: string
  readonly name: string
  /** The keys of the machine's daemons. Includes the monitors' key only if `machine join` requests a monitor. */
  readonly keyring: string
  readonly monHosts: readonly string[]
  readonly charter: SharedSettings
  /** PEM. */
  readonly certificate?: string | undefined
}

/** Issues a certificate signed by the cluster's CA. Keys and certificates are PEM. @throws SepiolaError EINVAL for an invalid key. */
export type Certify = (authority: { readonly ca: string; readonly key: string }, publicKey: string, hosts: readonly string[]) => string

/** A row of `machine ls`. */
export interface MachineRow {
  readonly name: string
  readonly address: string
  readonly daemons: readonly string[]
  /** The machine's monitors that are out of quorum, its OSDs that are down, and its gateways that have failed. */
  readonly down: readonly string[]
  /** The impact of losing this machine, given the current state of the others. */
  readonly without_it: { readonly quorum: boolean; readonly pgs_stopped: number; readonly pgs_lost: number }
}

/** The input of a `machine update` that changes one OSD is `{ change }`. The reply is the OSD's keyring. */
export type OsdChange = { readonly id: number; readonly uuid: string } & (
  | { readonly kind: 'replace'; readonly successor: string; readonly force: boolean }
  /** The machine takes over the OSD. `key` is the base64 key from its disk. */
  | { readonly kind: 'adopt'; readonly key: string | undefined }
)

/** A row of `disk ls`. */
export interface DiskRow {
  readonly osd: number
  readonly machine: string
  /** The path at which the OSD last started. It is empty for the memory store, and for an OSD of an older release. */
  readonly path: string
  /** False if the path is a folder in the machine's data directory. */
  readonly own_disk: boolean
  readonly up: boolean
  readonly in: boolean
  readonly crush_weight: number
  readonly total_bytes: number
  /** Null if the OSD has not reported since the monitors started. */
  readonly used_bytes: number | null
}
