// Adds a monitor, a metadata server or a gateway while a cluster lives.

import { assertReplaceable, emptyDaemonFolder } from '../../src/datadir/folder-ownership.ts'
import { type AdminCommand, askMonitors, ensureKey } from '../../src/datadir/keys.ts'
import { readLayout, writeLayout } from '../../src/datadir/layout.ts'
import { makeMonitor } from './monitors.ts'
import { resize } from './plan-changes.ts'

/** What `Cluster.start` and `sepiola up` call the file system they make. */
export const FILE_SYSTEM = 'cephfs'

/** Where there has ever been a file system, none is made. */
export async function makeFirstFileSystem(command: AdminCommand): Promise<void> {
  const { next_fscid } = await askMonitors<{ next_fscid: number }>(command, { prefix: 'fs dump' })
  if (next_fscid === 1) await command({ prefix: 'fs volume create', name: FILE_SYSTEM })
}

/**
 * For whoever has claimed the directory. It is part of the cluster's directory once this resolves, and starts like any other.
 * @param id of a monitor. @returns its name. @throws SepiolaError EINVAL, EEXIST, EBUSY.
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
  await ensureKey(dir, name, command)
  if (kind === 'mds') await makeFirstFileSystem(command)
  writeLayout(dir, layout)
  return name
}
