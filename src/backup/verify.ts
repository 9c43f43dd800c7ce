// `backup verify`: reads every file of a repository, and names the damaged files and the backups that they affect.
import { mapAhead } from '../base/mod.ts'
import { absent, damaged, isDamage } from './errors.ts'
import type { Pack } from './repository/chunk-index.ts'
import type { RepositoryLock } from './repository/lock.ts'
import { packPath, readPackDirectory } from './repository/packs.ts'
import { Mark, Reachable } from './repository/reachable.ts'
import { repack, slotsOf } from './repository/repack.ts'
import type { Repository } from './repository/repository.ts'

export interface VerifyOptions {
  /** Moves the intact chunks out of damaged packs, so that the next backup stores the lost chunks again. */
  readonly repair?: boolean
  readonly signal: AbortSignal
  onProgress?(bytes: number, totalBytes: number): void
}

export interface VerifyReport {
  readonly bytes: number
  /** A sentence for each damaged or missing file. */
  readonly problems: readonly string[]
  /** `damaged` lists the sections that cannot be restored. */
  readonly backups: readonly { readonly id: string; readonly damaged: readonly string[] }[]
}

export const verifyBackups = (repository: Repository, options: VerifyOptions): Promise<VerifyReport> =>
  options.repair ? repository.locked('verify', (lock) => verify(repository, options, lock)) : verify(repository, options)

async function verify(repository: Repository, { signal, onProgress }: VerifyOptions, repairLock?: RepositoryLock): Promise<VerifyReport> {
  const { target, keys } = repository
  const entries = await repository.manifests('backups')
  const store = await repository.openChunks()
  const { index } = store
  const reachable = new Reachable(store, signal)
  const problems = new Map(store.damage)
  const totalBytes = index.packs.reduce((sum, { size }) => sum + size, 0)
  let bytesDone = 0

  const read = async (pack: Pack) => [pack, (await absent(target.read(packPath(pack.name)))) ?? new Uint8Array()] as const
  for await (const [pack, bytes] of mapAhead(index.packs, 3, read)) {
    signal.throwIfAborted()
    const path = packPath(pack.name)
    const part = (offset: number, length: number): Uint8Array => bytes.subarray(offset, offset + length)
    const bad = slotsOf(pack).filter((slot) => {
      const [id, { offset, length }] = [index.idAt(slot), index.placeAt(slot)]
      const content = keys.open(id, part(offset, length))
      return !content || keys.idOf(content) !== id
    })
    for (const slot of bad) reachable.marks[slot] = Mark.damaged
    const report = (problem: Error): void => void (problems.has(path) || problems.set(path, problem.message))
    if (bad.length > 0) report(damaged(path, `the checksums of ${bad.length} of its ${pack.end - pack.first} chunks do not match`))
    await readPackDirectory(part, keys, pack).catch((error: unknown) => {
      if (!isDamage(error)) throw error
      report(error)
    })
    bytesDone += pack.size
    onProgress?.(bytesDone, totalBytes)
  }

  const backups: VerifyReport['backups'][number][] = []
  for (const { id, manifest } of entries) backups.push({ id, damaged: manifest ? await reachable.follow(manifest) : ['everything'] })
  if (repairLock && problems.size > 0) {
    const packs = index.packs.filter(({ name }) => problems.has(packPath(name)))
    const classOf = (slot: number) => (reachable.marks[slot] === Mark.damaged ? undefined : 'data')
    await repack(repository, store, repairLock, { packs, classOf, signal })
    // No chunk can be found in a pack that has lost both copies of its directory.
    for (const path of store.damage.keys()) await target.remove(path)
  }
  return {
    bytes: totalBytes,
    problems: [...repository.keyDamage, ...entries.flatMap(({ damage }) => damage ?? []), ...problems.values()],
    backups,
  }
}
