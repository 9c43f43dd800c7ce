// Catalog: the list of the manifests and index files. It is read by name, so it reveals a listing that is incomplete, and a manifest
// that has been lost. A path enters it after its file is written, and a manifest leaves it before its files are removed.
// A repository of an earlier release gets its catalog with its next change. Until then, a listing that always omits a backup can go
// unnoticed.
import { isFull } from '../errors.ts'
import type { Target } from '../targets/types.ts'
import { CatalogFiles } from './catalog-files.ts'
import type { Keys } from './keys.ts'
import { isRandomName } from './packs.ts'
import { confirmMissing, isRemoved } from './reads.ts'

const FOLDERS = ['backups', 'copies', 'unfinished', 'index'] as const
export type CatalogFolder = (typeof FOLDERS)[number]

const isBackupId = (name: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{4}$/.test(name)

export interface CatalogChange {
  /** The paths of the files that the command removes. */
  readonly leaving?: readonly string[]
  /** The paths that have just been written, which a wrong listing could omit. */
  readonly written?: readonly string[]
  /** Whether the command may overwrite and remove the catalog's files, which `create` does not. */
  readonly mayReplace?: boolean
}

export class Catalog {
  /** False if the list is damaged or missing. Earlier releases do not write it. */
  readonly exists: boolean
  readonly damage: string | undefined
  readonly #target: Target
  readonly #files: CatalogFiles
  readonly #paths: readonly string[]

  private constructor(target: Target, files: CatalogFiles) {
    this.#target = target
    this.#files = files
    this.#paths = files.paths ?? []
    this.exists = files.paths !== undefined
    this.damage = files.damage
  }

  static async read(target: Target, keys: Keys): Promise<Catalog> {
    const first = await CatalogFiles.read(target, keys)
    return new Catalog(target, first.paths && !first.damage ? first : await CatalogFiles.read(target, keys))
  }

  /**
   * Lists a folder, and reads each file about which the listing and the catalog disagree.
   * @param written paths that are known to exist. @returns the sizes of the files by name, and the names of the lost files.
   * @throws SepiolaError EAGAIN.
   */
  async list(folder: CatalogFolder, written: readonly string[] = []): Promise<{ sizes: Map<string, number>; missing: string[] }> {
    const isOwn = folder === 'index' ? isRandomName : isBackupId
    const sizes = new Map((await this.#target.list(folder)).flatMap(({ name, size }) => (isOwn(name) ? [[name, size]] : [])))
    const named = this.#paths.flatMap((path) => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : []))
    const missing = named.filter((name) => !sizes.has(name))
    for (const name of missing) await confirmMissing(this.#target, `${folder}/${name}`)
    const known = new Set([...this.#paths, ...written])
    for (const name of this.exists ? [...sizes.keys()] : [])
      if (!known.has(`${folder}/${name}`) && (await isRemoved(this.#target, `${folder}/${name}`))) sizes.delete(name)
    return { sizes, missing }
  }

  /** Records the files that exist now. A lost manifest stays in the catalog until its backup is removed. Call it under the lock. */
  async update({ leaving = [], written = [], mayReplace = false }: CatalogChange): Promise<void> {
    const paths = new Set(written)
    for (const folder of FOLDERS) {
      const { sizes, missing } = await this.list(folder, written)
      for (const name of [...sizes.keys(), ...(folder === 'backups' || folder === 'copies' ? missing : [])]) paths.add(`${folder}/${name}`)
    }
    for (const path of leaving) paths.delete(path)
    const sorted = [...paths].sort()
    if (this.exists && !this.damage && sorted.join() === this.#paths.join()) return
    await this.#files.write(sorted, mayReplace).catch(async (error: unknown) => {
      // A full target must not prevent a prune, and the old catalog would report the removed backups as lost.
      if (!isFull(error)) throw error
      if (this.exists && mayReplace && leaving.length > 0) await this.#files.discard()
    })
  }
}
