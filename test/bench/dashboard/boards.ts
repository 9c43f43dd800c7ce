// `npm run tool -- boards DIR` runs every query of Ceph's Grafana dashboards in DIR on a Prometheus that scrapes a busy cluster, and lists the
// queries without data. It requires `prometheus` on the PATH. Debian has both: prometheus, and ceph-grafana-dashboards in
// /etc/grafana/dashboards/ceph-dashboard.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '../../../cluster/config/ports.ts'
import { sepiolaOk } from '../../support/program.ts'
import { Cluster, FileSystem } from '../../support/shipped.ts'

const WORK_ROUNDS = 12
/** What a visitor would choose where a board asks. Any other variable is "all". */
const chosen: Readonly<Record<string, string>> = {
  osd: 'osd.0',
  pool: 'rbd',
  pool_name: 'rbd',
  image: 'disk',
  topk: '15',
  interval: '1m',
  __interval: '1m',
  __rate_interval: '1m',
}
const OF_OTHER_EXPORTERS = /\b(node|haproxy)_/

const [folder] = process.argv.slice(2)
if (!folder) throw new Error("usage: npm run tool -- boards DIR, the folder of the boards' JSON files")

function queriesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, inner]) => (key === 'expr' && inner ? [String(inner)] : queriesIn(inner)))
}
const queries = readdirSync(folder)
  .filter((name) => name.endsWith('.json'))
  .flatMap((board) => queriesIn(JSON.parse(readFileSync(join(folder, board), 'utf8'))).map((query) => ({ board, query })))
const filledIn = (query: string): string =>
  query.replace(/\$\{?([a-z_]\w*)\}?|\[\[(\w+)\]\]/gi, (_, plain, old) => chosen[plain ?? old] ?? '.*')

await using cluster = await Cluster.start({ mode: 'processes', mds: 1, s3Anonymous: ['open'], dashboard: true })
const sepiola = (line: string) => sepiolaOk(['--dir', cluster.dir, ...line.split(' ')])
for (const line of ['osd pool create rbd 8', 'rbd pool init rbd', 'rbd create disk --size 64M']) await sepiola(line)

const config = join(cluster.dir, 'prometheus.yml')
const target = { targets: [new URL(cluster.dashboard.url).host] }
const job = { job_name: 'ceph', honor_labels: true, params: { names: ['all'] }, scrape_interval: '2s', static_configs: [target] }
writeFileSync(config, JSON.stringify({ scrape_configs: [job] }))
const address = `127.0.0.1:${(await freePorts('127.0.0.1', 1))[0]}`
const flags = [`--config.file=${config}`, `--storage.tsdb.path=${join(cluster.dir, 'tsdb')}`, `--web.listen-address=${address}`]
const prometheus = spawn('prometheus', flags, { stdio: 'ignore' })
await once(prometheus, 'spawn')
const ended = once(prometheus, 'exit')

async function work(): Promise<void> {
  await using rados = await cluster.connect()
  await using fs = await FileSystem.mount(rados)
  for (let round = 0; round < WORK_ROUNDS; round++) {
    const url = `${cluster.s3.endpoint}/open/${round}`
    await fetch(url, { method: 'PUT', body: 'ink' })
    await (await fetch(url)).text()
    await fs.writeFile(`/${round}`, 'ink')
    for (const type of ['write', 'read']) await sepiola(`rbd bench disk --io-type ${type} --io-total 256K`)
    await sleep(1000)
  }
}

/** @throws Error for a query that Prometheus refuses. */
async function hasData(query: string): Promise<boolean> {
  const answer = await fetch(`http://${address}/api/v1/query`, { method: 'POST', body: new URLSearchParams({ query: filledIn(query) }) })
  const { data, error } = (await answer.json()) as { data?: { result: unknown[] }; error?: string }
  if (!data) throw new Error(`${query}: ${error}`)
  return data.result.length > 0
}

try {
  await work()
  const count = { 'return data': 0, 'need node_exporter or HAProxy': 0, 'are empty': 0 }
  for (const { board, query } of queries) {
    const outcome = OF_OTHER_EXPORTERS.test(query) ? 'need node_exporter or HAProxy' : (await hasData(query)) ? 'return data' : 'are empty'
    count[outcome]++
    if (outcome === 'are empty') console.log(`${board}: ${query.replace(/\s+/g, ' ')}`)
  }
  const parts = Object.entries(count).map(([outcome, n]) => `${n} ${outcome}`)
  console.log(`Of ${queries.length} queries ${parts.join(', ')}`)
} finally {
  prometheus.kill()
  await ended
}
