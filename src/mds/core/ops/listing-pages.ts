// The pages of a listing for Ceph's clients, which limit a page's size and name the entry after which the listing continues.
import { leafOfName } from '../format/frag.ts'
import { type InodeData, pairsBytes } from '../format/records.ts'
import type { RequestMessage } from '../runtime/ceph-messages.ts'

const PAGE_BYTES_MAX = 512 << 10
/** An upper bound on the encoding of an entry, without its xattrs, settings and symlink. */
const ENTRY_BYTES = 800

/** Returns the dirfrag in which a listing continues. */
export const firstFrag = ({ ceph, frag, after }: RequestMessage, dir: InodeData): number =>
  ceph?.resumesByName ? leafOfName(dir, after) : frag

/** Returns how many of the entries fit into the reply. The first entry always fits. */
export function fittingCount<T>({ ceph, max }: RequestMessage, entries: readonly T[], dataOf: (entry: T) => InodeData): number {
  if (!ceph) return entries.length
  let left = Math.min(ceph.bytesMax || PAGE_BYTES_MAX, PAGE_BYTES_MAX)
  const count = Math.min(entries.length, max || entries.length)
  for (let i = 0; i < count; i++) {
    const { xattrs, settings, symlink } = dataOf(entries[i] as T)
    left -= ENTRY_BYTES + pairsBytes(xattrs) + 8 * xattrs.length + pairsBytes(settings) + 3 * symlink.length
    if (left < 0) return Math.max(i, 1)
  }
  return count
}
