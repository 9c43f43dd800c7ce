// Clones an image: the new one shows a snapshot until it is written to.
import { checkOptions } from '../../base/mod.ts'
import { ImageFeature, OpFeature } from '../../ceph/encoding/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { findSnap } from '../image/session.ts'
import { type CloneFormat, joinParent, leaveParent } from '../records/children.ts'
import { idOf } from '../records/directory.ts'
import { DEFAULT_FEATURES, type FeatureName, featureNames } from '../records/features.ts'
import { readHeader } from '../records/header.ts'
import { CREATE_OPTIONS, type CreateOptions, createImage } from './create.ts'

export interface CloneOptions extends CreateOptions {
  /** 1, the default within a namespace: the snapshot must be protected. 2: it need not be, and may be removed before its clones. */
  cloneFormat?: CloneFormat | undefined
}

/** @returns the clone's id. @throws RadosError ENOENT, EINVAL (not protected), EEXIST. */
export async function cloneImage(
  parentIo: IoCtx,
  parentName: string,
  snapshot: string,
  io: IoCtx,
  name: string,
  given: CloneOptions = {},
): Promise<string> {
  checkOptions(given, { ...CREATE_OPTIONS, cloneFormat: 'number' })
  const { cloneFormat, ...options } = given
  const spec = `${parentIo.poolName}/${parentName}`
  const imageId = await idOf(parentIo, parentName)
  const crosses = parentIo.namespace !== io.namespace
  // librbd looks for clones of format 1 in the parent's namespace alone.
  if (crosses && cloneFormat === 1) throw new RadosError('EXDEV', `a clone of ${spec} in another namespace needs clone format 2`)
  const format = cloneFormat ?? (crosses ? 2 : 1)
  const clonableSnap = async () => {
    const header = await readHeader(parentIo, imageId)
    const snap = findSnap(spec, header, snapshot)
    if (!(header.features & ImageFeature.layering)) throw new RadosError('EINVAL', `image ${spec} has no feature layering`)
    if (format === 1 && snap.protection !== 'protected')
      throw new RadosError('EINVAL', `snapshot ${spec}@${snapshot} is not protected: only such are cloned, unless with clone format 2`)
    return { header, snap }
  }
  const { header, snap } = await clonableSnap()
  const parent = { poolId: parentIo.poolId, namespace: parentIo.namespace, imageId, snapId: snap.id, headOverlap: snap.size }
  const inherited = featureNames(header.features).filter((feature) => DEFAULT_FEATURES.includes(feature))
  const features: FeatureName[] = [...new Set<FeatureName>([...(options.features ?? inherited), 'layering'])]
  return createImage(
    io,
    name,
    snap.size,
    { order: header.order, ...options, features },
    {
      parent,
      opFeatures: format === 2 ? OpFeature['clone-child'] : 0,
      metadata: header.metadata,
      register: async (id) => {
        await joinParent(io, parent, id, format)
        // Between the first look and this entry it may have been unprotected; from now on it cannot be.
        if (format === 1) await clonableSnap()
      },
      unregister: (id) => leaveParent(io, parent, id, format),
    },
  )
}
