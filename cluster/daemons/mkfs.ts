// The stores of new monitors and OSDs. Each daemon makes its own when it first starts, so that all are made at once and nobody else loads
// what that takes. `mkfs.json` in its folder asks for it: a store that is missing without it has been lost, and is not made anew.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { daemonContents, MARK } from '../../src/datadir/contents.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { type ClusterLayout, type DaemonId, paths } from '../../src/datadir/layout.ts'
import type { Env } from '../../src/env/mod.ts'
import { removeContents, removeFile } from '../../src/env/node/mod.ts'
import type { MonMapSeed } from '../../src/mon/mod.ts'
import { parseKeyring } from '../../src/msg/mod.ts'

/** What a monitor is born with, and the layout does not say. */
export interface MonitorSeed {
  readonly monmap: MonMapSeed
  /** Of `mon.` and the entities that the cluster is born with. */
  readonly keyring: string
  /** It takes the place of one that has voted: see `mkfsMonitor`. */
  readonly hasForgotten?: boolean
}

/** Has the daemon make its store when it starts. */
export function requestMkfs(dir: string, daemon: string, write = writeFileDurably, seed?: MonitorSeed): void {
  write(paths.mkfs(dir, daemon), JSON.stringify(seed ?? {}))
}

/** Makes the store if that has been asked for and not been finished. */
export async function mkfsIfNew(env: Env, dir: string, layout: ClusterLayout, { kind, id, name }: DaemonId): Promise<void> {
  const request = paths.mkfs(dir, name)
  if (!existsSync(request)) return
  const dataDir = paths.data(dir, name)
  // What an attempt that did not end has left.
  removeContents(dataDir, daemonContents[kind], [paths.daemonKeyring(dir, name), request, join(dataDir, MARK)])
  if (kind === 'mon') {
    const { monmap, keyring, hasForgotten } = JSON.parse(readFileSync(request, 'utf8')) as MonitorSeed
    const { mkfsMonitor } = await import('../../src/mon/mod.ts')
    // In the monitors' configuration these would hide the next restore.
    const { mon_restored_ms: _mon, mds_restored_ms: _mds, ...initialConfig } = layout.options
    await mkfsMonitor({ env, dataDir, name: id, monmap, keyring: parseKeyring(keyring), initialConfig, hasForgotten })
  }
  const osd = kind === 'osd' ? layout.osds.find((one) => String(one.id) === id) : undefined
  if (osd) {
    const { mkfsOsd } = await import('../../src/osd/mod.ts')
    const sizeBytes = Number(layout.options['bluestore_block_size_bytes'] ?? 0)
    await mkfsOsd({ env, dataDir, id: osd.id, fsid: layout.fsid, uuid: osd.uuid, store: layout.store, sizeBytes })
  }
  removeFile(request)
  // The request must not come back with a power failure, once the store holds what has been acknowledged.
  await env.disk.syncDirectory(dataDir)
}
