// Client-side permission checks for the mount's user, for calls that are served from the cache. The MDS checks every request that it
// receives.
import { Cap } from '../../../proto/mod.ts'
import type { CapTable } from './caps/table.ts'
import { constants } from './constants.ts'
import { Errno } from './errors.ts'
import type { Inode } from './inode.ts'

export interface Credentials {
  readonly uid: number
  readonly gid: number
  readonly gids: readonly number[]
}

export class Permissions {
  readonly #credentials: Credentials
  readonly #caps: CapTable

  constructor(credentials: Credentials, caps: CapTable) {
    this.#credentials = credentials
    this.#caps = caps
  }
  /** `want` is a combination of R_OK, W_OK and X_OK. */
  allows(inode: Inode, want: number): boolean {
    const { uid, gid, gids } = this.#credentials
    const { mode } = inode
    if (uid === 0) return (want & constants.X_OK) === 0 || inode.isDirectory || (mode & 0o111) !== 0
    const shift = uid === inode.uid ? 6 : gid === inode.gid || gids.includes(inode.gid) ? 3 : 0
    return ((mode >> shift) & want) === want
  }
  /** Returns false only if the cached mode denies reading the directory. Without a cached mode, the MDS decides. */
  mayRead(directory: Inode): boolean {
    return !this.#caps.has(directory, Cap.authShared) || this.allows(directory, constants.R_OK)
  }
  /** Returns whether search permission can be checked locally, which is required to use the directory's cached dentries. */
  isKnown(directory: Inode): boolean {
    return this.#credentials.uid === 0 || this.#caps.has(directory, Cap.authShared)
  }
  /** @throws Errno EACCES. */
  mustSearch(directory: Inode): void {
    if (this.#credentials.uid !== 0 && this.#caps.has(directory, Cap.authShared) && !this.allows(directory, constants.X_OK)) {
      throw new Errno('EACCES')
    }
  }
}
