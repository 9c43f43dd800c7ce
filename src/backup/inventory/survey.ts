// Runs the detectors of the kinds that a backup or a migration leaves out, and words what they find. A detector that fails is reported too,
// because its failure does not show that the source lacks the kind.
import { SepiolaError } from '../../base/mod.ts'
import { knownUnreadable } from '../../librados/unreadable.ts'
import { SERVER_SCHEDULE } from '../../mon/core/backups/settings.ts'
import { scheduleRows } from '../status.ts'
import { adviceOn, INVENTORY, type KindId } from './kinds.ts'
import * as monitors from './monitor-state.ts'
import * as pools from './pool-contents.ts'
import type { Detector, Source } from './source.ts'
import { unlinkedBuckets, unlistedKeys } from './unlisted-keys.ts'

const NAMES_SHOWN = 10

interface Check {
  readonly id: KindId
  readonly find: Detector
  /** The part of a migration that it belongs to. Without a part, it concerns only a run over the whole cluster. */
  readonly part?: 'pools' | 'images' | 'buckets' | 'files' | 'keys'
  /** Whether it finds users' data rather than the cluster's set-up. */
  readonly isData?: true
  /** Whether it reads objects. A read of an unfound object would wait indefinitely. */
  readonly readsObjects?: true
  /** Set if a migration's own walk names the kind. */
  readonly isOnlyForBackup?: true
}

const CHECKS: readonly Check[] = [
  { id: 'options', find: monitors.options },
  { id: 'crush', find: monitors.crush },
  { id: 'profiles', find: monitors.profiles },
  { id: 'flags', find: monitors.flags },
  { id: 'health', find: monitors.health },
  { id: 'schedules', find: monitors.schedules },
  { id: 'manager', find: monitors.configKeys('manager') },
  { id: 'pendingKeys', find: monitors.pendingKeys, part: 'keys' },
  { id: 'eio', find: monitors.eio, part: 'pools' },
  { id: 'gatewayPools', find: pools.gatewayPools, part: 'buckets' },
  { id: 'filePools', find: pools.filePools, part: 'files' },
  { id: 'servicePoolSnapshots', find: pools.servicePoolSnapshots, isData: true },
  { id: 'servicePools', find: pools.servicePools, part: 'files' },
  { id: 'strayObjects', find: pools.strayInFileSystems, part: 'files', isData: true },
  { id: 'strayObjects', find: pools.strayInGateway, part: 'buckets', isData: true },
  { id: 'unlistedKeys', find: unlistedKeys, part: 'buckets', isData: true, readsObjects: true },
  { id: 'unlinked', find: unlinkedBuckets, part: 'buckets', readsObjects: true },
  { id: 'events', find: pools.events, part: 'buckets', readsObjects: true },
  { id: 'mirroring', find: pools.mirroring, part: 'images', readsObjects: true },
  { id: 'groups', find: pools.groups, readsObjects: true, isOnlyForBackup: true },
  { id: 'oldImages', find: pools.oldImages, readsObjects: true, isOnlyForBackup: true },
]

export interface Omission {
  /** The kind, and the first names. */
  readonly subject: string
  readonly advice: string
  readonly isData: boolean
}

const omission = (id: KindId, names: string, isData = false): Omission => ({
  subject: `${INVENTORY[id].what} (${names})`,
  advice: adviceOn(id),
  isData,
})
export const backupNote = ({ subject, advice }: Omission): string => `not in the backup: ${subject}; ${advice}`
/** Returns the note for a kind that a backup walks past. @param place such as 'pool rbd'. */
export const notInBackup = (id: KindId, place: string): string => backupNote(omission(id, place))

/** Returns what a restore says for a backup's note. It omits the schedules that the cluster has already, as a new server does. */
export async function notesAtRestore(rados: Source['rados'], note: string): Promise<string[]> {
  // A backup stores its notes only as text.
  const [start = '', end = ''] = notInBackup('schedules', '\n').split('\n')
  if (!note.startsWith(start) || !note.endsWith(end)) return [note]
  const present = (await scheduleRows(rados)).map(({ name }) => name)
  const lacking = note
    .slice(start.length, -end.length)
    .split(', ')
    .filter((name) => !present.includes(name))
  const others = lacking.filter((name) => name !== SERVER_SCHEDULE)
  const ofServer = "not in the backup: the server's backup schedule; start the server with its SEPIOLA_BACKUP_ variables"
  return [
    ...(others.length < lacking.length ? [ofServer] : []),
    ...(others.length > 0 ? [notInBackup('schedules', others.join(', '))] : []),
  ]
}

/** The first names of a kind that have been found. */
interface Tally {
  readonly names: string[]
  readonly isData: boolean
  more: number
}

/** Yields what the source has of the kinds that the feature leaves out. */
export async function* survey(
  source: Source,
  feature: 'backup' | 'migration',
  includes: (part: Check['part']) => boolean = () => true,
): AsyncGenerator<Omission> {
  const { rados, signal } = source
  await rados.waitForLatestOsdMap()
  const hasUnfound = (await knownUnreadable(rados, signal)).some(({ state }) => state === 'unfound')
  const tallies = new Map<KindId, Tally>()
  for (const { id, find, part, isData = false, readsObjects, isOnlyForBackup } of CHECKS) {
    if (INVENTORY[id][feature] !== 'left out' || !includes(part) || (isOnlyForBackup && feature !== 'backup')) continue
    try {
      if (readsObjects && hasUnfound) throw new SepiolaError('EIO', 'the cluster has unfound objects')
      for await (const found of find(source)) {
        const [kind, name] = typeof found === 'string' ? [id, found] : found
        const tally = tallies.get(kind) ?? { names: [], isData, more: 0 }
        tallies.set(kind, tally)
        if (tally.names.length < NAMES_SHOWN) tally.names.push(name)
        else tally.more++
      }
    } catch (error) {
      signal.throwIfAborted()
      if (!(error instanceof SepiolaError) || error.code === 'ESHUTDOWN') throw error
      yield { ...omission(id, 'if the source has any'), advice: `the check failed: ${error.message}` }
    }
  }
  for (const [id, { names, more, isData }] of tallies)
    yield omission(id, `${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}`, isData)
}
