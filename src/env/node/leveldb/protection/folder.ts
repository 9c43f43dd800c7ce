// The files of a store, and those of its subfolder `recovery`, from which the store can be rebuilt:
//
//   MANIFEST-000000  the recovery point: an earlier version of the store (point.ts)
//   N.ldb            a second name of a table, which keeps the table after a compaction has replaced it
//   N.parity         the parity of a table
//   N.log            a copy of the durable part of a log, for each log since the recovery point
//   000000.parity    the length and the checksum of each of those copies (log-sums.ts)
//
// LevelDB never uses the number 0. Release 0.2.0 takes the two files with that number for leftovers, removes them, and builds its own point.
import { linkSync, statSync } from 'node:fs'
import { RECOVERY_FOLDER } from '../../../kv/files.ts'
import { isPresent, syncFolder } from '../../files.ts'
import { entriesOf, removeFile, renameOverSync } from '../../removal.ts'
import { codeOf } from '../../system.ts'
import type { TableInfo } from '../manifest.ts'
import { logName, manifestName, numbersIn, tableName } from '../names.ts'
import { type FileContent, readAround, readBriefly } from '../sectors.ts'
import { hasBounds, isTableIntact } from '../table.ts'
import { decodeParity, digestOf, type Parity } from './parity.ts'
import { TEMPORARY } from './writing.ts'

export const parityName = (table: number): string => tableName(table).replace('.ldb', '.parity')
export const POINT = manifestName(0)
export const LOG_SUMS = parityName(0)

/** @param digest known once the table has been verified. It is cheaper to check than the table's own checksums, and stricter. */
export function holdsTable(content: FileContent | undefined, table: TableInfo, digest: number | undefined): boolean {
  if (content?.unreadableUntil !== 0 || content.bytes.length !== table.size) return false
  return digest === undefined ? isTableIntact(content.bytes) && hasBounds(content.bytes, table) : digestOf(content.bytes) === digest
}
/** Reads a whole table, and verifies it. */
export const isIntactAt = (path: string, table: TableInfo, digest: number | undefined): boolean =>
  holdsTable(readBriefly(path), table, digest)

export class StoreFolder {
  readonly path: string
  readonly recovery: string

  constructor(path: string) {
    this.path = path
    this.recovery = `${path}/${RECOVERY_FOLDER}`
  }
  live(name: string): string {
    return `${this.path}/${name}`
  }
  kept(name: string): string {
    return `${this.recovery}/${name}`
  }
  liveNumbers(nameOf: (number: number) => string): number[] {
    return numbersIn(namesIn(this.path), nameOf)
  }
  keptNumbers(nameOf: (number: number) => string): number[] {
    return numbersIn(namesIn(this.recovery), nameOf)
  }

  /** Returns a table's parity, or undefined if it is missing or damaged. */
  parityOf({ number, size }: Pick<TableInfo, 'number' | 'size'>): Parity | undefined {
    const content = readAround(this.kept(parityName(number)))
    return content?.unreadableUntil === 0 ? decodeParity(content.bytes, size) : undefined
  }

  /**
   * Gives a live table its second name, which replaces a copy as `cp -r` leaves it.
   * @returns false if the table is gone, or if the file system has no hard links.
   */
  link(table: number): boolean {
    const live = this.live(tableName(table))
    const kept = this.kept(tableName(table))
    const [first, second] = [live, kept].map((path) => statSync(path, { bigint: true, throwIfNoEntry: false }))
    if (first !== undefined && first.nlink > 1n && first.ino === second?.ino) return true
    if (!second) return tryLink(live, kept)
    const temporary = this.kept(TEMPORARY_LINK)
    removeFile(temporary)
    if (!tryLink(live, temporary)) return false
    renameOverSync(temporary, kept)
    return true
  }

  /** Removes the kept files with these names, except the files whose numbers are needed. */
  removeKept(nameOf: (number: number) => string, isNeeded: (number: number) => boolean = () => false): void {
    for (const number of this.keptNumbers(nameOf)) if (!isNeeded(number)) removeFile(this.kept(nameOf(number)))
  }
  removeTemporaries(): void {
    for (const name of [TEMPORARY, TEMPORARY_LINK]) removeFile(this.kept(name))
  }
  /** Removes the recovery point and the copies of the logs. The parity still protects the live tables. */
  async dropPoint(): Promise<void> {
    if (!isPresent(this.recovery)) return
    this.removeKept(manifestName)
    await syncFolder(this.recovery)
    removeFile(this.kept(LOG_SUMS))
    this.removeKept(logName)
  }
}

/** A table may be linked while another file is being written under the name `TEMPORARY`. */
const TEMPORARY_LINK = '000001.dbtmp'

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to)
    return true
  } catch (error) {
    if (['ENOENT', 'EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EXDEV', 'EMLINK', 'EISDIR', 'EINVAL'].includes(codeOf(error))) return false
    throw error
  }
}

const namesIn = (path: string): string[] => entriesOf(path).map(({ name }) => name)
