// Tells the monitors of a cluster that starts what the options have changed of it.

import { removeDaemonFolder } from '../../src/datadir/folder-ownership.ts'
import { type AdminCommand, askMonitors, entityOf } from '../../src/datadir/keys.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import { invalid } from '../config/options.ts'
import { forgetPurged } from '../provision/osds.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import { FILE_SYSTEM, makeFirstFileSystem } from '../provision/servers.ts'

interface Directory {
  readonly dir: string
  /** As it is now. */
  readonly layout: ClusterLayout
}
interface FsDump {
  readonly filesystems: readonly { readonly mdsmap: { readonly max_mds: number } }[]
}

/** @throws SepiolaError EINVAL, EBUSY. */
export async function applyChanges(directory: Directory, { gone, options }: PreparedCluster, command: AdminCommand): Promise<void> {
  await forgetPurged(directory.dir, directory.layout, command)
  await removeDaemons(directory, gone, command)
  for (const [name, value] of Object.entries(options)) await command({ prefix: 'config set', who: 'global', name, value: String(value) })
}

/** At every start: a creation that was interrupted is made good. */
export async function makeFileSystem({ mdss }: ClusterLayout, command: AdminCommand): Promise<void> {
  if (mdss.length > 0) await makeFirstFileSystem(command)
}

/** @throws SepiolaError EINVAL when the file systems need more metadata servers than are left. */
async function removeDaemons({ dir, layout }: Directory, gone: readonly string[], command: AdminCommand): Promise<void> {
  if (gone.some((name) => name.startsWith('mds.'))) {
    const { filesystems } = await askMonitors<FsDump>(command, { prefix: 'fs dump' })
    const ranks = filesystems.reduce((sum, { mdsmap }) => sum + mdsmap.max_mds, 0)
    if (ranks > layout.mdss.length) {
      throw invalid(
        `the file systems have ${ranks} active metadata servers: lower it with 'fs set ${FILE_SYSTEM} max_mds N', or use --mds ${ranks}`,
      )
    }
  }
  for (const name of gone) {
    await command({ prefix: 'auth rm', entity: entityOf(name) })
    removeDaemonFolder(dir, name)
  }
}
