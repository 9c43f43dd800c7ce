// Rebuilds a monitor whose store cannot be repaired. It starts empty, copies the store from the other monitors, and only then joins the
// quorum.

import type { AdminCommand } from '../../src/base/commands/ask.ts'
import { type AbortOptions, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { assertStoresClosed } from '../../src/datadir/in-use.ts'
import { parseDaemonId, paths, readLayout } from '../../src/datadir/layout.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { abortable } from '../abortable.ts'
import { fetchMonMap, monitorsKey, requestMonitorStore } from './monitors.ts'

/**
 * Schedules a monitor's store to be replaced at its next start. `command` needs a quorum without that monitor, and such a quorum has every
 * committed value.
 * @throws SepiolaError EINVAL (it is not a monitor, or is the only monitor), EBUSY (it is running), ENOENT (no monitor has a keyring).
 */
export function rebuildMonitor(dir: string, daemon: string, command: AdminCommand, options?: AbortOptions): Promise<void> {
  return abortable(options, async () => {
    const { kind, name, id } = parseDaemonId(daemon)
    if (kind !== 'mon')
      throw new SepiolaError('EINVAL', `cannot rebuild ${name}: it is not a monitor; to replace an OSD, use 'cluster replace-osd'`)
    if (readLayout(dir).monHosts.length === 1)
      throw new SepiolaError(
        'EINVAL',
        `cannot rebuild ${name}: it is the only monitor, so there is no other copy of its data; stop the cluster and run 'sepiola objectstore fsck ${commandWord(paths.data(dir, name))} --repair'`,
      )
    if (isAlive(daemonState(dir, name)))
      throw new SepiolaError('EBUSY', `${name} is running: stop it first with 'sepiola cluster kill ${name}'`)
    await assertStoresClosed(dir, [name])
    const monmap = await fetchMonMap(command)
    if (!monmap.mons.some((one) => one.name === id))
      throw new SepiolaError('ENOENT', `cannot rebuild ${name}: it is not in the monitor map; 'sepiola mon dump' lists the monitors`)
    requestMonitorStore(dir, id, monmap, monitorsKey(dir))
  })
}
