// Makes the store of a monitor anew that nothing can repair. It knows nothing, takes what the others know, and takes part only then.
import { SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { assertStoresClosed } from '../../src/datadir/in-use.ts'
import type { AdminCommand } from '../../src/datadir/keys.ts'
import { parseDaemonId, readLayout } from '../../src/datadir/layout.ts'
import { fetchMonMap, monitorsKey, requestMonitorStore } from './monitors.ts'

/**
 * The monitor's store goes when it starts next; `command` needs a quorum without it, which has whatever was ever committed.
 * @throws SepiolaError EINVAL (no monitor, or the only one), EBUSY (it runs), ENOENT (no monitor has a keyring left).
 */
export async function rebuildMonitor(dir: string, daemon: string, command: AdminCommand): Promise<void> {
  const { kind, name, id } = parseDaemonId(daemon)
  if (kind !== 'mon') throw new SepiolaError('EINVAL', `${name} is no monitor: 'osd purge' and 'cluster add-osd' replace an OSD`)
  if (readLayout(dir).monHosts.length === 1) throw new SepiolaError('EINVAL', `${name} is the only monitor: nobody else knows what it knew`)
  if (isAlive(daemonState(dir, name))) throw new SepiolaError('EBUSY', `${name} runs: end it first, with 'sepiola cluster kill ${name}'`)
  await assertStoresClosed(dir, [name])
  const monmap = await fetchMonMap(command)
  if (!monmap.mons.some((one) => one.name === id)) throw new SepiolaError('ENOENT', `the monitors know no ${name}`)
  requestMonitorStore(dir, id, monmap, monitorsKey(dir))
}
