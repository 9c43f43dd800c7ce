// Writes an inode into a reply, in the layout of the table `inodeStat`. Every reply has one or two inodes, and a listing has a thousand, so
// the fields are written directly instead of through the table. A test reads the result with the table.
import { EMPTY_BYTES, fromUtf8 } from '../../../base/mod.ts'
import { SNAP_HEAD, type Writer } from '../../../ceph/encoding/mod.ts'
import { FSCRYPT_KEYS } from '../../core/clients/fscrypt.ts'
import { type InodeData, S_IFDIR, S_IFMT, type Time } from '../../core/format/records.ts'
import type { InodeView } from '../../core/runtime/ceph-messages.ts'
import { type SessionForm, SNAPSHOT_CAPS, wireCaps, wireLinks, wireSeconds, wireSize, wireTruncateSize } from './conversions.ts'

/** The later version adds the fields of fscrypt, and is written only for the rare inode that has them. */
const [VERSION, FSCRYPT_VERSION] = [6, 7]
/** The flag that makes this MDS the inode's authority. */
const AUTHORITY = 1
/** The number of the rjenkins hash. Clients use it only for the positions in a listing, because they see one dirfrag. */
const NAME_HASH = 2
const NO_INLINE_DATA = -1
const NO_PIN = -1
const NO_TIME: Time = { sec: 0, nsec: 0 }

const writeTime = (writer: Writer, { sec, nsec }: Time): Writer => writer.u32(wireSeconds(sec)).u32(nsec)

function writeCap(writer: Writer, { cap, snapshot }: InodeView, snapshotCaps: number): void {
  if (snapshot) writer.u32(snapshotCaps).zeros(28)
  else if (cap) writer.u32(wireCaps(cap.caps)).u32(wireCaps(cap.wanted)).u64(cap.id).u32(cap.seq).u32(0).u64(cap.realm)
  else writer.zeros(32)
  writer.u8(AUTHORITY)
}

function writeXattrs(writer: Writer, { xattrs }: InodeData): void {
  const at = writer.length
  writer.u32(0).u32(xattrs.length)
  for (const { key, value } of xattrs) writer.str(key).bytes(value)
  writer.setU32(at, writer.length - at - 4)
}

const settingOf = ({ settings }: InodeData, name: string): Uint8Array | undefined => settings.find(({ key }) => key === name)?.value

export function writeInode(writer: Writer, view: InodeView, form: SessionForm): void {
  const { data, snapshot } = view
  const { layout, rstat } = data
  const isDir = (data.mode & S_IFMT) === S_IFDIR
  const pin = settingOf(data, 'ceph.dir.pin')
  const fscryptAuth = settingOf(data, FSCRYPT_KEYS.auth)
  const fscryptFile = settingOf(data, FSCRYPT_KEYS.file)
  const lengthAt = writer.u8(fscryptAuth || fscryptFile ? FSCRYPT_VERSION : VERSION).u8(1).length
  writer.u32(0).u64(data.ino)
  writer.u64(snapshot?.snapid ?? SNAP_HEAD).u32(data.rdev)
  // A client takes the values of an odd version even if it has seen that version before.
  writer.u64(2 * data.version + 1).u64(data.xattrVersion)
  writeCap(writer, view, isDir ? form.snapshotDirCaps : SNAPSHOT_CAPS)
  writer.u32(layout.stripeUnit).u32(layout.stripeCount).u32(layout.objectSize).zeros(12).u32(layout.pool)
  writeTime(writer, data.ctime)
  writeTime(writer, data.mtime)
  writeTime(writer, data.atime).u32(data.timeWarpSeq)
  writer.u64(wireSize(data)).u64(data.maxSize).u64(wireTruncateSize(data)).u32(data.truncateSeq)
  writer.u32(data.mode).u32(data.uid).u32(data.gid).u32(wireLinks(data)).u64(data.files).u64(data.subdirs)
  if (isDir) writeTime(writer.u64(rstat.rbytes).u64(rstat.rfiles).u64(rstat.rsubdirs), rstat.rctime)
  else writeTime(writer.u64(data.size).u64(1).u64(rstat.rsubdirs), data.ctime)
  // The list of dirfrag splits is empty.
  writer.u32(0).str(data.symlink)
  writer.u8(isDir ? NAME_HASH : 0).zeros(7)
  writeXattrs(writer, data)
  writer.u64(NO_INLINE_DATA).u32(0)
  // The quota is a section of its own.
  writer.u8(1).u8(1).u32(16).u64(data.quotaMaxBytes).u64(data.quotaMaxFiles)
  writeTime(writer.str(layout.poolNamespace), data.btime)
    .u64(data.changeAttr)
    .u32(pin ? Number(fromUtf8(pin)) : NO_PIN)
  writeTime(writer, snapshot?.stamp ?? NO_TIME).u64(rstat.rsnaps)
  if (snapshot) writer.list(Object.entries(snapshot.metadata), ([key, value]) => writer.str(key).str(value))
  else writer.u32(0)
  // The inode is not encrypted.
  writer.bool(false)
  if (fscryptAuth || fscryptFile) writer.bytes(fscryptAuth ?? EMPTY_BYTES).bytes(fscryptFile ?? EMPTY_BYTES)
  writer.setU32(lengthAt, writer.length - lengthAt - 4)
}
