// Tells the user that a target holds the backups of another store, and how to restore them.
import { resolve } from 'node:path'
import type { Manifest } from '../../backup/mod.ts'
import { configKey } from '../../backup/status.ts'
import { isoStamp } from '../../base/mod.ts'
import { folderOf } from '../../datadir/nearby.ts'
import { commandWord } from '../../env/node/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import { type OtherStores, otherStoresKey } from '../../mon/core/backups/other-stores.ts'
import { isUrl } from '../../mon/core/backups/settings.ts'
import type { ScheduleSettings } from '../../mon/types.ts'
import { printable } from '../common/text.ts'
import { loadBackups, REPOSITORY_FLAGS, type RepositoryFlags, scheduleFlags } from './repository.ts'

const STORES_MAX = 5

/** What a command needs to reach the target and the cluster. */
interface Places {
  readonly target: string
  readonly flags: RepositoryFlags
  readonly dir: string
}

function restoreCommand({ target, flags, dir }: Places, id: string): string {
  const given = Object.keys(REPOSITORY_FLAGS).flatMap((name) => {
    const value = flags[name as keyof RepositoryFlags]
    return typeof value === 'string' ? [`--${name}`, commandWord(value)] : value ? `--${name}` : []
  })
  return [
    'sepiola backup restore',
    commandWord(isUrl(target) ? target : resolve(target)),
    '--backup',
    id,
    ...given,
    '--dir',
    commandWord(folderOf(dir)),
  ].join(' ')
}

/** Returns a message for each store. It ends with the command, so that no punctuation is copied with it. */
export async function otherStoreMessages(latest: readonly Manifest[], places: Places, ifShared = ''): Promise<string[]> {
  const { describeBuckets } = await loadBackups()
  return latest.slice(0, STORES_MAX).map((manifest) => {
    const backup = `Its latest is from ${isoStamp(manifest.startedMs).replace(/\.\d+/, '')}, and has ${describeBuckets(manifest)}`
    const found = `${places.target} holds the backups of another store. ${backup}.`
    return printable(`${found}${ifShared} If this store replaces it, run: ${restoreCommand(places, manifest.id)}`)
  })
}

/** Stores the messages for a schedule, which the monitors then report as its problems. @returns the messages. */
export async function recordOtherStores(
  rados: Rados,
  { name, settings }: { readonly name: string; readonly settings: ScheduleSettings },
  dir: string,
  latest: readonly Manifest[],
): Promise<string[]> {
  const { target } = settings
  const ifShared = ` If both stores are meant to use this target, run 'sepiola backup schedule check ${name} --shared --dir ${commandWord(folderOf(dir))}'.`
  const record: OtherStores = {
    target,
    messages: await otherStoreMessages(latest, { target, flags: scheduleFlags(settings), dir }, ifShared),
  }
  if (latest.length > 0) await configKey(rados, 'set', otherStoresKey(name), JSON.stringify(record))
  else await configKey(rados, 'rm', otherStoresKey(name))
  return [...record.messages]
}
