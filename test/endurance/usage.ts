// The descriptors of a process and the disk space of a folder. Requires Linux.
import { lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { isExpected } from '../../src/base/mod.ts'

/** Processes end, and daemons remove files, while they are measured. */
function unlessGone(measure: () => number): number {
  try {
    return measure()
  } catch (error) {
    if (isExpected(error, 'ENOENT', 'ESRCH')) return 0
    throw error
  }
}

export const descriptorsOf = (pid: number): number => unlessGone(() => readdirSync(`/proc/${pid}/fd`).length)

/** Returns the allocated bytes, as `du` does. */
export const diskBytesOf = (path: string): number =>
  unlessGone(() => {
    const stats = lstatSync(path)
    const names = stats.isDirectory() ? readdirSync(path) : []
    return names.reduce((sum, name) => sum + diskBytesOf(join(path, name)), stats.blocks * 512)
  })
