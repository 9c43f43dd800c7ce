// `backup prune`: removes the backups that no retention rule keeps, and the chunks that no remaining backup needs.
import { isoStamp, SepiolaError } from '../base/mod.ts'
import { hasCode } from './errors.ts'
import type { RepositoryLock } from './repository/lock.ts'
import { Mark, Reachable } from './repository/reachable.ts'
import { repack, slotsOf } from './repository/repack.ts'
import { findBackup, type Manifest, type ManifestEntry, type Repository } from './repository/repository.ts'

const DAY_MS = 86_400_000
/** A pack is rewritten if less than this share of it is needed. */
const USED_SHARE_MIN = 0.8

/** Each rule keeps the latest backup of each of its most recent periods that have a backup. Periods are in UTC. */
const PERIODS = {
  last: ({ id }: Manifest) => id,
  daily: ({ startedMs }: Manifest) => Math.floor(startedMs / DAY_MS),
  // 1 January 1970 was a Thursday, and a week starts on Monday.
  weekly: ({ startedMs }: Manifest) => Math.floor((startedMs / DAY_MS + 3) / 7),
  monthly: ({ startedMs }: Manifest) => isoStamp(startedMs).slice(0, 7),
} as const
export type Retention = { readonly [rule in keyof typeof PERIODS]?: number }

export interface PruneOptions {
  /** Without rules, all backups are kept. */
  readonly keep: Retention
  /** The ID of a backup to remove, whatever the rules. */
  readonly remove?: string | undefined
  readonly dryRun?: boolean
  readonly signal: AbortSignal
}

export interface PruneReport {
  readonly kept: readonly string[]
  readonly removed: readonly string[]
  readonly bytesFreed: number
}

/** Applies the rules to each cluster separately, so that the backups of an empty replacement cluster never displace the old cluster's. */
export function expiredBackups(oldestFirst: readonly Manifest[], keep: Retention): Manifest[] {
  const rules = Object.entries(keep) as [keyof typeof PERIODS, number][]
  if (rules.length === 0) return []
  const kept = new Set<Manifest>()
  for (const backups of Map.groupBy(oldestFirst, ({ fsid }) => fsid).values())
    for (const [rule, count] of rules)
      for (const period of [...Map.groupBy(backups, (backup): unknown => PERIODS[rule](backup)).values()].slice(-count))
        kept.add(period.at(-1) as Manifest)
  return oldestFirst.filter((backup) => !kept.has(backup))
}

export const pruneBackups = (repository: Repository, options: PruneOptions): Promise<PruneReport> =>
  options.dryRun ? prune(repository, options) : repository.locked('prune', (lock) => prune(repository, options, lock))

/** Changes nothing without a lock. */
async function prune(repository: Repository, { keep, remove, signal }: PruneOptions, lock?: RepositoryLock): Promise<PruneReport> {
  const entries = await repository.manifests('backups')
  const named = remove === undefined ? undefined : findBackup(repository, entries, remove)
  const others = entries.filter((entry) => entry !== named)
  const expired = new Set(
    expiredBackups(
      others.flatMap(({ manifest }) => manifest ?? []),
      keep,
    ),
  )
  const kept = others.filter(({ manifest }) => !manifest || !expired.has(manifest))
  const removed = entries.filter((entry) => !kept.includes(entry)).map(({ id }) => id)
  const { broken, bytesFreed, free } = await sweep(repository, kept, signal)
  // The chunks of a damaged backup are not all known, and an older backup may be the only intact one.
  if (broken.length > 0 && (!named || expired.size > 0))
    throw new SepiolaError(
      'EBADMSG',
      `nothing was removed, because backup ${broken[0]} is damaged; run 'sepiola backup verify', or remove it with '--backup ${broken[0]}'`,
    )
  if (lock) {
    await lock.check()
    for (const id of removed) await repository.target.remove(`backups/${id}`)
    await free(lock, false).catch(async (error: unknown) => {
      if (!hasCode(error, 'ENOSPC', 'EDQUOT')) throw error
      await (await sweep(repository, kept, signal)).free(lock, true)
    })
  }
  return { kept: kept.map(({ id }) => id), removed, bytesFreed }
}

/** Finds the packs that the kept backups and the checkpoints use little or not at all. `broken` has the IDs of the damaged backups. */
async function sweep(repository: Repository, kept: readonly ManifestEntry[], signal: AbortSignal) {
  const store = await repository.openChunks()
  const reachable = new Reachable(store, signal)
  const broken: string[] = []
  for (const { id, manifest } of kept) if (!manifest || (await reachable.follow(manifest)).length > 0) broken.push(id)
  for (const { manifest } of await repository.manifests('unfinished')) if (manifest) await reachable.follow(manifest)

  const isUsed = (slot: number): boolean => reachable.marks[slot] !== Mark.unused
  const classOf = (slot: number) => (!isUsed(slot) ? undefined : reachable.marks[slot] === Mark.data ? 'data' : 'pages')
  const bytesOf = (slots: number[]): number => slots.reduce((sum, slot) => sum + store.index.placeAt(slot).length, 0)
  const sparse = (broken.length > 0 ? [] : store.index.packs)
    .map((pack) => ({ pack, used: bytesOf(slotsOf(pack).filter(isUsed)) }))
    .filter(({ pack, used }) => used < bytesOf(slotsOf(pack)) * USED_SHARE_MIN)
  return {
    broken,
    bytesFreed: sparse.reduce((sum, { pack, used }) => sum + pack.size - used, 0),
    async free(lock: RepositoryLock, isTight: boolean): Promise<void> {
      // The emptiest packs free the space for the copies of the others.
      const packs = (isTight ? sparse.toSorted((a, b) => a.used - b.used) : sparse).map(({ pack }) => pack)
      if (packs.length > 0) await repack(repository, store, lock, { packs, classOf, isTight, signal })
    },
  }
}
