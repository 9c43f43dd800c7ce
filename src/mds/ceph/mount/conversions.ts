// Conversions of caps, times, attributes, locks and realms between the core's forms and Ceph's.
import { Cap, LockType } from '../../../../proto/mod.ts'
import { nameBytes, ownCopy } from '../../../base/mod.ts'
import { type Codec, decode, type Input, type Value, type Time as WireTime } from '../../../ceph/encoding/mod.ts'
import {
  CapBit,
  FileLockCode,
  type fileLock,
  fscryptFields,
  plainRealms,
  SessionFeature,
  type SnapRealm,
  timedRealms,
  xattrPairs,
} from '../../../ceph/mod.ts'
import { READ, SHARED, WRITE } from '../../core/clients/cap-rules.ts'
import { type InodeData, type Pair, S_IFDIR, S_IFLNK, S_IFMT, type Time } from '../../core/format/records.ts'
import type { FscryptFields, LockMessage, Realm } from '../../core/runtime/ceph-messages.ts'

const BITS = Object.entries(CapBit).map(([name, wire]) => [Cap[name as keyof typeof CapBit], wire] as const)
export function wireCaps(caps: number): number {
  let bits = 0
  for (const [own, wire] of BITS) if (caps & own) bits |= wire
  return bits
}
export function coreCaps(caps: number): number {
  let bits = 0
  for (const [own, wire] of BITS) if (caps & wire) bits |= own
  return bits
}
/** Clients also want what they merely have cached. Only the bits for reading, writing and lazy I/O show that a file is open. */
export const coreWanted = (wanted: number): number =>
  (wanted & CapBit.fileRd ? READ : 0) | (wanted & CapBit.fileWr ? WRITE : 0) | (wanted & CapBit.fileLazy ? Cap.fileLazy : 0)

/** Ceph's times range from 1970 to 2106. */
export const wireSeconds = (seconds: number): number => Math.min(Math.max(seconds, 0), 0xffff_ffff)
export const wireTime = ({ sec, nsec }: Time): WireTime => ({ seconds: wireSeconds(sec), nanoseconds: nsec })
export const coreTime = ({ seconds, nanoseconds }: WireTime): Time => ({ sec: seconds, nsec: Math.min(nanoseconds, 999_999_999) })

/** Decodes xattrs into copies. @throws BadEncoding. */
export const coreXattrs = (bytes: Uint8Array): Pair[] =>
  [...new Map(decode(xattrPairs, bytes))].map(([key, value]) => ({ key, value: ownCopy(value) }))

const NO_FSCRYPT: FscryptFields = { auth: undefined, file: undefined }
/** Returns the fscrypt fields at the end of a message. An empty field is absent, because clients without fscrypt send that. @throws BadEncoding. */
export function coreFscrypt(newer: Uint8Array): FscryptFields {
  if (newer.every((byte) => byte === 0)) return NO_FSCRYPT
  const { auth, file } = decode(fscryptFields, newer)
  return { auth: auth.length > 0 ? auth : undefined, file: file.length > 0 ? file : undefined }
}

export const SNAPSHOT_CAPS = wireCaps(Cap.pin | SHARED | READ)

export const wireSize = ({ mode, symlink, size }: InodeData): number => ((mode & S_IFMT) === S_IFLNK ? nameBytes(symlink).length : size)
/** Clients add the subdirectories themselves, and libcephfs aborts on any other count. */
export const wireLinks = ({ mode, nlink }: InodeData): number => ((mode & S_IFMT) === S_IFDIR ? Math.min(nlink, 1) : nlink)
/** The MDS truncates the objects while no client holds the file's data, so clients and OSDs need no earlier size. */
export const wireTruncateSize = (data: InodeData): number => (data.truncateSeq > 1 ? wireSize(data) : -1)

/** What depends on the features of a session. */
export interface SessionForm {
  readonly realms: Codec<readonly SnapRealm[]>
  /** The caps of a directory in a snapshot. */
  readonly snapshotDirCaps: number
}
export function sessionForm(features: number): SessionForm {
  if ((features & (1 << SessionFeature.realmTimes)) === 0) return { realms: plainRealms, snapshotDirCaps: SNAPSHOT_CAPS }
  // These versions of libcephfs can compare snapshots. That renumbers the entries of a cached listing, which then skips some of them.
  return { realms: timedRealms, snapshotDirCaps: SNAPSHOT_CAPS & ~CapBit.fileShared }
}

/** Each realm lists all snapshots that cover it, so this value of `parentSince` makes it inherit none. */
const INHERITS_NOTHING = 2 ** 52
export const wireRealms = (chain: readonly Realm[]): SnapRealm[] =>
  chain.map(({ ino, seq, snaps, modified, changes }, i) => {
    const parent = chain[i + 1]?.ino ?? 0
    return { ino, created: 0, parent, parentSince: INHERITS_NOTHING, seq, snaps, priorSnaps: [], modified: wireTime(modified), changes }
  })

type WireLock = Omit<Value<typeof fileLock>, 'client'>
const LOCK_TYPES = Object.entries(FileLockCode).map(([name, wire]) => [LockType[name as keyof typeof LockType], wire] as const)
export function coreLock({ start, length, owner, pid, type }: WireLock, rule: number): LockMessage {
  return { rule, pid, wideOwner: owner, wideRange: { start, length }, type: LOCK_TYPES.find(([, wire]) => wire === type)?.[0] ?? 0 }
}
export const wireLock = ({ start, length, wideRange, clientId, pid, type }: LockMessage): Input<typeof fileLock> => ({
  start: wideRange?.start ?? BigInt(start ?? 0),
  length: wideRange?.length ?? BigInt(length ?? 0),
  client: clientId ?? 0,
  pid: pid ?? 0,
  type: LOCK_TYPES.find(([own]) => own === type)?.[1],
})
