// Keeps root from writing into the data of another user, such as a service's user, whose daemons could then no longer start.
import { SepiolaError } from '../../base/mod.ts'
import { paths } from '../../datadir/layout.ts'
import { isInImage } from '../../datadir/server-folder.ts'
import { ownerOtherThanRoot } from '../../env/node/service-manager.ts'

/** @throws SepiolaError EACCES if this process runs as root, and another user owns the file. */
export function assertNotRootFor(file: string): void {
  const uid = ownerOtherThanRoot(file)
  if (uid === undefined) return
  throw new SepiolaError(
    'EACCES',
    `cannot run this command as root: ${file} belongs to the user ${uid}, who could not use the files that root creates. Run it with "sudo -u '#${uid}'", or make root the owner with 'chown -R'.`,
  )
}

/** As `assertNotRootFor`, before the daemons of a data directory start. The image chooses the user itself, and runs a server as root. */
export function assertNotRootToStart(dir: string): void {
  if (!isInImage(process.env)) assertNotRootFor(paths.layout(dir))
}
