// Metrics of bucket replication. They are read from the queues, so they stay correct while no gateway runs.
import { replicationStatus } from '../../../src/rgw/service/admin/mod.ts'
import type { ClusterHost } from '../host.ts'
import { withStore } from '../s3/store.ts'
import type { Scrape } from './scrape.ts'

/** A longer queue cannot be counted within the timeout of a scrape. */
const COUNTED_MAX = 40_000

export async function scrapeReplication(scrape: Scrape, host: ClusterHost): Promise<void> {
  if (host.layout().rgws.length === 0) return
  const rows = await scrape.from('replication', () => withStore(host, (store) => replicationStatus(store, undefined, COUNTED_MAX)))
  for (const { bucket, destination, ...row } of rows ?? []) {
    const gauge = (name: string, help: string, value: number): void =>
      scrape.out.gauge(`sepiola_replication_${name}`, help, { bucket, destination }, value)
    gauge('lag_seconds', 'Age of the oldest change that is waiting to be replicated', row.lag_seconds)
    gauge('pending_changes', `Changes that are waiting to be replicated, counted up to ${COUNTED_MAX}`, row.pending)
    gauge('pending_bytes', 'Data of the counted changes that are waiting to be replicated', row.pending_bytes)
    gauge('failed_versions', `Versions that failed to replicate, counted up to ${COUNTED_MAX}`, row.failed)
  }
}
