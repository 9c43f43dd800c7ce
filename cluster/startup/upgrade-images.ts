// Makes the images of a cluster of an earlier version fit for Ceph's clients, once.

import { type ClusterLayout, writeLayout } from '../../src/datadir/layout.ts'
import { Rados } from '../../src/librados/mod.ts'

/** A pool that is full, paused or without its OSDs holds the start up no longer. */
const OPERATION_MS_MAX = 5000

/** What fails is told, and tried again at the next start. */
export async function upgradeClusterImages(dir: string, layout: ClusterLayout, warn: (text: string) => void): Promise<void> {
  if (layout.sharesImages) return
  try {
    const { upgradeImages } = await import('../../src/rbd/mod.ts')
    await using rados = await Rados.connect({ dir, options: { rados_osd_op_timeout_ms: OPERATION_MS_MAX } })
    for (const { name } of rados.listPools()) {
      const io = await rados.openPool(name)
      // The pools of gateways and file systems are the ones with very many objects.
      if (!['rgw', 'cephfs'].includes(io.applicationList().join())) await upgradeImages(io)
    }
    writeLayout(dir, { ...layout, sharesImages: true })
  } catch (error) {
    warn(`Ceph's clients may miss images' namespaces and the clones in them until the next start: ${(error as Error).message}`)
  }
}
