// Recognises a block file that is older or newer than the KV store, as after only one of them was restored from an archive. The sequence
// numbers of the log give the first evidence. A run of bad sectors or a torn write can disturb those too, so each verdict needs evidence that neither
// can produce.
import type { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { MixedFiles } from '../../env/mod.ts'
import { blockChecksum } from './checksum.ts'
import { encodeFrame } from './frame.ts'
import { ONODE_PREFIX } from './keys.ts'
import { records } from './kv-view.ts'
import { BLOCK_BYTES, FILES, TOLERATED_RUN_BLOCKS } from './layout.ts'
import { decodeOnode } from './onode.ts'
import type { LogContents } from './replay.ts'
import { printable, unseal } from './seal.ts'
import type { StoreState } from './state.ts'
import { logRun } from './superblock.ts'

/** The number of objects whose data is compared. The newest objects are chosen, because an older file is most likely to lack them. */
const SAMPLED_OBJECTS = 2048

interface Sample {
  readonly id: number
  readonly blocks: readonly (readonly [block: number, checksum: number])[]
}

/** Returns the first and the last block that each of the newest object records lists. */
async function sampleBlocks({ view }: StoreState): Promise<Map<number, number>> {
  let samples: Sample[] = []
  const newest = (): Sample[] => samples.sort((a, b) => b.id - a.id).slice(0, SAMPLED_OBJECTS)
  for await (const [key, value] of records(view.kv, ONODE_PREFIX)) {
    try {
      const { id, map, checksums, mapped } = decodeOnode(unseal(key, value), () => printable(key)).onode
      const blocks = [0, mapped - 1].flatMap((i) => (map[i] ? [[map[i], checksums[i] as number] as const] : []))
      if (blocks.length > 0 && samples.push({ id, blocks }) > 2 * SAMPLED_OBJECTS) samples = newest()
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
    }
  }
  return new Map(newest().flatMap(({ blocks }) => blocks))
}

/** Whether more data contradicts the metadata than one other bad sector, or the run of bad sectors that has hidden the frames, can explain. */
async function lacksData(state: StoreState): Promise<boolean> {
  const log = logRun(state.superblock)
  let wrong = 0
  for (const [block, checksum] of await sampleBlocks(state)) {
    if (block > log.start - TOLERATED_RUN_BLOCKS && block < log.start + log.count + TOLERATED_RUN_BLOCKS - 1) continue
    let isReadable = true
    const bytes = await state.file.read(block, 1, () => (isReadable = false))
    if (isReadable && (bytes.length < BLOCK_BYTES || blockChecksum(bytes) !== checksum) && ++wrong > 1) return true
  }
  return false
}

/** A file grows ahead of its log with zeros, so a file that ends among the frames has been truncated. */
async function isTruncated({ file, superblock }: StoreState): Promise<boolean> {
  if (file.blocks >= superblock.logStart + superblock.logBytes / BLOCK_BYTES) return false
  return (await file.read(file.blocks - 1, 1, () => {})).some((byte) => byte !== 0)
}

/** The log always holds the checkpoint's frame or a later frame, unless damage or the first write after a mount has destroyed it. */
async function isOlder(state: StoreState, checkpoint: number, { seqs }: LogContents): Promise<boolean> {
  return seqs.length > 0 && seqs.every((seq) => seq < checkpoint) && !(await isTruncated(state)) && (await lacksData(state))
}

/** Only frames that a checkpoint covers are overwritten, and the overwriting begins at the start of the log. A bad sector hides one frame. */
function isNewer({ missing, seqs, firstSeq }: LogContents): boolean {
  return missing !== undefined && (firstSeq ?? 0) > missing && !seqs.includes(missing) && !seqs.includes(missing + 1)
}

/** Call it before the replay. It reads nothing if the log and the checkpoint agree. */
export async function findMixture(
  state: StoreState,
  path: string,
  { seq }: pb.StoreCheckpoint,
  log: LogContents,
): Promise<MixedFiles | undefined> {
  const age = isNewer(log) ? 'newer' : (await isOlder(state, seq, log)) ? 'older' : undefined
  if (age === undefined) return undefined
  const last = log.seqs.reduce((a, b) => Math.max(a, b))
  return new MixedFiles(
    `${path}/${FILES.block} is ${age} than ${path}/${FILES.kv} (the file is at change ${last}, and the metadata at change ${seq})${age === 'older' ? ', or many of its sectors are damaged' : ''}`,
  )
}

/** Makes the log agree with the checkpoint that a repair has written, by logging an empty frame. The data that differs stays unreadable. */
export async function acceptMixture({ file, superblock }: StoreState, { lastSeq }: LogContents): Promise<void> {
  await file.write(superblock.logStart, 1, encodeFrame(superblock.uuid, lastSeq, [], []))
  await file.sync()
}
