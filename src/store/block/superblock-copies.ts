// The three copies of the superblock. Two are the first blocks of the block file, where one run of bad sectors can destroy both, so the
// third is a record of the KV store. A copy with a valid checksum can still be wrong: a lost write leaves an earlier superblock, and a
// misdirected write can leave that of another store.
import { isError, SepiolaError } from '../../base/mod.ts'
import { type DiskFile, type Kv, MixedFiles } from '../../env/mod.ts'
import { readAround } from './bad-sectors.ts'
import { kvOp } from './checkpoint.ts'
import { seqsIn } from './frame.ts'
import { keyBytes, SUPERBLOCK_KEY } from './keys.ts'
import { BLOCK_BYTES, FILES } from './layout.ts'
import { isSealed, SEAL_BYTES } from './seal.ts'
import { decodeSuperblock, encodeSuperblock, logRun, SUPERBLOCK_COPIES, type Superblock } from './superblock.ts'

/** A copy in the block file, or the reason why it is invalid. */
export type FileCopy = Superblock | Error

export interface ChosenSuperblock {
  readonly superblock: Superblock
  /** The copies in the block file that are invalid or belong to another store. */
  readonly damagedCopies: readonly { copy: number; error: Error }[]
  /** Whether all three copies are equal to `superblock`. */
  readonly copiesAgree: boolean
}

/** Nothing in a block file shows which store it belongs to. Only a repair opens such a store. */
export class LostSuperblocks extends SepiolaError {}

export const isValid = (copy: FileCopy): copy is Superblock => !isError(copy)
const isEqual = (a: Superblock, b: Superblock): boolean => Buffer.compare(encodeSuperblock(a), encodeSuperblock(b)) === 0

/** @throws SepiolaError EINVAL if the only intact copies have a newer format. */
export async function readFileCopies(file: DiskFile): Promise<FileCopy[]> {
  const copies: FileCopy[] = []
  for (let copy = 0; copy < SUPERBLOCK_COPIES; copy++) {
    try {
      copies.push(decodeSuperblock(await file.read(copy * BLOCK_BYTES, BLOCK_BYTES)))
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      copies.push(error)
    }
  }
  const tooNew = copies.find((copy) => copy instanceof SepiolaError && copy.code === 'EINVAL')
  if (tooNew && !copies.some(isValid)) throw tooNew
  return copies
}

/** @returns undefined if the record is damaged, or if only earlier releases have opened the store. */
export function copyIn(kv: Kv): Superblock | undefined {
  const sealed = kv.get(keyBytes(SUPERBLOCK_KEY))
  return sealed && isSealed(SUPERBLOCK_KEY, '', sealed) ? decodeSuperblock(sealed.subarray(0, -SEAL_BYTES)) : undefined
}

/** A superblock changes only when the upgrade from format 1 adds the log, and when the capacity rises. */
function supersedes(a: Superblock, b: Superblock): boolean {
  if (b.logStart === 0 && a.logStart > 0) return true
  return a.logStart === b.logStart && a.logBytes === b.logBytes && a.sizeBytes > b.sizeBytes
}

/** The frames of the log name their store, so they identify a block file that has lost its superblocks. */
async function hasFramesOf(file: DiskFile, superblock: Superblock): Promise<boolean> {
  const { start, count } = logRun(superblock)
  const log = await readAround(file, start, count, () => {})
  return seqsIn(log, superblock.uuid).some((seq) => seq !== undefined)
}

/**
 * Chooses the newest copy that belongs to the KV store.
 * @param uuid the identity that the KV store records.
 * @throws MixedFiles if the block file belongs to another store, SepiolaError EIO if nothing identifies it.
 */
export async function chooseSuperblock(
  { path, blockFile, kv }: { readonly path: string; readonly blockFile: DiskFile; readonly kv: Kv },
  copies: readonly FileCopy[],
  uuid: Uint8Array,
): Promise<ChosenSuperblock> {
  const isOwn = (copy: FileCopy): copy is Superblock => isValid(copy) && Buffer.compare(copy.uuid, uuid) === 0
  const third = copyIn(kv)
  if (!copies.some(isOwn) && !(third && (await hasFramesOf(blockFile, third)))) {
    if (copies.some(isValid)) throw new MixedFiles(`${path}/${FILES.block} and ${path}/${FILES.kv} belong to different stores`)
    throw new LostSuperblocks('EIO', `both superblocks of ${path}/${FILES.block} are missing or damaged`, { cause: copies[0] })
  }
  const own = [...copies.filter(isOwn), ...(third ? [third] : [])]
  const superblock = own.reduce((newest, copy) => (supersedes(copy, newest) ? copy : newest))
  const damagedCopies = copies.flatMap((found, copy) => {
    if (isOwn(found)) return []
    return { copy, error: isValid(found) ? new SepiolaError('EIO', 'the superblock belongs to another store') : found }
  })
  return { superblock, damagedCopies, copiesAgree: own.length > SUPERBLOCK_COPIES && own.every((copy) => isEqual(copy, superblock)) }
}

/**
 * Writes all copies, one at a time, so that a crash tears at most one. A damaged copy comes first, because the other may be the only valid
 * copy. The KV store comes last, so its copy proves that those in the file were durable, and not only in the page cache.
 */
export async function writeCopies(
  { blockFile, kv, damagedCopies }: { readonly blockFile: DiskFile; readonly kv: Kv } & Pick<ChosenSuperblock, 'damagedCopies'>,
  superblock: Superblock,
): Promise<void> {
  const block = encodeSuperblock(superblock)
  const order = new Set([...damagedCopies.map(({ copy }) => copy), ...Array(SUPERBLOCK_COPIES).keys()])
  for (const copy of order) {
    await blockFile.write(copy * BLOCK_BYTES, [block])
    await blockFile.sync()
  }
  await kv.batch([kvOp(SUPERBLOCK_KEY, block)], { sync: true })
}
