// The CLI's librados connection. The global flags select either the data directory of a local cluster or monitor addresses and a keyring.
import { readFileSync } from 'node:fs'
import type { Rados } from '../../librados/mod.ts'
import type { Globals } from './globals.ts'
import { type Connect, UsageError } from './io.ts'

function readCa(path: string): Uint8Array {
  try {
    return readFileSync(path)
  } catch (cause) {
    throw new UsageError(`cannot read --tls-ca ${path}: ${(cause as Error).message}`)
  }
}

/**
 * Returns a connector that opens one shared connection on first use. @throws SepiolaError (no cluster or key, access denied, timeout),
 * UsageError.
 */
export function connector(
  globals: Globals,
  signal?: AbortSignal,
  onWait?: (what: string) => void,
): { connect: Connect; close(): Promise<void>; readonly isAsMachine: () => boolean } {
  let connection: Promise<Rados> | undefined
  let isAsMachine = false
  const open = async (): Promise<Rados> => {
    // Loaded lazily because daemons also start through the CLI and do not need these modules.
    const [{ entity, textOf }, { Rados }, { hasCluster }, { readKey }, { authorityInKeyring }] = await Promise.all([
      import('../../base/mod.ts'),
      import('../../librados/mod.ts'),
      import('../../datadir/layout.ts'),
      import('../../datadir/identity.ts'),
      import('../../datadir/tls.ts'),
    ])
    const { mon, keyring, name, tlsCa, connectTimeoutMs } = globals
    const timeout = connectTimeoutMs === undefined ? {} : { timeoutMs: connectTimeoutMs }
    try {
      entity(name)
    } catch {
      throw new UsageError(`invalid value '${name}' for --name: expected a name such as client.admin`)
    }
    if (mon === undefined) {
      const key = keyring === undefined ? undefined : readKey(keyring, name)
      const rados = await Rados.connect({ dir: globals.dir, name, key, signal, onWait, ...timeout })
      isAsMachine = rados.name !== name
      return rados
    }
    const path = keyring ?? (hasCluster(globals.dir) ? `${globals.dir}/keyring` : undefined)
    const inConf = globals.conf === undefined ? undefined : await (await import('./conf.ts')).credentialsOf(globals.conf, globals)
    const key = inConf ? inConf.key : path === undefined ? undefined : readKey(path, name)
    if (key === undefined) throw new UsageError(inConf?.missingKey ?? '--mon requires --keyring FILE')
    const ca = tlsCa === undefined ? (inConf ? inConf.ca : authorityInKeyring(path as string)) : textOf(readCa(tlsCa))
    return Rados.connect({
      monHosts: mon.split(','),
      name,
      key,
      tls: ca === undefined ? undefined : { ca },
      signal,
      onWait,
      ...timeout,
    })
  }
  return {
    isAsMachine: () => isAsMachine,
    connect: () => (connection ??= open()),
    async close(): Promise<void> {
      await connection?.then((rados) => rados.close()).catch(() => {})
    },
  }
}
