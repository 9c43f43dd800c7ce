// The first half of a recovery from one monitor: one atomic write makes a stopped monitor the only member of its cluster. When it starts, it
// collects the OSD maps that it lacks (core/recovery/service.ts), and dismisses every earlier monitor that returns (quorum/members.ts).
import { pb } from '../../../proto/mod.ts'
import { fromUtf8, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { addressText, withMembers } from '../core/cluster/membership.ts'
import { entryOf } from '../core/cluster/mon-addresses.ts'
import { isCollectingMaps, LATEST_MONMAP, monMapWrites } from '../core/cluster/monmap.ts'
import type { StoreWrite } from '../core/common/service.ts'
import { isMonitorFolder } from './check.ts'
import { VERSIONS_SKIPPED } from './rebuild.ts'
import { MON_PREFIX } from './records.ts'
import { decodeTransaction, encodeTransaction, MonStore, removedEntry, storePath } from './store.ts'

const MAP_SERVICES = ['monmap', 'osdmap', 'fsmap']

/**
 * Returns the last value that the monitor accepted, because the lost monitors may have committed and acknowledged it. They may also have
 * committed another value in its place, so a value that changes a map is dropped.
 */
function acceptedWrites(store: MonStore): StoreWrite[] {
  const { pending, lastCommitted } = store.paxosState()
  const writes = pending?.version === lastCommitted + 1 ? decodeTransaction(pending.value) : []
  return writes.some(({ prefix }) => MAP_SERVICES.includes(prefix)) ? [] : writes
}

function skippedVersions(store: MonStore): StoreWrite[] {
  const fsmap = pb.FsMap.decode(store.get('fsmap', 'latest') as Uint8Array)
  const config = Number(fromUtf8(store.get('config', 'version') ?? utf8('0')))
  return [
    { op: 'put', prefix: 'fsmap', key: 'latest', value: pb.FsMap.encode({ ...fsmap, epoch: fsmap.epoch + VERSIONS_SKIPPED }) },
    { op: 'put', prefix: 'config', key: 'version', value: utf8(String(config + VERSIONS_SKIPPED)) },
  ]
}

/** Reads the monitors that a stopped monitor knows. @throws SepiolaError ENOENT, EIO if its store is damaged, EBUSY if it is running. */
export async function readMonitorMap(env: Env, dataDir: string): Promise<{ monHosts: string[]; isCollecting: boolean }> {
  if (!(await isMonitorFolder(env, dataDir))) throw new SepiolaError('ENOENT', `${dataDir} has no monitor store; use another monitor`)
  const store = await MonStore.open(env, storePath(dataDir), () => {})
  const map = pb.MonMap.decode(store.newestMonMap() ?? new Uint8Array(0))
  await store.close()
  return { monHosts: map.mons.map(({ addr }) => addressText(addr)), isCollecting: isCollectingMaps(map) }
}

/**
 * Makes a stopped monitor the only monitor. The caller must have made sure that the others have no quorum.
 * @throws SepiolaError EINVAL if the store cannot carry the cluster, EIO if it is damaged, EBUSY if the monitor is running.
 */
export async function recoverMonitorStore(env: Env, dataDir: string, name: string): Promise<void> {
  const failed = Promise.withResolvers<never>()
  const store = await MonStore.open(env, storePath(dataDir), failed.reject)
  try {
    const { lastCommitted, forgot } = store.paxosState()
    const latest = store.get(...LATEST_MONMAP)
    const map = latest && pb.MonMap.decode(latest)
    const own = map && entryOf(map, { name, seat: fromUtf8(store.get(MON_PREFIX, 'seat') ?? utf8('')) })
    const refusal = (why: string): SepiolaError =>
      new SepiolaError('EINVAL', `cannot recover the cluster from mon.${name}: ${why}; use another monitor, or restore a backup`)
    if (!map || forgot || !store.get('fsmap', 'latest')) throw refusal("its store has no complete copy of the cluster's state")
    if (!own || store.get(removedEntry.prefix, removedEntry.key)) throw refusal('it is not a member of the cluster')
    const next = withMembers({ ...map, epoch: map.epoch + VERSIONS_SKIPPED }, [own], env.clock.now())
    const writes = [...acceptedWrites(store), ...skippedVersions(store), ...monMapWrites({ ...next, recovery: { epoch: next.epoch } })]
    await Promise.race([
      failed.promise,
      store.persist({ commits: [{ version: lastCommitted + 1, value: encodeTransaction(writes) }] }, true),
    ])
  } finally {
    await store.close()
  }
}

/** Erases a stopped monitor's copy of the cluster's state. The other monitors must have a quorum without it. @throws SepiolaError EIO. */
export async function discardReplicatedState(env: Env, dataDir: string): Promise<void> {
  const failed = Promise.withResolvers<never>()
  const store = await MonStore.open(env, storePath(dataDir), failed.reject)
  await Promise.race([failed.promise, store.discardReplicatedState()]).finally(() => store.close())
}
