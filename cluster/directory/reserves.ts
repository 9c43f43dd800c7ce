// Makes a start possible on a full file system. Locks and pid files are written before any daemon opens its store, so the space for them is taken
// from the reserve files that monitors and OSDs keep (src/store/space-reserve.ts).
import { nodeDisk } from '../../src/env/node/disk/disk.ts'
import { releaseReserve } from '../../src/store/space-reserve.ts'
import { daemonsOf, hasCluster, paths, readLayout } from './layout.ts'

const START_BYTES = 512 << 10

export async function freeSpaceToStart(dir: string): Promise<void> {
  if (!hasCluster(dir)) return
  const isEnough = async (): Promise<boolean> => (await nodeDisk.space(dir)).freeBytes >= START_BYTES / 2
  if (await isEnough()) return
  const { fileSystem } = await nodeDisk.space(dir)
  for (const { name } of daemonsOf(readLayout(dir))) {
    const data = paths.data(dir, name)
    if (!(await nodeDisk.stat(data)) || (await nodeDisk.space(data)).fileSystem !== fileSystem) continue
    await releaseReserve(nodeDisk, data, START_BYTES)
    if (await isEnough()) return
  }
}
