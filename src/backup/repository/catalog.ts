// Catalog: a file that names the manifests and index files. It is read by name, so it reveals a listing that is incomplete, and a manifest
// that has been lost. A path enters it after its file is written, and a manifest leaves it before its files are removed.
// A repository of an earlier release gets its catalog with its next change. Until then, a listing that always omits a backup can go
// unnoticed.
import { fromUtf8, utf8 } from '../../base/mod.ts'
import { absent, damaged, isFull, unlessDamaged } from '../errors.ts'
import type { Target } from '../targets/types.ts'
import type { Keys } from './keys.ts'
import { isRandomName } from './packs.ts'
import { confirmMissing, isRemoved } from './reads.ts'

const PATH = 'catalog'
const FOLDERS = ['backups', 'copies', 'unfinished', 'index'] as const
export type CatalogFolder = (typeof FOLDERS)[number]

const isBackupId = (name: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{4}$/.test(name)

export class Catalog {
  /** False if the file is damaged or missing. Earlier releases do not write it. */
  readonly exists: boolean
  readonly damage: string | undefined
  readonly #target: Target
  readonly #keys: Keys
  readonly #paths: readonly string[]

  private constructor(target: Target, keys: Keys, content: Uint8Array | undefined, isDamaged: boolean) {
    this.#target = target
    this.#keys = keys
    this.#paths = content ? JSON.parse(fromUtf8(content)) : []
    this.exists = content !== undefined
    this.damage = isDamaged ? damaged(PATH, 'its checksum does not match').message : undefined
  }

  static async read(target: Target, keys: Keys): Promise<Catalog> {
    const read = async (): Promise<Catalog> => {
      const file = await unlessDamaged(absent(target.read(PATH)).then((bytes) => bytes ?? 'missing'))
      const content = file === 'missing' ? undefined : file && keys.open(PATH, file)
      return new Catalog(target, keys, content, file !== 'missing' && !content)
    }
    const first = await read()
    return first.exists ? first : read()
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

  /**
   * Records the files that exist now. A lost manifest stays in the catalog until its backup is removed. Call it under the lock.
   * @param leaving the paths of the files that the command removes.
   * @param written the paths that have just been written, which a wrong listing could omit.
   */
  async update({ leaving = [], written = [] }: { leaving?: readonly string[]; written?: readonly string[] }): Promise<void> {
    const paths = new Set(written)
    for (const folder of FOLDERS) {
      const { sizes, missing } = await this.list(folder, written)
      for (const name of [...sizes.keys(), ...(folder === 'backups' || folder === 'copies' ? missing : [])]) paths.add(`${folder}/${name}`)
    }
    for (const path of leaving) paths.delete(path)
    const text = JSON.stringify([...paths].sort())
    if (this.exists && text === JSON.stringify(this.#paths)) return
    await this.#target.write(PATH, this.#keys.seal(PATH, utf8(text))).catch(async (error: unknown) => {
      // A full target must not prevent a prune, and the old catalog would report the removed backups as lost.
      if (!isFull(error)) throw error
      if (this.exists && leaving.length > 0) await this.#target.remove(PATH)
    })
  }
}
