// The log phase of fsck. It overlays the log's contents on the KV store in memory, as a mount would. A repair also writes a checkpoint.
import { SepiolaError, silentLogger } from '../../../base/mod.ts'
import type { Disk } from '../../../env/mod.ts'
import { zerosOf } from '../block-file.ts'
import { rangesOfCheckpoint } from '../checkpoint.ts'
import type { BlocksByNumber } from '../deferred-blocks.ts'
import { readCheckpoint, type StoreFiles } from '../files.ts'
import { damagedLog, type Sequence } from '../frame.ts'
import { STATS_KEY } from '../keys.ts'
import { type KeyRange, KvView } from '../kv-view.ts'
import { DEFAULT_TUNABLES } from '../layout.ts'
import { loadState } from '../load.ts'
import { acceptMixture, findMixture } from '../mixture.ts'
import { CUT_LOG, checkpointReplayed, isLogCut } from '../mount.ts'
import { readLog, replay } from '../replay.ts'
import { encodeTotals } from '../state.ts'
import { logRun } from '../superblock.ts'
import { applyOldLog, OLD_LOG_NAME, readOldLog } from '../upgrade/old-log.ts'

export interface LogOverlay {
  readonly view: KvView
  readonly blocks: BlocksByNumber
  /** The key ranges that count as deleted. */
  readonly ranges: readonly KeyRange[]
  /** The number of frames that the next mount will replay. */
  readonly frames: number
  /** Descriptions of acknowledged changes that cannot be replayed. */
  readonly lost: readonly string[]
  /** What is wrong with the summary at the checkpoint. */
  readonly summaryError?: string | undefined
}

export const emptyOverlay = ({ kv }: StoreFiles): LogOverlay => ({
  view: new KvView(kv),
  blocks: new Map(),
  ranges: [],
  frames: 0,
  lost: [],
})
const gapIn = (log: Sequence<unknown>): string[] => (log.missing === undefined ? [] : [damagedLog(log)])

/** Frames after a gap are discarded, because they would be applied to a state that never existed. @throws SepiolaError EIO. */
export async function overlayLog(disk: Disk, files: StoreFiles, repair: boolean): Promise<LogOverlay> {
  if (files.superblock.logStart === 0) return overlayOldLog(disk, files, repair)
  const checkpoint = await readCheckpoint(files.kv)
  const { state, summaryError } = await loadState(disk, files, DEFAULT_TUNABLES, silentLogger, true)
  const log = await readLog(state, checkpoint, { willCheckpoint: repair })
  const mixture = await findMixture(state, files.path, checkpoint, log)
  const lost = [
    ...(mixture ? [mixture.message] : gapIn(log)),
    ...(await replay(state, log.frames)).map((why) => `cannot replay a logged change: ${why}`),
  ]
  const { start, count } = logRun(files.superblock)
  const isCut = isLogCut(state, files)
  if (isCut) lost.push(CUT_LOG)
  if (repair) {
    if (isCut) await state.file.write(start + count - 1, 1, zerosOf(1))
    await checkpointReplayed(state, checkpoint, log)
    if (mixture || isCut) await acceptMixture(state, log)
    return { ...emptyOverlay(files), lost, summaryError }
  }
  state.cache.makeRecords()
  state.view.put(STATS_KEY, encodeTotals(state.totals))
  const ranges = [...rangesOfCheckpoint(checkpoint), ...state.open.ranges]
  return { view: state.view, blocks: state.open.blocks, ranges, frames: log.frames.length, lost, summaryError }
}

async function overlayOldLog(disk: Disk, files: StoreFiles, repair: boolean): Promise<LogOverlay> {
  const { seq, oldLogDone } = await readCheckpoint(files.kv)
  const nothing = emptyOverlay(files)
  if (!(await disk.stat(`${files.path}/${OLD_LOG_NAME}`))) {
    if (oldLogDone) return nothing
    throw new SepiolaError('EIO', `the store in ${files.path} is damaged: its log file is missing`)
  }
  const log = await readOldLog(disk, files, seq, repair ? 'rw' : 'r')
  const lost = gapIn(log)
  if (repair) {
    await applyOldLog(files, log)
    return { ...nothing, lost }
  }
  for (const [key, value] of log.all.changes) nothing.view.put(key, value)
  return { view: nothing.view, blocks: log.all.blocks, ranges: log.all.ranges, frames: log.count, lost }
}
