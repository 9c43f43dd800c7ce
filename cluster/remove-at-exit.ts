// Removes the temporary directories of in-process clusters if the program exits without stopping them. No other process would.
import { removeTemporaryCluster } from '../src/datadir/creation.ts'

const directories = new Set<string>()
let isRegistered = false

export function removeAtExit(dir: string): void {
  directories.add(dir)
  if (isRegistered) return
  isRegistered = true
  process.once('exit', () => {
    for (const left of directories) removeTemporaryCluster(left)
  })
}

export const cancelRemovalAtExit = (dir: string): void => void directories.delete(dir)
