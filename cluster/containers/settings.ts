// HostSettings: the settings with which programs on the host reach a cluster in a container. They are derived from copies of the
// cluster's layout and keyring, which are kept in a private temporary folder together with ceph.conf.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { StartedTestContainer } from 'testcontainers'
import { isLoopback, SepiolaError } from '../../src/base/mod.ts'
import { type CephAccess, cephAccess, writeCephFiles } from '../../src/datadir/ceph-files.ts'
import { replaceFile } from '../../src/datadir/files.ts'
import { type ClusterLayout, paths, readLayout } from '../../src/datadir/layout.ts'
import { removeEmptyFolder, removeFile } from '../../src/env/node/mod.ts'
import { type Variables, variablesOf } from '../environment.ts'
import { type S3Access, s3Access } from '../s3.ts'
import { runIn } from './commands.ts'
import { S3_PORT } from './options.ts'

export class HostSettings {
  readonly #dir = mkdtempSync(join(tmpdir(), 'sepiola-container-'))
  #layout: ClusterLayout | undefined

  static async copyFrom(container: StartedTestContainer): Promise<HostSettings> {
    const read = (path: (dir: string) => string): Promise<string> => runIn(container, ['sh', '-c', `cat "$SEPIOLA_DIR/${path('')}"`])
    const [layout, keyring] = await Promise.all([read(paths.layout), read(paths.keyring)])
    const settings = new HostSettings()
    const dir = settings.#dir
    process.once('exit', settings.remove)
    replaceFile(paths.layout(dir), layout)
    replaceFile(paths.keyring(dir), keyring)
    settings.#layout = readLayout(dir)
    writeCephFiles(dir, settings.#layout)
    return settings
  }

  /** Returns the layout with the container's gateway at its address on the host. */
  #layoutFor(container: StartedTestContainer): ClusterLayout {
    const layout = this.#layout as ClusterLayout
    // With an IP address, clients do not try IPv6 first, which the engine may not publish.
    const host = container.getHost() === 'localhost' ? '127.0.0.1' : container.getHost()
    return { ...layout, rgws: layout.rgws.map((gateway) => ({ ...gateway, host, port: container.getMappedPort(S3_PORT) })) }
  }

  s3(container: StartedTestContainer): S3Access {
    return s3Access(this.#dir, this.#layoutFor(container))
  }

  /** @throws SepiolaError ENOENT. */
  ceph(container: StartedTestContainer): CephAccess {
    if (isLoopback(container.getHost())) return cephAccess(this.#dir, this.#layoutFor(container))
    const reason = `the daemons advertise 127.0.0.1, but the engine publishes their ports on ${container.getHost()}`
    throw new SepiolaError('ENOENT', `Ceph's clients cannot reach the container: ${reason}; use an engine on this machine`)
  }

  variables(container: StartedTestContainer): Variables {
    const { SEPIOLA_DIR: _, CEPH_CONF, ...forS3 } = variablesOf(this.#dir, this.#layoutFor(container))
    return { ...forS3, ...(CEPH_CONF && isLoopback(container.getHost()) && { CEPH_CONF }) }
  }

  readonly remove = (): void => {
    process.off('exit', this.remove)
    for (const path of [paths.layout, paths.keyring, paths.cephConf, paths.cephKeyring]) removeFile(path(this.#dir))
    removeEmptyFolder(this.#dir)
  }
}
