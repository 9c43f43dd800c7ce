// Keeps root from writing into the data of another user, such as a service's user, whose daemons could then no longer start.
import { SepiolaError } from '../../base/mod.ts'
import { ownerOtherThanRoot } from '../../env/node/service-manager.ts'

/** @throws SepiolaError EACCES if this process runs as root, and another user owns the file. */
export function assertNotRootFor(file: string): void {
  const uid = ownerOtherThanRoot(file)
  if (uid === undefined) return
  throw new SepiolaError(
    'EACCES',
    `cannot run this command as root: ${file} belongs to the user ${uid}, who could not use the files that root creates. Run it with "sudo -u '#${uid}'".`,
  )
}
