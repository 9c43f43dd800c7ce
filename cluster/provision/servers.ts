// Adds a monitor, a metadata server or a gateway to a running cluster.

import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import { assertReplaceable, emptyDaemonFolder, removeDaemonFolder } from '../../src/datadir/folder-ownership.ts'
import { ensureKey } from '../../src/datadir/keys.ts'
import { readLayout, writeLayout } from '../../src/datadir/layout.ts'
import { makeMonitor } from './monitors.ts'
import { resize } from './plan-changes.ts'

/** The name of the file system that `Cluster.start` and `sepiola up` create. */
export const FILE_SYSTEM = 'cephfs'

/** Creates the file system, unless the cluster has ever had one. */
export async function makeFirstFileSystem(command: AdminCommand): Promise<void> {
  const { next_fscid } = await ask(command, { prefix: 'fs dump' })
  if (next_fscid === 1) await command({ prefix: 'fs volume create', name: FILE_SYSTEM })
}

/**
 * Creates the daemon in the data directory, without starting it. The caller must hold the directory lock.
 * @param id the id for a monitor.
 * @returns the daemon's name.
 * @throws SepiolaError EINVAL, EEXIST, EBUSY.
 */
export async function makeServer(dir: string, kind: 'mon' | 'mds' | 'rgw', command: AdminCommand, id?: string): Promise<string> {
  if (kind === 'mon') return makeMonitor(dir, command, id)
  const before = readLayout(dir)
  const count = before[`${kind}s`].length + 1
  const layout = await (kind === 'mds' ? resize(before, count, undefined) : resize(before, undefined, count))
  const name = `${kind}.${layout[`${kind}s`].at(-1)?.id}`
  assertReplaceable(dir, [name])
  // An earlier daemon of this name may have left a key that the monitors no longer accept.
  emptyDaemonFolder(dir, name)
  await ensureKey(dir, name, command).catch((error: unknown) => {
    removeDaemonFolder(dir, name)
    throw error
  })
  if (kind === 'mds') await makeFirstFileSystem(command)
  writeLayout(dir, layout)
  return name
}
