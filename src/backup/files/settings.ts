// The values of `fs set`, which a backup and a migration copy. `joinable` is left out, because it is a state of the running cluster.
import { execute } from '../../base/commands/ask.ts'
import { utf8 } from '../../base/mod.ts'
import { currentFsMap } from '../../cephfs/mod.ts'
import type { MdsMap } from '../../maps/mod.ts'
import { hasCode, isDamage } from '../errors.ts'
import { type Connection, monitorsOf } from '../pools/monitors.ts'
import { jsonIn, jsonRecord } from '../records.ts'
import type { CaptureContext, ReadContext } from '../section.ts'

const SECTION = 'file-settings/'
const KEY = utf8('settings')
const STANDBYS = 'standby_count_wanted'

export type FsSettings = Readonly<Record<string, string>>

export const fsSettingsOf = (map: MdsMap): FsSettings => ({
  max_mds: String(map.maxMds),
  max_file_size: String(map.maxFileSize),
  session_timeout: String(map.sessionTimeoutMs / 1000),
  session_autoclose: String(map.sessionAutocloseMs / 1000),
  allow_standby_replay: 'false',
  ...map.options,
})

/** Returns the settings that a file system lacks. The monitors set the number of standbys themselves once a standby exists. */
export function differingFsSettings(wanted: FsSettings, map: MdsMap): FsSettings {
  const present = fsSettingsOf(map)
  const isAutomatic = (name: string): boolean => name === STANDBYS && wanted[name] === '1' && present[name] === undefined
  return Object.fromEntries(Object.entries(wanted).filter(([name, value]) => present[name] !== value && !isAutomatic(name)))
}

/**
 * Gives a file system the settings, and copies the files. A higher limit for the size of a file applies before the files, and a lower
 * limit after them. @param onRefusal receives each setting that the monitors refuse.
 */
export async function withFsSettings(
  connection: Pick<Connection, 'rados' | 'signal'>,
  { fs, wanted, onRefusal }: { fs: string; wanted: FsSettings; onRefusal(name: string, reason: string): void },
  copyFiles: () => Promise<void>,
): Promise<void> {
  const map = (await currentFsMap(connection.rados)).fsByName(fs)
  const set = (name: string, val: string) =>
    execute(monitorsOf(connection), { prefix: 'fs set', fs_name: fs, var: name, val }).catch((error: unknown) => {
      if (!hasCode(error, 'EINVAL', 'EOPNOTSUPP', 'EACCES', 'EPERM')) throw error
      onRefusal(name, error.message)
    })
  const differing = Object.entries(map ? differingFsSettings(wanted, map) : {})
  const isEarly = ([name, value]: [string, string]): boolean => name === 'max_file_size' && Number(value) > (map?.maxFileSize ?? 0)
  for (const pair of differing) if (isEarly(pair)) await set(...pair)
  await copyFiles()
  for (const pair of differing) if (!isEarly(pair)) await set(...pair)
}

export const captureSettings = (context: CaptureContext, map: MdsMap): Promise<void> =>
  context.section(SECTION + map.name, (writer) => writer.add(jsonRecord(KEY, fsSettingsOf(map))))

/** The backups of earlier releases have no settings. */
export async function savedSettings(context: ReadContext, fs: string): Promise<FsSettings> {
  const section = context.sections(SECTION).find(({ name }) => name === SECTION + fs)
  const record = await section?.get(KEY).catch((error: unknown) => {
    if (!isDamage(error)) throw error
    context.lost({ name: `the settings of file system ${fs}`, reason: error.message })
  })
  return record ? jsonIn<FsSettings>(record) : {}
}
