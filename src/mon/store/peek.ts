// Reads the cluster and the epoch of a stopped monitor's newest OSD map.
import { pb } from '../../../proto/mod.ts'
import { fromUtf8 } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { storedMap } from '../core/osdmap/stored-maps.ts'
import { MON_PREFIX } from './records.ts'
import { decodeTransaction, MonStore, storePath } from './store.ts'

export interface MonitorPeek {
  readonly fsid?: string
  readonly epoch?: number
  /** The newest map that an OSD is known to have had. */
  readonly upThru?: number
}

/** The epoch is undefined while the monitor still collects its maps from other daemons. @throws MixedFiles, SepiolaError EIO. */
export async function peekMonitor(env: Pick<Env, 'kv'>, dataDir: string): Promise<MonitorPeek> {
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
    const committed = Number(fromUtf8(last))
    const upThru = (storedMap(store, committed)?.osds ?? []).reduce((newest, osd) => Math.max(newest, osd.upThru), 0)
    return { fsid, epoch: accepted.reduce((a, b) => Math.max(a, b), committed), upThru }
  } finally {
    await store.close()
  }
}
