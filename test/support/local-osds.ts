// Helpers for tests of the path of large data, on which a client borrows the blocks of local OSDs (src/librados/local).
import { DATA, type SimCluster } from '../../cluster/simulation/sim-cluster.ts'
import { limitSlots, type OsdPerfDump, SLOT_BYTES } from '../../src/base/mod.ts'
import type { DiskFile, Env } from '../../src/env/mod.ts'
import type { SimWorld } from '../../src/env/sim/mod.ts'
import type { Rados } from '../../src/librados/mod.ts'

type LoanCounters = NonNullable<OsdPerfDump['loans']>

export const loansOf = async (rados: Rados, osd = 0): Promise<LoanCounters> =>
  ((await rados.tellOsd(osd, { prefix: 'perf dump' })).json as { loans: LoanCounters }).loans

/** Returns the bytes that objects use or could use in a store of a fixed size. Leaked blocks are neither. */
export async function accountedBytes(cluster: SimCluster, osd: number): Promise<number> {
  const { dataBytes, cleanupBytes } = await cluster.osds.get(osd)!.store.space()
  return dataBytes! + cleanupBytes!
}

/** Killed processes never return their slots, and a run must not depend on earlier runs. */
export const allowManySlots = (): void => limitSlots(4096 * SLOT_BYTES)

/** The paths for `useLocalOsds` in a client that has `withBlockFiles`. */
export const blockFilesOf = (osds: readonly number[]): Map<number, string> => new Map(osds.map((id) => [id, `osd.${id}`]))

/**
 * Lets a simulated client read the block files of simulated OSDs, as if they were on its machine.
 * @param delayMs returns how long the next read waits before it looks at the file.
 */
export function withBlockFiles(world: SimWorld, env: Env, delayMs: () => number = () => 1): Env {
  const open = async (machine: string): Promise<DiskFile> => {
    const read: DiskFile['read'] = async (offset, length) => {
      await new Promise<void>((resolve) => env.timers.after(delayMs(), resolve))
      return world.machine(machine).storage.inode(`${DATA}/block`).read(offset, length)
    }
    return { read, close: async () => {} } as DiskFile
  }
  return { ...env, disk: { ...env.disk, open } }
}
