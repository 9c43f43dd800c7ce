// Subject: what the checks examine. It is the data directory on this machine, the connection to the monitors, or both.
import { existsSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { type DaemonState, daemonState, isAlive } from '../../datadir/daemon-state.ts'
import { assertStatesKnown } from '../../datadir/in-use.ts'
import { type ClusterLayout, daemonsOf, hasCluster, isAmongOthers, paths, readLayout } from '../../datadir/layout.ts'
import type { Monitors } from './monitors.ts'

interface LocalCluster {
  readonly layout: ClusterLayout
  readonly daemons: readonly DaemonState[]
  readonly isRunning: boolean
  readonly isAmongOthers: boolean
}
export interface Folder {
  readonly dir: string
  /** Absent if the folder holds no cluster yet. */
  readonly cluster?: LocalCluster
}
export interface Subject {
  /** Absent for a remote cluster, and if the folder cannot be read. */
  readonly folder: Folder | undefined
  /** Absent if there is no cluster, or if it does not reply. */
  readonly monitors: Monitors | undefined
}

/** @throws if it is unknown whether the folder holds a cluster, or if the cluster's files cannot be read. */
export async function readFolder(given: string): Promise<Folder> {
  const dir = resolve(given)
  // Unlike `hasCluster`, this fails for a folder that is closed to this user.
  statSync(paths.layout(dir), { throwIfNoEntry: false })
  if (!hasCluster(dir)) return { dir }
  const layout = readLayout(dir)
  await assertStatesKnown(dir, layout)
  const daemons = daemonsOf(layout).map(({ name }) => daemonState(dir, name))
  return { dir, cluster: { layout, daemons, isRunning: daemons.some(isAlive), isAmongOthers: isAmongOthers(dir, layout) } }
}

/** Returns the path, or the folder in which it would be created. */
export const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path))
