// Compound operations: several steps on one object that are applied atomically, or that read one consistent state.
// WriteOp is declared in ioctx.ts, because it and IoCtx refer to each other.
import type { RadosError, StepFlag } from './calls.ts'
import type { Lease } from './local.ts'
import type {
  ChecksumOptions,
  ChecksumType,
  Comparison,
  ObjectStat,
  OmapKeys,
  OmapPage,
  OmapRange,
  PackedOmapPage,
  SnapSet,
  SparseData,
  Watcher,
} from './objects.ts'

/** Guards. If a guard fails, no step takes effect and the call rejects with the guard's error code. */
export interface Guards<Self> {
  /** Fails with ENOENT unless the object exists. */
  assertExists(): Self
  /** Fails with ERANGE if the object's version is newer and with EOVERFLOW if it is older, as in librados. Version 0 fails with EINVAL. */
  assertVersion(version: number): Self
  /** Fails with ECANCELED unless `stored OP value` is true. An absent xattr counts as empty. Strings are compared as UTF-8 bytes. */
  /**
   * A number or bigint is compared as a u64 with the stored decimal text, or with 0 if the xattr is absent (CMPXATTR_MODE_U64). Other text
   * fails with EINVAL.
   */
  cmpXattr(name: string, comparison: Comparison, value: Uint8Array | string | number | bigint): Self
  /** Fails with ECANCELED unless `stored OP value` is true. An absent key counts as empty. */
  omapCmp(key: string, comparison: Comparison, value: Uint8Array | string): Self
  /**
   * Fails with ECANCELED and `mismatchOffset` unless the bytes at `offset` equal `data`. Bytes past the end count as zeros (librados'
   * cmpext).
   */
  cmpExt(data: Uint8Array, offset: number): Self
}

/** A result list whose last element may be the RadosError of a failed step. */
export type LastMayFail<R extends readonly unknown[]> = R extends readonly [...infer Before, infer Last]
  ? [...Before, Last | RadosError]
  : R

/**
 * The builder of a consistent read. Each step appends the type of its result to R. The read fails with E2BIG if the results exceed 144 MiB
 * in total (90% of ms_max_frame_bytes).
 */
export interface ReadOp<R extends readonly unknown[]> extends Guards<ReadOp<R>> {
  /** Sets flags on the previous step (librados' set_op_flags). With `failok`, a step that fails returns its RadosError as its result. */
  flags<F extends StepFlag>(...flags: F[]): ReadOp<'failok' extends F ? LastMayFail<R> : R>
  /** Returns the object's size, modification time and version. */
  stat(): ReadOp<[...R, ObjectStat]>
  /** Reads data. Without `length`, reads to the end of the object. */
  read(offset?: number, length?: number): ReadOp<[...R, Uint8Array]>
  /**
   * @internal Leases up to `leaseLength` bytes if `read` would return fewer and the OSD can. Otherwise it reads. Needs `IoCtx.leasing`.
   * @param leaseOver leases any range that is longer than this, and reads as well.
   */
  leaseOrRead(offset: number, length: number, leaseLength: number, leaseOver?: number): ReadOp<[...R, Lease | Uint8Array]>
  /** Reads an xattr. Fails with ENODATA if it does not exist. */
  getXattr(name: string): ReadOp<[...R, Uint8Array]>
  /** Returns all xattrs of the object. */
  getXattrs(): ReadOp<[...R, Map<string, Uint8Array>]>
  /** Returns one page of omap entries in key order. */
  omapGet(range?: OmapRange): ReadOp<[...R, OmapPage]>
  /** Like `omapGet`, but returns the entries in one buffer, which is several times cheaper for a large page. */
  omapGetPacked(range?: OmapRange): ReadOp<[...R, PackedOmapPage]>
  /**
   * @internal Like `omapGetPacked`, but the OSD may omit keys that match an earlier key of the page up to the first delimiter after the
   * prefix. Ceph and earlier releases omit none. `more` may be set although only such keys follow.
   */
  omapGetGroups(range: OmapRange, delimiter: string): ReadOp<[...R, PackedOmapPage]>
  /** Reads omap keys without their values. */
  omapGetKeys(range?: OmapRange): ReadOp<[...R, OmapKeys]>
  /** Reads the given omap keys. Keys that do not exist are omitted. */
  omapGetByKeys(keys: Iterable<string>): ReadOp<[...R, Map<string, Uint8Array>]>
  /** Returns the omap header. */
  omapGetHeader(): ReadOp<[...R, Uint8Array]>
  /** Reads a range of the object without its holes. */
  sparseRead(offset?: number, length?: number): ReadOp<[...R, SparseData]>
  /**
   * Computes checksums on the OSD. Fails with EINVAL unless the length is a multiple of the chunk size, with EOVERFLOW past the end of the
   * object, and with E2BIG for more than 65,536 chunks.
   */
  checksum(type: ChecksumType, options?: ChecksumOptions): ReadOp<[...R, bigint[]]>
  /** Lists the object's clones. It is valid only on the head. */
  listSnaps(): ReadOp<[...R, SnapSet]>
  /** Lists the clients that watch the object. */
  listWatchers(): ReadOp<[...R, Watcher[]]>
  /** Calls a read-only object class method and returns its output. */
  exec(cls: string, method: string, input?: Uint8Array): ReadOp<[...R, Uint8Array]>
}
