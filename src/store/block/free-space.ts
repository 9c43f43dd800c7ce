// The free space of a block store, whose file system also serves its LevelDB, other stores and other programs. Free space of the file system:
//   more than the headroom     is reported as available
//   down to largeFloorBytes    takes large writes that were admitted before the space ran out
//   down to smallFloorBytes    takes small writes: maps, and the records that deletions write
// Below that only LevelDB writes, and the reserve file (../space-reserve.ts) releases space for it.
import type { Env } from '../../env/mod.ts'
import { OSD_RESERVE_BYTES, SpaceReserve } from '../space-reserve.ts'
import type { StoreSpace } from '../types.ts'
import { headroomBytes, largeFloorBytes, smallFloorBytes } from './block-file.ts'
import { afterPrefix, keyBytes, omapPrefix } from './keys.ts'
import { blockBytes } from './layout.ts'
import type { StoreState } from './state.ts'

/** So much of what was written last may be in no file of the KV store yet (LevelDB's write buffer). */
const kvMemoryBytes = 4 << 20
/** A compaction writes its output before it removes its input, and in a small LevelDB that can be everything. At most this much is kept for it. */
const compactionBytesMax = 64 << 20
const allKeys = { gte: new Uint8Array(0), lt: new Uint8Array([0xff]) }
/** Compactions on request take at most a third of the time. */
const compactionPause = { factor: 2, minMs: 1000 }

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
    return this.#state.allocator.highWater * blockBytes
  }
  get #reserveBytes(): number {
    return OSD_RESERVE_BYTES + Math.min(56, Math.floor(this.#fileBytes / 2 ** 28)) * 2 ** 20
  }

  /** Called before each checkpoint. @returns what the checkpoint has to wait for. */
  beforeCheckpoint(): Promise<unknown> | undefined {
    return this.#state.allocator.prefersHoles ? this.#reserve.adjust(this.#reserveBytes, this.#state.open.bytes) : undefined
  }

  async measure(): Promise<StoreSpace> {
    const state = this.#state
    const { superblock, allocator, totals, file } = state
    // A write that ends during the measurement is counted twice, never not at all.
    const writtenBefore = allocator.written
    const { freeBytes: freeNow, fileSystem } = await this.#reserve.adjust(this.#reserveBytes)
    const omapBytes = await this.#omapBytes()
    const headroom = headroomBytes + Math.floor(Math.min(192 << 20, this.#fileBytes / 64) + Math.min(compactionBytesMax, omapBytes))
    const hasMetadataSpace = freeNow >= smallFloorBytes + compactionBytesMax || freeNow >= (await this.#metadataFloor())
    file.setFreeSpace(freeNow)
    const freeBytes = freeNow - Math.max(0, allocator.highWater - writtenBefore) * blockBytes
    const dataBytes = totals.blocks * blockBytes
    const usedBytes = dataBytes + omapBytes + superblock.logBytes
    // Blocks freed in the file are taken again although the file system gets nothing back.
    const inFile = (allocator.readyBlocks + state.freedBlocks) * blockBytes
    const inStore = (allocator.freeBlocks + state.freedBlocks) * blockBytes
    const free = Math.max(0, freeBytes - headroom)
    const sizeBytes = superblock.sizeBytes + superblock.logBytes
    const availBytes = hasMetadataSpace ? Math.max(0, Math.min(inStore, free + inFile, sizeBytes - usedBytes)) : 0
    const cleanupBytes = Math.min(inStore, inFile + Math.max(0, freeBytes - smallFloorBytes))
    // What its file system has no room for is not its own, whatever size it was made for: with others there, it shrinks as they grow.
    const totalBytes = Math.min(sizeBytes, usedBytes + availBytes)
    const shared = fileSystem === undefined ? {} : { shared: { fileSystem, freeBytes: free, claimBytes: Math.max(0, availBytes - inFile) } }
    // Garbage from before a restart counts only with ample space: a compaction that fails for lack of space restarts the OSD.
    if (!this.#isMeasured && freeNow >= headroomBytes) this.#compactedAt = -1
    this.#isMeasured = true
    const holdsMuchOmap = availBytes < totalBytes / 8 && omapBytes > totalBytes / 50
    if (freeNow < largeFloorBytes || !hasMetadataSpace || holdsMuchOmap) this.#compactSoon()
    return { totalBytes, usedBytes, availBytes, cleanupBytes, dataBytes, omapBytes, metaBytes: superblock.logBytes, ...shared }
  }

  /** With less free space, freed blocks are not offered either: every write needs metadata. The reserve covers a small LevelDB's compactions. */
  async #metadataFloor(): Promise<number> {
    const kvBytes = await this.#state.view.kv.approximateSize(allKeys)
    return smallFloorBytes + Math.min(compactionBytesMax, Math.max(0, kvBytes / 2 - smallFloorBytes))
  }

  /** As the KV store estimates it (Ceph's way too): to look up the size of what each write replaces would cost every write. */
  async #omapBytes(): Promise<number> {
    const { view, omapWrittenBytes } = this.#state
    const inFiles = await view.kv.approximateSize({ gte: keyBytes(omapPrefix), lt: keyBytes(afterPrefix(omapPrefix)) })
    return inFiles + Math.min(omapWrittenBytes, kvMemoryBytes)
  }

  /** LevelDB drops deleted records only when new writes push them along, and a full store gets no new writes. */
  #compactSoon(): void {
    const { clock } = this.#env
    if (this.#compactedAt === this.#state.checkpoints || this.#compacting || clock.monotonic() < this.#nextCompactionMs) return
    const startMs = clock.monotonic()
    this.#compacting = this.#compact()
      .catch((error) => this.#state.log.warn({ error: String(error) }, 'the metadata could not be compacted'))
      .finally(() => {
        const nowMs = clock.monotonic()
        this.#nextCompactionMs = nowMs + Math.max(compactionPause.minMs, compactionPause.factor * (nowMs - startMs))
        this.#compacting = undefined
      })
  }
  async #compact(): Promise<void> {
    const state = this.#state
    const { kv } = state.view
    if (!kv.compact) return
    const outputBytes = Math.min(await kv.approximateSize(allKeys), largeFloorBytes)
    const { freeBytes } = await this.#reserve.adjust(this.#reserveBytes, outputBytes)
    if (freeBytes < outputBytes + smallFloorBytes / 2) return
    this.#compactedAt = state.checkpoints
    const flushedBytes = state.omapWrittenBytes
    await kv.compact(allKeys)
    state.omapWrittenBytes -= flushedBytes
  }

  async close(): Promise<void> {
    this.#nextCompactionMs = Number.POSITIVE_INFINITY
    await this.#compacting
    await this.#reserve.close()
  }
}
