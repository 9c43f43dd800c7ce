// Conversions of caps, times, inodes, locks and realms between the core's forms and Ceph's.
import { Cap, LockType } from '../../../../proto/mod.ts'
import { fromUtf8, nameBytes } from '../../../base/mod.ts'
import { type Codec, decode, encode, type Input, SNAP_HEAD, type Value, type Time as WireTime } from '../../../ceph/encoding/mod.ts'
import {
  CapBit,
  type CLIENT_CAPS,
  FileLockCode,
  type fileLock,
  fscryptFields,
  type inodeStat,
  plainRealms,
  SessionFeature,
  type SnapRealm,
  timedRealms,
  xattrPairs,
} from '../../../ceph/mod.ts'
import { READ, SHARED, WRITE } from '../../core/clients/cap-rules.ts'
import { FSCRYPT_KEYS } from '../../core/clients/fscrypt.ts'
import { type InodeData, type Pair, S_IFDIR, S_IFLNK, S_IFMT, type Time } from '../../core/format/records.ts'
import type { FscryptFields, InodeView, LockMessage, Realm } from '../../core/runtime/ceph-messages.ts'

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
export const wireTime = ({ sec, nsec }: Time): WireTime => ({ seconds: Math.min(Math.max(sec, 0), 0xffff_ffff), nanoseconds: nsec })
export const coreTime = ({ seconds, nanoseconds }: WireTime): Time => ({ sec: seconds, nsec: Math.min(nanoseconds, 999_999_999) })

/** Decodes xattrs into copies. @throws BadEncoding. */
export const coreXattrs = (bytes: Uint8Array): Pair[] =>
  [...new Map(decode(xattrPairs, bytes))].map(([key, value]) => ({ key, value: Uint8Array.from(value) }))
const NO_XATTRS = encode(xattrPairs, [])
const wireXattrs = (pairs: readonly Pair[]): Uint8Array =>
  pairs.length === 0
    ? NO_XATTRS
    : encode(
        xattrPairs,
        pairs.map(({ key, value }) => [key, value] as const),
      )

/** Returns the fscrypt fields at the end of a message. An empty field is absent, because clients without fscrypt send that. @throws BadEncoding. */
export function coreFscrypt(newer: Uint8Array): FscryptFields {
  const { auth, file } = decode(fscryptFields, newer)
  return { auth: auth.length > 0 ? auth : undefined, file: file.length > 0 ? file : undefined }
}
const settingOf = ({ settings }: InodeData, name: string): Uint8Array | undefined => settings.find(({ key }) => key === name)?.value

/** The number of the rjenkins hash. Clients use it only for the positions in a listing, because they see one dirfrag. */
const NAME_HASH = 2
const SNAPSHOT_CAPS = wireCaps(Cap.pin | SHARED | READ)

/** Returns the attributes that replies and cap messages share. */
function sharedAttributes(data: InodeData) {
  const { ino, mode, uid, gid, layout, files, subdirs, maxSize, truncateSeq, timeWarpSeq, changeAttr } = data
  const type = mode & S_IFMT
  const size = type === S_IFLNK ? nameBytes(data.symlink).length : data.size
  return {
    ino,
    mode,
    uid,
    gid,
    // Clients add the subdirectories themselves, and libcephfs aborts on any other count.
    nlink: type === S_IFDIR ? Math.min(data.nlink, 1) : data.nlink,
    size,
    maxSize,
    truncateSeq,
    // The MDS truncates the objects while no client holds the file's data, so clients and OSDs need no earlier size.
    truncateSize: truncateSeq > 1 ? size : -1,
    mtime: wireTime(data.mtime),
    atime: wireTime(data.atime),
    ctime: wireTime(data.ctime),
    btime: wireTime(data.btime),
    timeWarpSeq,
    changeAttr,
    layout,
    poolNamespace: layout.poolNamespace,
    files,
    subdirs,
  }
}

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

export function wireInode({ data, cap, snapshot }: InodeView, form: SessionForm): Input<typeof inodeStat> {
  const isDir = (data.mode & S_IFMT) === S_IFDIR
  const { rbytes, rfiles, rsubdirs, rsnaps, rctime } = isDir
    ? data.rstat
    : { ...data.rstat, rbytes: data.size, rfiles: 1, rctime: data.ctime }
  const pin = settingOf(data, 'ceph.dir.pin')
  const held = cap && { caps: wireCaps(cap.caps), wanted: wireCaps(cap.wanted), capId: cap.id, seq: cap.seq, realm: cap.realm }
  return Object.assign(sharedAttributes(data), {
    snapid: snapshot?.snapid ?? SNAP_HEAD,
    rdev: data.rdev,
    // A client takes the values of an odd version even if it has seen that version before.
    version: 2 * data.version + 1,
    xattrVersion: data.xattrVersion,
    cap: snapshot ? { caps: isDir ? form.snapshotDirCaps : SNAPSHOT_CAPS } : held,
    rbytes,
    rfiles,
    rsubdirs,
    rsnaps,
    rctime: wireTime(rctime),
    symlink: data.symlink,
    nameHash: isDir ? NAME_HASH : 0,
    xattrs: wireXattrs(data.xattrs),
    quota: { maxBytes: data.quotaMaxBytes, maxFiles: data.quotaMaxFiles },
    pin: pin && Number(fromUtf8(pin)),
    snapBtime: snapshot && wireTime(snapshot.stamp),
    snapMetadata: snapshot && Object.entries(snapshot.metadata),
    fscryptAuth: settingOf(data, FSCRYPT_KEYS.auth),
    fscryptFile: settingOf(data, FSCRYPT_KEYS.file),
  })
}

/** Returns the fields of a grant or revoke. It needs no xattrs, because only replies add the cap that covers them. */
export const wireGrant = ({ data, cap }: InodeView): Input<typeof CLIENT_CAPS.front> =>
  Object.assign(sharedAttributes(data), {
    capId: cap?.id,
    seq: cap?.seq,
    realm: cap?.realm,
    caps: wireCaps(cap?.caps ?? 0),
    wanted: wireCaps(cap?.wanted ?? 0),
  })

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
