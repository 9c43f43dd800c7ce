// `--conf FILE`: reads the cluster's address and credentials from a ceph.conf. The command line takes precedence over the file.
import { SepiolaError } from '../../base/mod.ts'
import { type CephClientConf, readCephConf } from '../../datadir/ceph-conf/mod.ts'
import { hasCluster, paths, readLayout } from '../../datadir/layout.ts'
import type { Globals } from './globals.ts'
import { UsageError } from './io.ts'

/** Adds the file's monitors to the global flags. @throws UsageError. */
export async function withConf(globals: Globals): Promise<Globals> {
  const { conf, name, mon } = globals
  if (conf === undefined) return globals
  try {
    const { monHosts } = await readCephConf(conf, name, { hasKey: true, hasMonitors: mon !== undefined })
    return { ...globals, mon: mon ?? monHosts.join(',') }
  } catch (error) {
    throw error instanceof SepiolaError ? new UsageError(`--conf: ${error.message}`) : error
  }
}

/**
 * Finds the client's key. If the file names none, the keyring of the data directory applies. Ceph's default keyrings come before it only if
 * the file is that of another cluster. @throws SepiolaError.
 */
export function credentialsOf(conf: string, { dir, name, keyring }: Globals): Promise<CephClientConf> {
  const defaultKeyrings = (ofCeph: string[], fsid: string | undefined): string[] => {
    if (!hasCluster(dir)) return ofCeph
    return fsid === undefined || fsid === readLayout(dir).fsid ? [paths.keyring(dir), ...ofCeph] : [...ofCeph, paths.keyring(dir)]
  }
  return readCephConf(conf, name, { keyring, defaultKeyrings, hasMonitors: true })
}

/** Returns the path of a readable keyring that the file itself names. */
export async function keyringNamedIn(conf: string, name: string): Promise<string | undefined> {
  const found = await readCephConf(conf, name, { defaultKeyrings: () => [], hasMonitors: true }).catch(() => undefined)
  return found?.keyring
}
