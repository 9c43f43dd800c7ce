// `sepiola backup restore`: restores a backup or a part of it, or repairs the damaged items of a running cluster.
import { allKinds, type Repository, type RootUser, repairFromBackups, restoreBackup } from '../../backup/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { adminUidOf, readLayout } from '../../datadir/layout.ts'
import { PARTIAL } from '../common/exit-code.ts'
import { UsageError } from '../common/io.ts'
import { bytesText, counted, printable } from '../common/text.ts'
import { type Call, lines, parse, partFlags, print, reporter, SWITCH, selectionOf, TEXT } from './call.ts'
import { withRepository } from './repository.ts'

/** Returns the root user if the data directory is that of the connected cluster, and `sepiola server` has run it. */
function rootUserIn(dir: string, fsid: string): RootUser | undefined {
  try {
    const layout = readLayout(dir)
    const { revokedKeys } = layout.s3
    return layout.fsid === fsid && revokedKeys ? { uid: adminUidOf(layout.s3), revokedKeys } : undefined
  } catch (error) {
    // The command may run on another machine.
    if (error instanceof SepiolaError && error.code === 'ENOENT') return undefined
    throw error
  }
}

async function repair(
  { io, connect }: Call,
  repository: Repository,
  choices: { id: string | undefined; allowOlder: boolean; dryRun: boolean },
) {
  const { onNote, warn } = reporter(io)
  const verb = choices.dryRun ? 'would repair' : 'repaired'
  const { repaired, left, warnings } = await repairFromBackups(repository, await connect(), {
    ...choices,
    kinds: allKinds,
    signal: io.signal,
    onNote,
    onRepaired({ name, backup, isCurrent }) {
      if (io.format === 'plain') io.out(`${verb} ${printable(name)} ${isCurrent ? 'from' : 'with its EARLIER state in'} backup ${backup}\n`)
    },
  })
  for (const { name, reason } of left) warn(name, `not repaired: ${reason}`)
  for (const warning of warnings) io.err(`warning: ${warning}`)
  const total = repaired.length + left.length
  print(
    io,
    {
      dry_run: choices.dryRun,
      repaired: repaired.map(({ name, backup, isCurrent }) => ({ name, backup, current: isCurrent })),
      not_repaired: left,
      warnings,
    },
    total > 0
      ? `${verb} ${repaired.length} of ${counted(total, 'damaged item')}\n`
      : "no item is known to be damaged, so nothing was repaired; 'sepiola damage scan' reads all data\n",
  )
  return left.length + warnings.length > 0 ? PARTIAL : 0
}

export async function restore(call: Call): Promise<number> {
  const { io, connect, globals } = call
  const flags = { ...partFlags, users: SWITCH, as: TEXT, damaged: SWITCH, 'allow-older': SWITCH, 'dry-run': SWITCH }
  const { values, target } = parse(call, flags)
  const selection = selectionOf(values)
  const [dryRun, allowOlder] = [values['dry-run'] === true, values['allow-older'] === true]
  if (allowOlder && !values.damaged) throw new UsageError('--allow-older requires --damaged')
  if (values.damaged && selection) throw new UsageError('--damaged repairs all damaged items, and cannot be limited to a part')
  if (values.damaged)
    return withRepository(target, values, io, (repository) => repair(call, repository, { id: values.backup, allowOlder, dryRun }))

  const { onNote, warn, show } = reporter(io)
  const { id, steps, lost } = await withRepository(target, values, io, async (repository) => {
    const rados = await connect()
    return restoreBackup(repository, rados, {
      kinds: allKinds,
      id: values.backup,
      selection,
      rootUser: rootUserIn(globals.dir, rados.fsid),
      dryRun,
      signal: io.signal,
      onNote,
      onLost: ({ name, reason }) => warn(name, reason),
      onProgress: ({ step, bytes }) => show(() => `read ${bytesText(bytes)}: ${step}`),
    })
  })
  const isPartial = lost.length > 0
  print(
    io,
    { id, dry_run: dryRun, restored: steps, complete: !isPartial, not_restored: lost },
    lines([
      `${dryRun ? 'would restore' : 'restored'}${isPartial ? ' in part' : ''} from backup ${id}:`,
      ...steps.map((step) => `  ${printable(step)}`),
      ...(isPartial ? [`INCOMPLETE: the warnings name ${counted(lost.length, 'item')}; an earlier backup may have intact copies`] : []),
    ]),
  )
  return isPartial ? PARTIAL : 0
}
