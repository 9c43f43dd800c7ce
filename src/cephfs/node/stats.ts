// Stats, BigIntStats, StatsFs and Dirent, as in node:fs.
import { constants } from '../client/constants.ts'
import type { StatFields } from '../client/inode.ts'
import type { Time } from '../client/time.ts'

const msOf = ({ sec, nsec }: Time): number => sec * 1000 + nsec / 1e6
const nsOf = ({ sec, nsec }: Time): bigint => BigInt(sec) * 1_000_000_000n + BigInt(nsec)
const is = (mode: number, type: number): boolean => (mode & constants.S_IFMT) === type

class FileType {
  protected typeMode(): number {
    return 0
  }
  isDirectory(): boolean {
    return is(this.typeMode(), constants.S_IFDIR)
  }
  isFile(): boolean {
    return is(this.typeMode(), constants.S_IFREG)
  }
  isBlockDevice(): boolean {
    return is(this.typeMode(), constants.S_IFBLK)
  }
  isCharacterDevice(): boolean {
    return is(this.typeMode(), constants.S_IFCHR)
  }
  isSymbolicLink(): boolean {
    return is(this.typeMode(), constants.S_IFLNK)
  }
  isFIFO(): boolean {
    return is(this.typeMode(), constants.S_IFIFO)
  }
  isSocket(): boolean {
    return is(this.typeMode(), constants.S_IFSOCK)
  }
}

/** Converts a size to 512-byte blocks. Holes are counted too. */
const blocksOf = (size: number): number => Math.ceil(size / 512)

type AnyStats = Stats | BigIntStats
const { Instant } = (globalThis as { Temporal?: { Instant: new (ns: bigint) => object } }).Temporal ?? {}
/** The key of the nanosecond times, from which the Temporal instants are created. */
const exact = Symbol('exact times')
const times = [
  ['atime', 'atime'],
  ['mtime', 'mtime'],
  ['ctime', 'ctime'],
  ['birthtime', 'btime'],
] as const
/**
 * Defines the Date properties lazily. After the first access, each is a writable own property. The same applies to the instants, if
 * Temporal is available.
 */
function withDates(prototype: AnyStats): void {
  const define = (name: string, make: (stats: AnyStats) => unknown): void => {
    const own = (stats: object, value: unknown): unknown => {
      Object.defineProperty(stats, name, { value, writable: true, enumerable: true, configurable: true })
      return value
    }
    Object.defineProperty(prototype, name, {
      enumerable: true,
      configurable: true,
      get(this: AnyStats) {
        return own(this, make(this))
      },
      set(this: object, value: unknown) {
        own(this, value)
      },
    })
  }
  for (const [name, field] of times) {
    define(name, (stats) => new Date(Math.round(Number(stats[`${name}Ms`]))))
    if (Instant) define(`${name}Instant`, (stats) => new Instant(nsOf((stats as unknown as { [exact]: StatFields })[exact][field])))
  }
}
const keepExact = (stats: AnyStats, fields: StatFields): void => {
  if (Instant) Object.defineProperty(stats, exact, { value: fields })
}

/** The attributes of a file, like fs.Stats. A directory's `size` is the total size of its subtree. */
export class Stats extends FileType {
  readonly dev: number
  readonly mode: number
  readonly nlink: number
  readonly uid: number
  readonly gid: number
  readonly rdev: number
  readonly blksize: number
  readonly ino: number
  readonly size: number
  readonly blocks: number
  readonly atimeMs: number
  readonly mtimeMs: number
  readonly ctimeMs: number
  readonly birthtimeMs: number
  declare readonly atime: Date
  declare readonly mtime: Date
  declare readonly ctime: Date
  declare readonly birthtime: Date
  constructor(f: StatFields) {
    super()
    keepExact(this, f)
    this.dev = f.dev
    this.mode = f.mode
    this.nlink = f.nlink
    this.uid = f.uid
    this.gid = f.gid
    this.rdev = f.rdev
    this.blksize = f.blksize
    this.ino = f.ino
    this.size = f.size
    this.blocks = blocksOf(f.size)
    this.atimeMs = msOf(f.atime)
    this.mtimeMs = msOf(f.mtime)
    this.ctimeMs = msOf(f.ctime)
    this.birthtimeMs = msOf(f.btime)
  }
  protected override typeMode(): number {
    return this.mode
  }
}
withDates(Stats.prototype)

/** Like `Stats`, with bigint values and nanosecond times. */
export class BigIntStats extends FileType {
  readonly dev: bigint
  readonly mode: bigint
  readonly nlink: bigint
  readonly uid: bigint
  readonly gid: bigint
  readonly rdev: bigint
  readonly blksize: bigint
  readonly ino: bigint
  readonly size: bigint
  readonly blocks: bigint
  readonly atimeMs: bigint
  readonly mtimeMs: bigint
  readonly ctimeMs: bigint
  readonly birthtimeMs: bigint
  readonly atimeNs: bigint
  readonly mtimeNs: bigint
  readonly ctimeNs: bigint
  readonly birthtimeNs: bigint
  declare readonly atime: Date
  declare readonly mtime: Date
  declare readonly ctime: Date
  declare readonly birthtime: Date
  constructor(f: StatFields) {
    super()
    keepExact(this, f)
    this.dev = BigInt(f.dev)
    this.mode = BigInt(f.mode)
    this.nlink = BigInt(f.nlink)
    this.uid = BigInt(f.uid)
    this.gid = BigInt(f.gid)
    this.rdev = BigInt(f.rdev)
    this.blksize = BigInt(f.blksize)
    this.ino = BigInt(f.ino)
    this.size = BigInt(f.size)
    this.blocks = BigInt(blocksOf(f.size))
    this.atimeNs = nsOf(f.atime)
    this.mtimeNs = nsOf(f.mtime)
    this.ctimeNs = nsOf(f.ctime)
    this.birthtimeNs = nsOf(f.btime)
    this.atimeMs = this.atimeNs / 1_000_000n
    this.mtimeMs = this.mtimeNs / 1_000_000n
    this.ctimeMs = this.ctimeNs / 1_000_000n
    this.birthtimeMs = this.birthtimeNs / 1_000_000n
  }
  protected override typeMode(): number {
    return Number(this.mode)
  }
}
withDates(BigIntStats.prototype)

/** Ceph's magic number in statfs(2). */
const CEPH_SUPER_MAGIC = 0x00c36400

export interface StatFsFields {
  readonly totalBytes: number
  readonly usedBytes: number
  readonly availBytes: number
  readonly files: number
}
/** The block size is 4 MiB, as in the CephFS kernel client. */
const BLOCK_BYTES = 4 << 20
/** The capacity and usage of the file system, like fs.StatsFs. */
export class StatsFs<N extends number | bigint = number | bigint> {
  readonly type: N
  readonly bsize: N
  readonly frsize: N
  readonly blocks: N
  readonly bfree: N
  readonly bavail: N
  readonly files: N
  readonly ffree: N
  constructor({ totalBytes, usedBytes, availBytes, files }: StatFsFields, bigint: boolean) {
    const as = (n: number): N => (bigint ? BigInt(n) : n) as N
    this.type = as(CEPH_SUPER_MAGIC)
    this.bsize = as(BLOCK_BYTES)
    this.frsize = as(BLOCK_BYTES)
    this.blocks = as(Math.floor(totalBytes / BLOCK_BYTES))
    this.bfree = as(Math.floor(Math.max(0, totalBytes - usedBytes) / BLOCK_BYTES))
    this.bavail = as(Math.floor(availBytes / BLOCK_BYTES))
    this.files = as(files)
    this.ffree = as(-1)
  }
}

const entryMode = Symbol('mode')
/** A directory entry (fs.Dirent). */
export class Dirent<Name extends string | Buffer = string> extends FileType {
  readonly name: Name
  readonly parentPath: string
  readonly [entryMode]: number
  constructor(name: Name, parentPath: string, mode: number) {
    super()
    this.name = name
    this.parentPath = parentPath
    this[entryMode] = mode
  }
  protected override typeMode(): number {
    return this[entryMode]
  }
  /** An alias of `parentPath`, as in older versions of node:fs. */
  get path(): string {
    return this.parentPath
  }
}
