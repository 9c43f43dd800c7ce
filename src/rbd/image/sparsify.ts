// Sparsify: frees the space that zeros occupy in an image, concurrently with writes. The `rbd` object class finds the zeros on the OSD, so
// no data is transferred.
import { Writer } from '../../ceph/encoding/mod.ts'
import { absent, objectCount } from '../../librados/mod.ts'
import { type LongCallOptions, objectsToVisit, overObjects } from './resize.ts'
import type { ImageSession } from './session.ts'
import type { View } from './view.ts'
import { removeObject } from './writer.ts'

const OBJECTS_PER_ROUND = 256

/** Turns zeroed blocks of `blockBytes` bytes into holes. */
export async function sparsifyImage(session: ImageSession, blockBytes: number, { signal, onProgress }: LongCallOptions): Promise<void> {
  const keepingEmpty = new Writer().u64(blockBytes).bool(false).finish()
  // An empty object that overlaps the parent must stay, because it hides the parent's data.
  const isNeedless = async (view: View, objectNo: number): Promise<boolean> =>
    view.parentBytes(objectNo) === 0 && (await absent(view.io.stat(view.oid(objectNo))))?.size === 0
  const objects = objectCount(session.layout, (await session.current()).size)
  for (let from = 0; from < objects; from += OBJECTS_PER_ROUND) {
    const to = Math.min(objects, from + OBJECTS_PER_ROUND)
    const needless: number[] = []
    await overObjects(objectsToVisit(session, from, to), 0, { signal }, (objectNo) =>
      session.write(async (view) => {
        await absent(
          session.dataIo.withFullTry().operate(view.oid(objectNo), (op) => op.assertExists().exec('rbd', 'sparsify', keepingEmpty)),
        )
        if (await isNeedless(view, objectNo)) needless.push(objectNo)
      }),
    )
    const remove = async (objectNo: number): Promise<void> => {
      if (await isNeedless(session.view, objectNo)) await removeObject(session, session.view, objectNo)
    }
    // Block writes, which could otherwise arrive between the check and the removal.
    if (needless.length > 0) await session.exclusive(() => overObjects(needless, 0, {}, remove), { signal })
    onProgress?.(to, objects)
  }
}
