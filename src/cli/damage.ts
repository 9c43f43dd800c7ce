// `sepiola damage ls` and `sepiola damage scan`: list the data that cannot be read, by the names that its users know.
import { type DamageList, damageText, listDamage } from '../locate/mod.ts'
import { FAILED } from './common/exit-code.ts'
import { type Globals, parseFlags } from './common/globals.ts'
import { type CliIo, type Connect, UsageError } from './common/io.ts'
import { sepiolaOnly } from './common/sepiola-only.ts'
import { printable } from './common/text.ts'

const damageUsage = 'sepiola damage ls|scan [--format json]'
export const damageHelp = `usage: ${damageUsage}

Lists the data that cannot be read because no intact replica is left, with one line for each S3 object, file or image. Other data is listed by its
RADOS name. To clear an entry, overwrite or delete what it names. A damaged replica of data that is still readable is not listed: the
health reports it as a scrub error, and 'sepiola pg repair' repairs it.

  damage ls       list the damage that reads and scrubs have found so far
  damage scan     read all data with a deep scrub of every PG, and then list the damage

The exit code is 0 even if there is damage. It is 1 if the list may be incomplete, and a warning then gives the reason.`

function notes({ damage, more, deleted_objects: deleted, warnings }: DamageList, isScan: boolean, hasReplicas: boolean): string[] {
  const isClean = damage.length === 0 && warnings.length === 0 && !more
  return [
    ...(isClean ? [isScan ? 'no unreadable data was found' : "no damage is known; 'sepiola damage scan' reads all data"] : []),
    ...(isScan && hasReplicas ? ["note: damaged replicas of readable data are not listed; 'sepiola health detail' reports them"] : []),
    ...(more ? ['note: more objects are damaged than can be listed; they appear when these have been overwritten or deleted'] : []),
    ...(deleted > 0
      ? [`note: ${deleted} damaged RADOS objects hold only deleted S3 data, and a running gateway removes them shortly`]
      : []),
  ]
}

export async function runDamage(argv: readonly string[], _globals: Globals, io: CliIo, connect: Connect): Promise<number> {
  const [verb] = parseFlags(argv, {}, { min: 1, max: 1, usage: damageUsage }).positionals
  if (verb !== 'ls' && verb !== 'scan') throw new UsageError(`unknown command 'damage ${verb}': expected 'damage ls' or 'damage scan'`)
  const rados = await sepiolaOnly(connect, 'damage', "use 'rados list-inconsistent-obj' instead")()
  let shownMs = rados.env.clock.monotonic()
  const onProgress = (done: number, total: number): void => {
    if (!io.interactive || rados.env.clock.monotonic() - shownMs < 5000) return
    shownMs = rados.env.clock.monotonic()
    io.err(`scanned ${done} of ${total} PGs`)
  }
  const list = await listDamage(rados, { scan: verb === 'scan', signal: io.signal, onProgress })
  if (io.format === 'plain') {
    for (const entry of list.damage) io.out(`${printable(entry.name)}  ${printable(damageText(entry))}\n`)
    const hasReplicas = [...rados.osdMap.pools.values()].some(({ size }) => size > 1)
    for (const note of notes(list, verb === 'scan', hasReplicas)) io.err(note)
  } else io.out(`${JSON.stringify(list, undefined, io.format === 'json' ? 0 : 2)}\n`)
  for (const warning of list.warnings) io.err(`warning: ${warning}`)
  return list.warnings.length > 0 ? FAILED : 0
}
