// The part of a `join` command that cluster.json does not record. It stays in joining.json until the machine has all its daemons, so that
// `join` without flags finishes a join that has failed or was interrupted.
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { jsonOrUndefined, SepiolaError } from '../../src/base/mod.ts'
import { unlessLost } from '../../src/datadir/bad-sector.ts'
import { hasCluster, paths } from '../../src/datadir/layout.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import type { ClusterOptions } from '../config/options.ts'
import type { Invitation } from './invitation.ts'

export interface UnfinishedJoin extends Pick<ClusterOptions, 'mons' | 'disks' | 'portBase' | 'memoryBytes'> {
  /** Present only if monitors are requested, because the machine's own key cannot add them. */
  readonly invitation?: Invitation | undefined
}

export function unfinishedJoinOf({ mons, disks, portBase, memoryBytes }: ClusterOptions, given: Invitation): UnfinishedJoin {
  const invitation = 'token' in given ? given : { ...given, keyring: resolve(given.keyring), caFile: given.caFile && resolve(given.caFile) }
  return {
    mons,
    disks: disks?.map((path) => resolve(path)),
    portBase,
    memoryBytes: Number.isFinite(memoryBytes) ? memoryBytes : undefined,
    invitation: mons ? invitation : undefined,
  }
}

/** Returns undefined if the directory has no unfinished join. */
export function readUnfinishedJoin(dir: string): UnfinishedJoin | undefined {
  const path = paths.joining(dir)
  if (!hasCluster(dir) || !existsSync(path)) return undefined
  const stored = jsonOrUndefined(unlessLost(() => readFileSync(path, 'utf8')) ?? '') as { request?: UnfinishedJoin } | null | undefined
  if (stored) return stored.request
  throw new SepiolaError('EIO', `${path} is damaged: delete it, then repeat 'sepiola join' with the flags of the unfinished join`)
}

/** Fills in the options that the repeated command omits. */
export const withUnfinishedJoin = <T extends ClusterOptions>(given: T, saved: UnfinishedJoin = {}): T => ({
  ...given,
  mons: given.mons ?? saved.mons,
  disks: given.disks ?? (given.osds === undefined ? saved.disks : undefined),
  portBase: given.portBase ?? saved.portBase,
  memoryBytes: given.memoryBytes ?? saved.memoryBytes,
})

export function unfinishedJoinNotes(dir: string): string[] {
  const at = `--dir ${commandWord(dir)}`
  return existsSync(paths.joining(dir))
    ? [`this machine's join is unfinished, so daemons may be missing: run 'sepiola down ${at}', then 'sepiola join ${at}'`]
    : []
}
