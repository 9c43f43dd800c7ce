// Tries an offline repair on a private copy before it touches the store. A repair takes many steps, and only the last of them may show that
// it cannot succeed. The rehearsal finds that out first, so a repair that fails has changed nothing.
import { existsSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { isExpected, SepiolaError } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import { entriesOf, fileError, isStoreOpen } from '../env/node/mod.ts'
import { StoreCopies } from './store-copies.ts'

/** Opening a store that is in use, or a RocksDB database, fails immediately and says why. A copy of it would not show that. */
export const isRefusedOutright = async (kvFolder: string): Promise<boolean> =>
  existsSync(`${kvFolder}/IDENTITY`) || (await isStoreOpen(kvFolder))

/** Runs work on copies, and removes them. Its errors name the originals. @throws SepiolaError ENOSPC if there is no place for the copies. */
export async function onCopies<T>(work: (copies: StoreCopies) => Promise<T>): Promise<T> {
  let copies: StoreCopies | undefined
  try {
    copies = new StoreCopies('fsck')
    return await work(copies)
  } catch (cause) {
    if (!copies || isExpected(cause, 'ENOSPC', 'EDQUOT')) {
      const advice = "set TMPDIR to a writable folder with space for three times the store's metadata"
      const message = `cannot copy the metadata to ${tmpdir()}, so nothing was changed: ${(cause as Error).message}; ${advice}`
      throw new SepiolaError('ENOSPC', message, { cause })
    }
    if (!(cause instanceof SepiolaError) && (cause as NodeJS.ErrnoException).syscall === undefined) throw cause
    const { code, message } = fileError('cannot copy the metadata', cause)
    throw new SepiolaError(code, copies.describe(message), { cause })
  } finally {
    await copies?.[Symbol.asyncDispose]()
  }
}

/** Adds up the files of the KV stores in a daemon's folder. Their subfolders are left out, because a store opens without its copies. */
function metadataBytes(folder: string): number {
  const stores = entriesOf(folder).flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : []))
  const files = stores.flatMap((store) => entriesOf(store).flatMap((entry) => (entry.isFile() ? join(store, entry.name) : [])))
  return files.reduce((sum, file) => sum + statSync(file).size, 0)
}

/**
 * Runs a repair on a copy of a daemon's store.
 * @throws what the repair throws, with the original's paths, and SepiolaError ENOSPC if the store's disk lacks the space that it has taken.
 */
export async function rehearse<T>(kind: 'osd' | 'mon', folder: string, repair: (env: Env, copy: string) => Promise<T>): Promise<T> {
  const { result, neededBytes, freeBytes } = await onCopies(async (copies) => {
    const copy = kind === 'osd' ? await copies.ofOsd(folder) : copies.ofMonitor(folder)
    const before = metadataBytes(copy)
    const result = await repair(copies.env, copy)
    const place = [join(folder, kind === 'osd' ? 'db' : 'store.db'), folder].find((path) => existsSync(path)) ?? dirname(folder)
    return { result, neededBytes: metadataBytes(copy) - before, freeBytes: (await copies.env.disk.space(place)).freeBytes }
  })
  if (neededBytes <= freeBytes) return result
  throw new SepiolaError(
    'ENOSPC',
    `the repair of ${folder} needs at least ${neededBytes} bytes, but its disk has ${freeBytes} free, so nothing was changed; free some space, and run it again`,
  )
}
