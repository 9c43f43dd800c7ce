// `npm run bench -- bucket [[--objects] KEYS...]` measures small PUTs and listings in buckets of several sizes, by default 100,000 and
// 2,000,000 keys. Each size has its own cluster. The sizes take turns, so that a change in the machine's speed affects all of them alike.
// A bucket's shards are written directly, unless `--objects` fills it with PUTs of one byte. The measured requests are always real.
import { Agent, request } from 'node:http'
import { parseArgs } from 'node:util'
import { range } from '../../src/base/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { openStore } from '../../src/rgw/service/admin/open-store.ts'
import type { StoreContext } from '../../src/rgw/storage/buckets/context.ts'
import { directoryKey } from '../../src/rgw/storage/buckets/index/shards/directory.ts'
import { encodeEntry, stampOf } from '../../src/rgw/storage/buckets/index/shards/values.ts'
import { type Bucket, directoryName, entryKey, indexObjectName } from '../../src/rgw/storage/buckets/layout.ts'
import { UpCluster } from '../support/program.ts'
import { cpuOf, sleep } from './cpu.ts'
import { markdown, median } from './report.ts'
import { signedHeaders } from './s3-sign.ts'

const { values: flags, positionals } = parseArgs({ options: { objects: { type: 'boolean' } }, allowPositionals: true })
const sizes = positionals.length > 0 ? positionals.map(Number) : [100_000, 2_000_000]
const PAGE_KEYS = 1000
if (!sizes.every((size) => Number.isInteger(size) && size >= 2 * PAGE_KEYS)) {
  console.error(`invalid sizes '${positionals.join(' ')}': give whole numbers of at least ${2 * PAGE_KEYS}`)
  process.exit(2)
}
const CONNECTIONS = 16
const ROUNDS = 3
/** Pages are visited in steps of this prime, so that a page is read again only after all others have pushed it out of the OSD's cache. */
const PAGE_STEP = 7919
const body = Buffer.alloc(4096, 'x')
const keyOf = (n: number): string => `key-${String(n).padStart(9, '0')}`

async function repeat(count: number, connections: number, act: (n: number) => Promise<unknown>): Promise<void> {
  let next = 0
  await Promise.all(
    [...range(0, connections)].map(async () => {
      while (next < count) await act(next++)
    }),
  )
}

/** Gives an empty bucket the shards that it would have with this many keys. */
async function writeShards({ env, limits, pools }: StoreContext, { id, owner }: Bucket, size: number): Promise<void> {
  const shardKeys = 0.75 * limits.shardEntriesMax
  for (let first = 0; first < size; first += shardKeys) {
    const shard = { low: first === 0 ? '' : keyOf(first - 1), id: `filled${first}`, step: 0 }
    const [stamp, etags] = [stampOf(shard, 1), Buffer.from(env.random.bytes(16 * shardKeys)).toString('hex')]
    const entries = Array.from({ length: Math.min(shardKeys, size - first) }, (_, i) => {
      const entry = { size: 4096, etag: etags.slice(32 * i, 32 * i + 32), mtimeMs: 1.7e12 + 997 * (first + i), owner }
      return [entryKey(keyOf(first + i)), encodeEntry(stamp, entry)] as const
    })
    await pools.index.omapSet(indexObjectName(id, shard.id), entries)
    await pools.index.omapSet(directoryName(id), [[directoryKey(shard), shard.id]])
  }
}

class BigBucket {
  readonly size: number
  readonly #cluster: UpCluster
  readonly #agent = new Agent({ keepAlive: true })
  #written = 0
  #listed = 0

  constructor(size: number, cluster: UpCluster) {
    this.size = size
    this.#cluster = cluster
  }

  #send(method: string, path: string, data?: Uint8Array): Promise<Buffer[]> {
    const { s3 } = this.#cluster
    return new Promise((resolve, reject) => {
      const headers = { ...signedHeaders(s3, method, path, new Date()), 'content-length': String(data?.byteLength ?? 0) }
      request(s3.endpoint + path, { method, headers, agent: this.#agent }, (response) =>
        response.statusCode === 200 ? resolve(response.toArray()) : reject(new Error(`${path}: HTTP ${response.statusCode}`)),
      )
        .on('error', reject)
        .end(data)
    })
  }

  /** @returns the number of shards. */
  async fill(): Promise<number> {
    await this.#send('PUT', '/big')
    await using rados = await Rados.connect({ dir: this.#cluster.dir })
    const store = await openStore(rados.env, rados)
    const bucket = await store.buckets.get('big')
    if (flags.objects) await repeat(this.size, 4 * CONNECTIONS, (n) => this.#send('PUT', `/big/${keyOf(n)}`, body.subarray(0, 1)))
    else await writeShards(store.context, bucket, this.size)
    const shards = (await store.index.shardObjects(bucket)).length
    await store.stop()
    return shards
  }

  putScattered(): Promise<unknown> {
    return this.#send('PUT', `/big/${keyOf(Math.floor(Math.random() * this.size))}-${this.#written++}`, body)
  }
  putAscending(): Promise<unknown> {
    return this.#send('PUT', `/big/new-${keyOf(this.#written++)}`, body)
  }
  async list(page = (this.#listed++ * PAGE_STEP) % Math.floor(this.size / PAGE_KEYS - 1)): Promise<void> {
    const [first] = await this.#send('GET', `/big?list-type=2&start-after=${keyOf(page * PAGE_KEYS)}`)
    if (!first?.includes(`<KeyCount>${PAGE_KEYS}<`)) throw new Error(`page ${page} is not full`)
  }

  /** Returns the CPU time that the gateway and the OSD spend on each request, in microseconds. */
  async measure({ count, isWrite, act }: Load): Promise<number> {
    const daemons = (await this.#cluster.daemons()).filter(({ id }) => /^(?:rgw|osd)\./.test(id))
    const cpu = (): number => daemons.reduce((sum, { pid }) => sum + cpuOf(pid ?? 0).self, 0)
    const before = cpu()
    await repeat(count, CONNECTIONS, () => act(this))
    // The index is written after the responses, and reaches LevelDB at the next checkpoint.
    if (isWrite) await sleep(1000)
    return (1e6 * (cpu() - before)) / count
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy()
    await this.#cluster.stop()
  }
}

interface Load {
  readonly name: string
  readonly count: number
  readonly isWrite?: true
  act(bucket: BigBucket): Promise<unknown>
}
const loads: readonly Load[] = [
  { name: 'PUT 4 KiB, scattered keys', count: 2000, isWrite: true, act: (bucket) => bucket.putScattered() },
  { name: 'PUT 4 KiB, ascending keys', count: 2000, isWrite: true, act: (bucket) => bucket.putAscending() },
  { name: 'List 1,000 keys, not cached', count: 100, act: (bucket) => bucket.list() },
  { name: 'List 1,000 keys, cached', count: 200, act: (bucket) => bucket.list(0) },
]

await using stack = new AsyncDisposableStack()
const buckets: BigBucket[] = []
for (const size of sizes) {
  const bucket = stack.use(new BigBucket(size, await UpCluster.start(['--mons', '1', '--osds', '1'])))
  console.log(`${size} keys: ${await bucket.fill()} shards`)
  buckets.push(bucket)
}
const costs = loads.map(() => buckets.map((): number[] => []))
// The daemons reach their full speed only under load, so round 0 is not counted.
for (let round = 0; round <= ROUNDS; round++)
  for (const [row, load] of loads.entries())
    for (const [column, bucket] of buckets.entries()) {
      const cost = await bucket.measure(load)
      console.error(`round ${round}, ${bucket.size} keys, ${load.name}: ${cost.toFixed(0)} µs`)
      if (round > 0) costs[row]?.[column]?.push(cost)
    }
const cellOf = (all: number[]): string => `${median(all).toFixed(0)} (${Math.min(...all).toFixed(0)}-${Math.max(...all).toFixed(0)})`
console.log(
  markdown([
    ['CPU per request, µs', ...sizes.map((size) => `${size.toLocaleString('en')} keys`)],
    ...loads.map(({ name }, row) => [name, ...(costs[row] ?? []).map(cellOf)]),
  ]),
)
