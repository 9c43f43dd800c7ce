// Path-based access checks against the `mds` caps of a client's key.
import { type MdsCaller, MdsMay, type MdsNewOwner } from '../../../base/mod.ts'
import { STRAY_INO } from '../format/records.ts'
import type { Cap, Inode } from '../metadata/inode.ts'
import { CHANGING, EXCLUSIVE, WRITE } from './cap-rules.ts'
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

/** Returns whether some user of the client's key may have this right on the inode. */
export function isEverAllowed({ access }: Session, inode: Inode, want: number): boolean {
  if (access.isFree(want)) return true
  const { uid, gid, mode } = inode.data
  return access.mayEver(want, { path: pathOf(inode), uid, gid, mode })
}

/** Returns whether the client may change the inode by itself, which requires that its key allows every user to change it. */
export const mayChangeAlone = ({ access }: Session, inode: Inode): boolean =>
  access.isFree(MdsMay.write) || access.allowsAnyone(MdsMay.write, pathOf(inode))

/** Filters the caps that a client requests or reclaims. Removes the bits for changes that its key does not allow. */
export function allowedCaps(session: Session, inode: Inode, caps: number): number {
  if ((caps & CHANGING) === 0 || mayChangeAlone(session, inode)) return caps
  return caps & ~(inode.isFile && isEverAllowed(session, inode, MdsMay.write) ? EXCLUSIVE : WRITE | EXCLUSIVE)
}

/** Returns whether the client's key allows everything that it holds of a cap. */
export const isStillAllowed = (session: Session, { inode, issued }: Cap): boolean =>
  isEverAllowed(session, inode, MdsMay.read) && allowedCaps(session, inode, issued) === issued
