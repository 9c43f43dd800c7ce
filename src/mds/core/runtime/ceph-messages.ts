// The forms that the core exchanges with Ceph's clients, beyond the native messages. `src/mds/ceph` converts them to and from the wire.
import type { pb } from '../../../../proto/mod.ts'
import type { InodeData, Pair, RStat, Time } from '../format/records.ts'

/** The identity of one of Ceph's clients. `features` has the session features that the client announced, as bits. */
export interface CephClient {
  readonly globalId: number
  readonly features: number
}

// --- from the client ---

/** New values for the fields that fscrypt keeps in an inode. An absent field is unchanged. */
export interface FscryptFields {
  readonly auth?: Uint8Array | undefined
  readonly file?: Uint8Array | undefined
}

export interface CephRequestFields {
  /** The reply must describe the last name of the path and its directory. */
  readonly wantsDentry?: boolean
  readonly wantsRecursiveStats?: boolean
  /** The first xattrs of a new inode. */
  readonly xattrs?: readonly Pair[]
  /** For setattr: the set-id bits to clear, and the bits to clear only if the file is executable. */
  readonly clearsMode?: number
  readonly clearsExecutableMode?: number
  readonly btime?: Time
  readonly fscrypt?: FscryptFields | undefined
  readonly snapMetadata?: Readonly<Record<string, string>>
  /** For readdir: the size of a page, and whether `after` is only a name because the dirfrag's cursor is unknown. */
  readonly bytesMax?: number
  readonly resumesByName?: boolean
  /** For readdir without `after`: the hash at which a listing in the order of hashes starts. */
  readonly firstHash?: number
  /** For readdir in a snapshot: lists only the differences from this snapshot. */
  readonly otherSnapid?: number
}
export type RequestMessage = pb.ClientRequest & { readonly ceph?: CephRequestFields }

/** Ceph's clients use all 64 bits of a lock's owner and range. The wide fields replace the native ones. */
export type LockMessage = pb.FileLock.$Properties & {
  readonly wideOwner?: bigint
  readonly wideRange?: { readonly start: bigint; readonly length: bigint }
}

/** The attributes that a client changed under its caps, in addition to the size and times. */
export interface CephFlushFields {
  readonly changeAttr: number
  readonly auth: Pick<InodeData, 'mode' | 'uid' | 'gid' | 'btime'>
  readonly xattrs: { readonly version: number; readonly pairs: readonly Pair[] } | undefined
  readonly fscrypt: FscryptFields
}
export type CapsMessage = pb.ClientCaps & { readonly ceph?: CephFlushFields }
/** `flushes` are the unacknowledged flushes under bits that the client no longer holds. */
export type ReconnectCapMessage = pb.ReconnectCap & { readonly flushes?: readonly CapsMessage[] }

// --- to the client ---

/** A snapshot realm. It lists every snapshot that covers it, including those of its ancestors. */
export interface Realm {
  readonly ino: number
  readonly seq: number
  readonly snaps: readonly number[]
  readonly modified: Time
  readonly changes: number
}

/** A copy of an inode at the moment of a reply, grant or revoke. */
export interface InodeView {
  readonly data: InodeData
  readonly cap?: { readonly id: number; readonly caps: number; readonly wanted: number; readonly seq: number; readonly realm: number }
  readonly snapshot?: { readonly snapid: number; readonly stamp: Time; readonly metadata: Readonly<Record<string, string>> }
}

export type CephReply = Pick<
  pb.ClientReply.$Properties,
  'tid' | 'result' | 'event' | 'safe' | 'created' | 'value' | 'lock' | 'dirEnd' | 'nextAfter' | 'nextFrag'
> & {
  readonly dentry?: { readonly dir: InodeView; readonly name: string }
  readonly inode?: InodeView
  readonly listing?: readonly { readonly name: string; readonly inode: InodeView }[]
  /** The listing is sorted by the hashes of its names. */
  readonly isHashOrder?: boolean
  /** The realm of `inode`, or else of the directory, followed by its ancestors. */
  readonly realms?: readonly Realm[]
}
export type CephCaps = pb.ClientCaps.$Properties & { readonly view?: InodeView }
/** Moves inodes into the first of the realms. */
export interface CephSplit {
  readonly inos: readonly number[]
  readonly realms: readonly Realm[]
}
export type CephQuota = Pick<InodeData, 'ino' | 'quotaMaxBytes' | 'quotaMaxFiles'> & { readonly rstat: RStat }
export type CephSessionMessage = pb.ClientSession.$Properties & { readonly features?: number }
