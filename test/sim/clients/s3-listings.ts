// The load on the bucket index in a simulated S3 run: bursts of small PUTs and DELETEs, with listings and GETs that must agree with them and
// with each other.
import { range } from '../../../src/base/mod.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { uploadOfBytes } from '../../../src/rgw/http/verified-body.ts'
import type { Store } from '../../../src/rgw/service/store.ts'
import { listObjects } from '../../../src/rgw/storage/buckets/index/list.ts'
import { readData } from './s3-gateway.ts'
import { dataOf, EXPIRING_BYTES, etagOf, type S3Ledger } from './s3-ledger.ts'

export const LISTED = 'listed'
const FOLDERS = ['', 'x/', 'y/']
export const LISTED_KEYS = FOLDERS.flatMap((folder) => [...range(0, 8)].map((n) => `${folder}k${n}`))

/** Lists the keys under a prefix, page by page, and checks each key as a read. @returns their ETags. */
export async function checkListing(store: Store, ledger: S3Ledger, prefix = '', max = 1000): Promise<Map<string, string>> {
  const [bucket, begun] = [await store.buckets.get(LISTED), ledger.tick()]
  const etags = new Map<string, string>()
  for (let after = '', truncated = true; truncated; ) {
    const page = await listObjects(store.context, store.index, bucket, { prefix, delimiter: '', after, max })
    for (const { key, entry } of page.entries) {
      if (key <= after || !key.startsWith(prefix)) throw new Error(`a listing of '${prefix}' has ${key} after ${after}`)
      etags.set(key, entry.etag)
      after = key
    }
    truncated = page.truncated
  }
  for (const key of LISTED_KEYS) if (key.startsWith(prefix)) ledger.checkListed(key, begun, etags.get(key))
  ledger.count('listings')
  return etags
}

/** Lists the top level by folders, and checks each key and folder. */
async function checkFolders(store: Store, ledger: S3Ledger): Promise<void> {
  const bucket = await store.buckets.get(LISTED)
  const begun = ledger.tick()
  const page = await listObjects(store.context, store.index, bucket, { prefix: '', delimiter: '/', after: '', max: 1000 })
  const byFolder = Map.groupBy(LISTED_KEYS, (key) => key.slice(0, key.indexOf('/') + 1))
  for (const [folder, keys] of byFolder) {
    if (folder !== '') ledger.checkFolder(keys, begun, page.commonPrefixes.includes(folder))
    else for (const key of keys) ledger.checkListed(key, begun, page.entries.find((listed) => listed.key === key)?.entry.etag)
  }
  ledger.count('folderListings')
}

export async function listedRequest(store: Store, ledger: S3Ledger, random: SimRandom): Promise<void> {
  const bucket = await store.buckets.get(LISTED)
  if (random.chance(0.3)) return void (await checkListing(store, ledger, random.pick(FOLDERS), random.pick([5, 1000])))
  if (random.chance(0.25)) return checkFolders(store, ledger)
  const removes = random.pick([0.1, 0.1, 0.9])
  const one = async (key: string): Promise<void> => {
    if (random.chance(0.3)) return ledger.checkRead(key, ledger.tick(), await readData(store, bucket, key))
    const write = ledger.begin(random.chance(removes) ? undefined : EXPIRING_BYTES, key)
    if (write.size === undefined) await store.objects.remove(bucket, key)
    else {
      const upload = { ...uploadOfBytes(dataOf(write)), digest: () => ({ md5: etagOf(write), checksum: undefined }) }
      const head = await store.objects.put(bucket, key, upload, { metadata: {}, owner: bucket.owner })
      if (head.session) ledger.count('putsAhead')
    }
    ledger.end(write)
  }
  const results = await Promise.allSettled([...range(0, 3)].map(() => one(random.pick(LISTED_KEYS))))
  for (const result of results) if (result.status === 'rejected') throw result.reason
}
