// `--conf FILE`: reads the cluster's address and credentials from a ceph.conf. The command line takes precedence over the file.
import { logFailure, parseMonHosts, processLog, SepiolaError } from '../../base/mod.ts'
import { type CephClientConf, readCephConf } from '../../datadir/ceph-conf/mod.ts'
import { type ClusterLayout, hasCluster, paths, readLayout } from '../../datadir/layout.ts'
import type { Endpoint } from '../../env/mod.ts'
import type { Globals } from './globals.ts'
import { UsageError } from './io.ts'

/** A file can outlive its cluster, so the same address counts too. Without an fsid, the file may use another name for the host. */
function describes({ fsid, monitors, monHosts }: CephClientConf, layout: ClusterLayout): boolean {
  const own = parseMonHosts(layout.monHosts)
  const isOwn = ({ host, port }: Endpoint): boolean => own.some((one) => one.port === port && (fsid === undefined || one.host === host))
  return fsid === layout.fsid || [...monitors, ...parseMonHosts(monHosts)].some(isOwn)
}

/** Adds the file's monitors to the global flags. @param verb the command, if it acts on the daemons of the data directory. @throws UsageError. */
export async function withConf(globals: Globals, verb?: string): Promise<Globals> {
  const { conf, name, mon, dir } = globals
  if (conf === undefined) return globals
  const found = await readCephConf(conf, name, { hasKey: true, hasMonitors: mon !== undefined }).catch((error: unknown) => {
    throw error instanceof SepiolaError ? new UsageError(`--conf: ${error.message}`) : error
  })
  if (mon !== undefined) return globals
  if (verb !== undefined && hasCluster(dir) && !describes(found, readLayout(dir)))
    throw new UsageError(`'${verb}' acts on the cluster in ${dir}, but --conf ${conf} names another cluster; omit --conf`)
  return { ...globals, mon: found.monHosts.join(','), isMonFromConf: true }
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
  const found = await readCephConf(conf, name, { defaultKeyrings: () => [], hasMonitors: true }).catch(
    logFailure(processLog, `cannot find a keyring through ${conf}`, 'ENOENT'),
  )
  return found?.keyring
}
