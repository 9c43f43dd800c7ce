// Metrics of health and of the monitors' quorum.
import type { Exposition } from './exposition.ts'
import { hostOf, metadataLabels, type Scrape } from './scrape.ts'

const STATUSES = ['HEALTH_OK', 'HEALTH_WARN', 'HEALTH_ERR']
const putStatus = (out: Exposition, status: string): void =>
  out.gauge('ceph_health_status', 'Cluster health: 0 is HEALTH_OK, 1 is HEALTH_WARN, 2 is HEALTH_ERR', {}, STATUSES.indexOf(status))
const putMember = (out: Exposition, name: string, isIn: boolean): void =>
  out.gauge('ceph_mon_quorum_status', 'Whether a monitor is in the quorum', { ceph_daemon: `mon.${name}` }, Number(isIn))

/** @param seen the severity of each code that any scrape has seen. A code that has cleared is exported as 0. */
export async function scrapeHealth(scrape: Scrape, seen: Map<string, string>): Promise<void> {
  const health = await scrape.ask({ prefix: 'health' })
  if (!health) return
  const { out } = scrape
  const { status, checks } = health
  putStatus(out, status)
  for (const [name, { severity }] of Object.entries(checks)) seen.set(name, severity)
  for (const [name, severity] of seen)
    out.gauge('ceph_health_detail', 'Whether a health check is raised', { name, severity }, Number(name in checks))
  out.gauge('ceph_healthcheck_slow_ops', 'Number of slow operations', {}, checks['SLOW_OPS']?.summary.count ?? 0)
  out.gauge('sepiola_objects_unreadable', 'RADOS objects without an intact replica', {}, checks['OBJECT_UNREADABLE']?.summary.count ?? 0)
}

/** Queries each monitor directly. A lost quorum is exported as HEALTH_ERR, although no monitor can report that. */
async function askEach(scrape: Scrape, names: readonly string[]): Promise<void> {
  const areIn = await Promise.all(
    names.map(async (name) => {
      const told = await scrape.from(`mon.${name}`, (rados, signal) => rados.tellMon(name, { prefix: 'mon_status' }, { signal }))
      const isIn = told !== undefined && ['leader', 'peon'].includes((told.json as { state: string }).state)
      putMember(scrape.out, name, isIn)
      return isIn
    }),
  )
  if (areIn.filter(Boolean).length <= names.length / 2) putStatus(scrape.out, 'HEALTH_ERR')
}

export async function scrapeQuorum(scrape: Scrape, names: readonly string[]): Promise<void> {
  const [quorum, metadata] = await Promise.all([scrape.ask({ prefix: 'quorum_status' }), scrape.ask({ prefix: 'mon metadata' })])
  if (!quorum || !metadata) return askEach(scrape, names)
  const { out } = scrape
  out.gauge('sepiola_mon_election_epoch', 'Monitor election epoch', {}, quorum.election_epoch)
  for (const { name, rank, public_addr } of quorum.monmap.mons) {
    const said = metadata.find((one) => one.name === name)
    putMember(out, name, quorum.quorum_names.includes(name))
    out.gauge(
      'ceph_mon_metadata',
      'Monitor metadata',
      { ...metadataLabels(`mon.${name}`, said), public_addr: hostOf(public_addr), rank },
      1,
    )
  }
}
