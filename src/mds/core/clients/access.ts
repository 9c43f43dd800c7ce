// Path-based access checks against the `mds` caps of a client's key.
import { type MdsCaller, MdsMay, type MdsNewOwner } from '../../../base/mod.ts'
import { STRAY_INO } from '../format/records.ts'
import type { Inode } from '../metadata/inode.ts'
import { WRITE } from './caps.ts'
import type { Session } from './session.ts'

/**
 * Returns the inode's path components. For an unlinked inode, returns its last path, or undefined if it was unlinked under an earlier MDS.
 */
export function pathOf(inode: Inode): readonly string[] | undefined {
  const names: string[] = []
  for (let at: Inode | undefined = inode; at?.dentry; at = at.parent) {
    if (at.lastPath) return [...at.lastPath, ...names]
    if (at.parent?.ino === STRAY_INO) return undefined
    names.unshift(at.dentry.name)
  }
  // The first component is the root's own name.
  return names.slice(1)
}

export function isAllowed(session: Session, inode: Inode, want: number, caller: MdsCaller, newOwner?: MdsNewOwner): boolean {
  const { access } = session
  if (access.isFree(want)) return true
  const path = pathOf(inode)
  if (!path && !session.caps.has(inode.ino)) return false
  const { uid, gid, mode } = inode.data
  return access.allows(want, { path, uid, gid, mode }, caller, newOwner)
}

/** Filters the caps that a client requests or reclaims. Removes the write caps if the key allows no user to write at this path. */
export function allowedCaps(session: Session, inode: Inode, caps: number): number {
  if ((caps & WRITE) === 0 || session.access.isFree(MdsMay.write)) return caps
  return session.access.mayEver(MdsMay.write, pathOf(inode)) ? caps : caps & ~WRITE
}
