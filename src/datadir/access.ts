// Access of clients to the cluster of a directory: the monitors' addresses, a key, and whether any daemon runs at all.
import { existsSync, statfsSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../base/mod.ts'
import { commandWord } from '../env/node/mod.ts'
import { isStarting } from './daemon-state.ts'
import { clientCredentials, readKey } from './identity.ts'
import { followLayout, hasCluster, paths, readLayout } from './layout.ts'
import { assertRunning, downMonitors } from './running.ts'
import { clientTls } from './tls.ts'

/** Whom to connect to, with what. */
export interface Access {
  readonly monHosts: readonly string[]
  readonly name: string
  readonly key: Uint8Array | string
  readonly tls: { readonly ca: string } | undefined
}
/** What the caller has, and the directory need not say. */
type Given = Partial<Pick<Access, 'monHosts' | 'key'>> & { readonly signal?: AbortSignal | undefined }

const LOOK_EVERY_MS = 50
/** Daemons release their reserves to keep more than this free. */
const FULL_BYTES = 256 << 10

/**
 * Resolves when a monitor may answer. One that is being started at this moment is waited for by whoever connects; a cluster that is being made, here.
 * @throws SepiolaError ENOENT (no cluster, no key), ESHUTDOWN (it is stopped), EIO (its files).
 */
export async function accessTo(folder: string, name: string, { monHosts, key, signal }: Given = {}): Promise<Access> {
  const dir = resolve(folder)
  while (!hasCluster(dir) && isStarting(dir)) await sleep(LOOK_EVERY_MS, undefined, { signal })
  const layout = readLayout(dir)
  const isUnnamed = key === undefined && name === 'client.admin'
  const who = isUnnamed ? clientCredentials(dir, layout) : { name, key: key ?? readKey(paths.keyring(dir), name) }
  const access = { monHosts: monHosts ?? layout.monHosts, ...who, tls: clientTls(dir, layout) }
  if (!monHosts) await assertRunning(dir, layout)
  return access
}

/** A sentence that names a monitor of the directory whose file system is full. Such a monitor may be unable to answer, so it cannot report that. */
export function fullDiskNote(folder: string): string | undefined {
  const dir = resolve(folder)
  try {
    const full = readLayout(dir)
      .mons.map(({ id }) => paths.data(dir, `mon.${id}`))
      .find((path) => {
        const space = existsSync(path) ? statfsSync(path) : undefined
        if (!space) return false
        return (space.blocks > 0 && space.bavail * space.bsize < FULL_BYTES) || (space.files > 0 && space.ffree === 0)
      })
    return full && `the file system of ${full} is full, and the monitor cannot work until there is space: remove other files from it`
  } catch {
    return undefined
  }
}

/** An error of whoever tried to connect: where no monitor has answered, with those that are down or have a full disk. */
export function withDownMonitors(folder: string, error: SepiolaError): SepiolaError {
  const dir = resolve(folder)
  const down = error.code === 'ETIMEDOUT' && hasCluster(dir) ? downMonitors(dir, readLayout(dir)) : []
  if (down.length === 0) {
    const full = error.code === 'ETIMEDOUT' ? fullDiskNote(dir) : undefined
    return full === undefined ? error : new SepiolaError('ETIMEDOUT', `${error.message}; ${full}`, { cause: error })
  }
  return new SepiolaError(
    'ETIMEDOUT',
    `${error.message}; ${down.join('; ')}: 'sepiola cluster start ID --dir ${commandWord(dir)}' starts one`,
    {
      cause: error,
    },
  )
}

/** For a client that is connected to the cluster of a directory: asks whether that still runs, has been stopped, or is not there any more. */
export function followFate(folder: string): () => Promise<'there' | 'removed' | { readonly stopped: string }> {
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
