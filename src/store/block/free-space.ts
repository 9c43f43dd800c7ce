// Free space accounting for a block store, which shares its file system with its LevelDB, other stores and other programs. The file
// system's free space is used as follows:
//   above the headroom         reported as available
//   down to LARGE_FLOOR_BYTES  large writes that were admitted before the space ran out
//   down to SMALL_FLOOR_BYTES  small writes: maps, and the records that deletions write
// Below that, only LevelDB writes, and the reserve file (../space-reserve.ts) releases space for it.
import type { Env } from '../../env/mod.ts'
import { OSD_RESERVE_BYTES, SpaceReserve } from '../space-reserve.ts'
import type { StoreSpace } from '../types.ts'
import { HEADROOM_BYTES, LARGE_FLOOR_BYTES, SMALL_FLOOR_BYTES } from './block-file.ts'
import { afterPrefix, keyBytes, OMAP_PREFIX } from './keys.ts'
import { BLOCK_BYTES } from './layout.ts'
import type { StoreState } from './state.ts'

/** The amount of recently written data that may be only in LevelDB's write buffer. */
const KV_MEMORY_BYTES = 4 << 20
/**
 * The maximum space reserved for a compaction. It writes its output before it deletes its input, which in a small LevelDB can be
 * everything.
 */
export const COMPACTION_BYTES_MAX = 64 << 20
export const ALL_KEYS = { gte: new Uint8Array(0), lt: new Uint8Array([0xff]) }
/** Manual compactions take at most a third of the time. */
const COMPACTION_PAUSE = { factor: 2, minMs: 1000 }

type FreeSpaceEnv = Pick<Env, 'disk' | 'random' | 'clock'>

export class FreeSpace {
  readonly #state: StoreState
  readonly #env: FreeSpaceEnv
  readonly #reserve: SpaceReserve
  #compacting: Promise<void> | undefined
  #nextCompactionMs = 0
  /** `StoreState.checkpoints` when the last compaction began. */
  #compactedAt: number
  #isMeasured = false

  constructor(state: StoreState, env: FreeSpaceEnv, directory: string) {
    this.#state = state
    this.#compactedAt = state.checkpoints
    this.#env = env
    this.#reserve = new SpaceReserve(env, directory)
  }

  get #fileBytes(): number {
    return this.#state.allocator.highWater * BLOCK_BYTES
  }
  get #reserveBytes(): number {
    return OSD_RESERVE_BYTES + Math.min(56, Math.floor(this.#fileBytes / 2 ** 28)) * 2 ** 20
  }

  /** Called before each checkpoint. @returns a promise that the checkpoint must wait for, if any. */
  beforeCheckpoint(): Promise<unknown> | undefined {
    return this.#state.allocator.prefersHoles ? this.#reserve.adjust(this.#reserveBytes, this.#state.open.bytes) : undefined
  }

  /** Called when the block file has shrunk, because a smaller store needs a smaller reserve. */
  trimReserve(): Promise<void> {
    return this.#reserve.trim(this.#reserveBytes)
  }

  async measure(): Promise<StoreSpace> {
    const state = this.#state
    const { superblock, allocator, totals, file } = state
    // A write that completes during the measurement may be counted twice, but is never missed.
    const writtenBefore = allocator.written
    const { freeBytes: freeNow, fileSystem } = await this.#reserve.adjust(this.#reserveBytes)
    const omapBytes = await this.#omapBytes()
    const headroom = HEADROOM_BYTES + Math.floor(Math.min(192 << 20, this.#fileBytes / 64) + Math.min(COMPACTION_BYTES_MAX, omapBytes))
    const hasMetadataSpace = freeNow >= SMALL_FLOOR_BYTES + COMPACTION_BYTES_MAX || freeNow >= (await this.#metadataFloor())
    file.setFreeSpace(freeNow)
    const freeBytes = freeNow - Math.max(0, allocator.highWater - writtenBefore) * BLOCK_BYTES
    const dataBytes = totals.blocks * BLOCK_BYTES
    const usedBytes = dataBytes + omapBytes + superblock.logBytes
    // Freed blocks in the file can be reused until they are returned to the file system.
    const inFile = (allocator.readyBlocks + state.freedBlocks) * BLOCK_BYTES
    const inStore = (allocator.freeBlocks + state.freedBlocks) * BLOCK_BYTES
    const free = Math.max(0, freeBytes - headroom)
    const sizeBytes = superblock.sizeBytes + superblock.logBytes
    const availBytes = hasMetadataSpace ? Math.max(0, Math.min(inStore, free + inFile, sizeBytes - usedBytes)) : 0
    const cleanupBytes = Math.min(inStore, inFile + Math.max(0, freeBytes - SMALL_FLOOR_BYTES))
    // The reported capacity is limited by the file system's free space, whatever the configured size. It shrinks as other users of the file
    // system grow.
    const totalBytes = Math.min(sizeBytes, usedBytes + availBytes)
    const shared = fileSystem === undefined ? {} : { shared: { fileSystem, freeBytes: free, claimBytes: Math.max(0, availBytes - inFile) } }
    // Compact garbage from before a restart only with ample space, because a compaction that runs out of space restarts the OSD.
    if (!this.#isMeasured && freeNow >= HEADROOM_BYTES) this.#compactedAt = -1
    this.#isMeasured = true
    const holdsMuchOmap = availBytes < totalBytes / 8 && omapBytes > totalBytes / 50
    if (freeNow < LARGE_FLOOR_BYTES || !hasMetadataSpace || holdsMuchOmap) this.#compactSoon()
    const metaBytes = superblock.logBytes
    const fixed = { limitBytes: sizeBytes, storeId: Buffer.from(superblock.uuid).toString('hex') }
    return { totalBytes, usedBytes, availBytes, cleanupBytes, dataBytes, omapBytes, metaBytes, ...fixed, ...shared }
  }

  /**
   * Returns the free space below which even freed blocks are not offered, because every write needs metadata. The reserve covers the
   * compactions of a small LevelDB.
   */
  async #metadataFloor(): Promise<number> {
    const kvBytes = await this.#state.view.kv.approximateSize(ALL_KEYS)
    return SMALL_FLOOR_BYTES + Math.min(COMPACTION_BYTES_MAX, Math.max(0, kvBytes / 2 - SMALL_FLOOR_BYTES))
  }

  /** Uses the KV store's estimate, as Ceph does. Exact accounting would need a lookup of the old value for every write. */
  async #omapBytes(): Promise<number> {
    const { view, omapWrittenBytes } = this.#state
    const inFiles = await view.kv.approximateSize({ gte: keyBytes(OMAP_PREFIX), lt: keyBytes(afterPrefix(OMAP_PREFIX)) })
    return inFiles + Math.min(omapWrittenBytes, KV_MEMORY_BYTES)
  }

  /** LevelDB drops deleted records only in compactions, which new writes trigger. A full store gets no new writes, so it requests one. */
  #compactSoon(): void {
    const { clock } = this.#env
    if (this.#compactedAt === this.#state.checkpoints || this.#compacting || clock.monotonic() < this.#nextCompactionMs) return
    const startMs = clock.monotonic()
    this.#compacting = this.#compact()
      .catch((error) => this.#state.log.warn({ error: String(error) }, 'failed to compact the metadata'))
      .finally(() => {
        const nowMs = clock.monotonic()
        this.#nextCompactionMs = nowMs + Math.max(COMPACTION_PAUSE.minMs, COMPACTION_PAUSE.factor * (nowMs - startMs))
        this.#compacting = undefined
      })
  }
  async #compact(): Promise<void> {
    const state = this.#state
    const { kv } = state.view
    if (!kv.compact) return
    const outputBytes = Math.min(await kv.approximateSize(ALL_KEYS), LARGE_FLOOR_BYTES)
    const { freeBytes } = await this.#reserve.adjust(this.#reserveBytes, outputBytes)
    if (freeBytes < outputBytes + SMALL_FLOOR_BYTES / 2) return
    this.#compactedAt = state.checkpoints
    const flushedBytes = state.omapWrittenBytes
    await kv.compact(ALL_KEYS)
    state.omapWrittenBytes -= flushedBytes
  }

  async close(): Promise<void> {
    this.#nextCompactionMs = Number.POSITIVE_INFINITY
    await this.#compacting
    await this.#reserve.close()
  }
}
