// Opens a private copy of a stopped OSD's store, whatever damage it has.
import { SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { openBlockStore, REPAIRED_LOSS, runFsck } from '../../store/mod.ts'
import { keyOf } from '../core/mod.ts'
import type { StoppedOsd } from './catalog.ts'
import { isFatal, restoreMeta, WITHOUT_SHRINKING } from './fsck.ts'

/** Repairs the store, so `path` must not be the OSD's own directory. @throws SepiolaError if not even that opens it. */
export async function openCopy(env: Env, path: string): Promise<StoppedOsd & { readonly losses: readonly string[] }> {
  const { report, outdated } = await runFsck(env, path, { repair: true, isKnown: true, skipsData: true })
  const fatal = report.errors.find(isFatal)
  if (fatal) throw new SepiolaError('EIO', fatal.detail)
  const store = await openBlockStore(env, path, WITHOUT_SHRINKING)
  await restoreMeta(store)
  const losses = [(await store.getMeta(REPAIRED_LOSS)) || [], store.flaws ?? []].flat()
  return { store, losses, hasLosses: losses.length > 0, outdated: new Set(outdated.map(({ oid }) => keyOf(oid))) }
}
