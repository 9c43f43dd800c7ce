// A week on the movable clock: a cluster in this process has a steady load, and does all its periodic work. The amount of stored data stays
// the same, but names and clients are always new, so that a table that never forgets them grows. Memory is sampled after full collections.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { Cluster } from '../../../cluster/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { elementsOf } from '../../support/plain-s3.ts'
import { Changes } from '../changes.ts'
import { contentOf } from '../content.ts'
import { Levels } from './levels.ts'
import type { SoakReport } from './run.ts'

export interface WeekOptions {
  readonly days: number
  readonly onProgress?: (text: string) => void
  readonly signal?: AbortSignal
}

const HOUR_MS = 3_600_000
const STEPS_PER_DAY = 24
const ITEMS = 3
const OBJECTS_PER_STEP = 8
const STRIPE_BYTES = 256 << 10
/** Logs and caches get low limits, so that they are full after the first days. Every PG is scrubbed deeply several times, whatever the load. */
const OPTIONS = {
  osd_min_pg_log_entries: 10,
  osd_pg_log_dups_tracked: 20,
  paxos_max_versions: 100,
  osd_deep_scrub_interval_ms: 36 * HOUR_MS,
  osd_scrub_load_threshold: 1_000_000,
  rgw_obj_stripe_size_bytes: STRIPE_BYTES,
}
const CACHED_INODES = 100
const RULES = `<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix></Prefix></Filter>
<Expiration><Days>1</Days></Expiration><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule></LifecycleConfiguration>`

/** A step of the system's clock would move the cluster's clock in the middle of a request. */
const now = (): number => Math.floor(performance.timeOrigin + performance.now())

/** The heap is counted without compiled code, which grows whenever a rare function has run often enough, up to the size of the program. */
async function collectedMemory(): Promise<{ readonly heap: number; readonly external: number }> {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  collect()
  // Another thread frees the buffers, and finalizers run in a later turn.
  await sleep(50)
  collect()
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !/code|trusted/.test(name))
  return { heap: spaces.reduce((sum, space) => sum + space.space_used_size, 0), external: process.memoryUsage().external }
}

/** Leaves work for lifecycle rules and for garbage collection. */
async function useBuckets(changes: Changes, step: number): Promise<void> {
  const large = contentOf(`large ${step}`, 3 * STRIPE_BYTES)
  await changes.s3('PUT', '/expiring/large', large)
  assert.ok((await changes.s3('GET', '/expiring/large')).body.equals(large))
  await changes.s3('PUT', `/expiring/log/${step}`, 'expires')
  await changes.s3('POST', `/expiring/abandoned/${step}?uploads=`)
  await changes.s3('PUT', '/versioned/key', `version ${step}`)
  const bucket = `/passing${step}`
  const keys = Array.from({ length: OBJECTS_PER_STEP }, (_, n) => `${bucket}/${step}-${n}`)
  await changes.s3('PUT', bucket)
  for (const method of ['PUT', 'GET', 'DELETE']) await Promise.all(keys.map((key) => changes.s3(method, key, method === 'PUT' ? key : '')))
  await changes.s3('DELETE', bucket)
}

async function visitAsNewClient(cluster: Cluster, step: number): Promise<void> {
  await using rados = await cluster.connect({ protocol: step % 2 === 0 ? 'sepiola' : 'ceph' })
  const io = await rados.openPool('replicated')
  await io.writeFull(`visit${step}`, Buffer.from('passing'))
  await io.remove(`visit${step}`)
  if (rados.protocol === 'ceph') return
  await using fs = await FileSystem.mount(rados)
  await fs.writeFile(`/visit${step}`, 'passing')
  await fs.unlink(`/visit${step}`)
}

async function ask<T>(rados: Rados, prefix: string): Promise<T> {
  return JSON.parse(Buffer.from((await rados.monCommand({ prefix, format: 'json' })).out).toString()) as T
}
async function deepScrubStamps(rados: Rados): Promise<string[]> {
  const { pg_stats: pgs } = await ask<{ pg_stats: { pgid: string; last_deep_scrub_stamp: string }[] }>(rados, 'pg ls')
  return pgs.map(({ pgid, last_deep_scrub_stamp: stamp }) => `${pgid} ${stamp}`)
}

/** @throws Error if a request fails, or if some periodic work was not done. */
export async function runWeek({ days, onProgress, signal }: WeekOptions): Promise<SoakReport> {
  await using cluster = await Cluster.start({ mons: 1, osds: 3, mds: 1, store: 'block', options: OPTIONS, now })
  await using rados = await cluster.connect()
  await using changes = await Changes.open(cluster, rados, rados, { maxInodes: CACHED_INODES })
  for (const bucket of ['expiring', 'versioned']) {
    await changes.s3('PUT', `/${bucket}`)
    await changes.s3('PUT', `/${bucket}?lifecycle=`, RULES)
  }
  await changes.s3('PUT', '/versioned?versioning=', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')

  const levels = new Levels()
  const first = await deepScrubStamps(rados)
  const scrubs = new Set(first)
  const steps = days * STEPS_PER_DAY
  for (let step = 0; step < steps; step++) {
    signal?.throwIfAborted()
    await Promise.all([changes.make(step % ITEMS), useBuckets(changes, step), visitAsNewClient(cluster, step)])
    await cluster.clock.advance((24 * HOUR_MS) / STEPS_PER_DAY)
    if (step % ITEMS !== ITEMS - 1) continue
    for (const stamp of await deepScrubStamps(rados)) scrubs.add(stamp)
    const { heap, external } = await collectedMemory()
    levels.add('heap', 'collected memory (MiB)', step / steps, heap / 2 ** 20)
    levels.add('external memory', 'collected memory (MiB)', step / steps, external / 2 ** 20)
    const sizes = [heap, external].map((bytes) => (bytes / 2 ** 20).toFixed(1))
    if ((step + 1) % (STEPS_PER_DAY / 4) === 0)
      onProgress?.(`day ${(step + 1) / STEPS_PER_DAY}: heap ${sizes[0]} MiB, external memory ${sizes[1]} MiB`)
  }

  const logs = elementsOf((await changes.s3('GET', '/expiring?list-type=2&prefix=log')).body, 'Key').length
  const objects = (await Array.fromAsync((await rados.openPool('default.rgw.buckets.data')).list())).length
  const counts = { 'deep scrubs': scrubs.size - first.length, 'objects that expired': steps - logs, 'RADOS objects of S3 data': objects }
  // An object expires at the first midnight after its day, and a version a day after it was replaced.
  const keptMax = 3 * STEPS_PER_DAY
  assert.ok(logs <= keptMax, 'lifecycle rules have not run')
  assert.ok(objects <= 3 * keptMax, 'garbage has not been collected')
  assert.ok(counts['deep scrubs'] >= first.length * Math.floor(days / 3), 'PGs have not been scrubbed')
  return { counts, levels: levels.verdicts() }
}
