// Replaces packs by new packs that hold only some of their chunks. The new packs are durable before anything is removed, so a crash at
// any point loses nothing. A damaged chunk is replaced by its other copy, and the two copies stay in different packs.
import { forEachLimit, mapAhead } from '../../base/mod.ts'
import { refusalOf } from '../errors.ts'
import { type Pack, slotsOf } from './chunk-index.ts'
import type { ChunkStore } from './chunk-store.ts'
import type { RepositoryLock } from './lock.ts'
import { indexPath, packPath } from './packs.ts'
import { Mark } from './reachable.ts'
import type { Repository } from './repository.ts'

export interface Repacking {
  readonly packs: readonly Pack[]
  /** The marks of `Reachable`. */
  readonly marks: Uint8Array
  /** A repair keeps every intact chunk, and drops the others. Otherwise the marked chunks are kept, and a pack stays if one of them is lost. */
  readonly isRepair?: boolean
  /** Whether the target is nearly full. The packs are then replaced one at a time, in their order. */
  readonly isTight?: boolean
  readonly signal: AbortSignal
}

/** @returns the packs that are no longer needed. */
async function copyKept(store: ChunkStore, { packs, marks, isRepair, signal }: Repacking): Promise<Pack[]> {
  const read = async (pack: Pack) => {
    const slots = slotsOf(pack).filter((slot) => isRepair || marks[slot] !== Mark.unused)
    return { pack, slots, intact: (await store.scan(pack, slots)).intact }
  }
  const copied: Pack[] = []
  try {
    for await (const { pack, slots, intact } of mapAhead(packs, 2, read)) {
      signal.throwIfAborted()
      const kept = slots.filter((slot) => intact.has(slot) || marks[slot] !== Mark.unused)
      for (const slot of kept) {
        const other = intact.has(slot) ? undefined : await store.sealed(store.index.idAt(slot))
        if (other) intact.set(slot, other)
      }
      if (!isRepair && intact.size < kept.length) continue
      // The copy of the bytes lets the pack's buffer be freed.
      for (const [slot, sealed] of intact)
        await store.append(
          store.index.idAt(slot),
          Buffer.from(sealed),
          pack.isCopy ? 'copies' : marks[slot] === Mark.page ? 'pages' : 'data',
        )
      copied.push(pack)
    }
    await store.flush()
    return copied
  } finally {
    await store.settle()
  }
}

/** Also replaces all index files. @returns the packs that damage has kept in place. */
export async function repack(repository: Repository, store: ChunkStore, lock: RepositoryLock, repacking: Repacking): Promise<Pack[]> {
  const remove = (paths: string[]): Promise<void> =>
    forEachLimit(paths, 8, async (path) => {
      await lock.check()
      await repository.target.remove(path)
    })
  const replaced = new Set<Pack>()
  /** @returns the files that are no longer needed. */
  const replace = async (packs: readonly Pack[]): Promise<string[]> => {
    const copied = await copyKept(store, { ...repacking, packs })
    for (const pack of copied) replaced.add(pack)
    return copied.flatMap(({ name, sizeNow }) => (sizeNow === undefined ? [] : packPath(name)))
  }
  const writeIndex = () => store.writeIndex(store.index.packs.filter((pack) => !replaced.has(pack)))
  // An index file that stayed would report the removed packs as missing, so the folder is listed a second time.
  const { sizes } = await (await repository.catalog()).list('index')
  const oldIndex = Array.from(new Set([...store.indexFiles.keys(), ...sizes.keys()]), indexPath)
  if (repacking.isTight) {
    // Each pack has its own directory, so the repository can do without an index meanwhile.
    await remove(oldIndex)
    for (const pack of repacking.packs) {
      await remove(await replace([pack]))
      if (replaced.has(pack)) pack.sizeNow = undefined
    }
    await writeIndex()
  } else {
    const unneeded = await replace(repacking.packs)
    await writeIndex()
    await remove(oldIndex)
    await remove(unneeded)
  }
  await repository.updateCatalog({ written: store.newIndexFiles, leaving: oldIndex, mayReplace: true })
  return repacking.packs.filter((pack) => !replaced.has(pack))
}

/**
 * Repacks in a target that protects its newer files. An index file that stayed would report a removed pack as missing, so a pack goes only
 * after the index files that list it. Those are newer than the pack, so their removal also shows that a copy will not be in vain.
 * @returns the packs that stay in place.
 */
export async function repackProtected(
  repository: Repository,
  store: ChunkStore,
  lock: RepositoryLock,
  repacking: Repacking,
): Promise<Pack[]> {
  const isRemoved = async (path: string): Promise<boolean> => {
    await lock.check()
    return !(await refusalOf(repository.target.remove(path)))
  }
  const wanted = new Set(repacking.packs)
  const byName = new Map(store.index.packs.map((pack) => [pack.name, pack]))
  const indexed = new Set<Pack>()
  const leaving: string[] = []
  for (const [file, names] of store.indexFiles) {
    const packs = names.map((name) => byName.get(name) as Pack)
    let mayGo = packs.some((pack) => wanted.has(pack))
    for (const pack of packs) mayGo &&= await store.canDoWithoutIndex(pack)
    if (mayGo && (await isRemoved(indexPath(file)))) leaving.push(indexPath(file))
    else for (const pack of packs) indexed.add(pack)
  }
  const gone = new Set<Pack>()
  let mayCopy = true
  for (const pack of repacking.packs.filter((one) => !indexed.has(one))) {
    const isUsed = slotsOf(pack).some((slot) => repacking.marks[slot] !== Mark.unused)
    if (isUsed && (!mayCopy || (await copyKept(store, { ...repacking, packs: [pack] })).length === 0)) continue
    if (pack.sizeNow === undefined || (await isRemoved(packPath(pack.name)))) gone.add(pack)
    else if (isUsed) mayCopy = false
  }
  await store.writeIndex(store.index.packs.filter((pack) => !gone.has(pack) && !indexed.has(pack)))
  await repository.updateCatalog({ written: store.newIndexFiles, leaving, mayReplace: true })
  return repacking.packs.filter((pack) => !gone.has(pack))
}
