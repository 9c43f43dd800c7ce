// The head of a state: all that it has beside the daemons' stores.
import { readFileSync } from 'node:fs'
import { SepiolaError } from '../../src/base/mod.ts'
import { crushLocation } from '../../src/datadir/identity.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import { readRecords } from './file.ts'
import { type Records, record, type StateRecord } from './records.ts'

export const ADMIN = 'client.admin'

export interface StateHead {
  readonly takenMs: number
  readonly clockOffsetMs: number
  readonly layout: ClusterLayout
  /** Texts of keyring files, by daemon and ADMIN. */
  readonly keyrings: Readonly<Record<string, string>>
}

/** A state, wherever it is. */
export interface StateSource {
  readonly head: StateHead
  /** Of the stores. */
  records(): Records
}

/** Of the cluster of a directory, now. */
export function headOf(dir: string, layout: ClusterLayout, clockOffsetMs = 0): StateHead {
  const keyrings: Record<string, string> = { [ADMIN]: readFileSync(paths.keyring(dir), 'utf8') }
  for (const { name } of daemonsOf(layout)) {
    try {
      keyrings[name] = readFileSync(paths.daemonKeyring(dir, name), 'utf8')
    } catch {
      // The monitors give it again at the next start.
    }
  }
  // On a machine of another name they stay where CRUSH has them, and no data moves.
  const osds = layout.osds.map((osd) => ({ ...osd, location: osd.location ?? crushLocation() }))
  return { takenMs: Date.now(), clockOffsetMs, layout: { ...layout, osds }, keyrings }
}

/** With the head first, as a file has them. */
export async function* allRecords(source: StateSource): Records {
  const { layout, ...head } = source.head
  yield record({ head: { ...head, layout: JSON.stringify(layout) } })
  yield* source.records()
}

function headIn({ head }: StateRecord): StateHead | undefined {
  try {
    const layout = JSON.parse(head?.layout ?? '') as ClusterLayout
    // Names become paths.
    daemonsOf(layout)
    return { takenMs: head?.takenMs ?? 0, clockOffsetMs: head?.clockOffsetMs ?? 0, layout, keyrings: { ...head?.keyrings } }
  } catch {
    return undefined
  }
}

/** @throws SepiolaError as `readRecords`. */
export async function openFile(file: string): Promise<StateSource> {
  for await (const first of readRecords(file)) {
    const head = headIn(first)
    if (head) return { head, records: () => readRecords(file) }
    break
  }
  throw new SepiolaError('EIO', `the state ${file} cannot be read: it is damaged`)
}
