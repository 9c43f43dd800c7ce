// The files of a store, and those of its subfolder `recovery`, from which the store can be rebuilt:
//
//   MANIFEST-N   the recovery point: an earlier version of the store. N is the number of LevelDB's manifest, which changes whenever LevelDB
//                opens the store. Another number means that an earlier release has written since, and that the point is outdated.
//   N.ldb        a second name of a table, which keeps the table after a compaction has replaced it
//   N.parity     the parity of a table
//   N.log        a copy of the durable part of a log, for each log since the recovery point
import { linkSync, statSync } from 'node:fs'
import { RECOVERY_FOLDER } from '../../../kv/files.ts'
import { isPresent, syncFolder } from '../../files.ts'
import { entriesOf, removeFile, renameOverSync } from '../../removal.ts'
import { codeOf } from '../../system.ts'
import type { TableInfo } from '../manifest.ts'
import { logName, manifestName, numbersIn, tableName } from '../names.ts'
import { type FileContent, readAround, readBriefly, TEMPORARY } from '../sectors.ts'
import { isTableIntact } from '../table.ts'
import { isParityIntact } from './parity.ts'

export const parityName = (table: number): string => tableName(table).replace('.ldb', '.parity')

export const holdsTable = (content: FileContent | undefined, { size }: TableInfo): content is FileContent =>
  content?.unreadableUntil === 0 && content.bytes.length === size && isTableIntact(content.bytes)
/** Reads a whole table, and verifies it. */
export const isIntactAt = (path: string, table: TableInfo): boolean => holdsTable(readBriefly(path), table)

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
  parityOf({ number, size }: TableInfo): Buffer | undefined {
    const bytes = readAround(this.kept(parityName(number)))?.bytes
    return bytes && isParityIntact(bytes, size) ? bytes : undefined
  }

  /** Whether both names of a table refer to the same file. */
  isLinked(table: number): boolean {
    const [live, kept] = [this.live(tableName(table)), this.kept(tableName(table))].map((path) =>
      statSync(path, { bigint: true, throwIfNoEntry: false }),
    )
    return live !== undefined && live.nlink > 1n && live.ino === kept?.ino
  }
  /** Replaces the copy of a live table, as `cp -r` leaves it, with a second name. @returns false as `link` does. */
  relink(table: number): boolean {
    removeFile(this.kept(TEMPORARY))
    if (!this.link(table, this.kept(TEMPORARY))) return false
    renameOverSync(this.kept(TEMPORARY), this.kept(tableName(table)))
    return true
  }
  /** Gives a live table its second name. @returns false if the table is gone, or if the file system has no hard links. */
  link(table: number, kept = this.kept(tableName(table))): boolean {
    try {
      linkSync(this.live(tableName(table)), kept)
      return true
    } catch (error) {
      if (['ENOENT', 'EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EXDEV', 'EMLINK', 'EISDIR', 'EINVAL'].includes(codeOf(error)))
        return false
      throw error
    }
  }

  /** Removes the kept files with these names, except the files whose numbers are needed. */
  removeKept(nameOf: (number: number) => string, isNeeded: (number: number) => boolean = () => false): void {
    for (const number of this.keptNumbers(nameOf)) if (!isNeeded(number)) removeFile(this.kept(nameOf(number)))
  }
  /** Removes the recovery point and the copies of the logs. The parity still protects the live tables. */
  async dropPoint(): Promise<void> {
    if (!isPresent(this.recovery)) return
    this.removeKept(manifestName)
    await syncFolder(this.recovery)
    this.removeKept(logName)
  }
  /** Runs a step of opening a store whose own files are intact. If the disk is full, the next attempt has the space of the point. */
  async yieldingSpace<T>(step: () => Promise<T>): Promise<T> {
    try {
      return await step()
    } catch (error) {
      if (codeOf(error) === 'ENOSPC') await this.dropPoint()
      throw error
    }
  }
}

const namesIn = (path: string): string[] => entriesOf(path).map(({ name }) => name)
