// Mounts a block store: loads the state at the last checkpoint, replays the log after it, and writes a new checkpoint. If a frame
// that is still needed is damaged, it keeps the transactions before that frame and reports the loss. Later transactions may depend on the frame.
import type { pb } from '../../../proto/mod.ts'
import type { Logger } from '../../base/mod.ts'
import type { Disk } from '../../env/mod.ts'
import { Damage, lostCollection, UNRECORDED_LOSS } from '../damage.ts'
import { decodeSuspects, encodeSuspects, SUSPECTS, SUSPECTS_MAX } from '../suspects.ts'
import type { ObjectKey } from '../types.ts'
import { zerosOf } from './block-file.ts'
import { deleteRanges, kvOp, rangesOfCheckpoint, writeCheckpoint } from './checkpoint.ts'
import { readCheckpoint, type StoreFiles } from './files.ts'
import { damagedLog, type Sequence } from './frame.ts'
import { collectionKey, metaKey, ONODE_PREFIX, parseOnodeKey } from './keys.ts'
import { FILES as fileNames, type StoreTunables } from './layout.ts'
import { type LoadResult, loadState } from './load.ts'
import { LOST_CHECKPOINT } from './markers.ts'
import { findMixture } from './mixture.ts'
import { encodeCollection, wholePart } from './parts.ts'
import { type LogContents, type ReadFrame, readLog, replay } from './replay.ts'
import type { StoreState } from './state.ts'
import { logRun } from './superblock.ts'
import { writeCopies } from './superblock-copies.ts'
import { upgrade } from './upgrade/upgrade.ts'

export interface MountResult {
  /** See ObjectStore.flaws. */
  readonly flaws: readonly string[]
  /** Descriptions of the damage that the mount has repaired. */
  readonly repairs: readonly string[]
  readonly state: StoreState
  /** The sequence number of the checkpoint, which covers all frames in the log. */
  readonly seq: number
  /** The sequence number of the checkpoint before the replay. */
  readonly replayedFrom: number
}

/** Adjusts the state to the records that survive. @returns descriptions of the damage. */
async function acceptLosses(loaded: LoadResult): Promise<string[]> {
  const { state, damaged, lacksShards, damagedCollections, lostParts, objects, blocks } = loaded
  const { totals, log, view } = state
  const flaws: string[] = []
  if (damaged > 0) flaws.push(`${damaged} metadata records are damaged`)
  if (objects !== totals.objects || blocks !== totals.blocks) {
    const recorded = { objects: totals.objects, blocks: totals.blocks }
    log.error({ objects, blocks, recorded }, 'the records do not add up to the stored totals; run fsck')
    flaws.push(
      `there are records of ${objects} objects in ${blocks} blocks, and there should be of ${recorded.objects} objects in ${recorded.blocks} blocks`,
    )
    Object.assign(totals, { objects, blocks })
  }
  state.cache.hasSeenDamage = lacksShards || flaws.length > 0
  const changes = damagedCollections.map((cid) => kvOp(collectionKey(cid), undefined))
  for (const id of lostParts) {
    const collection = { cid: lostCollection(id), parts: wholePart(id) }
    log.error({ cid: collection.cid }, 'found objects whose collection record is missing')
    state.collections.set(collection.cid, collection)
    changes.push(kvOp(collectionKey(collection.cid), encodeCollection(collection)))
  }
  if (changes.length > 0) await view.kv.batch(changes, { sync: true })
  return flaws
}

/** Writes a checkpoint after a replay. It also covers the sequence numbers of torn frames and of frames after a gap. */
export async function checkpointReplayed(
  state: StoreState,
  from: pb.StoreCheckpoint,
  { frames, lastSeq }: Sequence<ReadFrame>,
): Promise<void> {
  await deleteRanges(state.view.kv, rangesOfCheckpoint(from))
  if (lastSeq === from.seq) return
  const last = frames.at(-1)
  // This sync covers the last frame, which `readLog` has written again if it was not known to be durable.
  const cut = { seq: lastSeq, placed: last?.seq === lastSeq ? last.placed : [], durable: state.file.sync() }
  await writeCheckpoint(state, from.seq, cut, async () => {})
}

function lossIn(found: LogContents): string | undefined {
  if (found.missing !== undefined)
    return `the write-ahead log is damaged (${damagedLog(found)}), so the last writes before a crash are lost`
  if (found.endsAtBadSector) return 'the write-ahead log ends at a bad sector, so the last writes before a crash may be lost'
  const damaged = found.frames.reduce((sum, frame) => sum + frame.damaged, 0)
  return damaged > 0 ? `${damaged} data blocks in the write-ahead log are damaged, so their objects cannot be read` : undefined
}

/**
 * Stores a loss of frames or checkpoints with the checkpoint that removes its traces. @returns the description of this loss, or of an
 * earlier loss that the OSD has not recorded yet, or ''.
 */
function noteLoss({ state: { view, log }, staleMarkers }: LoadResult, found: LogContents, isCut: boolean): string {
  const key = metaKey(UNRECORDED_LOSS)
  const loss = staleMarkers.length > 0 ? LOST_CHECKPOINT : (lossIn(found) ?? (isCut ? CUT_LOG : undefined))
  for (const marker of staleMarkers) view.put(marker, undefined)
  if (loss !== undefined) {
    log.error({ loss }, 'the store has lost logged changes')
    view.put(key, Buffer.from(loss))
  }
  try {
    return Buffer.from(view.get(key) ?? []).toString()
  } catch (error) {
    if (!(error instanceof Damage)) throw error
    return error.message
  }
}

/** A write makes the disk replace a bad sector. It also keeps a discarded frame from returning if the sector becomes readable again. */
async function rewriteBadSectors({ file }: StoreState, path: string, { unreadable }: LogContents): Promise<string[]> {
  if (unreadable.length === 0) return []
  for (const block of unreadable) await file.write(block, 1, zerosOf(1))
  await file.sync()
  return [`${unreadable.length} unreadable blocks of the write-ahead log in ${path}/${fileNames.block}, from block ${unreadable[0]}`]
}

/** @throws MixedFiles, SepiolaError EIO, ENOSPC. */
export async function mountState(disk: Disk, opened: StoreFiles, tunables: StoreTunables, log: Logger): Promise<MountResult> {
  const files = { ...opened, superblock: await upgrade(disk, opened, log) }
  const checkpoint = await readCheckpoint(files.kv)
  const loaded = await loadState(disk, files, tunables, log)
  const { state } = loaded
  const found = await readLog(state, checkpoint, { willCheckpoint: true })
  const mixture = await findMixture(state, files.path, checkpoint, found)
  if (mixture) throw mixture
  if (!files.copiesAgree) await writeCopies(files, files.superblock)
  const repairs = files.damagedCopies.map(({ copy }) => `copy ${copy} of the superblock in ${files.path}/${fileNames.block}`)
  const { frames, lastSeq, torn } = found
  const flaws = await acceptLosses(loaded)
  const skipped = await replay(state, frames)
  if (skipped.length > 0) flaws.push(`${skipped.length} logged changes could not be replayed: ${skipped[0]}`)
  if (torn !== undefined)
    log.warn({ seq: torn }, 'discarded the incomplete last frame of the log; its write was interrupted, or the disk has damaged it')
  const isCut = isLogCut(state, files)
  await noteShortFile(state)
  const loss = noteLoss(loaded, found, isCut)
  if (loss !== '') flaws.push(loss)
  if (flaws.length > 0) state.summary.abandon()
  await checkpointReplayed(state, checkpoint, found)
  if (frames.length > 0) log.info({ frames: frames.length, seq: lastSeq }, 'replayed the log')
  repairs.push(...(await rewriteBadSectors(state, opened.path, found)))
  return { state, seq: lastSeq, replayedFrom: checkpoint.seq, flaws, repairs }
}

/** A block that only the log holds has not been written to its place yet, so that place may be beyond the end. */
const isCutOff = (state: StoreState, block: number): boolean => block >= state.file.blocks && !state.deferred(block)

/** Counts the blocks in use that lie beyond the end of the file. Call it after the replay. */
function countCutOff(state: StoreState): number {
  const { allocator, file, open } = state
  const freed = new Set(open.freed)
  let count = 0
  for (let block = file.blocks; block < allocator.highWater; block++)
    if (allocator.isValid(block) && allocator.isUsed(block) && !freed.has(block) && isCutOff(state, block)) count++
  return count
}

export const CUT_LOG = 'the block file ends before the end of its write-ahead log, so the last writes may be lost'
/** A young file also ends within its log, but then it has no data beyond that. Call it after the replay. */
export function isLogCut(state: StoreState, { superblock }: StoreFiles): boolean {
  const { start, count } = logRun(superblock)
  return state.file.blocks < start + count && countCutOff(state) > 0
}

function earlierSuspects({ view }: StoreState): ObjectKey[] {
  try {
    return decodeSuspects(Buffer.from(view.get(metaKey(SUSPECTS)) ?? []).toString())
  } catch (error) {
    if (!(error instanceof Damage)) throw error
    return []
  }
}

/**
 * Notices a block file that ends before blocks that are in use, as after an interrupted copy. The file's length is the only cheap evidence,
 * and it disappears when the file grows again. The affected objects are therefore recorded before the mount writes to the file.
 * Adds the objects that have lost data to the store's suspects. Call it after the replay. It reads no record if the file is long enough.
 */
async function noteShortFile(state: StoreState): Promise<void> {
  const { cache, file, log, view } = state
  const blocks = countCutOff(state)
  if (blocks === 0) return
  log.error({ fileBlocks: file.blocks, blocks }, 'the block file ends before blocks that are in use, so their data is lost')
  const suspects = new Map(earlierSuspects(state).map((oid) => [JSON.stringify(oid), oid]))
  cache.makeRecords()
  for await (const { key } of view.under(ONODE_PREFIX)) {
    if (suspects.size >= SUSPECTS_MAX) break
    const { onode } = cache.slot(key)
    const oid = parseOnodeKey(key)?.oid
    if (oid && onode?.map.slice(0, onode.mapped).some((block) => block !== 0 && isCutOff(state, block)))
      suspects.set(JSON.stringify(oid), oid)
  }
  const value = Buffer.from(encodeSuspects([...suspects.values()]))
  await view.kv.batch([kvOp(metaKey(SUSPECTS), value)], { sync: true })
  // The replay may have left another value in memory, which the next checkpoint would write.
  view.put(metaKey(SUSPECTS), value)
}
