// The ordinary user as whom the file system's test programs run. Root is never denied anything, and some tests themselves act as 65534.
import { chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { Rados } from '../../src/librados/mod.ts'

const KEYRING = 'ceph.client.admin.keyring'
const IN_PLACE_OF_ROOT = { uid: 4242, gid: 4242 }

export interface FileUser extends Disposable {
  /** Absent if the current user is an ordinary one. */
  readonly ids: typeof IN_PLACE_OF_ROOT | undefined
  /** A private directory of that user, with the cluster's ceph.conf and the admin's key. */
  readonly dir: string
}

/** Also lets every user create files in the root of the file system, as the programs expect. */
export async function fileUserOf(clusterDir: string): Promise<FileUser> {
  await using rados = await Rados.connect({ dir: clusterDir })
  await using fs = await FileSystem.mount(rados)
  await fs.chmod('/', 0o1777)

  const ids = process.getuid?.() === 0 ? IN_PLACE_OF_ROOT : undefined
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  writeFileSync(join(dir, KEYRING), readFileSync(join(clusterDir, KEYRING)))
  writeFileSync(join(dir, 'ceph.conf'), readFileSync(join(clusterDir, 'ceph.conf'), 'utf8').replaceAll(clusterDir, dir))
  if (ids) chownSync(dir, ids.uid, ids.gid)
  return { ids, dir, [Symbol.dispose]: () => rmSync(dir, { recursive: true, force: true }) }
}
