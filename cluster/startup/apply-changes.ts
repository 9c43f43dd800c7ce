// Applies changed start options at the monitors when an existing cluster starts.

import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import { isOsdPresent } from '../../src/datadir/disks.ts'
import { removeDaemonFolder } from '../../src/datadir/folder-ownership.ts'
import { entityOf } from '../../src/datadir/keys.ts'
import { type ClusterLayout, parseDaemonId } from '../../src/datadir/layout.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { invalid } from '../config/options.ts'
import { awaitMonitor, makeMonitor } from '../provision/monitors.ts'
import { forgetPurged } from '../provision/osds.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import { FILE_SYSTEM, makeFirstFileSystem } from '../provision/servers.ts'

interface Directory {
  readonly dir: string
  /** The current contents of cluster.json. */
  readonly layout: ClusterLayout
}

/** @throws SepiolaError EINVAL, EBUSY. */
export async function applyChanges(directory: Directory, { gone, options }: PreparedCluster, command: AdminCommand): Promise<void> {
  await forgetPurged(directory.dir, directory.layout, command)
  await removeDaemons(directory, gone, command)
  for (const [name, value] of Object.entries(options)) await command({ prefix: 'config set', who: 'global', name, value: String(value) })
}

/** Adds the monitors that the options ask for, one after another. */
export async function addMonitors(
  directory: Directory,
  { leastMons = 0 }: PreparedCluster,
  command: AdminCommand,
  start: (name: string) => Promise<void>,
): Promise<void> {
  while (directory.layout.mons.length < leastMons) {
    const name = await makeMonitor(directory.dir, command)
    await start(name)
    await awaitMonitor(command, parseDaemonId(name).id)
  }
}

/** The monitors share a key, and an OSD whose disk is missing cannot start anyway. */
export function needsKey({ dir, layout }: Directory, name: string): boolean {
  const { kind } = parseDaemonId(name)
  return kind !== 'mon' && (kind !== 'osd' || isOsdPresent(dir, name, layout))
}

/** Creates the first file system. It runs at every start, so that an interrupted creation is completed. */
export async function makeFileSystem({ mdss }: ClusterLayout, command: AdminCommand): Promise<void> {
  if (mdss.length > 0) await makeFirstFileSystem(command)
}

/**
 * Removes the keys and directories of daemons that the options dropped. @throws SepiolaError EINVAL if the file systems need more metadata
 * servers than remain.
 */
async function removeDaemons({ dir, layout }: Directory, gone: readonly string[], command: AdminCommand): Promise<void> {
  if (gone.some((name) => name.startsWith('mds.'))) {
    const { filesystems } = await ask(command, { prefix: 'fs dump' })
    const ranks = filesystems.reduce((sum, { mdsmap }) => sum + mdsmap.max_mds, 0)
    if (ranks > layout.mdss.length) {
      throw invalid(
        `cannot reduce the metadata servers to ${layout.mdss.length}: the file systems need ${ranks}. Use --mds ${ranks}, or first run 'sepiola fs set ${commandWord(FILE_SYSTEM)} max_mds N' with a lower number`,
      )
    }
  }
  for (const name of gone) {
    await command({ prefix: 'auth rm', entity: entityOf(name) })
    removeDaemonFolder(dir, name)
  }
}
