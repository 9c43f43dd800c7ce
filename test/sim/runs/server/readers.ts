// A round of the `server` workload in which downloads stall while their objects are deleted or replaced. Every download must end with its
// whole version, and all other garbage must be gone within a minute, unless another program is connected. If the disk fills up, a
// download may fail instead.
import type { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import { localS3 } from '../../../../src/rgw/gateway/local-client.ts'
import { openStore } from '../../../../src/rgw/mod.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { isReferred } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import { type Clients, LARGE_BYTES } from './clients.ts'
import { bytesOf, type Content } from './contents.ts'
import { type Model, PLAIN, VERSIONED } from './model.ts'
import type { SimServer } from './server.ts'

const RETURN_MS = 60_000
/** Long enough for the server to remove whatever it thinks that nobody reads. */
const STALL_MS = 45_000

interface Parts {
  readonly cluster: SimCluster
  readonly server: SimServer
  readonly model: Model
  readonly clients: Clients
  readonly random: SimRandom
}
/** Reads the rest of a download. */
type Rest = () => Promise<Buffer>

async function beginDownload(store: Store, rados: Rados, url: string): Promise<Rest> {
  const { pathname, searchParams } = new URL(url, 'http://server')
  const [, bucket = '', key = ''] = pathname.split('/')
  const { body } = await localS3(store, rados).client.open({ method: 'GET', bucket, key, query: Object.fromEntries(searchParams) })
  return async () => Buffer.concat(await Array.fromAsync(body, (chunk) => Buffer.from(chunk)))
}

/** Returns the keys of the garbage that nothing refers to. */
async function garbageKeys({ gc }: Store): Promise<string[]> {
  const keys: string[] = []
  for await (const { entry } of gc.entries()) if (entry.garbage && !(await isReferred(gc, entry))) keys.push(entry.key)
  return keys
}

/** Waits until only the given garbage is left. */
export async function expectGarbage({ cluster, server }: Pick<Parts, 'cluster' | 'server'>, keys: readonly string[]): Promise<void> {
  const { world } = cluster
  for (const untilMs = world.nowMs + RETURN_MS; ; await world.sleep(2000)) {
    const left = await server.inside('gc list', ({ rgw }) => garbageKeys(rgw.store))
    if (left?.sort().join() === keys.join()) return
    if (world.nowMs > untilMs) throw new Error(`after a minute, the garbage is [${left}] instead of [${keys}]`)
  }
}

/** @param disturb runs while the downloads are stalled. It may restart the server only if the reader is another program. */
export async function stallDownloads(parts: Parts, isOutside: boolean, disturb: () => Promise<void>): Promise<void> {
  const { cluster, server, model, clients, random } = parts
  const outside = isOutside ? await server.connectFromOutside() : undefined
  const reading = async <T>(work: (store: Store, rados: Rados) => Promise<T>): Promise<T | undefined> =>
    outside ? work(await openStore(outside.env, outside), outside) : server.inside('a download', ({ rgw, rados }) => work(rgw.store, rados))
  const downloads: { readonly url: string; readonly content: Content; readonly rest: Rest }[] = []
  for (const bucket of [PLAIN, VERSIONED]) {
    const path = `/${bucket}/stalled-${bucket}`
    const before = new Set(model.urlsIn(bucket))
    if (!(await clients.upload(path, LARGE_BYTES))) continue
    const url = model.urlsIn(bucket).find((one) => !before.has(one)) ?? path
    const [content] = model.objects.get(url) ?? []
    const rest = await reading((store, rados) => beginDownload(store, rados, url))
    if (content && rest) downloads.push({ url, content, rest })
    // The later versions of a key do not wait for the reader of an earlier one.
    if (bucket === PLAIN && random.chance(0.5)) await clients.upload(path, LARGE_BYTES)
    await clients.remove(url)
  }
  await disturb()
  const hasBeenFull = await server.inside('a look at the space', async ({ rgw }) => rgw.store.gc.pressure.isActive)
  if (outside) await cluster.world.sleep(STALL_MS)
  else if (!hasBeenFull)
    await expectGarbage(
      parts,
      [PLAIN, VERSIONED].map((bucket) => `stalled-${bucket}`).filter((key) => downloads.some(({ url }) => url.includes(key))),
    )
  for (const { url, content, rest } of downloads) {
    const bytes = await rest().catch((error: unknown) => (hasBeenFull ? undefined : Promise.reject(error)))
    if (bytes && !bytes.equals(bytesOf(content))) cluster.violation(`the stalled download of ${url} has other bytes`)
  }
  await outside?.close()
}
