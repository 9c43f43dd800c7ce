// Verifies the tables of a closed store, and decides how each damaged table is rebuilt from its parity or from its copy.
//
// A table, its parity and the recovery point each yield the table's digest, so any two of them outvote the third. An intact table is read
// once, and only its digest is computed.
import { SepiolaError } from '../../../../base/mod.ts'
import { isSameTable, type TableInfo, type Version } from '../manifest.ts'
import { tableName } from '../names.ts'
import { readAround, readBriefly } from '../sectors.ts'
import { isTableIntact } from '../table.ts'
import { type Changes, noChanges } from './changes.ts'
import { holdsTable, parityName, type StoreFolder } from './folder.ts'
import { digestOf, rebuildPages } from './parity.ts'
import type { Point } from './point.ts'

export interface CheckedTable {
  readonly info: TableInfo
  /** Undefined if the table is lost. */
  readonly digest: number | undefined
  /** Parity is weak if it has the layout of release 0.2.0. */
  readonly parity: 'intact' | 'weak' | 'missing'
  /**
   * The state of the file that LevelDB reads. A `replaced` table is intact under its second name only. A `foreign` file is a valid table,
   * but not the table that the point describes. If it is `agreed`, its parity describes it too, so that the point must be wrong.
   */
  readonly live: 'intact' | 'replaced' | 'damaged' | 'foreign' | 'agreed'
}

/** Returns a table's bytes from whichever name and parity suffice. */
function recover(folder: StoreFolder, table: TableInfo, digest: number | undefined): Buffer | undefined {
  const parity = folder.parityOf(table)
  for (const path of [folder.live(tableName(table.number)), folder.kept(tableName(table.number))]) {
    const bytes = readAround(path)?.bytes ?? Buffer.alloc(0)
    if (holdsTable({ bytes, unreadableUntil: 0 }, table, digest)) return bytes
    const rebuilt = parity && rebuildPages(bytes, parity)
    if (rebuilt && holdsTable({ bytes: rebuilt, unreadableUntil: 0 }, table, digest)) return rebuilt
  }
  return undefined
}

/** @param expected the digest according to the point. @param isInPoint whether the point lists the table. */
function checkTable(folder: StoreFolder, info: TableInfo, expected: number | undefined, isInPoint: boolean): CheckedTable {
  const parity = folder.parityOf(info)
  const result = (live: CheckedTable['live'], digest: number | undefined): CheckedTable => {
    const matches = parity !== undefined && parity.digest === digest
    return { info, digest, live, parity: !matches ? 'missing' : parity.isWeak ? 'weak' : 'intact' }
  }
  const own = readBriefly(folder.live(tableName(info.number)))
  const content = own ?? readBriefly(folder.kept(tableName(info.number)))
  let live: CheckedTable['live'] = 'damaged'
  if (content?.unreadableUntil === 0) {
    const found = digestOf(content.bytes)
    const isIntact = expected === undefined ? holdsTable(content, info, undefined) : found === expected
    if (isIntact) return result(own ? 'intact' : 'replaced', found)
    if (own && isInPoint && isTableIntact(own.bytes)) live = found === parity?.digest ? 'agreed' : 'foreign'
  }
  const bytes = recover(folder, info, expected)
  return result(live, bytes && digestOf(bytes))
}

/** Checks each table at most once, although the live version and the point both list it. */
export class TableChecks {
  readonly #folder: StoreFolder
  readonly #point: Point | undefined
  readonly #checked = new Map<number, CheckedTable>()

  constructor(folder: StoreFolder, point: Point | undefined) {
    this.#folder = folder
    this.#point = point
  }

  of(info: TableInfo): CheckedTable {
    const known = this.#checked.get(info.number)
    if (known && isSameTable(info, known.info)) return known
    const isInPoint = isSameTable(info, this.#point?.tables.get(info.number))
    const checked = checkTable(this.#folder, info, isInPoint ? this.#point?.digests.get(info.number) : undefined, isInPoint)
    this.#checked.set(info.number, checked)
    return checked
  }
  all({ tables }: Version): CheckedTable[] {
    return [...tables.values()].map((info) => this.of(info))
  }

  /** Returns the changes that make every table of a version intact under the name that LevelDB reads, or else a table that is lost. */
  plan(version: Version): Changes | { readonly lost: TableInfo } {
    const folder = this.#folder
    const changes = noChanges()
    for (const { info, digest, live, parity } of this.all(version)) {
      const path = folder.live(tableName(info.number))
      if (digest === undefined) return { lost: info }
      // A crash may have interrupted the parity of a newer table.
      if (parity === 'missing' && this.#point?.tables.has(info.number))
        changes.repairs.push(`the parity file ${folder.kept(parityName(info.number))}`)
      if (live === 'intact') continue
      const content = (): Buffer => {
        const bytes = recover(folder, info, digest)
        if (!bytes) throw new SepiolaError('EIO', `${path} has lost more sectors during its repair`, { retriable: false })
        return bytes
      }
      changes.replacements.push({ path, content })
      changes.repairs.push(`the table ${path}`)
    }
    return changes
  }
}
