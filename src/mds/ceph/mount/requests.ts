// The translation of a request from one of Ceph's clients into a request of the core.
import { Cap, LockRule, MdsOp, pb, SetattrMask } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, type ErrorCode } from '../../../base/mod.ts'
import { decode, type Value } from '../../../ceph/encoding/mod.ts'
import {
  type CLIENT_REQUEST,
  RequestCode as Op,
  RECURSIVE_STATS_BIT,
  RequestFlag,
  requestArguments,
  SetattrBit,
  snapshotMetadata,
} from '../../../ceph/mod.ts'
import { READ, WRITE } from '../../core/clients/cap-rules.ts'
import { S_ISGID, S_ISUID } from '../../core/format/records.ts'
import type { CephRequestFields, FscryptFields, RequestMessage } from '../../core/runtime/ceph-messages.ts'
import { coreCaps, coreFscrypt, coreLock, coreTime, coreXattrs } from './conversions.ts'

export type WireRequest = Value<typeof CLIENT_REQUEST.front>
/** The fields that an operation sets, or the error with which the request is refused. */
type Translation = (pb.ClientRequest.$Properties & { readonly ceph?: CephRequestFields }) | ErrorCode
type Translator = (request: WireRequest, data: Uint8Array) => Translation

const O_LAZY = 0o20000
const XATTR_CREATE_OR_REPLACE = 3
/** Either of the two highest bits of setxattr's flags asks for removal. */
const XATTR_REMOVE = 0xc000_0000
const SET_IDS = S_ISUID | S_ISGID
const KNOWN_ATTRIBUTES = Object.values(SetattrBit).reduce((all: number, bit) => all | bit, 0)
/** The rules 3 and 4 cancel a wait for a lock of rule 1 or 2. */
const CANCELS = 2

function namesOf(text: string): string[] {
  const names = text.split('/')
  if (names.at(-1) === '') names.pop()
  return names
}
const corePath = (names: readonly string[]): string => names.map((name) => name || '.snap').join('/')
const secondPath = ({ path2 }: WireRequest) => ({ ino2: path2.ino, path2: corePath(namesOf(path2.text)) })
const firstXattrs = (data: Uint8Array): CephRequestFields => ({ wantsDentry: true, xattrs: data.length > 0 ? coreXattrs(data) : [] })

const read =
  (op: number, wantsDentry: boolean): Translator =>
  ({ head }) => {
    const { mask } = decode(requestArguments.getattr, head.args)
    return { op, mask: coreCaps(mask), ceph: { wantsDentry, wantsRecursiveStats: (mask & RECURSIVE_STATS_BIT) !== 0 } }
  }

function open({ head, path }: WireRequest, data: Uint8Array): Translation {
  const { flags, mode, stripeUnit, stripeCount, objectSize, pool } = decode(requestArguments.open, head.args)
  const wanted = ([READ, WRITE][flags & 3] ?? READ | WRITE) | (flags & O_LAZY ? Cap.fileLazy : 0)
  if (head.op === Op.open)
    return { op: MdsOp.open, flags, wanted, ceph: { wantsDentry: path.text !== '' && (head.flags & RequestFlag.wantsDentry) !== 0 } }
  const layout =
    stripeUnit + stripeCount + objectSize > 0 || pool > 0 ? { stripeUnit, stripeCount, objectSize, pool: Math.max(pool, 0) } : null
  return { op: MdsOp.create, flags, mode, wanted, layout, ceph: firstXattrs(data) }
}

/** Returns the fscrypt fields that a setattr changes. */
function changedFscrypt(mask: number, newer: Uint8Array): FscryptFields | undefined {
  if ((mask & (SetattrBit.fscryptAuth | SetattrBit.fscryptFile)) === 0) return undefined
  const { auth = EMPTY_BYTES, file = EMPTY_BYTES } = coreFscrypt(newer)
  return { auth: mask & SetattrBit.fscryptAuth ? auth : undefined, file: mask & SetattrBit.fscryptFile ? file : undefined }
}

function setattr({ head, tail }: WireRequest): Translation {
  const { mask, mode, uid, gid, size, mtime, atime, btime } = decode(requestArguments.setattr, head.args)
  if (mask & ~KNOWN_ATTRIBUTES) return 'EOPNOTSUPP'
  const bits = Object.entries(SetattrMask).map(([name, bit]) => (mask & SetattrBit[name as keyof typeof SetattrMask] ? bit : 0))
  const ceph = {
    btime: coreTime(btime),
    fscrypt: changedFscrypt(mask, tail.newer),
    clearsMode: (mask & SetattrBit.clearSetUid ? S_ISUID : 0) | (mask & SetattrBit.clearSetGid ? S_ISGID : 0),
    clearsExecutableMode: mask & (SetattrBit.uid | SetattrBit.gid | SetattrBit.clearSetIds) ? SET_IDS : 0,
  }
  const values = { mode, setUid: uid, setGid: gid, size, mtime: coreTime(mtime), atime: coreTime(atime) }
  return { ...values, op: MdsOp.setattr, mask: bits.reduce((all: number, bit) => all | bit, 0), ceph }
}

/** The ioctls that set a layout become the equivalent virtual xattr. */
function setLayout({ head }: WireRequest): Translation {
  const { stripeUnit, stripeCount, objectSize, pool } = decode(requestArguments.setLayout, head.args)
  const fields = Object.entries({ stripe_unit: stripeUnit, stripe_count: stripeCount, object_size: objectSize, pool })
  const text = fields.flatMap(([key, value]) => (value > 0 ? [`${key}=${value}`] : [])).join(' ')
  if (text === '') return 'EINVAL'
  return { op: MdsOp.setxattr, name: head.op === Op.setLayout ? 'ceph.file.layout' : 'ceph.dir.layout', value: Buffer.from(text) }
}

const lowBits = (value: bigint): number => Number(BigInt.asUintN(25, value))
function fileLock({ head }: WireRequest): Translation {
  const wire = decode(requestArguments.lock, head.args)
  const isCancel = wire.rule > LockRule.flock
  const lock = coreLock(wire, isCancel ? wire.rule - CANCELS : wire.rule)
  const wait = wire.wait !== 0 && !isCancel && head.op === Op.setFileLock
  // A cancellation names the wait by its owner and range.
  const waitId = wait || isCancel ? 1 + (lock.rule ?? 0) + 3 * lowBits(wire.start) + 2 ** 27 * lowBits(wire.length) : 0
  return { op: head.op === Op.getFileLock ? MdsOp.getFileLock : MdsOp.setFileLock, lock: { ...lock, wait, waitId } }
}

function listing({ head, path2 }: WireRequest): Translation {
  const { entriesMax, bytesMax, offsetHash, otherSnapid } = decode(requestArguments.snapDiff, head.args)
  const ceph = { bytesMax, firstHash: offsetHash, resumesByName: path2.text !== '', ...(head.op === Op.readdirSnapDiff && { otherSnapid }) }
  return { op: head.op === Op.lsSnap ? MdsOp.lsSnap : MdsOp.readdir, max: entriesMax, after: path2.text, ceph }
}

/** The path of these requests ends with the snapshot directory and a snapshot's name. */
function onSnapshot(op: number, { text }: WireRequest['path'], fields: Exclude<Translation, ErrorCode> = {}): Translation {
  const names = namesOf(text)
  if (names.at(-2) !== '') return 'EINVAL'
  return { op, path: corePath(names.slice(0, -2)), name: names.at(-1) ?? '', ...fields }
}

function makeNode({ head }: WireRequest, data: Uint8Array): Translation {
  const { mode, rdev } = decode(requestArguments.mknod, head.args)
  return { op: head.op === Op.mkdir ? MdsOp.mkdir : MdsOp.mknod, mode, size: rdev, ceph: firstXattrs(data) }
}

const NAMED = { wantsDentry: true }
const TRANSLATORS: Readonly<Record<number, Translator>> = {
  [Op.lookup]: read(MdsOp.lookup, true),
  [Op.lookupSnap]: read(MdsOp.lookup, false),
  [Op.getattr]: read(MdsOp.getattr, false),
  [Op.lookupParent]: () => ({ op: MdsOp.lookupParent }),
  [Op.lookupIno]: ({ head }) => {
    const { mask, snapid } = decode(requestArguments.lookupIno, head.args)
    return { op: MdsOp.lookupIno, mask: coreCaps(mask), snapid: Math.max(snapid, 0) }
  },
  [Op.lookupName]: ({ path2 }) => ({ op: MdsOp.lookupIno, ino2: path2.ino, ceph: NAMED }),
  [Op.getVirtualXattr]: ({ path2 }) => (path2.text.startsWith('ceph.') ? { op: MdsOp.getxattr, name: path2.text } : 'ENODATA'),
  [Op.readdir]: listing,
  [Op.readdirSnapDiff]: listing,
  [Op.lsSnap]: listing,
  [Op.open]: open,
  [Op.create]: open,
  [Op.mkdir]: makeNode,
  [Op.mknod]: makeNode,
  [Op.symlink]: ({ path2 }, data) => ({ op: MdsOp.symlink, name: path2.text, ceph: firstXattrs(data) }),
  [Op.unlink]: () => ({ op: MdsOp.unlink, ceph: NAMED }),
  [Op.rmdir]: () => ({ op: MdsOp.rmdir, ceph: NAMED }),
  [Op.link]: (request) => ({ op: MdsOp.link, ...secondPath(request), ceph: NAMED }),
  [Op.rename]: (request) => ({ op: MdsOp.rename, ...secondPath(request), ceph: NAMED }),
  [Op.setattr]: setattr,
  [Op.setxattr]: ({ head, path2 }, value) => {
    const { flags } = decode(requestArguments.setxattr, head.args)
    return { op: flags & XATTR_REMOVE ? MdsOp.rmxattr : MdsOp.setxattr, flags: flags & XATTR_CREATE_OR_REPLACE, name: path2.text, value }
  },
  [Op.rmxattr]: ({ path2 }) => ({ op: MdsOp.rmxattr, name: path2.text }),
  [Op.setLayout]: setLayout,
  [Op.setDirLayout]: setLayout,
  [Op.getFileLock]: fileLock,
  [Op.setFileLock]: fileLock,
  [Op.mkSnap]: ({ path }, data) => {
    const pairs = data.length > 0 ? decode(snapshotMetadata, data).pairs : []
    return onSnapshot(MdsOp.mkSnap, path, { ceph: { snapMetadata: Object.fromEntries(pairs) } })
  },
  [Op.rmSnap]: ({ path }) => onSnapshot(MdsOp.rmSnap, path),
  [Op.renameSnap]: ({ path, path2 }) =>
    path.ino === path2.ino ? onSnapshot(MdsOp.renameSnap, path2, { path2: namesOf(path.text).at(-1) ?? '' }) : 'EINVAL',
}

/** Refuses the names that are not entries of a directory. */
function checkNames({ head: { op }, path, path2 }: WireRequest): ErrorCode | undefined {
  const names = [...namesOf(path.text), ...(op === Op.rename || op === Op.link ? namesOf(path2.text) : [])]
  const isRead = op === Op.lookup || op === Op.getattr || op === Op.open
  // Linux looks this name up, and makes up the snapshot directory if it does not exist.
  if (names.includes('.snap')) return isRead ? 'ENOENT' : 'EINVAL'
  if (isRead || !names.some((name) => name === '.' || name === '..')) return undefined
  return op === Op.rename ? 'EBUSY' : op === Op.rmdir ? 'ENOTEMPTY' : op === Op.unlink ? 'EISDIR' : 'EEXIST'
}

/** Returns the core's request, or the error with which the request is refused. @throws BadEncoding. */
export function coreRequest(tid: number, request: WireRequest, data: Uint8Array): RequestMessage | ErrorCode {
  const { head, path, tail } = request
  // A request for an encrypted name or a new encrypted inode is refused.
  const isEncrypted = tail.alternateName.length > 0 || (head.op !== Op.setattr && coreFscrypt(tail.newer).auth !== undefined)
  const translator = isEncrypted ? undefined : TRANSLATORS[head.op]
  const fields = checkNames(request) ?? translator?.(request, data) ?? 'EOPNOTSUPP'
  if (typeof fields === 'string') return fields
  const message: pb.ClientRequest & { ceph?: CephRequestFields } = new pb.ClientRequest()
  message.tid = tid
  message.oldestTid = head.oldestTid
  message.retry = head.retries
  message.uid = head.uid
  message.gid = head.gid
  message.gids = [...tail.gids]
  message.stamp = coreTime(tail.stamp)
  message.made = head.made
  message.ino = path.ino
  message.path = corePath(namesOf(path.text))
  message.ceph = {}
  return Object.assign(message, fields)
}
