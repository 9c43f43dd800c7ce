// Suggests existing names that start with the typed text, one level at a time.

import { FileSystem } from '../../../src/cephfs/mod.ts'
import { unmountOnAbort } from '../../../src/cephfs/unmount-on-abort.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { listBucket, openStore } from '../../../src/rgw/mod.ts'
import { interfaceOf, interfacePrefix, type StorageInterface, type Suggestion } from '../../contract/follow.ts'

const SUGGESTED_MAX = 12
/** The maximum number of names that are scanned in a pool, bucket or directory. */
const SEARCHED_MAX = 1000

const folder = (name: string): Suggestion => ({ name: `${name}/`, isFolder: true })
const leaf = (name: string): Suggestion => ({ name, isFolder: false })
/** Returns the text before the first slash, if there is a slash. */
const firstPart = (typed: string): string | undefined => /^([^/]+)\//.exec(typed)?.[1]

export async function withFiles<T>(rados: Rados, signal: AbortSignal, use: (fs: FileSystem) => Promise<T>): Promise<T> {
  const fs = await FileSystem.mount(rados, { signal })
  unmountOnAbort(fs, signal)
  return use(fs).finally(() => fs.unmount())
}

const listers: Readonly<Record<StorageInterface, (rados: Rados, typed: string, signal: AbortSignal) => Promise<Suggestion[]>>> = {
  async s3(rados, typed) {
    // Opening the store would create its pools.
    if (!rados.osdMap.poolByName('default.rgw.meta')) return []
    const store = await openStore(rados.env, rados)
    const bucket = firstPart(typed)
    if (bucket === undefined) return (await store.buckets.names()).map(folder)
    const key = typed.slice(bucket.length + 1).replace(/\?versionId=\w*$/, '')
    const { objects } = await listBucket(store, bucket, justBefore(key), SUGGESTED_MAX)
    return (objects as { name: string; instance: string; exists: string }[]).flatMap(({ name, instance, exists }, i, all) => {
      const isOlder = all[i - 1]?.name === name
      if (exists !== 'true' || (isOlder && name !== key)) return []
      return [leaf(`${bucket}/${name}${isOlder ? `?versionId=${instance || 'null'}` : ''}`)]
    })
  },

  cephfs: (rados, typed, signal) =>
    withFiles(rados, signal, async (fs) => {
      const directory = typed.slice(0, typed.lastIndexOf('/') + 1) || '/'
      const found: Suggestion[] = []
      for await (const entry of await fs.opendir(directory)) {
        if (found.push((entry.isDirectory() ? folder : leaf)(`${directory}${entry.name}`)) >= SEARCHED_MAX) break
      }
      return found
    }),

  async rbd(rados, typed) {
    const named = firstPart(typed)
    const pools = [...rados.osdMap.pools.values()].filter(
      ({ name, application, dataChunks }) =>
        !dataChunks && (named === undefined ? 'rbd' in application || Object.keys(application).length === 0 : name === named),
    )
    const names: string[] = []
    for (const pool of pools.slice(0, SUGGESTED_MAX)) {
      const io = await rados.openPool(pool.id)
      for (const { name } of await RBD.list(io)) {
        const spec = `${pool.name}/${name}`
        names.push(spec)
        if (!typed.startsWith(`${spec}@`)) continue
        const image = await Image.open(io, name, { readOnly: true })
        for (const snapshot of image.snapshots()) names.push(`${spec}@${snapshot.name}`)
        await image.close()
      }
    }
    return names.map(leaf)
  },

  async rados(rados, typed) {
    const pool = firstPart(typed)
    if (pool === undefined) return rados.listPools().map(({ name }) => folder(name))
    const found: Suggestion[] = []
    for await (const { oid } of (await rados.openPool(pool)).list()) if (found.push(leaf(`${pool}/${oid}`)) >= SEARCHED_MAX) break
    return found
  },
}

/** Returns a marker that sorts immediately before `key`, because a listing starts after its marker. */
function justBefore(key: string): string {
  const letters = [...key]
  const last = letters.pop()?.codePointAt(0)
  return letters.join('') + (last ? `${String.fromCodePoint(last - 1)}\u{10ffff}` : '')
}

export async function suggest(rados: Rados, typed: string, signal: AbortSignal): Promise<Suggestion[]> {
  const via = interfaceOf(typed)
  if (!via) return []
  const prefix = interfacePrefix[via]
  const found = await listers[via](rados, typed.slice(prefix.length), signal).catch((error) => {
    if (['ENOENT', 'ENOTDIR', 'EINVAL', 'ENAMETOOLONG'].includes(error?.code)) return []
    throw error
  })
  return found
    .map(({ name, isFolder }) => ({ name: prefix + name, isFolder }))
    .filter(({ name }) => name.startsWith(typed))
    .sort((a, b) => a.name.localeCompare(b.name))
    .slice(0, SUGGESTED_MAX)
}
