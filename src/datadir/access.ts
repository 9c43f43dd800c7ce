// Client access to the cluster in a data directory: the monitor addresses, a key, and a check that the cluster is running.
import { existsSync, statfsSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { commandWord, spaceOf } from '../env/node/mod.ts'
import { isStarting } from './daemon-state.ts'
import { clientCredentials, readKey } from './identity.ts'
import { followLayout, hasCluster, paths, readLayout } from './layout.ts'
import { assertRunning, describeDown, downMonitors } from './running.ts'
import { dataDirectoryIn } from './server-folder.ts'
import { clientTls } from './tls.ts'

/** The addresses and credentials for a connection. */
export interface Access {
  readonly monHosts: readonly string[]
  readonly name: string
  readonly key: Uint8Array | string
  readonly tls: { readonly ca: string } | undefined
}
/** Values that the caller supplies instead of reading them from the directory. */
type AccessOverrides = Partial<Pick<Access, 'monHosts' | 'key'>> & { readonly signal?: AbortSignal | undefined }

const LOOK_EVERY_MS = 50
/** Daemons release their reserves to keep more than this free. */
const FULL_BYTES = 256 << 10

/**
 * Resolves when a monitor may be reachable. It waits here while the cluster is being created. The connection itself waits for a monitor
 * that is still starting.
 * @throws SepiolaError ENOENT (no cluster or no key), ESHUTDOWN (the cluster is stopped), EIO (its files are damaged).
 */
export async function accessTo(folder: string, name: string, { monHosts, key, signal }: AccessOverrides = {}): Promise<Access> {
  const dir = dataDirectoryIn(resolve(folder))
  while (!hasCluster(dir) && isStarting(dir)) await sleep(LOOK_EVERY_MS, undefined, { signal })
  const layout = readLayout(dir)
  const isUnnamed = key === undefined && name === 'client.admin'
  const who = isUnnamed ? clientCredentials(dir, layout) : { name, key: key ?? readKey(paths.keyring(dir), name) }
  const access = { monHosts: monHosts ?? layout.monHosts, ...who, tls: clientTls(dir, layout) }
  if (!monHosts) await assertRunning(dir, layout)
  return access
}

/**
 * Returns a sentence that names a monitor of the directory whose file system is full. Such a monitor may be unable to reply, so it cannot
 * report that itself.
 */
export function fullDiskNote(folder: string): string | undefined {
  const dir = resolve(folder)
  try {
    const full = readLayout(dir)
      .mons.map(({ id }) => paths.data(dir, `mon.${id}`))
      .find((path) => {
        const space = existsSync(path) ? statfsSync(path) : undefined
        if (!space) return false
        return (space.blocks > 0 && spaceOf(path, space).freeBytes < FULL_BYTES) || (space.files > 0 && space.ffree === 0)
      })
    return full && `the file system of ${full} is full, and the monitor cannot work until there is free space: remove other files from it`
  } catch (error) {
    return logUnless(error, processLog, `cannot measure the free space of ${dir}`, isMissingPath)
  }
}

/** Extends a connection timeout error with the monitors that are down or have a full disk. */
export function withDownMonitors(folder: string, error: SepiolaError): SepiolaError {
  if (error.code !== 'ETIMEDOUT') return error
  const dir = resolve(folder)
  const layout = hasCluster(dir) ? readLayout(dir) : undefined
  const down = layout ? downMonitors(dir, layout) : []
  if (!layout || down.length === 0) {
    const full = fullDiskNote(dir)
    return full === undefined ? error : new SepiolaError('ETIMEDOUT', `${error.message}; ${full}`, { cause: error })
  }
  const name = down[0]?.name
  const total = layout.monHosts.length
  const quorum = 2 * down.length >= total ? `A quorum needs ${Math.floor(total / 2) + 1} of ${total} monitors. ` : ''
  const advice = `Start a monitor with 'sepiola cluster start ${name} --dir ${commandWord(dir)}'`
  return new SepiolaError('ETIMEDOUT', `${error.message} (${describeDown(...down)}). ${quorum}${advice}`, { cause: error })
}

/**
 * Returns a function with which a connected client checks whether the directory's cluster is still running, was stopped, or was removed.
 */
export function presenceCheck(folder: string): () => Promise<'there' | 'removed' | { readonly stopped: string }> {
  const dir = resolve(folder)
  const first = readLayout(dir)
  const layout = followLayout(dir, first)
  return async () => {
    if (layout().fsid !== first.fsid) return 'removed'
    try {
      await assertRunning(dir, layout())
      return 'there'
    } catch (error) {
      return hasCluster(dir) ? { stopped: (error as Error).message } : 'removed'
    }
  }
}
