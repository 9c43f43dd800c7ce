// Brings a store of format 1 to format 2, when it is opened: the log moves into the block file. No object is touched, so it takes the same for
// any store. Each step is durable before the next begins, and whoever opens the store after a crash goes on from there:
//   1. the old log is replayed, and the checkpoint says that it is done
//   2. its file is removed, which gives the room for the new one; from here on no older program opens the store
//   3. zeros are written behind the end of the block file
//   4. one copy of the superblock after the other names them as the log
import { type Logger, SepiolaError } from '../../../base/mod.ts'
import type { Disk } from '../../../env/mod.ts'
import { zerosOf } from '../block-file.ts'
import { checkpointOp } from '../checkpoint.ts'
import { readCheckpoint, type StoreFiles } from '../files.ts'
import { damagedLog } from '../frame.ts'
import { blockBytes } from '../layout.ts'
import { encodeSuperblock, type Superblock, superblockCopies } from '../superblock.ts'
import { applyOldLog, oldLogName, readOldLog } from './old-log.ts'

/** @returns the superblock of format 2. @throws SepiolaError EIO, ENOSPC. */
export async function upgrade(disk: Disk, files: StoreFiles, log: Logger): Promise<Superblock> {
  const { blockFile, kv } = files
  const checkpoint = await readCheckpoint(kv)
  const isOld = files.superblock.logStart === 0
  if (!isOld && !checkpoint.oldLogDone) return files.superblock
  const superblock = isOld ? await moveLog(disk, files, checkpoint) : files.superblock
  // A copy that a crash has torn first: the other is the only good one.
  const isDamaged = (copy: number): number => Number(files.damagedCopies.some((one) => one.copy === copy))
  await blockFile.sync()
  for (const copy of Array.from({ length: superblockCopies }, (_, i) => i).sort((a, b) => isDamaged(b) - isDamaged(a))) {
    await blockFile.write(copy * blockBytes, [encodeSuperblock(superblock)])
    await blockFile.sync()
  }
  await kv.batch([checkpointOp({ seq: (await readCheckpoint(kv)).seq })], { sync: true })
  log.info({ path: files.path }, 'the store has format 2 now')
  return superblock
}

async function moveLog(disk: Disk, files: StoreFiles, checkpoint: { seq: number; oldLogDone: boolean }): Promise<Superblock> {
  const { path, blockFile, superblock } = files
  const oldLog = `${path}/${oldLogName}`
  // While the file is there, an older program may have written to it again.
  const isThere = (await disk.stat(oldLog)) !== undefined
  if (isThere || !checkpoint.oldLogDone) {
    const found = await readOldLog(disk, files, checkpoint.seq, 'rw')
    if (found.missing !== undefined) throw new SepiolaError('EIO', `the log is damaged: ${damagedLog(found)}; run fsck`)
    await applyOldLog(files, found)
    await disk.unlink(oldLog)
  }
  await disk.syncDirectory(path)
  const logStart = Math.min(Math.ceil((await blockFile.size()) / blockBytes), superblock.sizeBytes / blockBytes)
  await blockFile.write(logStart * blockBytes, zerosOf(superblock.logBytes / blockBytes))
  return { ...superblock, logStart }
}
