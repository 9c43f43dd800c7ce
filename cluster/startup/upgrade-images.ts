// One-time upgrade of the RBD images of a cluster from an earlier release, so that Ceph's clients can use them.

import { type ClusterLayout, writeLayout } from '../../src/datadir/layout.ts'
import { Rados } from '../../src/librados/mod.ts'

/** The operation timeout. It keeps a pool that is full, paused or without OSDs from blocking startup. */
const OPERATION_MS_MAX = 5000

/** A failure is reported through `warn`, and the upgrade is retried at the next start. */
export async function upgradeClusterImages(dir: string, layout: ClusterLayout, warn: (text: string) => void): Promise<void> {
  if (layout.sharesImages) return
  try {
    const { upgradeImages } = await import('../../src/rbd/mod.ts')
    await using rados = await Rados.connect({ dir, options: { rados_osd_op_timeout_ms: OPERATION_MS_MAX } })
    for (const { name } of rados.listPools()) {
      const io = await rados.openPool(name)
      // Skip the pools of gateways and file systems, which hold very many objects.
      if (!['rgw', 'cephfs'].includes(io.applicationList().join())) await upgradeImages(io)
    }
    writeLayout(dir, { ...layout, sharesImages: true })
  } catch (error) {
    warn(
      `could not upgrade the RBD images: ${(error as Error).message}. Until the next start retries this, Ceph's clients may not see RBD namespaces or the clones in them`,
    )
  }
}
