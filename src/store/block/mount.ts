// Mounts a block store: loads the state at the last checkpoint, replays the log after it, and writes a new checkpoint.
import type { pb } from '../../../proto/mod.ts'
import { type Logger, SepiolaError } from '../../base/mod.ts'
import type { Disk } from '../../env/mod.ts'
import { lostCollection } from '../damage.ts'
import { deleteRanges, kvOp, rangesOfCheckpoint, writeCheckpoint } from './checkpoint.ts'
import { readCheckpoint, type StoreFiles } from './files.ts'
import { damagedLog, type Sequence } from './frame.ts'
import { collectionKey } from './keys.ts'
import type { StoreTunables } from './layout.ts'
import { type LoadResult, loadState } from './load.ts'
import { encodeCollection, wholePart } from './parts.ts'
import { type ReadFrame, readLog, replay } from './replay.ts'
import type { StoreState } from './state.ts'
import { upgrade } from './upgrade/upgrade.ts'

export interface MountResult {
  /** See ObjectStore.flaws. */
  readonly flaws: readonly string[]
  readonly state: StoreState
  /** The sequence number of the checkpoint, which covers all frames in the log. */
  readonly seq: number
}

/** Adjusts the state to the records that survive. @returns descriptions of the damage. */
async function acceptLosses({ state, damaged, damagedCollections, lostParts, objects, blocks }: LoadResult): Promise<string[]> {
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
  state.cache.hasSeenDamage = flaws.length > 0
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
  // The writes of a killed process may not be durable yet.
  const cut = { seq: lastSeq, placed: last?.seq === lastSeq ? last.placed : [], durable: state.file.sync() }
  await writeCheckpoint(state, from.seq, cut, async () => {})
}

/** @throws SepiolaError EIO, ENOSPC. */
export async function mountState(disk: Disk, opened: StoreFiles, tunables: StoreTunables, log: Logger): Promise<MountResult> {
  const files = { ...opened, superblock: await upgrade(disk, opened, log) }
  const checkpoint = await readCheckpoint(files.kv)
  const loaded = await loadState(disk, files, tunables, log)
  const { state } = loaded
  const found = await readLog(state, checkpoint)
  const { frames, lastSeq } = found
  if (found.missing !== undefined)
    throw new SepiolaError('EIO', `the log is damaged: ${damagedLog(found)}; run 'sepiola objectstore fsck' on this store`)
  const flaws = await acceptLosses(loaded)
  const skipped = await replay(state, frames)
  if (skipped.length > 0) flaws.push(`${skipped.length} logged changes could not be replayed: ${skipped[0]}`)
  for (const { seq, damaged } of frames)
    if (damaged > 0) log.error({ seq, blocks: damaged }, 'data blocks in the log are damaged and cannot be read')
  await checkpointReplayed(state, checkpoint, found)
  if (frames.length > 0) log.info({ frames: frames.length, seq: lastSeq }, 'replayed the log')
  return { state, seq: lastSeq, flaws }
}
