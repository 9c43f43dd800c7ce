// Snapshots that the previous release takes of a directory with hard links from outside, and checks that they survive an upgrade.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, vi } from 'vitest'
import * as cephfs from '../../src/cephfs/mod.ts'
import type * as librados from '../../src/librados/mod.ts'
import { actorOf, type TreeEntry } from './file-calls.ts'
import { linkFilesInto } from './linked-files.ts'

const POOL = 'added'
const [INSIDE, OUTSIDE] = ['/linked/in', '/linked/out']
/** The files that lose their names in the directory before the upgrade. */
const LEFT = ['removed before', 'moved before']

const describe = (fs: cephfs.FileSystem, path: string) => actorOf(fs, path).calls.describe(path)

export class UpgradeSnapshots {
  readonly #rados: librados.Rados
  readonly #expected = new Map<string, Record<string, TreeEntry>>()
  #change: (fs: cephfs.FileSystem) => Promise<void> = () => Promise.reject(new Error('the files have not been written'))

  constructor(rados: librados.Rados) {
    this.#rados = rados
  }

  /** Writes the files into an added data pool, with the client of the release in `folder`. It also takes and removes a snapshot there. */
  async write(folder: string, dir: string): Promise<void> {
    const load = <T>(entry: string): Promise<T> => import(pathToFileURL(join(folder, 'dist', `${entry}.js`)).href)
    await using rados = await (await load<typeof librados>('librados')).Rados.connect({ dir })
    await rados.createPool(POOL, { pgNum: 1 })
    await rados.monCommand({ prefix: 'fs add_data_pool', fs_name: 'cephfs', pool: POOL })
    await using fs = await (await load<typeof cephfs>('cephfs')).FileSystem.mount(rados)
    for (const path of [INSIDE, OUTSIDE]) await fs.mkdir(path, { recursive: true })
    await vi.waitFor(() => fs.setxattr('/linked', 'ceph.dir.layout.pool', POOL), { timeout: 60_000 })
    await fs.writeFile('/linked/leaked', 'one', { flush: true })
    await fs.mkdir('/linked/.snap/removed')
    await fs.writeFile('/linked/leaked', 'two', { flush: true })
    await fs.rmdir('/linked/.snap/removed')

    this.#change = await linkFilesInto(fs, INSIDE, OUTSIDE)
    for (const name of LEFT) {
      await fs.writeFile(`${OUTSIDE}/${name}`, name)
      await fs.link(`${OUTSIDE}/${name}`, `${INSIDE}/${name}`)
    }
    await fs.mkdir(`${INSIDE}/.snap/old`)
    await fs.unlink(`${INSIDE}/removed before`)
    await fs.rename(`${INSIDE}/moved before`, `${OUTSIDE}/moved before, second name`)
    for (const path of [`${INSIDE}/.snap/old`, INSIDE, OUTSIDE]) this.#expected.set(path, await describe(fs, path))
    expect(Object.keys(this.#expected.get(`${INSIDE}/.snap/old`) ?? {})).toEqual(expect.arrayContaining(LEFT.map((name) => `/${name}`)))
  }

  /** Compares the directories and the snapshots with their last known state, as a new client sees them. */
  async check(): Promise<void> {
    await using fs = await cephfs.FileSystem.mount(this.#rados)
    // An old snapshot finds a file that had lost its name there only while the MDS has the file cached.
    await describe(fs, OUTSIDE)
    for (const [path, expected] of this.#expected) expect(await describe(fs, path), path).toEqual(expected)
  }

  /** Takes a new snapshot, and then changes every file. */
  async snapshotAndChange(name: string): Promise<void> {
    await using fs = await cephfs.FileSystem.mount(this.#rados)
    this.#expected.set(`${INSIDE}/.snap/${name}`, await describe(fs, INSIDE))
    await fs.mkdir(`${INSIDE}/.snap/${name}`)
    await this.#change(fs)
    for (const file of LEFT) await fs.writeFile(`${OUTSIDE}/${file}`, `after ${name}`, { flush: true })
    // The MDS sets a written file's ctime when the writer reports its changes, at the latest when it unmounts.
    await fs.unmount()
    await using reader = await cephfs.FileSystem.mount(this.#rados)
    for (const path of [INSIDE, OUTSIDE]) this.#expected.set(path, await describe(reader, path))
  }

  /** Returns the number of clones that the snapshot which the previous release removed has left. */
  async leakedClones(): Promise<number> {
    await using fs = await cephfs.FileSystem.mount(this.#rados)
    const { ino } = await fs.stat('/linked/leaked')
    return (await (await this.#rados.openPool(POOL)).listSnaps(`${ino.toString(16)}.00000000`)).clones.length
  }
}
