// `sepiola damage ls` and `sepiola damage scan`: list the data that cannot be read, by the names that its users know.

import { type DamageList, damageText, listDamage } from '../locate/mod.ts'
import { command, type Session } from './common/declaration.ts'
import { FAILED } from './common/exit-code.ts'
import { sepiolaOnly } from './common/sepiola-only.ts'
import { printable } from './common/text.ts'
import { findWithOwnFlags, tool } from './common/tool.ts'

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

async function printDamage(isScan: boolean, { io, connect }: Session): Promise<number> {
  const rados = await sepiolaOnly(connect, 'damage', "use 'rados list-inconsistent-obj' instead")()
  let shownMs = rados.env.clock.monotonic()
  const onProgress = (done: number, total: number): void => {
    if (!io.interactive || rados.env.clock.monotonic() - shownMs < 5000) return
    shownMs = rados.env.clock.monotonic()
    io.err(`scanned ${done} of ${total} PGs`)
  }
  const list = await listDamage(rados, { scan: isScan, signal: io.signal, onProgress })
  if (io.format === 'plain') {
    for (const entry of list.damage) io.out(`${printable(entry.name)}  ${printable(damageText(entry))}\n`)
    const hasReplicas = [...rados.osdMap.pools.values()].some(({ size }) => size > 1)
    for (const note of notes(list, isScan, hasReplicas)) io.err(note)
  } else io.out(`${JSON.stringify(list, undefined, io.format === 'json' ? 0 : 2)}\n`)
  for (const warning of list.warnings) io.err(`warning: ${warning}`)
  return list.warnings.length > 0 ? FAILED : 0
}

const FLAGS = { format: { value: 'json', isGlobal: true, help: 'print the list as JSON' } }

export const damageTool = tool(
  {
    name: 'damage',
    isSmall: true,
    commands: [
      command({
        prefix: 'sepiola damage',
        name: 'ls',
        summary: 'Lists the damage that reads and scrubs have found so far.',
        flags: FLAGS,
        run: (call) => printDamage(false, call),
      }),
      command({
        prefix: 'sepiola damage',
        name: 'scan',
        summary: 'Reads all data with a deep scrub of every PG, and then lists the damage.',
        flags: FLAGS,
        run: (call) => printDamage(true, call),
      }),
    ],
    notes: [
      `Both list the data that cannot be read because no intact replica is left, with one line for each S3 object, file or image. Other data is listed by its
RADOS name. To clear an entry, overwrite or delete what it names. A damaged replica of data that is still readable is not listed: the
health reports it as a scrub error, and 'sepiola pg repair' repairs it.`,
      'The exit code is 0 even if there is damage. It is 1 if the list may be incomplete, and a warning then gives the reason.',
    ],
  },
  findWithOwnFlags,
)
