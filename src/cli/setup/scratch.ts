// A temporary cluster in memory, against which a setup file is checked while no server runs. It is empty, or has a copy of the users,
// policies and bucket records of a stopped server, whose own folder is only read.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster, type ClusterLayout, paths } from '../../../cluster/mod.ts'
import { randomSecret, SepiolaError } from '../../base/mod.ts'
import { daemonContents } from '../../datadir/contents.ts'
import { SERVER_ROOT_UID } from '../../datadir/layout.ts'
import { assertReadable } from '../../datadir/permissions.ts'
import { startCommand } from '../../datadir/running.ts'
import { createNodeEnv, isStoreOpen } from '../../env/node/mod.ts'
import type { IoCtx, Rados } from '../../librados/mod.ts'
import { Catalog } from '../../osd/mod.ts'
import { openUnchecked } from '../../rgw/service/admin/open-store.ts'
import { asOperator } from '../../rgw/service/identities/administration.ts'
import { DECLARED_NAMESPACE } from '../../rgw/stored-format.ts'
import { Sources } from '../salvage/sources.ts'

export const SCRATCH_ROOT_KEY = 'sepiola:root'
const OMAP_BATCH = 500

interface Stopped {
  readonly dir: string
  readonly layout: ClusterLayout
}

async function copyRecords({ dir, layout }: Stopped, targets: readonly IoCtx[]): Promise<void> {
  const unreadable = (): SepiolaError =>
    new SepiolaError('EIO', `cannot read all S3 records in ${dir} without its daemons: start it with ${startCommand(dir)}, and check again`)
  await using sources = new Sources([])
  for (const folder of layout.osds.map(({ id }) => paths.data(dir, `osd.${id}`))) {
    if (!existsSync(join(folder, 'block')) || (await isStoreOpen(join(folder, 'db')))) throw unreadable()
    assertReadable(folder, daemonContents.osd, dir)
    await sources.addOsd(folder)
  }
  const isWanted = ({ name }: { readonly name: string }): boolean => targets.some(({ poolName }) => poolName === name)
  const catalog = await Catalog.read(sources.osds, await sources.newStore('catalog'), isWanted)
  if (!catalog.map || catalog.incompletePools().length > 0) throw unreadable()
  for (const target of targets)
    for await (const object of catalog.list(target.poolName, target.namespace, '')) {
      await target.writeFull(object.name, await object.read(0, object.size))
      const entries = await Array.fromAsync(object.omap(''))
      for (let at = 0; at < entries.length; at += OMAP_BATCH) await target.omapSet(object.name, entries.slice(at, at + OMAP_BATCH))
    }
}

/** Without a source, the store has only a root user, whose key is SCRATCH_ROOT_KEY. */
export async function withScratchStore<T>(source: Stopped | undefined, use: (rados: Rados) => Promise<T>): Promise<T> {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 0, cephProtocol: false })
  const rados = await cluster.connect()
  const env = createNodeEnv()
  const store = await openUnchecked(env, rados)
  try {
    const { buckets, users, keys, iam } = store.context.pools
    if (source) await copyRecords(source, [buckets, users, keys, iam, users.withNamespace(DECLARED_NAMESPACE)])
    else
      await asOperator(store).createUser({
        uid: SERVER_ROOT_UID,
        displayName: 'Admin',
        admin: true,
        accessKey: SCRATCH_ROOT_KEY,
        secretKey: randomSecret(env.random),
      })
  } finally {
    await store.stop()
  }
  return await use(rados)
}
