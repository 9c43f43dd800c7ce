// Replaces packs by new packs that hold only some of their chunks. The copies are durable before anything is removed, so a crash at
// any point loses nothing.
import { forEachLimit, mapAhead } from '../../base/mod.ts'
import { damaged } from '../errors.ts'
import type { Pack } from './chunk-index.ts'
import type { ChunkClass, ChunkStore } from './chunk-store.ts'
import type { RepositoryLock } from './lock.ts'
import { indexPath, packPath } from './packs.ts'
import type { Repository } from './repository.ts'

export interface Repacking {
  readonly packs: readonly Pack[]
  /** Returns the class of a chunk that is kept, or undefined. */
  classOf(slot: number): ChunkClass | undefined
  /** Whether the target is nearly full. The packs are then replaced one at a time, in their order. */
  readonly isTight?: boolean
  readonly signal: AbortSignal
}

export const slotsOf = ({ first, end }: Pack): number[] => Array.from({ length: end - first }, (_, i) => first + i)

/** @throws SepiolaError EBADMSG if a kept chunk is damaged. */
async function copyKept({ target, keys }: Repository, store: ChunkStore, { packs, classOf, signal }: Repacking): Promise<void> {
  const sources = packs.filter((pack) => slotsOf(pack).some(classOf))
  try {
    for await (const [pack, bytes] of mapAhead(sources, 2, async (pack) => [pack, await target.read(packPath(pack.name))] as const)) {
      signal.throwIfAborted()
      for (const slot of slotsOf(pack)) {
        const kind = classOf(slot)
        if (!kind) continue
        const [id, { offset, length }] = [store.index.idAt(slot), store.index.placeAt(slot)]
        // The copy lets the pack's buffer be freed.
        const sealed = Buffer.from(bytes.subarray(offset, offset + length))
        if (!keys.open(id, sealed)) throw damaged(packPath(pack.name), "a checksum does not match; run 'sepiola backup verify --repair'")
        await store.append(id, sealed, kind)
      }
    }
    await store.flush()
  } finally {
    await store.settle()
  }
}

/** Also replaces all index files. @throws SepiolaError EBADMSG if a kept chunk is damaged. */
export async function repack(repository: Repository, store: ChunkStore, lock: RepositoryLock, repacking: Repacking): Promise<void> {
  const { packs, isTight } = repacking
  const remove = (paths: string[]): Promise<void> =>
    forEachLimit(paths, 8, async (path) => {
      await lock.check()
      await repository.target.remove(path)
    })
  const replaced = new Set(packs)
  const writeIndex = (): Promise<void> => store.writeIndex(store.index.packs.filter((pack) => !replaced.has(pack)))
  if (isTight) {
    // Each pack has its own directory, so the repository can do without an index meanwhile.
    await remove(store.indexFiles.map(indexPath))
    for (const pack of packs) {
      await copyKept(repository, store, { ...repacking, packs: [pack] })
      await remove([packPath(pack.name)])
    }
    return writeIndex()
  }
  await copyKept(repository, store, repacking)
  await writeIndex()
  await remove(store.indexFiles.map(indexPath))
  await remove(packs.map(({ name }) => packPath(name)))
}
