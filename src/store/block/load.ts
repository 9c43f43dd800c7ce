// Loads the in-memory state from the records at a checkpoint: collections, the free block map and reference counts. It writes nothing.
//
// A scan of all object records computes this state, and also notices damaged and lost records. The stored summary replaces the scan only if
// something else proves that there are none: the KV store vouches for its records, no checkpoint is lost, and the summary has its sum.
import { type Logger, SepiolaError } from '../../base/mod.ts'
import type { Disk } from '../../env/mod.ts'
import { Damage } from '../damage.ts'
import { Allocator } from './allocator.ts'
import { BlockFile } from './block-file.ts'
import { readTotals, type StoreFiles } from './files.ts'
import {
  type BinaryKey,
  COLLECTION_PREFIX,
  GARBAGE_PREFIX,
  ONODE_PREFIX,
  parseGarbageKey,
  readU64,
  SHARD_PREFIX,
  unbinary,
} from './keys.ts'
import { KvView, records } from './kv-view.ts'
import type { StoreTunables } from './layout.ts'
import { LOST_CHECKPOINT, readMarkers } from './markers.ts'
import { decodeOnode, decodeShard, newOnode, type Onode } from './onode.ts'
import { decodeCollection, rangesOf } from './parts.ts'
import { printable, unseal } from './seal.ts'
import { StoreState, type StoreTotals } from './state.ts'
import { isLayered, type Usage } from './summary/records.ts'
import { correctionsOf, decodeSummary, readSummary } from './summary/stored.ts'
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
  /** What is wrong with a summary that claims to be current. Nothing is lost by that. */
  readonly summaryError: string | undefined
}

const emptyUsage = ({ superblock }: StoreFiles): Usage => ({
  allocator: new Allocator(totalBlocks(superblock), logRun(superblock)),
  shared: new Map(),
  omapUsers: new Map(),
  layered: new Set(),
})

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
  // Nothing looks a key up during the scan, so the filter can count as complete from the start.
  cache.existingKeys.addPage([], true)
  for await (const [key, value] of records(kv, ONODE_PREFIX)) {
    objects++
    parts.add(readU64(key, ONODE_PREFIX.length))
    cache.existingKeys.change(key, true)
    tolerant(key, () => {
      const { onode, blocks: declared } = decodeOnode(unseal(key, value), () => printable(key))
      unmapped += declared
      mark(onode)
      for (const { id } of onode.omapLayers) omapUsers.set(id, (omapUsers.get(id) ?? 0) + 1)
      if (isLayered(onode)) layered.add(key)
    })
  }
  for await (const [key, value] of records(kv, SHARD_PREFIX)) {
    tolerant(key, () => {
      const onode = newOnode(0)
      decodeShard(onode, 0, unseal(key, value), () => printable(key))
      mark(onode)
    })
  }
  return { damaged, lacksShards: unmapped > 0, objects, blocks, parts }
}

/** Returns what a scan finds in an intact store. */
const provenBy = ({ objects, blocks }: StoreTotals): ScanResult => ({ damaged: 0, lacksShards: false, objects, blocks, parts: new Set() })

/** Loads the collections and the ranges that wait for a purge. @returns the collections whose records are damaged. */
async function loadCollections({ view: { kv }, collections, garbage, log }: StoreState): Promise<string[]> {
  const damaged: string[] = []
  for await (const [key, value] of records(kv, COLLECTION_PREFIX)) {
    const cid = unbinary(key.slice(COLLECTION_PREFIX.length))
    try {
      collections.set(cid, decodeCollection(cid, unseal(key, value)))
    } catch (error) {
      if (!(error instanceof Damage)) throw error
      log.error({ cid, error: error.message }, 'the record of a collection is damaged')
      damaged.push(cid)
    }
  }
  for await (const [key] of records(kv, GARBAGE_PREFIX)) {
    const range = parseGarbageKey(key)
    if (range) garbage.push(range)
  }
  return damaged
}

/** @param isCheck reads every object record in any case, compares the summary with them, and does not keep it. @throws SepiolaError EIO. */
export async function loadState(disk: Disk, files: StoreFiles, tunables: StoreTunables, log: Logger, isCheck = false): Promise<LoadResult> {
  const { path, superblock, blockFile, kv } = files
  const view = new KvView(kv, Math.floor(tunables.cacheBytes / 3))
  const { summarySum, ...totals } = await readTotals(kv)
  const [marker, ...staleMarkers] = await readMarkers(view)
  const stored = await readSummary(kv, summarySum)
  const summarized = emptyUsage(files)
  const lapse = staleMarkers.length > 0 ? LOST_CHECKPOINT : stored.lapse
  const damage = lapse === undefined ? (stored.damage ?? decodeSummary(stored, summarized, totals.blocks)) : undefined
  const whyScan = lapse ?? damage ?? (isCheck ? 'the store is being checked' : undefined)
  const usage = whyScan === undefined ? summarized : emptyUsage(files)
  const deferredMaxTransactionBytes = Math.min(tunables.deferredMaxTransactionBytes, superblock.logBytes / 4)
  const state = new StoreState({
    ...usage,
    superblock,
    tunables: { ...tunables, deferredMaxTransactionBytes },
    log,
    file: new BlockFile(blockFile, await blockFile.size(), usage.allocator, disk, path),
    view,
    totals,
  })
  state.marker = marker
  if (whyScan !== undefined && totals.objects > 0) log.info({ why: whyScan, objects: totals.objects }, 'reading every object record')
  const { parts, ...found } = whyScan === undefined ? provenBy(totals) : await rebuildSpace(state)
  const damagedCollections = await loadCollections(state)
  const known = [...state.collections.values()].flatMap((collection) => rangesOf(collection.parts))
  for (const { id } of [...known, ...state.garbage]) parts.delete(id)
  const corrections = whyScan === undefined ? undefined : correctionsOf(stored, usage)
  if (!isCheck && damagedCollections.length === 0 && parts.size === 0) state.summary.keep(stored.sum, corrections)
  const mismatch =
    lapse === undefined && corrections?.size ? `${corrections.size} records of the summary contradict the objects` : undefined
  return { state, ...found, damagedCollections, lostParts: [...parts], staleMarkers, summaryError: damage ?? mismatch }
}
