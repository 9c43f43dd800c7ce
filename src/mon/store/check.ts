// Checks the store of a monitor that is not running, and lets a damaged one go on.
import { pb } from '../../../proto/mod.ts'
import { checkOptions, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { MON_PREFIX, MonStore, storePath } from './store.ts'

export interface MonitorCheck {
  readonly problems: readonly string[]
  readonly repaired: boolean
}

/** Whether a folder is a monitor's. */
export const isMonitorFolder = async (env: Pick<Env, 'disk'>, dataDir: string): Promise<boolean> =>
  (await env.disk.stat(storePath(dataDir))) !== undefined

/** @throws SepiolaError EIO when it lacks what only this monitor knows, EBUSY when the monitor runs. */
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
        `the monitor in ${dataDir} has lost its identity or keys, which a copy of this folder brings back; or, where the others have a quorum, 'sepiola cluster rebuild' makes it anew`,
      )
    }
    await store.repair(pb.MonMap.decode(monmap).mons.length === 1)
    if (failed) throw failed
    return { problems, repaired: true }
  } finally {
    await store.close()
  }
}
