// The jobs of a backup schedule: a backup, a prune or a verification. Each runs in a process of its own (cluster/daemons/backup-main.ts).
import type { JobContext } from '../../../cluster/daemons/backup-main.ts'
import { allKinds, createBackup, damageIn, pruneBackups, type Repository, unreadableText, verifyBackups } from '../../backup/mod.ts'
import { recordDamage } from '../../backup/status.ts'
import { SepiolaError } from '../../base/mod.ts'
import { withRepositoryOf } from '../../mon/core/backups/commands.ts'
import { KEEP_RULES } from '../../mon/core/backups/settings.ts'
import type { Job, Outcome } from '../../mon/types.ts'
import type { CliIo } from '../common/io.ts'
import { counted, printable } from '../common/text.ts'
import { outcomeOf } from './history.ts'
import { recordOtherStores } from './other-stores.ts'
import { checkPlaces } from './places.ts'
import { checkNeverUsed, scheduleFlags, withRepository } from './repository.ts'

const NAMED_ITEMS_MAX = 20

type Work = (repository: Repository, job: Job, context: JobContext) => Promise<Outcome>

const backup: Work = async (repository, { schedule: name, settings }, { rados, dir, signal, warn, onProgress }) => {
  let named = 0
  const manifest = await createBackup(repository, rados, {
    kinds: allKinds,
    signal,
    onProgress,
    onPredecessors: async (latest) => void (await recordOtherStores(rados, { name, settings }, dir, latest)),
    onUnreadable(item) {
      if (named++ < NAMED_ITEMS_MAX) warn(`${printable(item.name)}: ${printable(unreadableText(item))}`)
    },
  })
  const { id, unreadable: { items = 0, lacking = 0 } = {} } = manifest
  if (items > 0)
    warn(
      `created backup ${id}, but the cluster could not read ${counted(items, 'item')}, and the backup lacks the current state of ${lacking}; ` +
        "'sepiola damage ls' lists them, and 'sepiola backup restore TARGET --damaged' repairs the cluster from its backups",
    )
  return outcomeOf(repository, manifest)
}

const prune: Work = async (repository, { settings, latest }, { rados, signal, warn }) => {
  // After the clock has been set back, the rules would remove each new backup and keep the old ones.
  const now = repository.env.clock.now()
  const newest = (await repository.manifests('backups')).findLast(({ manifest }) => manifest?.fsid === rados.fsid)
  if (newest?.manifest && newest.id !== latest?.id && newest.manifest.startedMs > now)
    throw new SepiolaError(
      'EINVAL',
      `nothing was removed, because backup ${newest.id} is dated in the future; correct the clock, or remove it with 'sepiola backup prune TARGET --backup ID'`,
    )
  const keep = Object.fromEntries(
    KEEP_RULES.flatMap((rule) => (settings[`keep-${rule}`] ? [[rule, Number(settings[`keep-${rule}`])]] : [])),
  )
  for (const note of (await pruneBackups(repository, { keep, fsid: rados.fsid, signal })).notes) warn(note)
  return { state: 'ok' }
}

const verify: Work = async (repository, _job, { rados, signal }) => {
  // Without the lock, the files that a prune removes meanwhile would count as damage.
  const damage = damageIn(await repository.locked('verify', () => verifyBackups(repository, { signal })))
  await recordDamage(rados, repository.keys.repositoryId, damage)
  return { state: 'ok', damage }
}

export async function runJob(job: Job, context: JobContext, io: CliIo): Promise<Outcome> {
  const { kind, settings } = job
  const { rados, dir, warn, onProgress } = context
  checkPlaces(settings, dir, (name) => `the schedule's ${name}`)
  const work = { backup, prune, verify }[kind]
  const flags = scheduleFlags(settings)
  return withRepository(settings.target, flags, { ...io, err: warn }, (repository) => work(repository, job, context), {
    holder: `schedules-of-${rados.fsid}`,
    onProgress,
    check: (location) => checkNeverUsed(rados, location, flags),
  }).catch((cause: Error) => {
    throw new Error(withRepositoryOf(settings, cause.message), { cause })
  })
}
