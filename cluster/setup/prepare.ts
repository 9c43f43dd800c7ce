// Prepares the cluster of a directory for its start: makes it, or reads it and compares it with the options. Everything is checked before anything is
// written.

import { SepiolaError } from '../../src/base/mod.ts'
import type { Env } from '../../src/env/mod.ts'
import { assertRunsDaemons, commandWord } from '../../src/env/node/mod.ts'
import { endAbandoned } from '../daemons/process-runner.ts'
import { stopDaemon } from '../daemons/processes.ts'
import { cephNotes } from '../directory/ceph-files.ts'
import { type ClusterLayout, DASHBOARD, daemonsOf, hasCluster, readLayout, writeLayout } from '../directory/layout.ts'
import { daemonState, isAlive } from '../directory/states.ts'
import { type Changes, compare } from './changes.ts'
import { type ClusterOptions, checkChoices, daemonOptions } from './options.ts'
import { assertPorts } from './ports.ts'
import { provision } from './provision.ts'
import { checkS3, s3Notes, s3SettingsOf, useS3Tls } from './s3-settings.ts'
import { placeByTopology } from './topology.ts'

export interface Prepared extends Omit<Changes, 'layout'> {
  readonly layout: ClusterLayout
  /** As it was before; undefined: it is new. */
  readonly before: ClusterLayout | undefined
}

/** In a directory that has been claimed. @throws SepiolaError EINVAL (options), ENOENT (files that they name), EBUSY (a port, or the cluster runs). */
export async function prepare(env: Env, dir: string, asked: ClusterOptions): Promise<Prepared> {
  checkChoices(asked)
  if (asked.mode === 'processes') assertRunsDaemons()
  const options = daemonOptions(asked)
  await checkS3(asked)
  const { tls } = asked
  const module = tls ? await import('./use-tls.ts') : undefined
  if (tls && tls !== true) module?.readTlsFiles(tls)
  const withTls = (layout: ClusterLayout): Promise<ClusterLayout> =>
    useS3Tls(dir, tls && module ? module.useTls(dir, layout, tls) : layout, asked.s3Tls)
  if (!hasCluster(dir)) {
    asked.onProgress?.('creating the cluster')
    const layout = await withTls(await make(env, dir, asked, options))
    return { layout, before: undefined, newOsds: [], gone: [], options: {}, notes: [...s3Notes(layout), ...cephNotes(layout)] }
  }
  asked.onProgress?.('reading the cluster directory')
  const before = readLayout(dir)
  await assertStopped(dir, before)
  const changes = await compare(before, asked, options)
  await assertPorts(changes.layout)
  if (JSON.stringify(changes.layout) !== JSON.stringify(before)) writeLayout(dir, changes.layout)
  return {
    ...changes,
    notes: [...changes.notes, ...s3Notes(changes.layout), ...cephNotes(changes.layout)],
    layout: await withTls(changes.layout),
    before,
  }
}

async function make(env: Env, dir: string, asked: ClusterOptions, options: Changes['options']): Promise<ClusterLayout> {
  const { mode = 'inline' } = asked
  const placement = asked.topology && placeByTopology(asked.topology)
  const osds = placement?.osds.length ?? asked.osds ?? 3
  return provision(env, dir, {
    mons: placement?.mons ?? asked.mons ?? (mode === 'inline' ? 1 : 3),
    osds,
    mds: placement?.mds ?? asked.mds ?? 0,
    rgw: placement?.rgw ?? asked.rgw ?? 1,
    size: asked.size ?? Math.min(3, placement?.domains ?? osds),
    ...(placement ? { placement } : {}),
    store: asked.store ?? (mode === 'inline' ? 'memory' : 'block'),
    temporary: asked.dir === undefined,
    host: asked.host ?? '127.0.0.1',
    portBase: asked.portBase ?? 0,
    s3Port: asked.s3Port ?? 0,
    ...(asked.s3Host === undefined ? {} : { s3Host: asked.s3Host }),
    s3: s3SettingsOf(asked),
    options,
  })
}

/** @throws SepiolaError EBUSY. */
async function assertStopped(dir: string, layout: ClusterLayout): Promise<void> {
  await endAbandoned(dir, layout)
  const running = daemonsOf(layout).filter(({ name }) => isAlive(daemonState(dir, name)))
  if (running.length > 0) {
    throw new SepiolaError(
      'EBUSY',
      `the cluster in ${dir} is already running (${running.map((d) => d.name).join(', ')}): stop it with 'sepiola down --dir ${commandWord(dir)}' first`,
    )
  }
  // It outlives daemons that were all killed.
  await stopDaemon(dir, DASHBOARD)
}
