// run/stores: the identities that the files of the stores had at the last start. It shows cheaply whether another program has replaced any
// of them since. A wrong answer costs only time: the daemons check their own stores too.

import { createHash } from 'node:crypto'
import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../base/mod.ts'
import { entriesOf } from '../env/node/mod.ts'
import { replaceFile } from './files.ts'
import { type ClusterLayout, daemonsOf, paths } from './layout.ts'
import { isDenied } from './permissions.ts'

const fileOf = (dir: string): string => join(paths.run(dir), 'stores')
const statOf = (path: string) => statSync(path, { bigint: true, throwIfNoEntry: false })

/** The first page of a block file is its superblock, which names the store and rarely changes. */
function firstPageSum(path: string): string {
  const page = Buffer.alloc(4096)
  const fd = openSync(path, 'r')
  try {
    return createHash('sha256')
      .update(page.subarray(0, readSync(fd, page)))
      .digest('hex')
  } finally {
    closeSync(fd)
  }
}

/** LevelDB writes CURRENT only when it opens a store. */
function stampsOf(dir: string, layout: ClusterLayout): string {
  const lines = daemonsOf(layout).flatMap(({ name }) => {
    const store = paths.orderedStore(dir, name)
    if (store === undefined) return []
    const blockPath = join(paths.data(dir, name), 'block')
    const [current, block] = [statOf(join(store, 'CURRENT')), statOf(blockPath)]
    return `${name} ${current?.ctimeNs ?? 0} ${block?.ino ?? 0} ${block ? firstPageSum(blockPath) : 0}\n`
  })
  return lines.join('')
}

/** An OSD that stops gracefully writes its metadata last, and removes its lock file. */
function isBlockFileTouched(dir: string, osd: string): boolean {
  const [folder, store] = [paths.data(dir, osd), paths.orderedStore(dir, osd) as string]
  const block = statOf(join(folder, 'block'))
  if (!block || existsSync(join(folder, 'lock'))) return false
  return entriesOf(store).every(({ name }) => (statOf(join(store, name))?.ctimeNs ?? 0n) < block.ctimeNs)
}

export function recordStores(dir: string, layout: ClusterLayout): void {
  try {
    if (layout.store === 'block') replaceFile(fileOf(dir), stampsOf(dir, layout))
  } catch (error) {
    // A disk is full or failing. The next start examines the stores.
    logUnless(error, processLog, `cannot write ${fileOf(dir)}`, isMissingPath)
  }
}

export function mayBeReplaced(dir: string, layout: ClusterLayout): boolean {
  try {
    return readFileSync(fileOf(dir), 'utf8') !== stampsOf(dir, layout) || layout.osds.some(({ id }) => isBlockFileTouched(dir, `osd.${id}`))
  } catch (error) {
    logUnless(error, processLog, `cannot compare the stores with ${fileOf(dir)}`, isMissingPath, isDenied)
    return true
  }
}
