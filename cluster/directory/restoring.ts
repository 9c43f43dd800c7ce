// Puts the folders of a restored state in the place of a cluster's own, so that a crash at any moment leaves the one or the other, whole.
//
//   restoring/   is filled while the cluster may still run; whoever finds it later throws it away
//   restored/    the same, renamed once the daemons have ended: from here on it counts, and whoever finds it finishes the move
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { removeTreeSync, renameOverSync } from '../../src/env/node/mod.ts'
import { syncFolder } from './files.ts'
import { daemonsOf, hasCluster, paths, readLayout } from './layout.ts'

const restored = (dir: string): string => join(dir, 'restored')

/** @param durably false for a directory that is of no use after a power failure. */
export function commitRestore(dir: string, durably: boolean): void {
  renameOverSync(paths.restoring(dir), restored(dir))
  if (durably) syncFolder(dir)
  finishRestore(dir, durably)
}

/** In a directory that has been claimed. */
export function finishRestore(dir: string, durably = true): void {
  removeTreeSync(paths.restoring(dir))
  const from = restored(dir)
  if (!existsSync(from)) return
  if (hasCluster(from)) {
    const staying = daemonsOf(readLayout(from)).map(({ name }) => name)
    const before = hasCluster(dir) ? daemonsOf(readLayout(dir)).map(({ name }) => name) : []
    for (const name of before) if (!staying.includes(name)) removeTreeSync(paths.data(dir, name))
    for (const path of [paths.faults(dir), paths.partition(dir)]) removeTreeSync(path)
    for (const name of readdirSync(from).filter((one) => join(from, one) !== paths.layout(from))) {
      removeTreeSync(join(dir, name))
      renameOverSync(join(from, name), join(dir, name))
    }
    if (durably) syncFolder(dir)
    renameOverSync(paths.layout(from), paths.layout(dir))
    if (durably) syncFolder(dir)
  }
  removeTreeSync(from)
}
