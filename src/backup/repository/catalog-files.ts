// The files of the catalog. `catalog` has the list of paths. A command that must overwrite nothing adds a numbered amendment instead.
//
// An amendment's name begins with a hash of `catalog`. A new `catalog` therefore ends all amendments in one step, also if an earlier release
// writes it. The numbers have no gaps, so a read of the next number reveals a listing that omits the newest amendment.
//
// Amendment N holds the changes since the amendment whose number is N without its lowest set bit. Reading the list takes log N files, and
// each path is stored about log N times.
import { fromUtf8, utf8 } from '../../base/mod.ts'
import { absent, damaged, refusalOf, unlessDamaged } from '../errors.ts'
import type { Target } from '../targets/types.ts'
import type { Keys } from './keys.ts'

const BASE = 'catalog'
export const AMENDMENTS = 'catalogs'
const AMENDMENT_NAME = /^([0-9a-f]{16})-(\d{8})$/

interface Amendment {
  /** The number of the amendment to which the changes apply. With 0, `added` is the whole list. */
  readonly since: number
  readonly added: readonly string[]
  readonly removed: readonly string[]
}

const without = (paths: ReadonlySet<string>, others: ReadonlySet<string>): string[] => [...paths].filter((path) => !others.has(path))

/** @returns undefined at a bad sector. */
const readFile = (target: Target, path: string): Promise<Uint8Array | 'missing' | undefined> =>
  unlessDamaged(absent(target.read(path)).then((bytes) => bytes ?? 'missing'))

export class CatalogFiles {
  /** Undefined if the list is damaged or missing. */
  paths: readonly string[] | undefined
  damage: string | undefined
  readonly #target: Target
  readonly #keys: Keys
  #isBaseIntact = false
  /** The start of the amendments' names. Undefined if `catalog` cannot be read. */
  #stem: string | undefined
  #newest = 0
  /** The list as of each amendment that the newest builds on, oldest first. */
  readonly #states = new Map<number, ReadonlySet<string>>()

  private constructor(target: Target, keys: Keys) {
    this.#target = target
    this.#keys = keys
  }

  static async read(target: Target, keys: Keys): Promise<CatalogFiles> {
    const files = new CatalogFiles(target, keys)
    const base = await readFile(target, BASE)
    if (base === 'missing') return files
    files.paths = files.#decode<string[]>(BASE, base)
    files.#isBaseIntact = files.paths !== undefined
    if (!base) return files
    files.#stem = keys.idOf(base).slice(0, 16)
    await files.#findNewest()
    if (files.#newest === 0) return files
    const paths = await files.#stateAt(files.#newest)
    files.paths = paths && [...paths].sort()
    return files
  }

  /** @param mayReplace whether the command may overwrite an intact `catalog`. If the target refuses that, it gets an amendment. */
  async write(paths: readonly string[], mayReplace: boolean): Promise<void> {
    if (mayReplace || !this.#isBaseIntact) {
      const refusal = await refusalOf(this.#put(BASE, paths))
      if (!refusal) return mayReplace ? this.#removeAmendments() : undefined
      if (this.#stem === undefined) throw refusal
    }
    const number = this.#newest + 1
    const [since, before] = [...this.#states].findLast(([at]) => at <= (number & (number - 1))) ?? [0, new Set<string>()]
    const after = new Set(paths)
    const amendment: Amendment = { since, added: without(after, before), removed: without(before, after) }
    await this.#put(this.#pathOf(number), amendment)
  }

  /** Leaves the repository without a catalog. */
  discard(): Promise<void> {
    return this.#target.remove(BASE)
  }

  #pathOf(number: number): string {
    return `${AMENDMENTS}/${this.#stem}-${String(number).padStart(8, '0')}`
  }

  #put(path: string, value: unknown): Promise<void> {
    return this.#target.write(path, this.#keys.seal(path, utf8(JSON.stringify(value))))
  }

  #decode<T>(path: string, file: Awaited<ReturnType<typeof readFile>>): T | undefined {
    const content = file === 'missing' ? undefined : file && this.#keys.open(path, file)
    if (content) return JSON.parse(fromUtf8(content))
    this.damage = file === 'missing' ? `${path} is missing` : damaged(path, 'its checksum does not match').message
    return undefined
  }

  async #findNewest(): Promise<void> {
    for (const { name } of await this.#target.list(AMENDMENTS)) {
      const [, stem, number] = AMENDMENT_NAME.exec(name) ?? []
      if (stem === this.#stem) this.#newest = Math.max(this.#newest, Number(number))
    }
    while ((await readFile(this.#target, this.#pathOf(this.#newest + 1))) !== 'missing') this.#newest++
  }

  async #stateAt(number: number): Promise<ReadonlySet<string> | undefined> {
    const path = this.#pathOf(number)
    const amendment = this.#decode<Amendment>(path, await readFile(this.#target, path))
    const before = amendment && (amendment.since === 0 ? new Set<string>() : await this.#stateAt(amendment.since))
    if (!amendment || !before) return undefined
    const state = new Set([...without(before, new Set(amendment.removed)), ...amendment.added])
    this.#states.set(number, state)
    return state
  }

  /** An amendment that the target protects stays until a later command can remove it, and is not read. */
  async #removeAmendments(): Promise<void> {
    for (const { name } of await this.#target.list(AMENDMENTS)) {
      if (!AMENDMENT_NAME.test(name)) continue
      const refusal = await refusalOf(this.#target.remove(`${AMENDMENTS}/${name}`))
      if (refusal?.by === 'permission') return
    }
  }
}
