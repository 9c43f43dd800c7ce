// Measures the dashboard's listings of a bucket, a folder and a pool with many entries:
// node test/bench/dashboard/long-listings.ts [COUNT] [INTERFACE...]
import { strictEqual } from 'node:assert'
import type { Entry, Page } from '../../../dashboard/contract/browse.ts'
import { forEachLimit } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { apiCaller } from '../../support/dashboard.ts'

const [count = '100000', ...chosen] = process.argv.slice(2)
const names = Array.from({ length: Number(count) }, (_, n) => `entry-${n}.txt`)

await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 1, buckets: ['many'], dashboard: true })
await using rados = await cluster.connect()
await rados.createPool('many')
const io = await rados.openPool('many')
await using fs = await FileSystem.mount(rados)
const api = await apiCaller(cluster.dashboard)

async function call(path: string, method = 'GET'): Promise<unknown> {
  const response = await api(`browse/${path}`, { method })
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

async function measure(what: string, path: string, expected: number): Promise<void> {
  const times: number[] = []
  const found = new Set<string>()
  for (let cursor: string | undefined = ''; cursor !== undefined; ) {
    const began = performance.now()
    const page = (await call(`${path}&cursor=${encodeURIComponent(cursor)}`)) as Page<Entry>
    times.push(Math.round(performance.now() - began))
    for (const { name } of page.entries) found.add(name)
    cursor = page.next
  }
  strictEqual(found.size, expected)
  console.log(
    `${what}: first answer ${times[0]} ms, slowest ${Math.max(...times)} ms, all ${times.length} in ${times.reduce((a, b) => a + b)} ms`,
  )
}

const apis: [api: string, place: string, make: (name: string) => Promise<unknown>][] = [
  ['buckets', 'bucket=many', (name) => call(`buckets/content?bucket=many&key=${name}`, 'PUT')],
  ['files', 'path=/', (name) => fs.writeFile(`/${name}`, '')],
  ['objects', 'pool=many', (name) => io.operate(name, (op) => op.create())],
]
for (const [api, place, make] of apis.filter(([api]) => chosen.length === 0 || chosen.includes(api))) {
  await forEachLimit(names, 32, make)
  await measure(`${api}, ${count} entries`, `${api}/list?${place}`, names.length)
  await measure(`${api}, a search for one`, `${api}/list?${place}&search=entry-0.`, 1)
}
