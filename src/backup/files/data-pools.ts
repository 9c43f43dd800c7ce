// The data pools that were added to a file system. Layouts name them, so a restore of the whole cluster creates them before the files.
import { pb } from '../../../proto/mod.ts'
import { execute } from '../../base/commands/ask.ts'
import { compareUtf8, utf8 } from '../../base/mod.ts'
import { hasCode } from '../errors.ts'
import { monitorsOf } from '../pools/monitors.ts'
import { decodeValue } from '../pools/records.ts'
import { restorePool, restoreQuotas, settingsOf } from '../pools/settings.ts'
import type { CaptureContext, Gap, RestoreContext } from '../section.ts'

const SECTION = 'file-pools/'

export async function captureDataPools(context: CaptureContext, fs: string, ids: readonly number[]): Promise<void> {
  const map = context.rados.osdMap
  const pools = ids.flatMap((id) => map.pools.get(id) ?? []).sort((a, b) => compareUtf8(a.name, b.name))
  await context.section(SECTION + fs, async (writer) => {
    for (const pool of pools) await writer.add({ key: utf8(pool.name), value: pb.BackupPool.encode(settingsOf(map, pool)), chunks: [] })
  })
}

/** Adds the saved pools to the file system, restores its files, and then sets the pools' quotas. */
export async function withDataPools(context: RestoreContext, fs: string, restoreFiles: () => Promise<void>): Promise<void> {
  const pools: pb.BackupPool[] = []
  const onGap = ({ error }: Gap): void => context.lost({ name: `the data pools of file system ${fs}`, reason: error.message })
  for (const section of context.sections(SECTION).filter(({ name }) => name === SECTION + fs))
    for await (const { value } of section.records(undefined, onGap)) pools.push(decodeValue(pb.BackupPool, value))
  for (const saved of pools) {
    await restorePool(context, saved, saved.name)
    await execute(monitorsOf(context), { prefix: 'fs add_data_pool', fs_name: fs, pool: saved.name }).catch((error: unknown) => {
      if (!hasCode(error, 'EINVAL', 'EOPNOTSUPP')) throw error
      context.note(error.message)
    })
  }
  await restoreFiles()
  for (const saved of pools) await restoreQuotas(context, saved, saved.name)
}
