// Restores client.admin after an `auth` command has removed, replaced or restricted it. Without that key a server can neither start nor
// accept a command. The manager's key is derived from the monitors' own key, so no command can take it away.
import { execute } from '../../src/base/commands/ask.ts'
import { fromUtf8, MANAGER_ENTITY } from '../../src/base/mod.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { type ClusterLayout, paths } from '../../src/datadir/layout.ts'
import { clientTls, noteAuthority } from '../../src/datadir/tls.ts'
import { Rados } from '../../src/librados/mod.ts'
import { monitorsKey } from './monitors.ts'

const entity = 'client.admin'
const caps = ['mon', 'osd', 'mds', 'mgr'].flatMap((service) => [service, 'allow *'])

/** A removed key is replaced by a new key, so it stays revoked. @throws RadosError. */
export async function restoreAdminKey(dir: string, layout: ClusterLayout): Promise<void> {
  const { managerIdentity } = await import('../../src/mon/mod.ts')
  const { key } = managerIdentity(monitorsKey(dir))
  await using rados = await Rados.connect({ monHosts: layout.monHosts, name: MANAGER_ENTITY, key, tls: clientTls(dir, layout) })
  // This fails if the key has been removed, and the next command then creates it.
  await execute(rados, { prefix: 'auth caps', entity, caps }, { tolerate: 'all' })
  const out = await execute(
    rados,
    { prefix: 'auth get-or-create', entity, caps },
    { explain: ({ outs }) => `cannot restore the key ${entity}: ${outs}` },
  )
  writeFileDurably(paths.keyring(dir), fromUtf8(out))
  noteAuthority(dir, layout)
}
