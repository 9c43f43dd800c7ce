// Reads the cluster and the epoch of a stopped monitor's newest OSD map.
import { pb } from '../../../proto/mod.ts'
import { fromUtf8 } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { MON_PREFIX } from './records.ts'
import { decodeTransaction, MonStore, storePath } from './store.ts'

/** The epoch is undefined while the monitor still collects its maps from other daemons. @throws MixedFiles, SepiolaError EIO. */
export async function peekMonitor(env: Pick<Env, 'kv'>, dataDir: string): Promise<{ fsid?: string; epoch?: number }> {
  const store = await MonStore.open(env, storePath(dataDir), () => {})
  try {
    const [identity, monmap, last] = [store.get(MON_PREFIX, 'identity'), store.newestMonMap(), store.get('osdmap', 'last')]
    if (!identity || !monmap) return {}
    const { fsid } = pb.MonIdentity.decode(identity)
    const { recovery } = pb.MonMap.decode(monmap)
    if (!last || (recovery && !recovery.osdEpoch)) return { fsid }
    // A crash can undo a commit, but not the acceptance before it.
    const { pending } = store.paxosState()
    const accepted = (pending ? decodeTransaction(pending.value) : []).flatMap(
      ({ prefix, key }) => (prefix === 'osdmap' && Number(key)) || [],
    )
    return { fsid, epoch: accepted.reduce((a, b) => Math.max(a, b), Number(fromUtf8(last))) }
  } finally {
    await store.close()
  }
}
