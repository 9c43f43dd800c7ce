// `sepiola backup schedule set|ls|run|rm`, and `sepiola backup status`. The monitors store the schedules (src/mon/core/backups).
import { accessSync, constants, existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { backupOverview, changeSchedule, scheduleRows, statusesAt } from '../../backup/status.ts'
import type { BackupStatus } from '../../backup/status-type.ts'
import { readLayout } from '../../datadir/layout.ts'
import type { Rados } from '../../librados/mod.ts'
import {
  checkSettings,
  FILE_SETTINGS,
  isUrl,
  KEEP_RULES,
  SERVER_SCHEDULE,
  SETTING_NAMES,
  SWITCH_SETTINGS,
} from '../../mon/core/backups/settings.ts'
import type { ScheduleRow, ScheduleSettings, SettingName } from '../../mon/types.ts'
import { parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { counted, printable, table } from '../common/text.ts'
import { type Call, lines, parse, print, TEXT } from './call.ts'
import { checkPlaces } from './places.ts'
import { checkRepository, missingRepository, scheduleFlags } from './repository.ts'

/** The releases of earlier formats have no schedules. */
const SCHEDULES_FORMAT = 4

const flagOf = (name: SettingName): string => (name === 'target' ? 'TARGET' : `--${name}`)
const timeText = (stamp: string): string => stamp.replace(/\.\d+/, '')

function whenText({ every = '1d', at }: ScheduleSettings): string {
  return `every ${every}${at === undefined ? '' : ` at ${at} UTC`}`
}
const nextText = ({ running, next }: ScheduleRow): string => (running?.job === 'backup' ? 'running' : timeText(next))
const problemLines = (rows: readonly ScheduleRow[]): string[] =>
  rows.flatMap(({ name, problems }) =>
    problems.map(({ kind, message }) => `${kind.toUpperCase()}: schedule '${name}': ${printable(message)}`),
  )

/** Tries what the first job will do, except that it creates nothing: the daemons may run as another user. */
async function checkTarget(settings: ScheduleSettings, rados: Rados, io: CliIo): Promise<void> {
  await checkRepository(settings.target, scheduleFlags(settings), io, {
    async check(location) {
      if ((await statusesAt(rados, location)).length > 0) throw missingRepository(location)
    },
  })
  if (isUrl(settings.target)) return
  const folder = existsSync(settings.target) ? settings.target : dirname(settings.target)
  try {
    accessSync(folder, constants.W_OK)
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}; create that folder, or mount its disk`)
  }
}

async function set(call: Call): Promise<number> {
  const { io, globals, connect } = call
  const flags = Object.fromEntries(
    [...SETTING_NAMES.filter((name) => name !== 'target' && !SWITCH_SETTINGS.includes(name)), 'machine'].map((name) => [name, TEXT]),
  )
  const { values, positionals } = parse(call, flags, 2)
  const [name, target] = positionals as [string, string]
  const given: Record<string, string | undefined> = { ...(values as object), target }
  for (const setting of SWITCH_SETTINGS) given[setting] &&= 'on'
  for (const setting of isUrl(target) ? FILE_SETTINGS : [...FILE_SETTINGS, 'target']) given[setting] &&= resolve(given[setting])
  const settings = checkSettings(given, flagOf)
  const rados = await connect()
  const isLocal = globals.mon === undefined
  const own = isLocal ? readLayout(globals.dir).machine?.name : undefined
  const machine = given['machine'] ?? (isUrl(target) ? undefined : own)
  if (isLocal && (own === undefined || (machine ?? own) === own)) {
    checkPlaces(settings, globals.dir, flagOf)
    await checkTarget(settings, rados, io)
  } else io.err("note: the files and the target were not checked from here; 'sepiola backup status' shows the result of the first backup")
  await changeSchedule(rados, { op: 'set', name, settings, machine })
  if (isUrl(target) && settings['credentials-file'] === undefined)
    io.err("note: without --credentials-file, the jobs find the target's key in the daemons' environment, and not in this shell's")
  if (rados.osdMap.format < SCHEDULES_FORMAT)
    io.err('note: the upgrade is not finalized, and the previous release runs no schedules; after a rollback, create the backups yourself')
  const row = (await scheduleRows(rados)).find((one) => one.name === name)
  print(
    io,
    row,
    `schedule '${name}' backs up to ${settings.target} ${whenText(settings)}${row ? `; the next backup is due at ${timeText(row.next)}` : ''}\n`,
  )
  return 0
}

async function ls({ args, usage, io, connect }: Call): Promise<number> {
  parseFlags(args, {}, { min: 0, max: 0, usage })
  const schedules = await scheduleRows(await connect())
  const rows = schedules.map((row) => {
    const { name, settings, machine = '-' } = row
    const keep = KEEP_RULES.flatMap((rule) => (settings[`keep-${rule}`] ? `${rule} ${settings[`keep-${rule}`]}` : [])).join(', ')
    const verify = settings['verify-every'] ? `every ${settings['verify-every']}` : 'never'
    return [name, printable(settings.target), machine, whenText(settings), keep || 'all', verify, nextText(row)]
  })
  print(io, schedules, table(['NAME', 'TARGET', 'MACHINE', 'BACKUP', 'KEEP', 'VERIFY', 'NEXT'], rows) + lines(problemLines(schedules)))
  return 0
}

const byName =
  (op: 'run' | 'rm', done: (name: string) => string) =>
  async ({ args, usage, io, connect }: Call): Promise<number> => {
    const [name] = parseFlags(args, {}, { min: 1, max: 1, usage }).positionals as [string]
    await changeSchedule(await connect(), { op, name })
    print(io, { name }, `${done(name)}\n`)
    if (op === 'rm' && name === SERVER_SCHEDULE)
      io.err('note: the server sets it again at its next start, unless you remove its SEPIOLA_BACKUP_ variables')
    return 0
  }

function attemptText({ state, error, latest }: BackupStatus): string {
  if (error) return `${state}: ${printable(error)}`
  if (state !== 'ok' || !latest?.unreadable) return state
  const items = counted(latest.lacking || latest.unreadable, 'unreadable item')
  return latest.lacking ? `incomplete: lacks the current state of ${items}` : `ok, with a warning: holds the last good copy of ${items}`
}

async function status({ args, usage, io, connect }: Call): Promise<number> {
  parseFlags(args, {}, { min: 0, max: 0, usage })
  const statuses = await backupOverview(await connect())
  const schedules = statuses.flatMap(({ schedule }) => schedule ?? [])
  const hasSchedules = schedules.length > 0
  const rows = statuses.map((one) => {
    const { target, latest, schedule } = one
    const planned = schedule ? [`${schedule.name}, ${whenText(schedule.settings)}`, nextText(schedule)] : ['-', '-']
    return [printable(target || 'unknown'), latest?.id ?? 'none', ...(hasSchedules ? planned : []), attemptText(one)]
  })
  const headers = ['TARGET', 'LATEST BACKUP', ...(hasSchedules ? ['SCHEDULE', 'NEXT'] : []), 'LATEST ATTEMPT']
  print(io, statuses, table(headers, rows) + lines(problemLines(schedules)))
  return 0
}

export const scheduleCommands = {
  status,
  'schedule set': set,
  'schedule ls': ls,
  'schedule run': byName('run', (name) => `schedule '${name}' is due now; 'sepiola backup status' shows the result`),
  'schedule rm': byName('rm', (name) => `removed schedule '${name}'; its backups stay in the target`),
}
