// The object info: the metadata stored with each object (Ceph's object_info_t), including its version, size, snapshots and watchers.
import { pb } from '../../../proto/mod.ts'
import { type Eversion, SepiolaError } from '../../base/mod.ts'
import { type Snapshots, snapshotsFromPb } from './snapset.ts'
import { type ReqId, reqIdFromPb, versionFromPb } from './types.ts'

/** A watcher as stored on disk, so that any primary knows which watchers to wait for. */
export interface WatchRecord {
  readonly client: string
  readonly nonce: number
  /** A 64-bit value in decimal. */
  readonly cookie: string
  /** HOST:0/NONCE. */
  readonly addr: string
  /** The watch is removed after this time without contact from the client. */
  readonly timeoutMs: number
}
const recordFromPb = ({ client, nonce, cookie, addr, timeoutMs }: pb.WatcherInfo.$Properties): WatchRecord => ({
  client: client ?? '',
  nonce: nonce ?? 0,
  cookie: cookie ?? '0',
  addr: addr ?? '',
  timeoutMs: timeoutMs ?? 0,
})

/** An object's metadata (Ceph's object_info_t). It is stored in the xattr with the empty name, which clients cannot use. */
export interface ObjectInfo {
  readonly version: Eversion
  readonly priorVersion: Eversion
  readonly userVersion: number
  readonly mtimeMs: number
  /** The nanoseconds beyond `mtimeMs`, if the client supplied them. */
  readonly mtimeNs?: number | undefined
  readonly size: number
  readonly lastReqid: ReqId | undefined
  /** The digest of all the data (`digestOf`). Absent if it has not been computed since the last change. */
  readonly dataDigest?: number | undefined
  /** For a head: its clones. */
  readonly snapshots?: Snapshots | undefined
  /** Whether this is a head that was deleted and is kept only for its clones. */
  readonly whiteout?: boolean | undefined
  /** For a clone: the snapshots that it belongs to, newest first. */
  readonly snaps?: readonly number[] | undefined
  /** Only a head has watchers. */
  readonly watchers?: readonly WatchRecord[] | undefined
  readonly allocHint?: AllocHint | undefined
  /** The locator key, which is hashed instead of the name. */
  readonly locator?: string | undefined
}
/** A client's allocation hint, with sizes in bytes. It is only stored and reported. */
export interface AllocHint {
  readonly expectedObjectSize: number
  readonly expectedWriteSize: number
  readonly flags: number
}
export const OBJECT_INFO_ATTR = ''
const hintFromPb = (hint: pb.AllocHint.$Properties): AllocHint => ({
  expectedObjectSize: hint.expectedObjectSize ?? 0,
  expectedWriteSize: hint.expectedWriteSize ?? 0,
  flags: hint.flags ?? 0,
})
export const encodeObjectInfo = (info: ObjectInfo): Uint8Array => pb.ObjectInfo.encode(info as pb.ObjectInfo.$Properties)
export function decodeObjectInfo(bytes: Uint8Array): ObjectInfo {
  let p: pb.ObjectInfo
  try {
    p = pb.ObjectInfo.decode(bytes)
  } catch (cause) {
    throw new SepiolaError('EIO', 'cannot decode the object info', { cause })
  }
  return {
    version: versionFromPb(p.version),
    priorVersion: versionFromPb(p.priorVersion),
    userVersion: p.userVersion,
    mtimeMs: p.mtimeMs,
    mtimeNs: p.mtimeNs || undefined,
    size: p.size,
    lastReqid: reqIdFromPb(p.lastReqid),
    dataDigest: p.dataDigest ?? undefined,
    snapshots: p.snapshots ? snapshotsFromPb(p.snapshots) : undefined,
    whiteout: p.whiteout || undefined,
    snaps: p.snaps.length > 0 ? p.snaps : undefined,
    watchers: p.watchers.length > 0 ? p.watchers.map(recordFromPb) : undefined,
    allocHint: p.allocHint ? hintFromPb(p.allocHint) : undefined,
    locator: p.locator || undefined,
  }
}

/** The state of an object as the next write will see it. */
export interface ObjectContext {
  exists: boolean
  /** Valid while `exists`. */
  info: ObjectInfo | undefined
}
