// Re-creates the pools of the gateway and the file system with few placement groups, because each cut is a restart and peering dominates
// its cost.
import { Rados, RadosError } from '../../src/librados/mod.ts'

const DATA_PGS = 2
const FILE_SYSTEM = 'cephfs'

/** Nothing has been written yet, and the gateway is not running. */
export async function shrinkPools(dir: string): Promise<void> {
  const rados = await Rados.connect({ dir })
  const ask = async (args: Readonly<Record<string, unknown>>): Promise<void> => {
    const { rc, outs } = await rados.monCommand(args)
    if (rc < 0) throw RadosError.of(rc, outs)
  }
  await ask({ prefix: 'fs fail', fs_name: FILE_SYSTEM })
  await ask({ prefix: 'fs rm', fs_name: FILE_SYSTEM, yes_i_really_mean_it: true })
  for (const { name } of rados.listPools()) {
    await rados.deletePool(name)
    const application = name.startsWith(FILE_SYSTEM) ? 'cephfs' : 'rgw'
    await rados.createPool(name, { pgNum: name.endsWith('.data') ? DATA_PGS : 1, application })
  }
  await ask({ prefix: 'fs new', fs_name: FILE_SYSTEM, metadata: `cephfs.${FILE_SYSTEM}.meta`, data: `cephfs.${FILE_SYSTEM}.data` })
  await rados.close()
}
