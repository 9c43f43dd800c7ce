// Disk usage as `rbd du` reports it: for each snapshot and the head, the space that it does not share with the previous snapshot.
import type { CallOptions, IoCtx } from '../../librados/types.ts'
import { diffImage } from '../image/diff.ts'
import { ImageSession } from '../image/session.ts'

/** The disk usage of a snapshot or of the image's head. */
export interface Usage {
  /** The snapshot's name, or undefined for the head. */
  readonly snapshot: string | undefined
  readonly snapshotId: number | undefined
  /** The size of the image or snapshot in bytes. */
  readonly provisioned: number
  /** The number of bytes written since the previous snapshot. */
  readonly used: number
}
/** The options of `RBD.usage`. */
export interface UsageOptions extends CallOptions {
  /** Reports only this snapshot. */
  snapshot?: string | undefined
  /** Reports only the usage after this snapshot. */
  fromSnapshot?: string | undefined
  /** If true, counts exact bytes. Otherwise an image with fast-diff is counted in whole objects. */
  exact?: boolean | undefined
}

/** Returns the usage of each snapshot, oldest first, followed by the head. */
export async function imageUsage(
  io: IoCtx,
  name: string,
  id: string,
  { snapshot, fromSnapshot, exact, signal }: UsageOptions = {},
): Promise<Usage[]> {
  const session = await ImageSession.open(io, name, id, { readOnly: true, signal })
  const usages: Usage[] = []
  try {
    const snaps = [...session.snaps].reverse()
    if (snapshot !== undefined) session.snap(snapshot)
    if (fromSnapshot !== undefined) session.snap(fromSnapshot)
    const wholeObject = session.has('fast-diff') && !exact
    let before: string | undefined
    let skip = fromSnapshot !== undefined
    for (const snap of [...snaps, undefined]) {
      const wanted = !skip && (snapshot === undefined || snap?.name === snapshot)
      if (skip && snap?.name === fromSnapshot) skip = false
      if (wanted) {
        const at = snap ? await ImageSession.open(io, name, id, { snapshot: snap.name, signal }) : session
        try {
          let used = 0
          const options = {
            fromSnapshot: snapshot !== undefined && fromSnapshot !== undefined ? fromSnapshot : before,
            wholeObject,
            includeParent: false,
            signal,
          }
          for await (const extent of diffImage(at, options)) if (extent.exists) used += extent.length
          usages.push({ snapshot: snap?.name, snapshotId: snap?.id, provisioned: at.view.size, used })
        } finally {
          if (at !== session) await at.close()
        }
      }
      before = snap?.name
      if (snapshot !== undefined && snap?.name === snapshot) break
    }
    return usages
  } finally {
    await session.close()
  }
}
