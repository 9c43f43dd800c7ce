// Flatten: copies all inherited data into a clone and detaches the clone from its parent.
import { range } from '../../base/mod.ts'
import { objectCount } from '../../librados/mod.ts'
import { RadosError } from '../../librados/types.ts'
import { changeLineage, withLineage } from './lineage.ts'
import { type LongCallOptions, overObjects } from './resize.ts'
import type { ImageSession } from './session.ts'
import { copyUpAbsent } from './writer.ts'

/**
 * Flattens a clone. With deep-flatten, its snapshots are detached too. This is safe because every object of the head was copied up beneath
 * all snapshots when it was created, and absent objects are copied up now.
 * @throws RadosError EINVAL if the image has no parent.
 */
export async function flattenImage(session: ImageSession, options: LongCallOptions = {}): Promise<void> {
  const head = await session.current()
  if (!session.header.parent) throw new RadosError('EINVAL', `cannot flatten image ${session.spec}: it has no parent`)
  const objects = objectCount(head.layout, head.overlap)
  // This runs concurrently with writes, because a copy-up never replaces an existing object.
  await overObjects(range(0, objects), objects, options, (objectNo) =>
    session.write((view) => copyUpAbsent(session, view, objectNo, { signal: options.signal }), options.signal),
  )
  await withLineage(session, options, () =>
    changeLineage(session, ({ parent, snaps }) => ({
      parent: parent && { ...parent, headOverlap: undefined },
      snaps: session.has('deep-flatten') ? snaps.map((snap) => ({ ...snap, parentOverlap: undefined })) : snaps,
    })),
  )
}
