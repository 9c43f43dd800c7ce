// Offline checking and repair of a monitor's store.
import { pb } from '../../../proto/mod.ts'
import { checkOptions, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { MON_PREFIX, MonStore, storePath } from './store.ts'

/** The result of `checkMonitorStore`. */
export interface MonitorCheck {
  readonly problems: readonly string[]
  readonly repaired: boolean
}

/** Returns true if a directory contains a monitor store. */
export const isMonitorFolder = async (env: Pick<Env, 'disk'>, dataDir: string): Promise<boolean> =>
  (await env.disk.stat(storePath(dataDir))) !== undefined

/**
 * Checks the store of a stopped monitor, and repairs it if `repair` is true.
 * @throws SepiolaError EIO if the monitor's identity or keys are lost, EBUSY if the monitor is running.
 */
export async function checkMonitorStore(env: Pick<Env, 'kv'>, dataDir: string, given: { repair?: boolean } = {}): Promise<MonitorCheck> {
  checkOptions(given, { repair: 'boolean' })
  const { repair = false } = given
  const lost: string[] = []
  let failed: Error | undefined
  const options = { onDamage: (what: string) => void lost.push(what), acceptDamage: repair }
  const store = await MonStore.openDamaged(env, storePath(dataDir), (error) => (failed = error), options)
  try {
    const problems = [...lost, ...store.problems()]
    if (problems.length === 0 || !repair) return { problems, repaired: false }
    const monmap = store.newestMonMap()
    if (!monmap || !['identity', 'keyring', 'config'].every((key) => store.get(MON_PREFIX, key))) {
      throw new SepiolaError(
        'EIO',
        `cannot repair the monitor in ${dataDir}: its identity or keys are lost. If the other monitors have a quorum, run 'sepiola cluster rebuild mon.NAME'. Otherwise, restore the whole cluster from a backup`,
      )
    }
    await store.repair(pb.MonMap.decode(monmap).mons.length === 1)
    if (failed) throw failed
    return { problems, repaired: true }
  } finally {
    await store.close()
  }
}
