// `npm run bench -- s3-on-ceph [--release 16|20 --osds N --rounds N --seconds N]` starts a real Ceph with BlueStore, and measures Sepiola's
// gateway and radosgw on it in turn, with the same client. It exits with status 1 if a target is missed.
import { parseArgs } from 'node:util'
import { CephPeer, cephRelease } from '../support/ceph-peer/mod.ts'
import { useReservedPorts } from '../support/ports.ts'
import type { S3Keys } from '../support/program.ts'
import { serveGateway } from '../support/served-gateway.ts'
import { Figures } from './figures.ts'
import { costTable, lineOf, table } from './report.ts'
import { Rounds } from './rounds.ts'
import type { Row } from './rows.ts'
import type { Server } from './sides/side.ts'
import { smallS3Work } from './works/s3.ts'
import { putProbe } from './works/s3-requests.ts'

const option = (value: string) => ({ type: 'string', default: value }) as const
const { values } = parseArgs({ options: { release: option('20'), osds: option('3'), rounds: option('3'), seconds: option('10') } })
const [osds, rounds, seconds] = [Number(values.osds), Number(values.rounds), Number(values.seconds)]
const PG_NUM = 8
const WARM_UP_SECONDS = 3
const KEYS = 2000

const rows = (['put', 'get'] as const).flatMap((verb): Row[] => [
  { name: `s3-4k-${verb}`, what: `${verb.toUpperCase()} 4 KiB, 16 connections`, unit: 'op/s', target: 1.5 },
  { name: `s3-4k-${verb}-cpu`, what: 'CPU time of the gateway per request', unit: 'µs' },
])

await useReservedPorts()
// radosgw has its default number of threads, and does not log its requests. Both gateways get the same number of PGs for data and index.
const settings = {
  osd_pool_default_pg_num: PG_NUM,
  osd_pool_default_size: Math.min(osds, 3),
  rgw_thread_pool_size: 512,
  debug_rgw: '0/0',
  debug_rgw_access: '0/0',
}
await using ceph = await CephPeer.start(cephRelease(Number(values.release)), { osds, store: 'bluestore', radosgw: true, settings })
await using gateway = await serveGateway(ceph.conf)

const daemons = ['mon.a', ...Array.from({ length: osds }, (_, id) => `osd.${id}`)].map((name) => [name, ceph.pid(name)] as const)
const sideOf = (name: Server['name'], s3: S3Keys, pid: number): Server => {
  const idle = async (): Promise<void> => {}
  return { name, s3, pids: new Map([...daemons, ['rgw.a', pid]]), resume: () => ceph.waitUntilClean(), pause: idle, end: idle }
}
const sides = [sideOf('sepiola', gateway.s3, gateway.pid), sideOf('ceph', ceph.s3, ceph.pid('client.rgw.a'))]
const note = (text: string): void => void process.stderr.write(`${text}\n`)
const figures = new Figures(note)
const wanted = (name: string): boolean => rows.some((row) => row.name === name)
// Deleting the objects would leave RocksDB with compactions during the other side's turn.
const options = { rounds, seconds, keys: KEYS, keepSmall: true, wanted, repeatsDisturbed: true, figures, note }
const measurement = new Rounds(sides, options)
await measurement.onEach('warms up', async (side) => {
  await putProbe(side.s3 as S3Keys)
  await smallS3Work.run(side, { ...options, seconds: WARM_UP_SECONDS })
})
await measurement.measure([smallS3Work])
ceph.assertNoCrash()

const lines = rows.map((row) => lineOf(row, figures, ['ceph']))
process.stdout.write(
  `Ceph ${values.release}, ${osds} OSDs; the column Ceph is radosgw\n${table(lines, ['ceph'])}${costTable(lines, ['ceph'])}`,
)
process.exitCode = measurement.failures.length > 0 || lines.some(({ met }) => met === false) ? 1 : 0
