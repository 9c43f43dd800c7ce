// The contract between the monitors and the machines that run a cluster's daemons: what a machine asks for, and what it is given. All of it is JSON.

export const DAEMON_KINDS = ['mon', 'osd', 'mds', 'rgw'] as const
export type DaemonKind = (typeof DAEMON_KINDS)[number]

/** A host of the CRUSH map, and the beginning of its daemons' names. */
export const isMachineName = (name: string): boolean => /^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$/.test(name)

/** What all machines of a cluster have in common. The first one says it at each start. */
export interface SharedSettings {
  readonly store: 'block' | 'memory'
  readonly size: number
  /** Nobody has asked for so few copies: there are more as hosts come. */
  readonly sizeGrows?: boolean | undefined
  readonly options: Readonly<Record<string, string | number | boolean>>
  /** What gateways start with, keys among it: for machines that have one. */
  readonly s3?: object | undefined
  /** Absent: it speaks plain TCP. */
  readonly tls?: SharedTlsSettings | undefined
}
export interface SharedTlsSettings {
  /** PEM. */
  readonly ca: string
  /** The SHA-256 of the certificate in `ca` that the monitors' certificates lead to, in hex. */
  readonly pin: string
  /** Names that every machine's certificate has beside its own. */
  readonly names: readonly string[]
}

/** Daemons of a machine by their ids. */
export interface Daemons {
  readonly mons: readonly string[]
  readonly osds: readonly { readonly id: number; readonly uuid: string }[]
  readonly mdss: readonly string[]
  readonly rgws: readonly string[]
}

/** `machine announce`: the machine that the cluster was made on. */
export interface Announcement extends Daemons {
  readonly name: string
  readonly host: string
  readonly charter: SharedSettings
  /** PEM; absent: the monitors cannot sign. */
  readonly authorityKey?: string | undefined
}

/** `machine join` and `machine update`: all that the machine is to have. Asked for again, it is the same. */
export interface JoinRequest {
  /** Chosen by the machine, as its key is (base64): both are on its disk before the monitors hear of them. */
  readonly uuid: string
  readonly key: string
  readonly name: string
  /** A name that is taken is refused; otherwise it gets a number. */
  readonly insists?: boolean | undefined
  readonly host: string
  readonly mons: number
  /** By their uuids. */
  readonly osds: readonly string[]
  readonly mds: number
  readonly rgw: number
  /** To be certified, PEM. */
  readonly publicKey?: string | undefined
}
export interface JoinReply extends Daemons {
  readonly fsid: string
  readonly name: string
  /** With the keys of its daemons; that of the monitors only where `machine join` asks for one. */
  readonly keyring: string
  readonly monHosts: readonly string[]
  readonly charter: SharedSettings
  /** PEM. */
  readonly certificate?: string | undefined
}

/** Signs with the cluster's authority; all is PEM. @throws SepiolaError EINVAL for a key that is none. */
export type Certify = (authority: { readonly ca: string; readonly key: string }, publicKey: string, hosts: readonly string[]) => string

/** A row of `machine ls`. */
export interface MachineRow {
  readonly name: string
  readonly address: string
  readonly daemons: readonly string[]
  /** Of its monitors and OSDs, those that are out of the quorum or down. */
  readonly down: readonly string[]
  /** With the others as they are now. */
  readonly without_it: { readonly quorum: boolean; readonly pgs_stopped: number; readonly pgs_lost: number }
}
