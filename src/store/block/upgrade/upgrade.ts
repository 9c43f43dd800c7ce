// The upgrade from format 1 to format 2, which runs when a store is opened and moves the log into the block file. It touches no object, so
// its duration does not depend on the store's size. Each step is durable before the next begins, and the upgrade resumes after a crash.
//   1. Replay the old log and record that in the checkpoint.
//   2. Delete the old log file, which frees space for the new log. Older releases can no longer open the store.
//   3. Append zeros to the block file.
//   4. Update the superblock copies one at a time to use those blocks as the log.
import { causedBy } from '../../../base/causes.ts'
import { type Logger, SepiolaError } from '../../../base/mod.ts'
import type { Disk } from '../../../env/mod.ts'
import { zerosOf } from '../block-file.ts'
import { checkpointOp } from '../checkpoint.ts'
import { readCheckpoint, type StoreFiles } from '../files.ts'
import { damagedLog } from '../frame.ts'
import { BLOCK_BYTES } from '../layout.ts'
import type { Superblock } from '../superblock.ts'
import { writeCopies } from '../superblock-copies.ts'
import { applyOldLog, OLD_LOG_NAME, readOldLog } from './old-log.ts'

/** @returns the format 2 superblock. @throws SepiolaError EIO, ENOSPC. */
export async function upgrade(disk: Disk, files: StoreFiles, log: Logger): Promise<Superblock> {
  const { blockFile, kv } = files
  const checkpoint = await readCheckpoint(kv)
  const isOld = files.superblock.logStart === 0
  if (!isOld && !checkpoint.oldLogDone) return files.superblock
  const superblock = isOld ? await moveLog(disk, files, checkpoint) : files.superblock
  await blockFile.sync()
  await writeCopies(files, superblock)
  await kv.batch([checkpointOp({ seq: (await readCheckpoint(kv)).seq })], { sync: true })
  log.info({ path: files.path }, 'upgraded the store to format 2')
  return superblock
}

async function moveLog(disk: Disk, files: StoreFiles, checkpoint: { seq: number; oldLogDone: boolean }): Promise<Superblock> {
  const { path, blockFile, superblock } = files
  const oldLog = `${path}/${OLD_LOG_NAME}`
  // As long as the file exists, an older release may have written to it again.
  const isThere = (await disk.stat(oldLog)) !== undefined
  if (isThere || !checkpoint.oldLogDone) {
    const found = await readOldLog(disk, files, checkpoint.seq, 'rw')
    if (found.missing !== undefined)
      throw causedBy(new SepiolaError('EIO', `the log is damaged: ${damagedLog(found)}; run 'sepiola objectstore fsck' on this store`), {
        kind: 'repair-advised',
      })
    await applyOldLog(files, found)
    await disk.unlink(oldLog)
  }
  await disk.syncDirectory(path)
  const logStart = Math.min(Math.ceil((await blockFile.size()) / BLOCK_BYTES), superblock.sizeBytes / BLOCK_BYTES)
  await blockFile.write(logStart * BLOCK_BYTES, zerosOf(superblock.logBytes / BLOCK_BYTES))
  return { ...superblock, logStart }
}
