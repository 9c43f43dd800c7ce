// Metrics of file systems and their metadata servers.
import { fromUtf8, type MdsPerfDump } from '../../../src/base/mod.ts'
import { hostOf, metadataLabels, type Scrape } from './scrape.ts'

async function scrapeMds(scrape: Scrape, name: string): Promise<void> {
  const { tellMds } = await import('../../../src/cephfs/mod.ts')
  const labels = { ceph_daemon: `mds.${name}` }
  const dump = await scrape.from(labels.ceph_daemon, async (rados, signal) => {
    const { data } = await tellMds(rados, name, { prefix: 'perf dump' }, signal)
    return JSON.parse(fromUtf8(data)) as MdsPerfDump
  })
  if (!dump) return
  const { out } = scrape
  out.gauge('ceph_mds_inodes', 'Inodes in the cache', labels, dump.mds.inodes)
  out.gauge('ceph_mds_sessions_session_count', 'Client sessions', labels, dump.mds_sessions.session_count)
  out.counter('ceph_mds_server_handle_client_request', 'Client requests', labels, dump.mds_server.handle_client_request)
  out.counter('ceph_objecter_op_r', 'Reads that a daemon has sent to OSDs', labels, dump.objecter.op_r)
  out.counter('ceph_objecter_op_w', 'Writes that a daemon has sent to OSDs', labels, dump.objecter.op_w)
  out.gauge('ceph_objecter_op_active', 'OSD operations that a daemon has in flight', labels, dump.objecter.op_active)
}

export async function scrapeFileSystems(scrape: Scrape): Promise<void> {
  const [dump, metadata] = await Promise.all([scrape.ask({ prefix: 'fs dump' }), scrape.ask({ prefix: 'mds metadata' })])
  if (!dump || !metadata) return
  const { out } = scrape
  const daemons = dump.standbys.map((one) => ({ ...one, fs_id: -1 }))
  for (const { id: fs_id, mdsmap } of dump.filesystems) {
    const { fs_name, metadata_pool, data_pools, info } = mdsmap
    out.gauge('ceph_fs_metadata', 'File system metadata', { fs_id, name: fs_name, metadata_pool, data_pools: data_pools.join() }, 1)
    daemons.push(...Object.values(info).map((one) => ({ ...one, fs_id })))
  }
  for (const { name, rank, addr, fs_id } of daemons) {
    const said = metadata.find((one) => one.name === name)
    out.gauge('ceph_mds_metadata', 'MDS metadata', { ...metadataLabels(`mds.${name}`, said), fs_id, rank, public_addr: hostOf(addr) }, 1)
  }
  await Promise.all(daemons.map(({ name }) => scrapeMds(scrape, name)))
}
