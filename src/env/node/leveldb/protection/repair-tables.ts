// Verifies the tables of a closed store, and repairs each from its parity or from its copy.
import { isPresent } from '../../files.ts'
import { removeFile } from '../../removal.ts'
import type { TableInfo } from '../manifest.ts'
import { tableName } from '../names.ts'
import { readAround, readBriefly, replaceDurably } from '../sectors.ts'
import { holdsTable, isIntactAt, parityName, type StoreFolder } from './folder.ts'
import { encodeParity, rebuildPages } from './parity.ts'

/** Receives a noun phrase for each repair. */
export type Report = (what: string) => void

/** Returns a table's bytes from whichever name and parity suffice. */
function recover(folder: StoreFolder, table: TableInfo): Buffer | undefined {
  const parity = folder.parityOf(table)
  for (const path of [folder.live(tableName(table.number)), folder.kept(tableName(table.number))]) {
    const content = readAround(path)
    const rebuilt = parity && { bytes: rebuildPages(content?.bytes ?? Buffer.alloc(0), table.size, parity), unreadableUntil: 0 }
    for (const candidate of [content, rebuilt]) if (holdsTable(candidate, table)) return candidate.bytes
  }
  return undefined
}

/** Makes a table intact under the name that LevelDB reads. */
export async function restoreLive(folder: StoreFolder, table: TableInfo): Promise<'intact' | 'repaired' | 'lost'> {
  const path = folder.live(tableName(table.number))
  if (isIntactAt(path, table)) return 'intact'
  const bytes = recover(folder, table)
  if (!bytes) return 'lost'
  await replaceDurably(path, bytes)
  return 'repaired'
}

/** Whether a table can be read, or rebuilt. */
export const isRecoverable = (folder: StoreFolder, table: TableInfo): boolean =>
  isIntactAt(folder.live(tableName(table.number)), table) || recover(folder, table) !== undefined

/** Gives an intact live table its second name. Without hard links, a damaged copy is written again. */
export async function keepLive(folder: StoreFolder, table: TableInfo): Promise<void> {
  const kept = folder.kept(tableName(table.number))
  if (!isPresent(folder.recovery) || folder.isLinked(table.number) || folder.relink(table.number)) return
  if (isPresent(kept) && !isIntactAt(kept, table)) await replaceDurably(kept, recover(folder, table) as Buffer)
}

/**
 * Verifies the parity of an intact table, and writes it again if the recovery point needs it.
 * @returns whether the table has parity afterwards.
 */
export async function checkParity(folder: StoreFolder, table: TableInfo, isInPoint: boolean, report: Report): Promise<boolean> {
  if (folder.parityOf(table)) return true
  const path = folder.kept(parityName(table.number))
  // A crash may have interrupted the parity of a newer table.
  removeFile(path)
  const content = isInPoint ? readBriefly(folder.kept(tableName(table.number))) : undefined
  if (!holdsTable(content, table)) return false
  await replaceDurably(path, encodeParity(content.bytes))
  report(`the parity file ${path}`)
  return true
}
