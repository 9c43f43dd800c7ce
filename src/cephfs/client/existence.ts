// The checks that a file still exists, without which its absent objects are not holes. The MDS purges no file on which a client holds a
// cap. A file in a snapshot has no caps, and its data goes with the snapshot.
import { Cap, MdsOp } from '../../../proto/mod.ts'
import { Owner } from '../../librados/pool/holes.ts'
import type { InodeCache } from './caps/inode-cache.ts'
import type { CapTable } from './caps/table.ts'
import type { Inode } from './inode.ts'
import type { Requests } from './requests.ts'

interface Host {
  readonly caps: Pick<CapTable, 'has' | 'acquire' | 'release'>
  readonly inodes: Pick<InodeCache, 'root'>
  readonly requests: Pick<Requests, 'ask'>
}

function headOwner({ caps }: Host, inode: Inode): Owner {
  const check = async (signal: AbortSignal | undefined): Promise<void> => {
    await caps.acquire(inode, Cap.pin, { signal })
    caps.release(inode, Cap.pin)
  }
  return new Owner(check, () => caps.has(inode, Cap.pin))
}

/**
 * The MDS answers ESTALE to every request with the ID of a removed snapshot. The request names the mount's root, because the file may have
 * no inode outside the snapshot.
 */
const snapshotOwner = ({ inodes, requests }: Host, { snapid }: Inode): Owner =>
  new Owner((signal) => requests.ask({ op: MdsOp.getattr, ino: inodes.root?.ino, snapid }, signal))

/** Returns a function that gives the owner of a file's data objects. */
export function fileOwners(host: Host): (inode: Inode) => Owner {
  const owners = new WeakMap<Inode, Owner>()
  return (inode) => {
    let owner = owners.get(inode)
    if (!owner) {
      owner = inode.snapid === 0 ? headOwner(host, inode) : snapshotOwner(host, inode)
      owners.set(inode, owner)
    }
    return owner
  }
}
