// Free space on this OSD's disk, and on the disks of the OSDs that it writes to. A replica cannot refuse a write, so the primary admits only what
// every member can store. The store is measured every second, and sooner while a lot is written; what was queued since counts as used.
//
//   used                          admitted
//   below the map's full_ratio    every write
//   full                          writes with full_try, and those that free space
//   osd_failsafe_full_ratio       small writes with full_try, those that free space, and the pieces of objects that are being recovered
//   RECOVERY_RATIO                the same without the pieces, which wait
//
// Two kinds of rivals count the same free bytes. OSDs on one file system each count an equal share of it. Primaries that write to the same
// OSD each leave space for the others' writes, and near the end send one write at a time.
import { chunksLength } from '../../base/mod.ts'
import { type OSDMap, PoolFlag } from '../../maps/mod.ts'
import type { StoreOp, StoreSpace, Transaction } from '../../store/types.ts'

/**
 * Whether an operation may run where there is no space. `frees` only removes. `try` continues up to the failsafe ratio. `cleanup` does so too, and
 * beyond it if it is small: it is the record that a deletion writes first.
 */
export type SpacePolicy = 'room' | 'try' | 'cleanup' | 'frees'

/** What an OSD reports of its disk in its pings. */
export interface DiskReport {
  readonly roomBytes?: number | null | undefined
  readonly cleanupBytes?: number | null | undefined
  readonly fileSystem?: string | undefined
}
interface Peer {
  /** Free bytes that the peer reported last, and bytes sent to it since. */
  reported: number
  sent: number
  cleanupBytes: number | undefined
  fileSystem: string
}

export interface DiskContext {
  space(): Promise<StoreSpace>
  map(): OSDMap | undefined
  failsafeRatio(): number
}

const BLOCK = 4096
/** Records, log entries and the like that come with an operation of a transaction. */
const RECORD_BYTES = 512
/** Recovery stops where a disk is full, but for what clients wait for: an object that lacks a copy here must come before it can be removed. */
const RECOVERY_RATIO = 0.99
/** So much is written before the store is looked at again out of turn, at least. */
const REFRESH_AFTER_BYTES = 1 << 20
const CLEANUP_WRITE_BYTES_MAX = 1 << 20
/** Kept from cleanup writes, for maps and PG logs. */
const CLEANUP_FLOOR_BYTES = 256 << 10
/** Space is left for a concurrent write of each of so many primaries, of at most this size: the default object size of S3, images and files. */
const PRIMARIES_MAX = 8
const RIVAL_WRITE_BYTES_MAX = 4 << 20
/** A refused write that is larger, or more than this share of the disk, does not show that the disk is full. */
const ORDINARY_WRITE_BYTES_MAX = 9 << 20
const ORDINARY_WRITE_SHARE = 1 / 6

/** Blocks are written whole, and beside what they replace. */
export const blocksOf = (offset: number, length: number): number =>
  length === 0 ? 0 : (Math.ceil((offset + length) / BLOCK) - Math.floor(offset / BLOCK)) * BLOCK

function opBytes(op: StoreOp): number {
  switch (op.op) {
    case 'write':
      return blocksOf(op.offset, chunksLength(op.data))
    case 'omapSet': {
      let bytes = 0
      for (const pair of op.pairs) bytes += pair[0].length + pair[1].length + 64
      return bytes
    }
    case 'omapAppend':
      return op.value.length
    case 'setAttrs': {
      let bytes = 0
      for (const value of op.attrs.values()) bytes += value.length + 64
      return bytes
    }
    case 'zero':
    case 'truncate':
      return 2 * BLOCK
    case 'omapSetHeader':
      return op.header.length
    default:
      return 0
  }
}
/** At most what a transaction takes of a disk, freeing aside. */
export function transactionBytes(ops: Transaction): number {
  let bytes = RECORD_BYTES
  for (let i = 0; i < ops.length; i++) bytes += opBytes(ops[i] as StoreOp)
  return bytes
}

/** A store's space once others have taken all that was free. */
export const withoutFreeSpace = ({ shared: _, ...space }: StoreSpace): StoreSpace => ({
  ...space,
  totalBytes: space.usedBytes,
  availBytes: 0,
  cleanupBytes: space.cleanupBytes ?? space.availBytes,
})

export class DiskSpace {
  readonly #context: DiskContext
  #space: StoreSpace | undefined
  /** Queued since the look that #space is of began. */
  #queued = 0
  /** On its way to the disk, and in no transaction yet. */
  #staging = 0
  #refreshing: Promise<void> | undefined
  readonly #peers = new Map<number, Peer>()
  /** Bytes of `availBytes` that are the share of other OSDs on the same file system. */
  #othersShare = 0
  /** The space that a refused write needed, and the full ratio then. The disk counts as full until that write would fit. */
  #shortage: { readonly bytes: number; readonly fullRatio: number } | undefined
  /** Of the writes that this OSD has ordered as primary and that are not durable everywhere yet. */
  #orderedBytes = 0
  #waitingWrites: (() => void)[] = []
  /** What is not to be written before there is room for it, in order. */
  #waiting: { readonly bytes: number; readonly run: () => void }[] = []

  constructor(context: DiskContext) {
    this.#context = context
  }
  /** As of the last look. After an ordinary write was refused, the size is reduced so that the monitors see a full disk, as clients do. */
  get space(): StoreSpace | undefined {
    const space = this.#space
    if (!space || !this.#shortage) return space
    const totalBytes = Math.min(space.totalBytes, Math.max(space.usedBytes, Math.floor(space.usedBytes / this.#shortage.fullRatio) - 1))
    return { ...space, totalBytes, availBytes: Math.max(0, Math.min(space.availBytes, totalBytes - space.usedBytes)) }
  }
  /** 0..1. */
  get usedRatio(): number {
    const { totalBytes = 0, usedBytes = 0 } = this.space ?? {}
    return totalBytes > 0 ? (usedBytes + this.#queued) / totalBytes : 0
  }
  get full(): boolean {
    return reaches(this.usedRatio, this.#context.map()?.fullRatio)
  }
  /** Whether no backfill may be taken on: its data would fill the disk. */
  get backfillFull(): boolean {
    return reaches(this.usedRatio, this.#context.map()?.backfillfullRatio)
  }
  /** Bytes until the disk is failsafe-full; undefined before the first look. */
  get left(): number | undefined {
    return this.#leftTo(this.#context.failsafeRatio())
  }
  #leftTo(ratio: number): number | undefined {
    const space = this.#space
    if (!space || space.totalBytes === 0) return undefined
    const allowed = (space.totalBytes - this.#othersShare) * ratio - space.usedBytes
    return Math.max(0, Math.floor(Math.min(allowed, space.availBytes - this.#othersShare) - this.#queued - this.#staging))
  }
  get #cleanupLeft(): number | undefined {
    const space = this.#space
    return space && Math.max(0, (space.cleanupBytes ?? space.availBytes) - CLEANUP_FLOOR_BYTES - this.#queued - this.#staging)
  }
  get report(): DiskReport {
    return { roomBytes: this.left, cleanupBytes: this.#cleanupLeft, fileSystem: this.#space?.shared?.fileSystem ?? '' }
  }
  /** Whether this disk takes so much more without being failsafe-full. */
  fits(bytes: number): boolean {
    return bytes <= (this.left ?? bytes)
  }

  look(): Promise<void> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = undefined
    })
    return this.#refreshing
  }
  async #refresh(): Promise<void> {
    const before = this.#queued
    this.#space = await this.#context.space()
    this.#queued -= before
    this.#divideFileSystem()
    if (this.#shortage && this.fits(this.#shortage.bytes)) this.#shortage = undefined
    for (let next = this.#waiting[0]; next && this.#takes(next.bytes); next = this.#waiting[0]) {
      this.#waiting.shift()
      next.run()
    }
  }

  #divideFileSystem(): void {
    const shared = this.#space?.shared
    let osds = 1
    for (const { fileSystem } of this.#peers.values()) if (fileSystem === shared?.fileSystem) osds++
    this.#othersShare = shared ? Math.max(0, shared.claimBytes - Math.floor(shared.freeBytes / osds)) : 0
  }

  /** Runs once this disk takes so many bytes of recovery: at once, or after a look that finds room. */
  whenTakes(bytes: number, run: () => void): void {
    if (this.#waiting.length === 0 && this.#takes(bytes)) run()
    else this.#waiting.push({ bytes, run })
  }
  #takes(bytes: number): boolean {
    return bytes <= (this.#leftTo(RECOVERY_RATIO) ?? bytes)
  }

  /** So much data is being staged. @returns what to call when its transaction is queued, or never will be. */
  staging(bytes: number): () => void {
    this.#staging += bytes
    return () => {
      this.#staging -= bytes
    }
  }

  /** A transaction is queued here. @returns whether it is time to look. */
  note(ops: Transaction): boolean {
    this.#queued += transactionBytes(ops)
    return this.#refreshing === undefined && this.#queued > Math.max(REFRESH_AFTER_BYTES, (this.left ?? 0) / 8)
  }

  /** Takes note of another OSD's report of its disk. A reply to a write has `roomBytes` only. */
  heard(osd: number, roomBytes: DiskReport['roomBytes'], ping?: DiskReport): void {
    if (roomBytes == null) return
    let peer = this.#peers.get(osd)
    if (!peer) {
      peer = { reported: 0, sent: 0, cleanupBytes: undefined, fileSystem: '' }
      this.#peers.set(osd, peer)
    }
    peer.reported = roomBytes
    peer.sent = 0
    if (!ping) return
    peer.cleanupBytes = ping.cleanupBytes ?? undefined
    peer.fileSystem = ping.fileSystem ?? ''
    this.#divideFileSystem()
  }
  /** A write is on its way to another OSD. */
  sending(osd: number, bytes: number): void {
    const peer = this.#peers.get(osd)
    if (peer) peer.sent += bytes
  }
  /** OSDs that are gone say nothing any more. */
  keepOnly(isUp: (osd: number) => boolean): void {
    for (const osd of this.#peers.keys()) if (!isUp(osd)) this.#peers.delete(osd)
  }
  /** The least that any member can still take. */
  #freeBytesOf(members: readonly number[], whoami: number): number {
    let room = Number.POSITIVE_INFINITY
    for (const osd of members) {
      const peer = this.#peers.get(osd)
      room = Math.min(room, osd === whoami ? (this.left ?? room) : peer ? peer.reported - peer.sent : room)
    }
    return room
  }
  /** Takes space for a cleanup write from what the members reported last. @returns false if a member has too little. */
  #takeCleanupSpace(bytes: number, members: readonly number[], whoami: number): boolean {
    const roomOf = (osd: number): number | undefined => (osd === whoami ? this.#cleanupLeft : this.#peers.get(osd)?.cleanupBytes)
    if (members.some((osd) => bytes > (roomOf(osd) ?? bytes))) return false
    for (const osd of members) {
      const peer = this.#peers.get(osd)
      if (peer?.cleanupBytes !== undefined) peer.cleanupBytes -= bytes
    }
    return true
  }
  /** How many primaries may write to a member at the same moment, unaware of each other. */
  #primariesOf(members: readonly number[]): number {
    return members.length === 1 ? 1 : Math.min(PRIMARIES_MAX, Math.max(members.length, this.#peers.size + 1))
  }

  /** Counts a write that this OSD orders as primary, until `ended`. */
  ordered(bytes: number): void {
    this.#orderedBytes += bytes
  }
  ended(bytes: number): void {
    this.#orderedBytes -= bytes
    if (this.#waitingWrites.length > 0) for (const wake of this.#waitingWrites.splice(0)) wake()
  }
  /**
   * Delays a write while this primary's writes in flight take its whole share of the members' free space. Their replies bring new figures.
   * @returns when to ask again; undefined if the write can be decided now.
   */
  delay(need: SpacePolicy, bytes: number, members: readonly number[], whoami: number): Promise<void> | undefined {
    if (this.#orderedBytes === 0 || need === 'frees' || (need === 'cleanup' && bytes <= CLEANUP_WRITE_BYTES_MAX)) return undefined
    const isWithinShare = (this.#orderedBytes + bytes) * this.#primariesOf(members) <= this.#freeBytesOf(members, whoami)
    if (isWithinShare && this.#waitingWrites.length === 0) return undefined
    return new Promise((resolve) => this.#waitingWrites.push(resolve))
  }

  /**
   * Why a write of so many bytes may not be ordered: this OSD, another member or the pool is full, or the pool's quota is used up.
   * Removals go through everywhere.
   */
  refusal(
    need: SpacePolicy,
    bytes: number,
    poolFlags: number,
    members: readonly number[],
    whoami: number,
  ): 'ENOSPC' | 'EDQUOT' | undefined {
    if (need === 'frees') return undefined
    const primaries = this.#primariesOf(members)
    const neededBytes = bytes + (primaries - 1) * Math.min(bytes, RIVAL_WRITE_BYTES_MAX)
    if (neededBytes > this.#freeBytesOf(members, whoami)) {
      const isCleanup = need === 'cleanup' && bytes <= CLEANUP_WRITE_BYTES_MAX
      if (isCleanup) return this.#takeCleanupSpace(bytes * primaries, members, whoami) ? undefined : 'ENOSPC'
      this.#noteShortage(bytes, neededBytes)
      return 'ENOSPC'
    }
    if (need !== 'room') return undefined
    if (this.full) return 'ENOSPC'
    if ((poolFlags & PoolFlag.full) === 0) return undefined
    return (poolFlags & PoolFlag.fullQuota) === 0 ? 'ENOSPC' : 'EDQUOT'
  }
  /** On a small disk an ordinary write is refused before the full ratio is reached. */
  #noteShortage(writeBytes: number, neededBytes: number): void {
    const fullRatio = this.#context.map()?.fullRatio ?? 0
    const shareBytes = (this.#space?.totalBytes ?? 0) * ORDINARY_WRITE_SHARE
    // On a file system that others have filled, a store is only as large as its content. An ordinary write can exceed the share there.
    const isFileSystemFull = this.#space?.shared?.freeBytes === 0
    if (writeBytes > ORDINARY_WRITE_BYTES_MAX || (writeBytes > shareBytes && !isFileSystemFull)) return
    const bytes = writeBytes > shareBytes ? shareBytes : neededBytes
    if (fullRatio > 0 && !this.full && !this.fits(bytes)) this.#shortage = { bytes, fullRatio }
  }
}

/** A ratio of 0 is none. */
const reaches = (used: number, ratio = 0): boolean => ratio > 0 && used >= ratio
