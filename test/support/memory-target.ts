// A backup target in memory. Its files outlive the simulated processes and clusters that use them.
import type { Target } from '../../src/backup/mod.ts'
import { SepiolaError } from '../../src/base/mod.ts'
import type { Env } from '../../src/env/mod.ts'

/** @param env every call waits for a timer of this process, so it changes nothing after the process has been killed. */
export function memoryTarget(files: Map<string, Uint8Array>, env?: Pick<Env, 'timers'>): Target {
  const pause = () => env && new Promise<void>((resolve) => env.timers.after(1, resolve))
  return {
    location: 'memory',
    async list(folder) {
      await pause()
      const inFolder = [...files].filter(([path]) => path.slice(0, Math.max(0, path.indexOf('/'))) === folder)
      return inFolder.map(([path, bytes]) => ({ name: path.slice(path.indexOf('/') + 1), size: bytes.length }))
    },
    async read(path, range) {
      await pause()
      const bytes = files.get(path)
      if (!bytes) throw new SepiolaError('ENOENT', `${path} does not exist`)
      return range ? bytes.slice(range.offset, range.offset + range.length) : bytes.slice()
    },
    async write(path, data) {
      await pause()
      files.set(path, Uint8Array.from(data))
    },
    async remove(path) {
      await pause()
      files.delete(path)
    },
  }
}
