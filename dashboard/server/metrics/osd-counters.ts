// Metrics from the OSDs' performance counters: by OSD, by pool and by RBD image.
import type { OsdPerfDump, PerfOps, PerfWork } from '../../../src/base/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import type { Exposition, Labels } from './exposition.ts'
import type { Scrape } from './scrape.ts'
import { Totals } from './totals.ts'

const COUNTERS = [
  ['op', 'Client operations'],
  ['op_in_bytes', 'Bytes written by clients'],
  ['op_out_bytes', 'Bytes read by clients'],
  ['op_r', 'Client reads'],
  ['op_r_out_bytes', 'Bytes read by clients'],
  ['op_w', 'Client writes'],
  ['op_w_in_bytes', 'Bytes written by clients'],
  ['recovery_ops', 'Objects recovered'],
  ['recovery_bytes', 'Bytes recovered'],
] as const
const GAUGES = [
  ['op_wip', 'Client operations in progress'],
  ['numpg', 'PGs on the OSD'],
  ['numpg_primary', 'PGs for which the OSD is the primary'],
  ['stat_bytes', 'Capacity of the OSD in bytes'],
  ['stat_bytes_used', 'Bytes used on the OSD'],
] as const
const OF_POOLS = [
  ['rd', 'read_ops', 'Client reads'],
  ['rd_bytes', 'read_bytes', 'Bytes read by clients'],
  ['wr', 'write_ops', 'Client writes'],
  ['wr_bytes', 'write_bytes', 'Bytes written by clients'],
  ['num_objects_recovered', 'recovery_ops', 'Objects recovered'],
  ['num_bytes_recovered', 'recovery_bytes', 'Bytes recovered'],
] as const

const rowOf = (counted: PerfOps & Partial<PerfWork>) => ({
  read_ops: counted.op_r,
  read_bytes: counted.op_r_out_bytes,
  read_seconds: counted.op_r_latency.sum,
  write_ops: counted.op_w,
  write_bytes: counted.op_w_in_bytes,
  write_seconds: counted.op_w_latency.sum,
  recovery_ops: counted.recovery_ops ?? 0,
  recovery_bytes: counted.recovery_bytes ?? 0,
})
type Row = ReturnType<typeof rowOf>
const rowsOf = (table: OsdPerfDump['images'] = {}): Map<string, Row> =>
  new Map(Object.entries(table).map(([key, one]) => [key, rowOf(one)]))

function putOsd(out: Exposition, labels: Labels, { osd, objectstore }: OsdPerfDump): void {
  for (const [name, help] of COUNTERS) out.counter(`ceph_osd_${name}`, help, labels, osd[name])
  for (const [name, help] of GAUGES) out.gauge(`ceph_osd_${name}`, help, labels, osd[name])
  for (const name of ['op_latency', 'op_r_latency', 'op_w_latency'] as const)
    out.summary(`ceph_osd_${name}`, 'Latency of client operations in seconds', labels, osd[name])
  out.gauge('ceph_daemon_health_metrics', 'Slow operations of a daemon', { type: 'SLOW_OPS', ...labels }, osd.op_slow)
  const [help, seconds] = ['Recent average commit latency of a transaction', objectstore.commit_lat.avgtime]
  out.gauge('sepiola_osd_commit_latency_seconds', help, labels, seconds)
  for (const step of ['apply', 'commit']) out.gauge(`ceph_osd_${step}_latency_ms`, help, labels, seconds * 1000)
}

function putImage(out: Exposition, labels: Labels, row: Row): void {
  for (const kind of ['read', 'write'] as const) {
    const latency = { avgcount: row[`${kind}_ops`], sum: row[`${kind}_seconds`] * 1e9 }
    out.counter(`ceph_rbd_${kind}_ops`, `Number of ${kind}s on the objects of an image`, labels, latency.avgcount)
    out.counter(`ceph_rbd_${kind}_bytes`, `Bytes transferred by ${kind}s on the objects of an image`, labels, row[`${kind}_bytes`])
    out.summary(`ceph_rbd_${kind}_latency`, 'Latency at the OSD in nanoseconds', labels, latency)
  }
}

/** @param place "POOL_ID/NAMESPACE". */
async function imagesIn(rados: Rados, place: string, signal: AbortSignal): Promise<{ key: string; labels: Labels }[]> {
  const pool = rados.osdMap.pools.get(Number.parseInt(place, 10))?.name
  if (pool === undefined) return []
  const namespace = place.slice(place.indexOf('/') + 1)
  const { RBD } = await import('../../../src/rbd/mod.ts')
  const images = await RBD.list((await rados.openPool(pool)).withNamespace(namespace), signal)
  return images.map(({ id, name }) => ({ key: `${place}/${id}`, labels: { pool, namespace, image: name } }))
}

export class OsdCounters {
  readonly #pools = new Totals<keyof Row>()
  readonly #images = new Totals<keyof Row>()

  /** Uses the last known map, because OSDs also respond without a quorum. */
  async scrape(scrape: Scrape): Promise<void> {
    const map = await scrape.from('monitors', async ({ osdMap }) => osdMap)
    if (!map) return
    const up = map.osds.filter(({ id }) => map.isUp(id))
    await Promise.all(up.map(({ id, addr }) => this.#scrapeOsd(scrape, id, addr?.nonce ?? 0)))
    const sums = this.#pools.sums()
    for (const pool_id of map.pools.keys()) {
      for (const [name, field, help] of OF_POOLS)
        scrape.out.counter(`ceph_pool_${name}`, help, { pool_id }, sums.get(String(pool_id))?.[field] ?? 0)
    }
    await this.#scrapeImages(scrape)
  }

  async #scrapeOsd(scrape: Scrape, id: number, life: number): Promise<void> {
    const told = await scrape.from(`osd.${id}`, (rados, signal) => rados.tellOsd(id, { prefix: 'perf dump' }, { signal }))
    if (!told) return
    const dump = told.json as OsdPerfDump
    putOsd(scrape.out, { ceph_daemon: `osd.${id}` }, dump)
    this.#pools.add(id, life, rowsOf(dump.pools))
    this.#images.add(id, life, rowsOf(dump.images))
  }

  /** OSDs report images by ID. The names come from the RBD directory of each pool. */
  async #scrapeImages(scrape: Scrape): Promise<void> {
    const sums = this.#images.sums()
    const places = new Set([...sums.keys()].map((key) => key.slice(0, key.lastIndexOf('/'))))
    const lists = await Promise.all([...places].map((place) => scrape.from('images', (rados, signal) => imagesIn(rados, place, signal))))
    for (const { key, labels } of lists.flatMap((list) => list ?? [])) {
      const row = sums.get(key)
      if (row) putImage(scrape.out, labels, row)
    }
  }
}
