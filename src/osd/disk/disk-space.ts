// Free space on this OSD's disk, and on the disks of the OSDs that it writes to. The store is looked at every second, and sooner while a lot
// is written; what was queued since counts as used, so that a disk that fills between two looks refuses a write in time. A write goes
// through, by how full the disk is:
//   below the map's full_ratio    every write
//   full                          only writes that try all the same (full_try), and those that free space
//   osd_failsafe_full_ratio       only those that free space, and the pieces of objects that are being recovered
//   RECOVERY_RATIO                those that free space: pieces wait
import { chunksLength } from '../../base/mod.ts'
import { type OSDMap, PoolFlag } from '../../maps/mod.ts'
import type { StoreOp, StoreSpace, Transaction } from '../../store/types.ts'

/** Whether an operation may run where there is no room: `try` asked to (full_try), `frees` only removes. */
export type Need = 'room' | 'try' | 'frees'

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
const LOOK_AFTER_BYTES = 1 << 20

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
export const withoutRoom = ({ shared: _, ...space }: StoreSpace): StoreSpace => ({ ...space, totalBytes: space.usedBytes, availBytes: 0 })

export class DiskSpace {
  readonly #context: DiskContext
  #space: StoreSpace | undefined
  /** Queued since the look that #space is of began. */
  #queued = 0
  /** On its way to the disk, and in no transaction yet. */
  #staging = 0
  #looking: Promise<void> | undefined
  readonly #peers = new Map<number, { told: number; sent: number }>()
  /** What is not to be written before there is room for it, in order. */
  #waiting: { readonly bytes: number; readonly run: () => void }[] = []

  constructor(context: DiskContext) {
    this.#context = context
  }
  /** As of the last look. */
  get space(): StoreSpace | undefined {
    return this.#space
  }
  /** 0..1. */
  get usedRatio(): number {
    const { totalBytes = 0, usedBytes = 0 } = this.#space ?? {}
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
    const allowed = space.totalBytes * ratio - space.usedBytes
    return Math.max(0, Math.floor(Math.min(allowed, space.availBytes) - this.#queued - this.#staging))
  }
  /** Whether this disk takes so much more without being failsafe-full. */
  fits(bytes: number): boolean {
    return bytes <= (this.left ?? bytes)
  }

  look(): Promise<void> {
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined
    })
    return this.#looking
  }
  async #look(): Promise<void> {
    const before = this.#queued
    this.#space = await this.#context.space()
    this.#queued -= before
    for (let next = this.#waiting[0]; next && this.#takes(next.bytes); next = this.#waiting[0]) {
      this.#waiting.shift()
      next.run()
    }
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
    return this.#looking === undefined && this.#queued > Math.max(LOOK_AFTER_BYTES, (this.left ?? 0) / 8)
  }

  /** What another OSD says of its own disk; undefined says nothing. */
  heard(osd: number, leftBytes: number | null | undefined): void {
    if (leftBytes != null) this.#peers.set(osd, { told: leftBytes, sent: 0 })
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
  #peerFits(osd: number, bytes: number): boolean {
    const peer = this.#peers.get(osd)
    return !peer || peer.sent + bytes <= peer.told
  }

  /**
   * Why a write of so many bytes may not be ordered: this OSD, another member or the pool is full, or the pool's quota is used up.
   * Removals go through everywhere.
   */
  refusal(need: Need, bytes: number, poolFlags: number, members: readonly number[], whoami: number): 'ENOSPC' | 'EDQUOT' | undefined {
    if (need === 'frees') return undefined
    if (!members.every((osd) => (osd === whoami ? this.fits(bytes) : this.#peerFits(osd, bytes)))) return 'ENOSPC'
    if (need === 'try') return undefined
    if (this.full) return 'ENOSPC'
    if ((poolFlags & PoolFlag.full) === 0) return undefined
    return (poolFlags & PoolFlag.fullQuota) === 0 ? 'ENOSPC' : 'EDQUOT'
  }
}

/** A ratio of 0 is none. */
const reaches = (used: number, ratio = 0): boolean => ratio > 0 && used >= ratio
