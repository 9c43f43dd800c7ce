// `npm run bench:bucket [-- KEYS...]` measures small PUTs and listings of one bucket as it grows, by default at 100,000 and 2,000,000 keys.
// The bucket is filled with index entries only, through the gateway's own index writer. The measured requests are real.
import { Agent, request } from 'node:http'
import { range } from '../../src/base/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { openStore } from '../../src/rgw/admin/open-store.ts'
import { UpCluster } from '../support/program.ts'
import { cpuOf, sleep } from './cpu.ts'
import { signedHeaders } from './s3-sign.ts'

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [100_000, 2_000_000]
const CONNECTIONS = 16
const PUTS = 10_000
const PAGES = 300
const body = Buffer.alloc(4096, 'x')
const keyOf = (n: number): string => `key-${String(n).padStart(9, '0')}`

const cluster = await UpCluster.start(['--mons', '1', '--osds', '1'])
const agent = new Agent({ keepAlive: true })
const send = (method: string, path: string, data?: Uint8Array): Promise<void> =>
  new Promise((resolve, reject) => {
    const headers = { ...signedHeaders(cluster.s3, method, path, new Date()), 'content-length': String(data?.byteLength ?? 0) }
    request(cluster.s3.endpoint + path, { method, headers, agent }, (response) => {
      response
        .resume()
        .on('end', () => (response.statusCode === 200 ? resolve() : reject(new Error(`${path}: HTTP ${response.statusCode}`))))
    })
      .on('error', reject)
      .end(data)
  })

try {
  const daemons = await cluster.daemons()
  const cpu = (): number[] => ['rgw.', 'osd.'].map((kind) => cpuOf(daemons.find(({ id }) => id.startsWith(kind))?.pid ?? 0).self)
  const measure = async (what: string, count: number, connections: number, act: () => Promise<void>): Promise<void> => {
    const [before, began] = [cpu(), performance.now()]
    let left = count
    await Promise.all(
      [...range(0, connections)].map(async () => {
        while (left-- > 0) await act()
      }),
    )
    const rate = (1000 * count) / (performance.now() - began)
    // The index is written after the responses.
    await sleep(1500)
    const [gateway, osd] = cpu().map((seconds, n) => ((1e6 * (seconds - (before[n] ?? 0))) / count).toFixed(0).padStart(6))
    if (what) console.log(`  ${what.padEnd(36)} ${rate.toFixed(0).padStart(6)} /s   CPU: gateway ${gateway} µs, OSD ${osd} µs`)
  }
  await send('PUT', '/big')
  await using rados = await Rados.connect({ dir: cluster.dir })
  const store = await openStore(rados.env, rados)
  const bucket = await store.buckets.get('big')
  let [filled, written] = [0, 0]
  const anyKey = (): string => keyOf(Math.floor(Math.random() * (filled - 1000)))
  const scattered = () => send('PUT', `/big/${anyKey()}-${written++}`, body)
  const ascending = () => send('PUT', `/big/new-${keyOf(written++)}`, body)
  const page = () => send('GET', `/big?list-type=2&start-after=${anyKey()}`)
  for (const size of sizes) {
    for (; filled < size; filled++) {
      const entry = { size: 4096, etag: filled.toString(16).padStart(32, '0'), mtimeMs: 1.7e12 + 997 * filled, owner: bucket.owner }
      store.index.complete(bucket, { key: keyOf(filled), tag: 'fill', startedMs: Date.now() }, { kind: 'put', version: 1, entry })
      if (filled % 2000 === 1999) await store.index.flush()
    }
    await store.index.tidy(bucket)
    // The daemons reach their full speed only under load.
    await measure('', PUTS, CONNECTIONS, scattered)
    await measure('', PAGES / 3, CONNECTIONS, page)
    console.log(`${size} keys, ${(await store.index.shardObjects(bucket)).length} shards`)
    await measure('PUT 4 KiB, scattered keys', PUTS, CONNECTIONS, scattered)
    await measure('PUT 4 KiB, ascending keys', PUTS, CONNECTIONS, ascending)
    await measure('PUT 4 KiB, one connection', PUTS / 5, 1, ascending)
    await measure('list 1,000 keys', PAGES, CONNECTIONS, page)
  }
  await store.stop()
} finally {
  agent.destroy()
  await cluster.stop()
}
