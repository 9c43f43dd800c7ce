// `backup restore`: checks that the backup is complete and that nothing would be overwritten, and then runs the steps of each kind of
// data. The monitors record the progress, so the same command continues after a crash.
import { hash } from 'node:crypto'
import { SepiolaError } from '../base/mod.ts'
import type { Rados } from '../librados/mod.ts'
import { absent, damaged } from './errors.ts'
import type { RepositoryLock } from './repository/lock.ts'
import { Reachable } from './repository/reachable.ts'
import { findBackup, type ManifestEntry, type Repository } from './repository/repository.ts'
import { sectionOpener } from './repository/tree.ts'
import { lockRestores } from './restore-lock.ts'
import type { DataKind, RestoreContext, RestoreStep, Selection } from './section.ts'
import { configKey } from './status.ts'

const NAMES_SHOWN = 5

export interface RestoreOptions {
  readonly kinds: readonly DataKind[]
  /** Default: the latest backup. */
  readonly id?: string | undefined
  readonly selection?: Selection | undefined
  /** Checks and lists the steps, but changes nothing. */
  readonly dryRun?: boolean
  readonly signal: AbortSignal
  onNote?(text: string): void
  onProgress?(progress: { step: string; bytes: number }): void
}

const someOf = (names: readonly string[]): string =>
  names.slice(0, NAMES_SHOWN).join(', ') + (names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '')

/** The record names the furthest step that has begun, and the step that is running. */
function progressRecord(rados: Rados, backupId: string, selection: Selection | undefined) {
  const scope = selection ? hash('sha256', JSON.stringify([selection.type, selection.name, selection.as]), 'hex').slice(0, 16) : 'all'
  const key = `backup/restore/${backupId}/${scope}`
  const run = (verb: string, value?: string): Promise<string> => configKey(rados, verb, key, value)
  return {
    get: async (): Promise<{ furthest?: string; running?: string }> => JSON.parse((await absent(run('get'))) ?? '{}'),
    set: (furthest: string, running: string) => run('set', JSON.stringify({ furthest, running })),
    clear: () => run('rm'),
  }
}

/** Returns the backups of which the latest is the default. If clusters share the repository, the latest of all may be any cluster's. */
function candidatesOf(backups: ManifestEntry[], fsid: string, selection: Selection | undefined): ManifestEntry[] {
  const latest = new Map(backups.flatMap(({ manifest }) => (manifest ? [[manifest.fsid, manifest.id] as const] : [])))
  if (latest.size <= 1) return backups
  if (selection && latest.has(fsid)) return backups.filter(({ manifest }) => !manifest || manifest.fsid === fsid)
  const choices = Array.from(latest, ([cluster, id]) => `${id} (cluster ${cluster})`).reverse()
  throw new SepiolaError(
    'EINVAL',
    `the backups are of ${latest.size} clusters; choose one with --backup. The latest are ${someOf(choices)}`,
  )
}

export interface RestoreReport {
  readonly id: string
  readonly steps: string[]
}

/** @throws SepiolaError EBADMSG, EBUSY, EEXIST, EINVAL, ENOENT. */
export async function restoreBackup(repository: Repository, rados: Rados, options: RestoreOptions): Promise<RestoreReport> {
  const lock = options.dryRun ? undefined : await lockRestores(repository.env, rados)
  return restore(repository, rados, options, lock).finally(() => lock?.release())
}

/** Changes nothing without a lock. */
async function restore(repository: Repository, rados: Rados, options: RestoreOptions, lock?: RepositoryLock): Promise<RestoreReport> {
  const { selection, signal } = options
  const backups = await repository.manifests('backups')
  const candidates = options.id === undefined ? candidatesOf(backups, rados.fsid, selection) : backups
  const { id, manifest, damage } = findBackup(repository, candidates, options.id)
  if (!manifest) throw new SepiolaError('EBADMSG', `${damage}; choose another backup with --backup`)
  const store = await repository.openChunks()
  // Damage in one part must not prevent restoring another. A selected part fails when it reaches a missing chunk.
  const broken = selection ? [] : await new Reachable(store, signal).follow(manifest)
  if (broken.length > 0)
    throw damaged(`backup ${id}`, `data of ${someOf(broken)} is missing; nothing was restored; run 'sepiola backup verify'`)

  const open = sectionOpener(store)
  const notes = new Set<string>()
  const progress = { step: '', bytes: 0 }
  const context: RestoreContext = {
    rados,
    signal,
    backupId: id,
    selection,
    note(text) {
      if (!notes.has(text)) options.onNote?.(text)
      notes.add(text)
    },
    async get(chunk) {
      signal.throwIfAborted()
      const bytes = await store.get(chunk)
      progress.bytes += bytes.byteLength
      options.onProgress?.(progress)
      return bytes
    },
    sections: (prefix) => manifest.sections.filter(({ name }) => name.startsWith(prefix)).map(({ name, root }) => open(name, root)),
  }
  const steps: RestoreStep[] = []
  for (const kind of options.kinds) for (const step of await kind.plan(context)) steps.push(step)
  if (selection && steps.length === 0) throw new SepiolaError('ENOENT', `backup ${id} contains no ${selection.type} '${selection.name}'`)

  const record = progressRecord(rados, id, selection)
  const { furthest, running } = await record.get()
  const begun = new Set(steps.slice(0, steps.findIndex(({ name }) => name === furthest) + 1))
  const conflicts: string[] = []
  // A finished step runs again if its result has been removed since.
  const remaining: RestoreStep[] = []
  for (const step of steps) {
    if (step.name === running || step.name === furthest || !(await step.conflicts())) remaining.push(step)
    else if (!begun.has(step)) conflicts.push(step.name)
  }
  if (conflicts.length > 0)
    throw new SepiolaError(
      'EEXIST',
      `nothing was restored, because the cluster already has ${someOf(conflicts)}; restore into a new cluster, or restore one part under another name with --as`,
    )
  if (begun.size > 0) context.note(`continuing a restore that was interrupted at ${running}`)
  for (const text of manifest.notes) context.note(`when the backup was created: ${text}`)
  if (lock) {
    for (const step of remaining) {
      await lock.check()
      progress.step = step.name
      options.onProgress?.(progress)
      await record.set(begun.has(step) ? (furthest as string) : step.name, step.name)
      await step.run(begun.has(step))
    }
    await record.clear()
  }
  return { id, steps: (lock ? steps : remaining).map(({ name }) => name) }
}
