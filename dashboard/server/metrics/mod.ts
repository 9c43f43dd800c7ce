// /metrics: Prometheus metrics with the names and labels of Ceph's exporter. Each scrape queries the cluster; overlapping scrapes share one
// result.
import type { ClusterHost } from '../host.ts'
import { HttpError, type Routes } from '../http/route.ts'
import { scrapeBackups } from './backups.ts'
import { BucketMetrics } from './buckets.ts'
import { CONTENT_TYPE, type Exposition } from './exposition.ts'
import { scrapeFileSystems } from './file-systems.ts'
import { scrapeGateways } from './gateways.ts'
import { scrapeHealth, scrapeQuorum } from './monitors.ts'
import { OsdCounters } from './osd-counters.ts'
import { scrapeOsdMap } from './osdmap.ts'
import { scrapePgs, scrapeSpace } from './pools.ts'
import { scrapeReplication } from './replication.ts'
import { Scrape } from './scrape.ts'

export function routes(host: ClusterHost): Routes {
  const work = new OsdCounters()
  const buckets = new BucketMetrics()
  const checksSeen = new Map<string, string>()
  let inProgress: Promise<Exposition> | undefined

  async function scrapeAll(): Promise<Exposition> {
    const scrape = new Scrape(host)
    const monitors = host.layout().mons.map(({ id }) => id)
    await Promise.all([
      scrapeHealth(scrape, checksSeen),
      scrapeQuorum(scrape, monitors),
      work.scrape(scrape),
      buckets.scrape(scrape, host),
      scrapeReplication(scrape, host),
      ...[scrapeOsdMap, scrapeSpace, scrapePgs, scrapeFileSystems, scrapeGateways, scrapeBackups].map((part) => part(scrape)),
    ])
    return scrape.out
  }

  return {
    'GET metrics': async ({ query, response }) => {
      const names = query.get('names')
      if (names !== null && names !== 'all') throw new HttpError(400, `invalid value '${names}' for the parameter 'names': expected 'all'`)
      inProgress ??= scrapeAll().finally(() => {
        inProgress = undefined
      })
      const text = (await inProgress).text(names === 'all')
      response.writeHead(200, { 'content-type': CONTENT_TYPE }).end(text)
    },
  }
}
