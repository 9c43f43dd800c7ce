// Adds to each measurement of the store whether its files are still in place. A store whose files were removed stays readable while it is
// open, so the measurement must not fail just because the folder is gone.
import type { StoreSpace } from '../types.ts'
import type { StoreFiles } from './files.ts'
import { FILES } from './layout.ts'

async function detachedFile({ path, blockFile, kv }: StoreFiles): Promise<string | undefined> {
  if (await blockFile.isDetached?.()) return `${path}/${FILES.block}`
  return (await kv.isDetached?.()) ? `${path}/${FILES.kv}` : undefined
}

/** Wraps a store's measurement. */
export function checkingFiles(opened: StoreFiles, measure: () => Promise<StoreSpace>): () => Promise<StoreSpace> {
  // A simulated disk cannot lose an open file.
  if (!opened.blockFile.isDetached) return measure
  let last: StoreSpace | undefined
  return async () => {
    let failure: unknown
    try {
      last = await measure()
    } catch (error) {
      failure = error
    }
    const file = await detachedFile(opened)
    if (!last || (failure !== undefined && file === undefined)) throw failure
    return file === undefined ? last : { ...last, detachedFile: file }
  }
}
