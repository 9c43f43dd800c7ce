// Shrinker: returns the free space in the block file to the file system. Node cannot punch holes, so it moves the blocks at the end of the
// file into the gaps (relocate.ts) and truncates the file. It starts only when far more is free than overwrites leave behind, so a store
// whose data keeps its size moves nothing.
import { BLOCK_BYTES } from '../layout.ts'
import { Pacer, type PacerEnv } from './pacer.ts'
import { Relocation, type RelocationHost } from './relocate.ts'

/** The first pass vacates at most this much, and each further pass four times as much, so that some space returns early. */
const FIRST_PASS_BLOCKS = (1 << 30) / BLOCK_BYTES
/** The maximum for one truncation, which holds up the log's syncs while the file system frees the extents. */
const CUT_BLOCKS_MAX = (256 << 20) / BLOCK_BYTES
const RETRY_MS_MAX = 3_600_000

export class Shrinker {
  readonly #host: RelocationHost
  readonly #pacer: Pacer
  readonly #onShrunk: () => Promise<void>
  /** The most data blocks that the store has held since it last shrank. */
  #mostDataBlocks = 0
  /** The delay grows while blocks cannot be moved, for example because they are damaged or lent. */
  #delayMs: number
  /** The block at which the last attempt got stuck. The delay ends when it becomes free. */
  #obstacle: number | undefined

  constructor(host: RelocationHost, env: PacerEnv, onShrunk: () => Promise<void>) {
    this.#host = host
    this.#pacer = new Pacer(env)
    this.#onShrunk = onShrunk
    this.#delayMs = host.state.tunables.shrinkDelayMs
  }

  /** Schedules a shrink if the file is too long. It is called after the mount, and whenever blocks have become free. */
  consider(): void {
    const { allocator, totals, tunables } = this.#host.state
    this.#mostDataBlocks = Math.max(this.#mostDataBlocks, totals.blocks)
    if (this.#obstacle !== undefined && !allocator.isUsed(this.#obstacle)) {
      this.#obstacle = undefined
      this.#delayMs = tunables.shrinkDelayMs
      this.#pacer.wake()
    }
    if (!this.#pacer.isIdle || !this.#isTooLong(allocator.usedBlocks)) return
    allocator.mostUsedBlocks = allocator.usedBlocks
    this.#pacer.start(
      this.#delayMs,
      // Space that was in use at any moment of the delay is not spare.
      async () => (this.#isTooLong(allocator.mostUsedBlocks) ? this.#shrink() : undefined),
      () => this.consider(),
    )
  }

  stop(): Promise<void> {
    return this.#pacer.stop()
  }

  get #minBlocks(): number {
    return Math.ceil(this.#host.state.tunables.shrinkMinBytes / BLOCK_BYTES)
  }

  /** Returns the length at which the file holds its log, `used` blocks and some space for new data. */
  #lengthFor(used: number): number {
    const { superblock, totals } = this.#host.state
    return Math.max(superblock.logStart + superblock.logBytes / BLOCK_BYTES, used + Math.ceil(this.#minBlocks / 4 + totals.blocks / 32))
  }

  #isTooLong(used: number): boolean {
    const { state, transactions } = this.#host
    const { allocator, totals, file } = state
    // The blocks of an object with a damaged record count as free, but are not given up before the record has been repaired.
    if (transactions.failure || state.cache.hasSeenDamage) return false
    // Overwrites leave gaps of up to a third of the data, except when space is low (allocator.ts). Deletions leave gaps that may stay.
    const hasFewGaps = allocator.prefersHoles || this.#mostDataBlocks - totals.blocks > this.#minBlocks + totals.blocks / 8
    const tolerated = this.#minBlocks + Math.min(state.zerosAhead, 2 * this.#minBlocks) + totals.blocks / (hasFewGaps ? 8 : 2)
    return file.blocks - this.#lengthFor(used) > tolerated
  }

  async #shrink(): Promise<void> {
    const { allocator, file, log, totals, tunables } = this.#host.state
    const before = file.blocks
    try {
      // On a full file system, the first pass is small, because its metadata needs space too.
      let passBlocks = allocator.prefersHoles ? Math.max(1, this.#minBlocks) : FIRST_PASS_BLOCKS
      for (let mayContinue = true; mayContinue; passBlocks *= 4) {
        allocator.ceiling = this.#lengthFor(allocator.usedBlocks)
        await this.#host.transactions.checkpoint()
        mayContinue = (await this.#cut()) && (await this.#vacate(passBlocks)) && (await this.#cut())
      }
      if (file.blocks < before) await this.#onShrunk()
    } catch (error) {
      if (!this.#pacer.isStopped) log.warn({ error: String(error) }, 'failed to shrink the block file; the store will try again')
    }
    allocator.ceiling = allocator.totalBlocks
    const isStuck = file.blocks >= before && this.#isTooLong(allocator.usedBlocks)
    this.#delayMs = isStuck ? Math.min(RETRY_MS_MAX, 4 * this.#delayMs + 1) : tunables.shrinkDelayMs
    this.#obstacle = isStuck ? allocator.usedEnd - 1 : undefined
    if (file.blocks >= before) return
    if (!this.#isTooLong(allocator.usedBlocks)) this.#mostDataBlocks = totals.blocks
    log.info({ fromBytes: before * BLOCK_BYTES, toBytes: file.blocks * BLOCK_BYTES }, 'shrank the block file')
  }

  /** Frees up to `blocks` blocks at the end of the file. @returns whether the last used block is now further from the end. */
  async #vacate(blocks: number): Promise<boolean> {
    const { state, transactions } = this.#host
    const { allocator } = state
    const end = allocator.usedEnd
    if (end <= allocator.ceiling) return false
    await new Relocation(this.#host, this.#pacer, Math.max(allocator.ceiling, end - blocks)).run()
    await transactions.checkpoint()
    return allocator.usedEnd < end
  }

  /** Truncates the file after its last used block. @returns whether the shrink may continue. */
  async #cut(): Promise<boolean> {
    const { state, transactions } = this.#host
    const { allocator, file } = state
    while ((await this.#pacer.pause()) && !transactions.failure) {
      // Logged transactions rely on free blocks that the file already has, so they take those blocks first.
      const { cutting } = await transactions.runExclusive(async () => {
        transactions.deferredApply.applyAll()
        const end = Math.max(allocator.usedEnd, allocator.ceiling, file.blocks - CUT_BLOCKS_MAX)
        return { cutting: end < file.blocks ? file.truncate(end) : undefined }
      })
      if (!cutting) return true
      await cutting
    }
    return false
  }
}
