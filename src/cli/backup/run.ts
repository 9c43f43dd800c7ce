// `sepiola backup`: finds the command, and runs `create`, `list`, `verify` and `prune`.
import { isAbsolute, relative, resolve } from 'node:path'
import {
  allKinds,
  createBackup,
  hasCode,
  type Manifest,
  pruneBackups,
  type Repository,
  type Retention,
  type Unreadable,
  unreadableText,
  verifyBackups,
} from '../../backup/mod.ts'
import { forgetStatus, recordFailure, statusesAt } from '../../backup/status.ts'
import { isoStamp, logFailure, processLog } from '../../base/mod.ts'
import { FAILED, PARTIAL } from '../common/exit-code.ts'
import type { Globals } from '../common/globals.ts'
import { type CliIo, type Connect, UsageError } from '../common/io.ts'
import { bytesText, counted, table } from '../common/text.ts'
import { findCommand, unknownCommand } from '../common/tool.ts'
import { type Call, lines, parse, print, reporter, SWITCH, TEXT } from './call.ts'
import { contents, extract } from './contents.ts'
import { missingRepository, withRepository } from './repository.ts'
import { restore } from './restore.ts'
import { scheduleCommands } from './schedule.ts'
import { type BackupCommand, backupTool } from './usage.ts'

const RULES = ['last', 'daily', 'weekly', 'monthly'] as const

const summaryOf = ({ id, fsid, version, startedMs, finishedMs, bytesRead, bytesWritten, notes, unreadable }: Manifest) => ({
  id,
  fsid,
  version,
  started: isoStamp(startedMs),
  finished: isoStamp(finishedMs),
  bytes_read: bytesRead,
  bytes_written: bytesWritten,
  notes,
  complete: !unreadable?.lacking,
})

async function create(call: Call): Promise<number> {
  const { io, globals, connect } = call
  const { values, target } = parse(call, { 'new-repository': SWITCH })
  const within = relative(resolve(globals.dir), resolve(target))
  if (!target.includes('://') && !/^\.\.(?:[/\\]|$)/.test(within) && !isAbsolute(within))
    throw new UsageError(`${target} is inside the data directory ${globals.dir}; store backups on another disk or machine`)
  const { onNote, warn, show } = reporter(io)
  const unreadable: Unreadable[] = []
  const rados = await connect()
  const run = (repository: Repository) =>
    createBackup(repository, rados, {
      kinds: allKinds,
      signal: io.signal,
      onNote,
      onUnreadable(item) {
        unreadable.push(item)
        warn(item.name, unreadableText(item))
      },
      onProgress: ({ section, bytesRead, bytesWritten }) =>
        show(() => `read ${bytesText(bytesRead)}, wrote ${bytesText(bytesWritten)}: ${section}`),
    })
  const manifest = await withRepository(target, values, io, run, {
    async check(location) {
      const earlier = await statusesAt(rados, location)
      if (earlier.some(({ latest }) => latest) && !values['new-repository']) throw missingRepository(location)
      for (const status of earlier) await forgetStatus(rados, status)
    },
    // The command that holds the lock reports its own result.
    onError: async (location, error) =>
      hasCode(error, 'EBUSY')
        ? undefined
        : recordFailure(rados, location, error).catch(logFailure(processLog, 'cannot record the failure of the backup')),
  })
  const lacking = manifest.unreadable?.lacking ?? 0
  print(
    io,
    { ...summaryOf(manifest), unreadable },
    lines([
      `created backup ${manifest.id}: read ${bytesText(manifest.bytesRead)}, wrote ${bytesText(manifest.bytesWritten)}`,
      ...(lacking > 0 ? [`INCOMPLETE: the backup lacks the current state of ${counted(lacking, 'unreadable item')}`] : []),
      ...(unreadable.some(({ copy }) => copy !== 'none')
        ? ["'sepiola backup restore TARGET --damaged' repairs the cluster from its backups"]
        : []),
    ]),
  )
  return manifest.unreadable ? PARTIAL : 0
}

async function list(call: Call): Promise<number> {
  const { values, target } = parse(call, {})
  const entries = await withRepository(target, values, call.io, (repository) => repository.manifests('backups'))
  const rows = entries.map(({ id, manifest }) =>
    manifest
      ? [
          id,
          isoStamp(manifest.startedMs).replace(/\.\d+/, ''),
          `${Math.ceil((manifest.finishedMs - manifest.startedMs) / 1000)} s`,
          bytesText(manifest.bytesWritten),
          `${manifest.fsid}${manifest.unreadable?.lacking ? `  INCOMPLETE: lacks ${counted(manifest.unreadable.lacking, 'item')}` : ''}`,
        ]
      : [id, 'DAMAGED', '', '', ''],
  )
  print(
    call.io,
    entries.map(({ id, manifest, damage }) => (manifest ? summaryOf(manifest) : { id, damage })),
    table(['ID', 'STARTED', '>DURATION', '>WRITTEN', 'CLUSTER'], rows),
  )
  return entries.some(({ damage }) => damage) ? FAILED : 0
}

async function verify(call: Call): Promise<number> {
  const { io } = call
  const { values, target } = parse(call, { repair: SWITCH })
  const { show } = reporter(io)
  const onProgress = (bytes: number, total: number): void => show(() => `checked ${bytesText(bytes)} of ${bytesText(total)}`)
  const report = await withRepository(target, values, io, (repository) =>
    verifyBackups(repository, { repair: values.repair === true, signal: io.signal, onProgress }),
  )
  const { bytes, problems, backups } = report
  const areWhole = backups.every(({ damaged }) => damaged.length === 0)
  const ok = problems.length === 0 && areWhole
  const repaired = areWhole
    ? 'the damage has been repaired, and no backup has lost anything'
    : "the damaged data has been removed; run 'sepiola backup create', and then verify again"
  const advice = values.repair ? repaired : "damage found; run 'sepiola backup verify --repair', and then 'sepiola backup create'"
  const verdicts = backups.map(({ id, damaged }) => `backup ${id}: ${damaged.length === 0 ? 'ok' : `DAMAGED: ${damaged.join(', ')}`}`)
  const intact = `no damage found in ${bytesText(bytes)}${backups.length === 0 ? ', but the repository contains no finished backup' : ''}`
  print(io, { ok, ...report }, lines([...problems, ...verdicts, ok ? intact : advice]))
  return ok ? 0 : FAILED
}

async function prune(call: Call): Promise<number> {
  const { io } = call
  const flags = { 'keep-last': TEXT, 'keep-daily': TEXT, 'keep-weekly': TEXT, 'keep-monthly': TEXT, backup: TEXT, 'dry-run': SWITCH }
  const { values, target } = parse(call, flags)
  const keep: Retention = Object.fromEntries(
    RULES.flatMap((rule) => {
      const text = values[`keep-${rule}`]
      if (text !== undefined && !/^[1-9]\d{0,5}$/.test(text))
        throw new UsageError(`invalid value '${text}' for --keep-${rule}: expected a whole number from 1 to 999999`)
      return text === undefined ? [] : [[rule, Number(text)]]
    }),
  )
  const dryRun = values['dry-run'] === true
  const { kept, removed, bytesFreed, bytesRetained, notes } = await withRepository(target, values, io, (repository) =>
    pruneBackups(repository, { keep, remove: values.backup, dryRun, signal: io.signal }),
  )
  const summary = `${dryRun ? 'would keep' : 'kept'} ${kept.length} of ${kept.length + removed.length} backups, and ${dryRun ? 'free' : 'freed'} ${bytesText(bytesFreed)}`
  const retained = bytesRetained > 0 ? `; the bucket's versioning keeps ${bytesText(bytesRetained)} of removed files` : ''
  for (const note of notes) io.err(`note: ${note}`)
  print(
    io,
    { dry_run: dryRun, kept, removed, bytes_freed: bytesFreed, bytes_retained: bytesRetained, notes },
    lines([...removed.map((id) => `${dryRun ? 'would remove' : 'removed'} backup ${id}`), summary + retained]),
  )
  return 0
}

const handlers: Readonly<Record<BackupCommand, (call: Call) => Promise<number>>> = {
  create,
  list,
  contents,
  extract,
  verify,
  restore,
  prune,
  ...scheduleCommands,
}

export async function runBackup(argv: readonly string[], globals: Globals, io: CliIo, connect: Connect): Promise<number> {
  const found = findCommand(backupTool, argv)
  if (!found) throw unknownCommand(backupTool, argv)
  return handlers[found.command.name as BackupCommand]({
    args: found.args,
    usage: backupTool.usages[found.command.name] as string,
    globals,
    io,
    connect,
  })
}
