// The reserve files of monitors and OSDs (src/store/space-reserve.ts). This module creates them in advance and makes startup possible on a
// full file system. Locks and pid files are written before any daemon opens its store, so the space for them is taken from the reserves.
import type { Disk, Env } from '../env/mod.ts'
import { type ClusterLayout, type DaemonId, daemonsOf, hasCluster, paths, readLayout } from './layout.ts'

const START_BYTES = 512 << 10

export async function createReserve(env: Env, dir: string, { store }: ClusterLayout, { name, kind }: DaemonId): Promise<void> {
  if (kind !== 'mon' && !(kind === 'osd' && store === 'block')) return
  const { MON_RESERVE_BYTES, OSD_RESERVE_BYTES, SpaceReserve } = await import('../store/mod.ts')
  await new SpaceReserve(env, paths.data(dir, name)).createInAdvance(kind === 'mon' ? MON_RESERVE_BYTES : OSD_RESERVE_BYTES)
}

export async function freeSpaceToStart(disk: Disk, dir: string): Promise<void> {
  if (!hasCluster(dir)) return
  const isEnough = async (): Promise<boolean> => (await disk.space(dir)).freeBytes >= START_BYTES / 2
  if (await isEnough()) return
  // Loaded late: most commands never need the store.
  const { releaseReserve } = await import('../store/mod.ts')
  const { fileSystem } = await disk.space(dir)
  for (const { name } of daemonsOf(readLayout(dir))) {
    const data = paths.data(dir, name)
    if (!(await disk.stat(data)) || (await disk.space(data)).fileSystem !== fileSystem) continue
    await releaseReserve(disk, data, START_BYTES)
    if (await isEnough()) return
  }
}
