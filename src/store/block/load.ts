// Loads the in-memory state from the records at a checkpoint: collections, the free block map and reference counts. It writes nothing.
import { type Logger, SepiolaError } from '../../base/mod.ts'
import type { Disk, Kv } from '../../env/mod.ts'
import { Damage } from '../damage.ts'
import { Allocator } from './allocator.ts'
import { BlockFile } from './block-file.ts'
import { readTotals, type StoreFiles } from './files.ts'
import {
  afterPrefix,
  type BinaryKey,
  collectionPrefix,
  fromKeyBytes,
  garbagePrefix,
  keyBytes,
  onodePrefix,
  parseGarbageKey,
  readU64,
  shardPrefix,
  unbinary,
} from './keys.ts'
import { KvView } from './kv-view.ts'
import type { StoreTunables } from './layout.ts'
import { readMarkers } from './markers.ts'
import { decodeOnode, decodeShard, newOnode, type Onode } from './onode.ts'
import { decodeCollection, rangesOf } from './parts.ts'
import { printable, unseal } from './seal.ts'
import { StoreState } from './state.ts'
import { logRun, totalBlocks } from './superblock.ts'

interface ScanResult {
  /** The number of damaged object records. */
  readonly damaged: number
  /** Whether the block map of some object is incomplete. */
  readonly lacksShards: boolean
  readonly objects: number
  readonly blocks: number
  /** The IDs of the collection parts that contain objects. */
  readonly parts: Set<number>
}
export interface LoadResult extends Omit<ScanResult, 'parts'> {
  readonly state: StoreState
  readonly damagedCollections: readonly string[]
  /** The parts that contain objects but belong to no collection record. */
  readonly lostParts: readonly number[]
  /** The markers that lost checkpoints should have deleted. */
  readonly staleMarkers: readonly BinaryKey[]
}

export async function* records(kv: Kv, prefix: BinaryKey): AsyncGenerator<[BinaryKey, Uint8Array]> {
  for await (const [key, value] of kv.iterate({ gte: keyBytes(prefix), lt: keyBytes(afterPrefix(prefix)) }))
    yield [fromKeyBytes(key), value]
}

/**
 * Marks the blocks of every block map as used, and collects the parts that contain objects. A damaged record is logged and skipped, so only
 * its own object becomes unreadable.
 */
async function rebuildSpace(state: StoreState): Promise<ScanResult> {
  const {
    allocator,
    cache,
    shared,
    omapUsers,
    layered,
    log,
    view: { kv },
  } = state
  const parts = new Set<number>()
  let objects = 0
  let blocks = 0
  let damaged = 0
  let unmapped = 0
  const mark = (onode: Onode): void => {
    unmapped -= onode.blocks
    for (let i = 0; i < onode.mapped; i++) {
      const block = onode.map[i] as number
      if (block === 0) continue
      if (!allocator.isValid(block)) throw new SepiolaError('EIO', `block ${block} is outside the store`)
      if (allocator.markUsed(block)) blocks++
      else shared.set(block, (shared.get(block) ?? 1) + 1)
    }
  }
  const tolerant = (key: BinaryKey, action: () => void): void => {
    try {
      action()
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      damaged++
      log.error({ key: printable(key), error: error.message }, 'a metadata record is damaged')
    }
  }
  for await (const [key, value] of records(kv, onodePrefix)) {
    objects++
    parts.add(readU64(key, onodePrefix.length))
    cache.noteExists(key)
    tolerant(key, () => {
      const { onode, blocks: declared } = decodeOnode(unseal(key, value), () => printable(key))
      unmapped += declared
      mark(onode)
      for (const { id } of onode.omapLayers) omapUsers.set(id, (omapUsers.get(id) ?? 0) + 1)
      if (onode.omapId !== 0 && onode.omapLayers.length > 0) layered.add(key)
    })
  }
  for await (const [key, value] of records(kv, shardPrefix)) {
    tolerant(key, () => {
      const onode = newOnode(0)
      decodeShard(onode, 0, unseal(key, value), () => printable(key))
      mark(onode)
    })
  }
  return { damaged, lacksShards: unmapped > 0, objects, blocks, parts }
}

/** @throws SepiolaError EIO. */
export async function loadState(disk: Disk, files: StoreFiles, tunables: StoreTunables, log: Logger): Promise<LoadResult> {
  const { path, superblock, blockFile, kv } = files
  const allocator = new Allocator(totalBlocks(superblock), logRun(superblock))
  const deferredMaxTransactionBytes = Math.min(tunables.deferredMaxTransactionBytes, superblock.logBytes / 4)
  const state = new StoreState({
    superblock,
    tunables: { ...tunables, deferredMaxTransactionBytes },
    log,
    file: new BlockFile(blockFile, await blockFile.size(), allocator, disk, path),
    view: new KvView(kv, Math.floor(tunables.cacheBytes / 3)),
    allocator,
    totals: await readTotals(kv),
  })
  const { parts, ...found } = await rebuildSpace(state)
  const damagedCollections: string[] = []
  for await (const [key, value] of records(kv, collectionPrefix)) {
    const cid = unbinary(key.slice(collectionPrefix.length))
    try {
      state.collections.set(cid, decodeCollection(cid, unseal(key, value)))
    } catch (error) {
      if (!(error instanceof Damage)) throw error
      log.error({ cid, error: error.message }, 'the record of a collection is damaged')
      damagedCollections.push(cid)
    }
  }
  for await (const [key] of records(kv, garbagePrefix)) {
    const range = parseGarbageKey(key)
    if (range) state.garbage.push(range)
  }
  const known = [...state.collections.values()].flatMap((collection) => rangesOf(collection.parts))
  for (const { id } of [...known, ...state.garbage]) parts.delete(id)
  const [marker, ...staleMarkers] = await readMarkers(state.view)
  state.marker = marker
  return { state, ...found, damagedCollections, lostParts: [...parts], staleMarkers }
}
