// Follows the tables of an open store. Each new table gets a second name, so that it can still be verified after a compaction has read and
// removed it. A compaction does not verify its input, and would give damaged bytes a valid checksum.
// Without hard links the second name is a copy, and only the records' own checksums find damage that a compaction has copied.

import { writeFileSync } from 'node:fs'
import { isExpected } from '../../../../base/mod.ts'
import { isPresent } from '../../files.ts'
import { removeFile, unlinkFile } from '../../removal.ts'
import { EMPTY_MANIFEST, type Manifest, readManifest, resumeOffset, type TableInfo, type Version } from '../manifest.ts'
import { manifestName, tableName } from '../names.ts'
import { readAround, readBriefly } from '../sectors.ts'
import { holdsTable, isIntactAt, parityName, type StoreFolder } from './folder.ts'
import { encodeParity } from './parity.ts'

interface KeptTable {
  readonly info: TableInfo
  hasSecondName: boolean
  hasParity: boolean
}

/** A file of an open store is damaged. The message is its name. */
export class DamagedFile extends Error {}

export class KeptTables {
  readonly #folder: StoreFolder
  readonly #manifestName: string
  #manifest: Manifest = EMPTY_MANIFEST
  readonly #tables = new Map<number, KeptTable>()
  /** The tables that a compaction has replaced, and that have not been verified since. */
  readonly #replaced = new Set<number>()

  /** @param withParity the tables whose parity files are intact. */
  constructor(folder: StoreFolder, manifest: number, withParity: readonly TableInfo[]) {
    this.#folder = folder
    this.#manifestName = manifestName(manifest)
    for (const info of withParity) this.#add(info).hasParity = true
  }

  get version(): Version {
    return this.#manifest.version
  }
  isProtected(table: number): boolean {
    const { hasParity = false, hasSecondName = false } = this.#tables.get(table) ?? {}
    return hasParity && hasSecondName
  }

  /** Reads the manifest's new edits. @throws DamagedFile. */
  follow(): void {
    const before = this.#manifest
    const content = readAround(this.#folder.live(this.#manifestName), resumeOffset(before))
    const manifest = content?.unreadableUntil === 0 ? readManifest(content.bytes, before) : undefined
    if (!manifest || manifest.hasGap) throw new DamagedFile(this.#manifestName)
    this.#manifest = manifest
    if (manifest.version === before.version) return
    for (const info of manifest.added) if (!this.#tables.has(info.number)) this.#add(info)
    for (const { number } of [...before.version.tables.values(), ...manifest.added])
      if (!manifest.version.tables.has(number)) this.#replaced.add(number)
  }

  #add(info: TableInfo): KeptTable {
    const hasSecondName = isPresent(this.#folder.kept(tableName(info.number))) || this.#folder.link(info.number)
    const table = { info, hasSecondName, hasParity: false }
    this.#tables.set(info.number, table)
    return table
  }

  /** Verifies a table that LevelDB may be reading. @throws DamagedFile. */
  verifyLive(info: TableInfo): void {
    if (isIntactAt(this.#folder.live(tableName(info.number)), info)) return
    // A compaction may have removed the table since the manifest was read.
    this.follow()
    if (this.version.tables.has(info.number)) throw new DamagedFile(tableName(info.number))
  }

  /** Verifies one table that a compaction has replaced. @returns false if there is none. @throws DamagedFile. */
  verifyReplaced(): boolean {
    const [number] = this.#replaced
    if (number === undefined) return false
    const table = this.#tables.get(number)
    if (table?.hasSecondName && !isIntactAt(this.#folder.kept(tableName(number)), table.info)) throw new DamagedFile(tableName(number))
    this.#replaced.delete(number)
    return true
  }

  /**
   * Verifies a table and writes its parity. Without hard links it also writes a copy.
   * @returns the files to sync, or undefined if a compaction has removed the table. @throws DamagedFile.
   */
  protect(number: number): string[] | undefined {
    const table = this.#tables.get(number) as KeptTable
    const [kept, parity] = [this.#folder.kept(tableName(number)), this.#folder.kept(parityName(number))]
    const content = readBriefly(table.hasSecondName ? kept : this.#folder.live(tableName(number)))
    if (!content && !table.hasSecondName) return undefined
    if (!holdsTable(content, table.info)) throw new DamagedFile(tableName(number))
    const files = new Map([[parity, encodeParity(content.bytes)]])
    if (!table.hasSecondName) files.set(kept, content.bytes)
    for (const [path, bytes] of files) {
      removeFile(path)
      try {
        writeFileSync(path, bytes, { mode: 0o600, flag: 'wx' })
      } catch (error) {
        removeFile(path)
        throw error
      }
    }
    table.hasParity = table.hasSecondName = true
    return [...files.keys()]
  }

  /** Removes the replaced tables that have been verified, unless a recovery point needs them. Freeing a table takes too long to block on. */
  async release(isNeeded: (table: number) => boolean): Promise<void> {
    for (const number of [...this.#tables.keys()]) {
      if (this.version.tables.has(number) || this.#replaced.has(number) || isNeeded(number)) continue
      const table = this.#folder.kept(tableName(number))
      // `removeFile` accepts a missing file, and waits for a file that Windows holds.
      await unlinkFile(table).catch((error) => (isExpected(error, 'ENOENT') ? undefined : removeFile(table)))
      removeFile(this.#folder.kept(parityName(number)))
      this.#tables.delete(number)
    }
  }
}
