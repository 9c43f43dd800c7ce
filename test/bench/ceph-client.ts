// `npm run bench -- ceph-client [--release 16|20 --seconds N --rounds N --mode crc|secure --store memstore|bluestore]` compares the
// TypeScript client with Ceph's C librados on one real Ceph. Both run `rados bench` with the same ceph.conf and concurrency, in alternating
// order. It exits with status 1 if a ratio is below the target.
import { parseArgs } from 'node:util'
import { CephPeer, cephRelease } from '../support/ceph-peer/mod.ts'
import { useReservedPorts } from '../support/ports.ts'
import { sepiolaOk } from '../support/program.ts'
import { metered } from './cpu.ts'
import { median } from './report.ts'
import { type BenchSummary, summaryOf } from './works/rados.ts'

const option = (value: string) => ({ type: 'string', default: value }) as const
const { values } = parseArgs({
  options: { release: option('20'), seconds: option('8'), rounds: option('3'), mode: option('crc'), store: option('bluestore') },
})
const { mode, store } = values
if (mode !== 'crc' && mode !== 'secure') throw new Error(`invalid --mode ${mode}: expected crc or secure`)
if (store !== 'memstore' && store !== 'bluestore') throw new Error(`invalid --store ${store}: expected memstore or bluestore`)

const TARGET = 0.8
const IN_FLIGHT = 16
/** `objectsMax` keeps a round within the OSD's capacity. */
const SIZES = [
  { title: '4 KiB', bytes: 4096, objectsMax: 200_000 },
  { title: '4 MiB', bytes: 4 << 20, objectsMax: 400 },
]

interface Sample extends BenchSummary {
  readonly clientSeconds: number
  readonly foreignCores: number
}
type Client = 'librados' | 'sepiola'

await useReservedPorts()
await using ceph = await CephPeer.start(cephRelease(Number(values.release)), {
  store,
  // The other settings of a test cluster would slow the OSD, and so hide a slow client.
  settings: { ms_client_mode: mode, ms_async_op_threads: 3, osd_op_num_shards: 0 },
})
await ceph.createPool('bench', { pgNum: 16 })
const daemons = new Map(['osd.0', 'mon.a'].map((name) => [name, ceph.pid(name)]))
const rados = (client: Client, ...args: string[]): Promise<string> =>
  client === 'librados' ? ceph.ok('rados', '-p', 'bench', ...args) : sepiolaOk(['rados', '--conf', ceph.conf, '-p', 'bench', ...args])

const samples = new Map<string, Record<Client, Sample[]>>()
async function measure(row: string, client: Client, ...args: string[]): Promise<void> {
  const { result, cost } = await metered(daemons, () => rados(client, 'bench', values.seconds, ...args, '-t', String(IN_FLIGHT)))
  const both = samples.get(row) ?? { librados: [], sepiola: [] }
  both[client].push({ ...summaryOf(result, client), clientSeconds: cost.client, foreignCores: cost.foreignCores })
  samples.set(row, both)
}

for (let round = 0; round < Number(values.rounds); round++) {
  for (const { title, bytes, objectsMax } of SIZES) {
    for (const client of round % 2 === 0 ? (['librados', 'sepiola'] as const) : (['sepiola', 'librados'] as const)) {
      await measure(`${title} writes`, client, 'write', '-b', String(bytes), '--max-objects', String(objectsMax), '--no-cleanup')
      // Sepiola's command does not compare the bytes that it reads.
      await measure(`${title} reads`, client, 'rand', ...(client === 'librados' ? ['--no-verify'] : []))
      await rados(client, 'cleanup')
    }
  }
}
ceph.assertNoCrash()

const rate = (list: readonly Sample[]): string => median(list.map(({ opsPerSecond }) => opsPerSecond)).toFixed(0)
const cpuUs = (list: readonly Sample[]): string => median(list.map(({ clientSeconds, ops }) => (1e6 * clientSeconds) / ops)).toFixed(0)
const print = (...cells: string[]): void => console.log(`| ${cells.join(' | ')} |`)

console.log(`Ceph ${values.release}, one ${store} OSD, ${mode} mode, ${IN_FLIGHT} operations in flight, medians of ${values.rounds} rounds`)
print(
  'Load',
  'librados (op/s)',
  'Sepiola (op/s)',
  'Ratio',
  'Range',
  'CPU of librados (µs/op)',
  'CPU of Sepiola (µs/op)',
  'Other load (cores)',
)
const missed: string[] = []
for (const [row, { librados, sepiola }] of samples) {
  const ratios = sepiola.map(({ opsPerSecond }, round) => opsPerSecond / (librados[round] as Sample).opsPerSecond)
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`
  const foreign = median([...librados, ...sepiola].map(({ foreignCores }) => foreignCores)).toFixed(1)
  print(row, rate(librados), rate(sepiola), median(ratios).toFixed(2), range, cpuUs(librados), cpuUs(sepiola), foreign)
  if (median(ratios) < TARGET) missed.push(row)
}
console.log(missed.length > 0 ? `below ${TARGET}: ${missed.join(', ')}` : 'all targets are met')
process.exitCode = missed.length > 0 ? 1 : 0
