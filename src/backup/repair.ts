// `backup restore --damaged`: replaces the items on the cluster's damage list with their copies from the backups, while the cluster
// serves. A copy that is not known to be current is used only with the user's consent.
import { forEachLimit, isError, SepiolaError } from '../base/mod.ts'
import { sleep } from '../env/mod.ts'
import { isCode, type Rados } from '../librados/mod.ts'
import { damagedPgs } from '../librados/unreadable.ts'
import { type DamagedObject, type DamageEntry, type DamageList, listDamage } from '../locate/mod.ts'
import { hasCode, isDamage, isUnreadable } from './errors.ts'
import { chooseBackup, type ReadOptions, readContext } from './reading.ts'
import { findBackup, type Manifest, type Repository } from './repository/repository.ts'
import { lockRestores } from './restore-lock.ts'
import { removeCuts } from './s3/cut.ts'
import { type DataKind, isBackupSnapshot, type Lost, type Repair, type RestoreContext, SNAPSHOT_PREFIX } from './section.ts'
import { backupStatuses } from './status.ts'
import { isOnlyInCut } from './unreadable.ts'

const ENTRIES_AT_A_TIME = 4
/** How long the damage list may take to drop a repaired item, without any progress. */
const CLEARING_MS = 30_000
const POLL_MS = 250

export interface RepairOptions extends Pick<ReadOptions, 'signal' | 'onNote'> {
  readonly kinds: readonly DataKind[]
  /** Default: for each item, the latest backup that has an intact copy of it. */
  readonly id?: string | undefined
  /** Whether an item may go back to an earlier state if no backup has its current state. */
  readonly allowOlder?: boolean
  readonly dryRun?: boolean
  onRepaired?(item: Repaired): void
}

interface Repaired {
  readonly name: string
  /** The ID of the backup that had the copy. */
  readonly backup: string
  readonly isCurrent: boolean
}

export interface RepairReport {
  readonly repaired: Repaired[]
  /** The items that are still damaged. */
  readonly left: Lost[]
  /** The reasons why the damage list may be incomplete, or why damage remains although `left` is empty. */
  readonly warnings: readonly string[]
}

interface Source {
  readonly manifest: Manifest
  readonly context: RestoreContext
}

const keyOf = ({ pool, namespace, oid, snap }: DamagedObject): string => JSON.stringify([pool, namespace, oid, snap])

/** Returns the backups to take copies from, newest first. A cluster that was restored has only the backups of its predecessor. */
async function backupsFor(repository: Repository, rados: Rados, id: string | undefined): Promise<Manifest[]> {
  if (id !== undefined) return [await chooseBackup(repository, id)]
  const entries = await repository.manifests('backups')
  findBackup(repository, entries, undefined)
  const all = entries.flatMap(({ manifest }) => manifest ?? []).reverse()
  const own = all.filter(({ fsid }) => fsid === rados.fsid)
  if (own.length > 0) return own
  const choice = all[0] ? `; to use the backup of another cluster, name it, as in --backup ${all[0].id}` : ''
  throw new SepiolaError('ENOENT', `${repository.target.location} has no intact backup of this cluster${choice}`)
}

/** @returns the reason if the item stays damaged. */
async function repairEntry(entry: DamageEntry, sources: readonly Source[], options: RepairOptions): Promise<Repaired | string> {
  if (entry.state === 'unfound')
    return "only an OSD that is down has its data; start that OSD, or give the data up with 'sepiola pg PGID mark_unfound_lost'"
  const older: (readonly [Manifest, Repair])[] = []
  let failure: string | undefined
  const noteDamage = (error: unknown): undefined => {
    if (!isDamage(error)) throw error
    failure ??= error.message
  }
  const run = async ({ id }: Manifest, repair: Repair): Promise<Repaired> => {
    if (!options.dryRun) await repair.run()
    return { name: entry.name, backup: id, isCurrent: repair.isCurrent }
  }
  for (const { manifest, context } of sources) {
    let repair: Repair | undefined
    for (const kind of options.kinds) repair ??= await kind.findRepair?.(context, entry).catch(noteDamage)
    if (repair && !repair.isCurrent) older.push([manifest, repair])
    const done = repair?.isCurrent && (await run(manifest, repair).catch(noteDamage))
    if (done) return done
  }
  for (const [manifest, repair] of older) {
    if (!options.allowOlder)
      return `no backup has its current state; --allow-older replaces it with the earlier state in backup ${manifest.id}`
    const done = await run(manifest, repair).catch(noteDamage)
    if (done) return done
  }
  return failure ?? 'no backup has a copy of it; write it again, or delete it'
}

/** Waits until the damage list has dropped these items, and the monitors have noticed. @returns the list that remains. */
async function afterClearing(rados: Rados, isRepaired: (entry: DamageEntry) => boolean, signal: AbortSignal): Promise<DamageList> {
  const { clock, timers } = rados.env
  for (let [least, advancedMs] = [Number.POSITIVE_INFINITY, clock.monotonic()]; ; ) {
    const list = await listDamage(rados, { signal, asksAll: true })
    const reported = (await damagedPgs(rados, signal)).pgs.reduce((sum, { unreadable }) => sum + unreadable, 0)
    const others = list.damage.filter((entry) => !isRepaired(entry))
    const expected = others.reduce((sum, { objects }) => sum + objects.length, 0)
    if (reported < least) [least, advancedMs] = [reported, clock.monotonic()]
    if ((others.length === list.damage.length && reported <= expected) || clock.monotonic() - advancedMs >= CLEARING_MS) return list
    await rados.awaited.during(sleep(timers, POLL_MS))
  }
}

const hasSnapshots = ({ osdMap }: Rados, prefix: string): boolean =>
  osdMap.pools.values().some(({ poolSnaps }) => poolSnaps.some(({ name }) => name.startsWith(prefix)))

/** Names the repositories whose backups have snapshots in the cluster's pools. */
async function holdersOfCuts(rados: Rados): Promise<string> {
  const names = [...rados.osdMap.pools.values()].flatMap(({ poolSnaps }) => poolSnaps.map(({ name }) => name.split('.')[0] ?? ''))
  const ids = new Set(names.filter(isBackupSnapshot).map((name) => name.slice(SNAPSHOT_PREFIX.length)))
  const targets = new Map((await backupStatuses(rados)).map(({ repository, target }) => [repository, target]))
  return Array.from(ids, (id) => targets.get(id) || `the repository ${id}`).join(' or ') || 'another repository'
}

/**
 * The snapshots of a killed backup would keep the damaged bytes after their repair. The lock proves that no backup still reads them.
 * A failure is returned instead of thrown, because the repair also works with a read-only repository.
 */
async function removeAbandonedCuts(repository: Repository, rados: Rados): Promise<{ removed: boolean; failure?: Error }> {
  const prefix = `${SNAPSHOT_PREFIX}${repository.keys.repositoryId}`
  await rados.waitForLatestOsdMap()
  if (!hasSnapshots(rados, `${prefix}.`)) return { removed: false }
  try {
    await repository.locked('restore', () => removeCuts(rados, prefix))
    return { removed: true }
  } catch (error) {
    if (!isError(error)) throw error
    return { removed: false, failure: error }
  }
}

/** @throws SepiolaError EBUSY, ENOENT. */
export async function repairFromBackups(repository: Repository, rados: Rados, options: RepairOptions): Promise<RepairReport> {
  const lock = options.dryRun ? undefined : await lockRestores(repository.env, rados)
  return repair(repository, rados, options).finally(() => lock?.release())
}

async function repair(repository: Repository, rados: Rados, options: RepairOptions): Promise<RepairReport> {
  const { signal } = options
  async function openSources(): Promise<Source[]> {
    const manifests = await backupsFor(repository, rados, options.id)
    const store = await repository.openChunks()
    return manifests.map((manifest) => ({ manifest, context: { ...readContext(store, manifest, options).context, rados } }))
  }
  let sources = openSources()
  await sources
  /** A scheduled prune may replace the packs meanwhile. */
  async function repairOne(entry: DamageEntry): Promise<Repaired | string> {
    const used = sources
    return repairEntry(entry, await used, options).catch(async (error: unknown) => {
      if (!hasCode(error, 'EAGAIN')) throw error
      if (sources === used) sources = openSources()
      return repairEntry(entry, await sources, options)
    })
  }
  const [repaired, reasons] = [new Map<string, Repaired>(), new Map<string, string>()]
  // An item can return under its name with other objects, which is no failure of its repair.
  const rewritten = new Set<string>()
  const isRepaired = ({ objects }: DamageEntry): boolean => objects.some((object) => rewritten.has(keyOf(object)))
  const explain = (error: unknown): string => {
    if (hasCode(error, 'ESTALE') || isCode(error, 'ENOENT')) return 'a client changed it during the repair; run the command again'
    if (isUnreadable(error)) return error.message
    throw error
  }
  const cuts = options.dryRun ? undefined : await removeAbandonedCuts(repository, rados)
  if (cuts?.removed) options.onNote?.('removed the temporary snapshots of an interrupted backup')
  // The OSDs release the data of a removed snapshot in the background, unless a backup to another repository still holds it.
  let list = await (cuts?.removed && !hasSnapshots(rados, SNAPSHOT_PREFIX)
    ? afterClearing(rados, (entry) => isOnlyInCut(rados, entry), signal)
    : listDamage(rados, { signal, asksAll: true }))
  // A repair can uncover more damage: in a snapshot, or beyond the length of a PG's list.
  for (;;) {
    const entries = list.damage.filter((entry) => !isRepaired(entry) && !reasons.has(entry.name) && !isOnlyInCut(rados, entry))
    await forEachLimit(entries, ENTRIES_AT_A_TIME, async (entry) => {
      const outcome = await repairOne(entry).catch(explain)
      if (typeof outcome === 'string') return void reasons.set(entry.name, outcome)
      for (const object of entry.objects) rewritten.add(keyOf(object))
      if (repaired.get(entry.name)?.isCurrent !== false) repaired.set(entry.name, outcome)
      options.onRepaired?.(outcome)
    })
    if (options.dryRun || !entries.some(isRepaired)) break
    list = await afterClearing(rados, isRepaired, signal)
  }
  const live = list.damage.filter((entry) => !isOnlyInCut(rados, entry))
  const isHeldByCuts = live.length < list.damage.length
  if (isHeldByCuts)
    options.onNote?.(
      `the temporary snapshots of a backup to ${await holdersOfCuts(rados)} still hold damaged bytes that no object uses; the health clears when that backup has ended, or, if it was killed, after the next backup to that repository`,
    )
  const left = live.flatMap(({ name, objects }) => {
    const reason = reasons.get(name) ?? (options.dryRun ? undefined : 'it is unreadable again after its repair; check the disk')
    if (reason === undefined) return []
    // A snapshot that keeps the damage is an item of its own, although it can have the name of the repaired item.
    if (objects.some(({ snap }) => snap === 0)) repaired.delete(name)
    return [{ name, reason }]
  })
  const warnings = [...list.warnings, ...(list.more ? ['more objects are damaged than the cluster can list'] : [])]
  // The snapshots keep the replaced bytes even if no scrub has found them there yet.
  if (cuts?.failure && (isHeldByCuts || repaired.size > 0)) {
    const text = `cannot remove the temporary snapshots of a backup: ${cuts.failure.message}`
    // A running backup removes its snapshots itself.
    if (hasCode(cuts.failure, 'EBUSY')) options.onNote?.(text)
    else warnings.push(text)
  }
  return { repaired: [...repaired.values()], left, warnings }
}
