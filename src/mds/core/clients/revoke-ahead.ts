// Revokes in batches. A client that examines the files that another client has just created would wait for one revoke per file. When that
// keeps happening in a dirfrag, the MDS revokes the exclusive bits of further files there, and the holder answers all of them together.
import type { Inode } from '../metadata/inode.ts'
import { EXCLUSIVE } from './cap-rules.ts'
import type { Caps } from './caps.ts'

/** The number of waits in a dirfrag after which a batch is revoked, and the number of files in a batch. */
export const WAITS_PER_BATCH = 16
export const BATCH_FILES_MAX = 256

/** Returns whether a client other than `client` holds exclusive bits on a file, and has not been asked to release them. */
function isHeldExclusively(inode: Inode, client: number): boolean {
  for (const cap of inode.caps.values()) if (cap.client !== client && cap.pending & EXCLUSIVE) return true
  return false
}

/** Called before `client` demands the exclusive bits of a file. A writer keeps its file bits, so it continues to buffer its writes. */
export function revokeAhead(caps: Pick<Caps, 'endExclusion'>, file: Inode, client: number): void {
  const frag = file.dentry?.frag
  if (!frag || !isHeldExclusively(file, client) || ++frag.exclusiveWaits % WAITS_PER_BATCH !== 0) return
  // The awaited file comes first, so that its answer is not delayed by the others.
  caps.endExclusion(file, client)
  let files = 1
  for (const { inode } of frag.dentries.values()) {
    if (!inode || !isHeldExclusively(inode, client)) continue
    caps.endExclusion(inode, client)
    if (++files === BATCH_FILES_MAX) return
  }
}
